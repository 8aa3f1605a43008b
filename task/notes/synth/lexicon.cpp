#include "task/notes/synth/lexicon.hpp"

#include "base/text.hpp"
#include "hippocrypt/check.hpp"
#include "task/notes/synth/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

Group make_group(const GroupSource& source) {
  return {source,
          {{"diagnosis", split_entries(source.diagnoses)},
           {"complaint", split_entries(source.complaints)},
           {"finding", split_entries(source.findings)},
           {"test", split_entries(source.tests)},
           {"drug", split_entries(source.drugs)},
           {"procedure", split_entries(source.procedures)},
           {"plan", split_entries(source.plans)}}};
}

Speciality make_speciality(const SpecialitySource& source) {
  Speciality speciality{.name = std::string{source.name},
                        .lists = {{"clinic", split_entries(source.clinic)},
                                  {"signature", split_entries(source.signatures)},
                                  {"negative", split_entries(source.negatives)},
                                  {"follow_up", split_entries(source.follow_ups)}},
                        .groups = {}};
  for (const GroupSource& group : source.groups) speciality.groups.push_back(make_group(group));
  HIPPOCRYPT_CHECK(!speciality.groups.empty());
  return speciality;
}

}  // namespace

std::vector<std::string> split_entries(std::string_view text) {
  std::vector<std::string> entries;
  while (!text.empty()) {
    std::string entry = single_spaced(cut_at(text, ';'));
    if (!entry.empty()) entries.push_back(std::move(entry));
  }
  return entries;
}

const std::vector<Speciality>& all_specialities() {
  static const std::vector<Speciality> specialities = [] {
    std::vector<Speciality> made;
    for (const SpecialitySource& source :
         {cardiology(), dermatology(), endocrinology(), gastroenterology(), general_surgery(),
          infectious_disease(), nephrology(), neurology(), oncology(), ophthalmology(),
          orthopaedics(), paediatrics(), psychiatry(), pulmonology(), urology()}) {
      made.push_back(make_speciality(source));
    }
    return made;
  }();
  return specialities;
}

const Speciality* find_speciality(std::string_view name) {
  for (const Speciality& speciality : all_specialities()) {
    if (speciality.name == name) return &speciality;
  }
  return nullptr;
}

}  // namespace hippocrypt::notes
