#include "clinical/review/review_case.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/sha256.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_typed_bytes = 200;

/// The store's indexes hold only such hashes, which have one length and name nobody.
std::string id_of_parts(const std::vector<std::string>& parts) {
  Sha256 hash;
  for (const std::string& part : parts) hash.add_field(part);
  return to_hex(hash.finish()).substr(0, 32);
}

bool can_be_typed(const std::string& value) {
  notes::OriginMarks marks;
  notes::find_origin_marks(value, marks);
  return !value.empty() && value.size() <= most_typed_bytes && marks.empty() &&
         valid_utf8_prefix(value) == value.size() && without_controls(value) == value &&
         without_outer_spaces(value) == value;
}

}  // namespace

bool ReviewCase::has_changed(const std::string& field) const {
  return std::ranges::count(changed, field) > 0;
}

std::vector<std::string> ReviewCase::waiting_fields() const {
  std::vector<std::string> names = changed;
  for (const AskedField& field : fields) {
    if (!decisions.contains(field.name)) names.push_back(field.name);
  }
  return names;
}

ReviewCase ReviewCase::for_reviewer() const {
  ReviewCase blind = *this;
  for (AskedField& field : blind.fields) {
    if (is_check) field = {field.name};
  }
  return blind;
}

void ReviewCase::drop_text() {
  for (QueuedNote& note : notes) note.text.clear();
  is_text_dropped = true;
}

std::string patient_key(const std::string& id) {
  return notes::canonical_id(notes::plain_id(id), false);
}

void locate_case(ReviewCase& one, const CaseNaming& naming) {
  const std::string patient = naming.keeps_similar_ids ? one.patient : patient_key(one.patient);
  std::multiset<std::string> digests, ids;
  bool has_ids = naming.has_note_ids;
  for (const QueuedNote& note : one.notes) {
    digests.insert(note.digest);
    ids.insert(notes::plain_id(note.note));
    has_ids &= !note.note.empty() && !note.note.starts_with('#');
  }
  one.text_id = id_of_parts({patient, fmt::to_string(fmt::join(digests, " "))});
  const std::string all_ids = fmt::to_string(fmt::join(ids, "\n"));
  one.place = {};
  if (!one.case_id.empty() && one.case_id != notes::outside_every_case) {
    const std::string own = one.case_id == one.patient ? "" : notes::plain_id(one.case_id);
    one.place.owner = id_of_parts({"case", patient, own});
    one.place.name = naming.by_case ? one.place.owner : one.text_id;
    one.place.is_part = !naming.by_case;
  }
  if (!has_ids) return;
  // Without a patient, only the case keeps the notes of different people apart.
  one.place.name = id_of_parts({"notes", patient, patient.empty() ? one.place.owner : "", all_ids});
  if (one.place.owner.empty()) one.place.owner = one.place.name;
}

Result<std::vector<std::string>> checked_values(const ReviewField& field,
                                                std::vector<std::string> values,
                                                bool allows_unlisted) {
  std::ranges::sort(values);
  values.erase(std::unique(values.begin(), values.end()), values.end());
  const auto is_valid = [&](const std::string& value) {
    if (value == value_not_stated || value == value_not_listed) return values.size() == 1;
    return std::ranges::count(field.values, value) > 0 || (allows_unlisted && can_be_typed(value));
  };
  if ((values.size() == 1 || (field.multi_label && !values.empty())) &&
      std::ranges::all_of(values, is_valid))
    return values;
  const std::string typed =
      allows_unlisted ? fmt::format(", or type one line of up to {} bytes", most_typed_bytes) : "";
  return Error{
      Errc::invalid_config,
      fmt::format("'{}' is no answer for {}; choose {} of its values, {} or {}{}",
                  shown(fmt::to_string(fmt::join(values, "; "))), shown(field.name),
                  field.multi_label ? "any" : "one", value_not_stated, value_not_listed, typed)};
}

}  // namespace hippocrypt::app
