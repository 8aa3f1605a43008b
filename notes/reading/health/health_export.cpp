#include "notes/reading/health/health_export.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/health/hl7_report.hpp"
#include "notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

// Release 0.1 took such files in a folder for plain texts.
constexpr Finding health_documents{"health_documents", "clinical documents read", false, true};
constexpr Finding documents_of_no_patient{
    "not_about_one_patient", "left out, as they are about a group, a device or several patients",
    true};
constexpr Finding no_fhir_documents{
    "no_fhir_documents",
    "left out, FHIR resources that hold no notes (export DocumentReference or DiagnosticReport)",
    true};
constexpr Finding repeated_reports{"repeated_reports",
                                   "reports that repeat the text of a document and count once"};
constexpr Finding joined_patients{"joined_patients",
                                  "patient IDs joined with another ID of the same person"};
constexpr Finding overlong_documents{"overlong_documents",
                                     "left out, as their text is longer than 4 MiB", true};

/// Returns an ID that check_names accepts: itself, or else its hash.
std::string storable_id(std::string id) {
  if (is_fit_name(id) && valid_utf8_prefix(id) == id.size()) return id;
  Sha256 hash;
  const Hash256 digest = hash.add_field(id).finish();
  return "id-" + to_hex(ByteView{digest}.first(16));
}

Status raise_doubt(const PatientDoubt& doubt, NoteSource& source) {
  std::string words = doubt.cause;
  if (source.options().similar_ids.empty()) {
    words += doubt.may_be_same
                 ? "; if each is one person, say " + how_to_set("similar_ids", "same") + ";"
                 : ", or";
    words += " if they are different people, say " + how_to_set("similar_ids", "different");
  }
  if (source.options().needs_patients) return in_file(source.path, {Errc::invalid_config, words});
  source.report.doubts.push_back(std::move(words));
  return {};
}

/// Removes what the first rules did not see: issuers, parts, and all measures of order but one.
void reduce_to_first_rules(HealthDocument& record) {
  const bool is_seen = record.is_notice() || !is_blank(record.text);
  record.name = {is_seen ? record.name.value : ""};
  for (DocumentName& target : record.replaces) target = {target.value};
  if (record.version == 0) record.version = record.sent != 0 ? record.sent : record.changed;
  if (record.version == 0 && record.is_notice()) record.version = INT64_MAX;
  record.changed = record.sent = 0;
  record.parts.clear();
  record.may_be_partial = false;
}

}  // namespace

HealthExport& HealthExport::begin_file(NoteSource& source) {
  if (!source.held_notes)
    source.held_notes = std::make_unique<HealthExport>(source.options().has_first_rules());
  source.held_notes->files_.push_back(source.file());
  return *source.held_notes;
}

Status HealthExport::add(HealthDocument document, FhirRenderings renderings) {
  if (documents_.size() == max_notes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("more than {} documents and results; split the export", max_notes)};
  }
  document.file = static_cast<std::uint32_t>(files_.size() - 1);
  document.text.shrink_to_fit();
  if (!renderings.name.empty()) linked_.emplace(documents_.size(), std::move(renderings));
  documents_.push_back(std::move(document));
  return {};
}

Status HealthExport::resolve_links(NoteSource& source) {
  for (auto& [position, renderings] : linked_) {
    HIPPOCRYPT_TRY_VOID(in_file(source.path, binaries.resolve(renderings)));
    documents_[position].text = choose_rendering(renderings, source);
  }
  binaries = {};
  return {};
}

Status HealthExport::settle_patients(NoteSource& source) {
  std::vector<PatientKey> with_notes;
  for (std::size_t i = 0; i < documents_.size(); ++i) {
    HealthDocument& document = documents_[i];
    document.patient = patients.resolve(document.patient);
    const bool has_results = linked_.contains(i) && !linked_[i].results.empty();
    if (document.is_result || (is_blank(document.text) && !has_results)) continue;
    with_notes.push_back(document.patient);
    if (document.patient != not_a_patient) continue;
    document.is_left_out = true;
    source.report.count(documents_of_no_patient);
  }
  for (const PatientDoubt& doubt : patients.settle(with_notes, source.options().similar_ids)) {
    HIPPOCRYPT_TRY_VOID(raise_doubt(doubt, source));
  }
  source.report.count(joined_patients, patients.joined_ids());
  std::vector<std::string> ids;
  for (const HealthDocument& document : documents_) {
    if (ids.emplace_back(patients.id_of(document.patient)).empty())
      ids.back() = files_[document.file].patient;
  }
  const auto firsts = first_equals(
      ids.size(), [&](auto i) { return hash_of_name(ids[i]); },
      [&](auto a, auto b) { return ids[a] == ids[b]; });
  for (std::size_t i = 0; i < ids.size(); ++i) documents_[i].person = firsts[i];
  return {};
}

/// Puts the current Observations that a report names before its conclusion, if they are its
/// patient's.
Status HealthExport::add_results(NoteSource& source) {
  std::unordered_map<std::string, std::multimap<std::uint32_t, std::size_t>> results;
  std::size_t allowance = max_attachment_bytes;
  for (std::size_t i = 0; i < documents_.size() && !linked_.empty(); ++i) {
    const HealthDocument& result = documents_[i];
    if (!result.is_result) continue;
    const std::uint32_t owner = result.patient == unknown_patient ? no_number : result.person;
    results[result.name.value].emplace(owner, i);
    for (const std::string& alias : result.aliases) results[alias].emplace(owner, i);
    allowance += 3 * (result.text.size() + sizeof result);
  }
  for (const auto& [position, renderings] : linked_) {
    HealthDocument& report = documents_[position];
    if (report.is_result || report.is_left_out) continue;
    std::vector<DocumentName> open{renderings.results.rbegin(), renderings.results.rend()};
    std::set<std::pair<std::string_view, std::string_view>> seen;
    std::string text;
    while (!open.empty()) {
      const DocumentName name = std::move(open.back());
      open.pop_back();
      const auto& found = results[name.value];
      auto [at, end] = found.equal_range(found.contains(report.person) ? report.person : no_number);
      if (at == end) source.report.count(incomplete_export);
      for (; at != end; ++at) {
        const HealthDocument& result = documents_[at->second];
        allowance -= std::min(allowance, result.text.size() + sizeof result);
        if (result.is_left_out || !name.has_issuer_of(result.name) ||
            !seen.emplace(result.name.value, result.text).second)
          continue;
        append_line(text, result.text);
        if (!linked_.contains(at->second)) continue;
        std::ranges::reverse_copy(linked_[at->second].results, std::back_inserter(open));
      }
      if (allowance > 0) continue;
      return in_file(source.path,
                     {Errc::limit_exceeded,
                      "too many reports name the same Observations; export each with its own"});
    }
    if (text.find(report.text) == text.npos) append_line(text, report.text);
    report.text = std::move(text);
  }
  return {};
}

/// Leaves out the texts that a patient has twice, and gives the others distinct IDs.
void HealthExport::leave_out_copies(NoteFileReport& report) {
  std::vector<std::vector<HealthDocument*>> by_person(documents_.size());
  for (HealthDocument& document : documents_) {
    document.is_left_out = document.is_left_out || document.is_result || is_blank(document.text);
    if (!document.is_left_out) by_person[document.person].push_back(&document);
  }
  for (const auto& own : by_person) {
    if (own.size() < 2) continue;
    std::set<std::string_view> texts;
    std::map<std::string, std::set<std::string_view>> by_id;
    for (const HealthDocument* document : own) {
      if (!document->may_be_copy) texts.insert(without_outer_spaces(document->text));
    }
    for (HealthDocument* document : own) {
      document->is_left_out =
          document->may_be_copy && texts.contains(without_outer_spaces(document->text));
      if (document->is_left_out) report.count(repeated_reports);
      while (!document->is_left_out && !document->id.empty()) {
        auto& known = by_id[document->id];
        document->is_left_out = !known.insert(document->text).second;
        if (document->is_left_out) ++report.repeated;
        if (known.size() == 1) break;
        document->id += fmt::format(" ({})", known.size());
      }
    }
  }
}

Status HealthExport::hand_over(HealthDocument& document, NoteSource& source) const {
  if (document.text.size() > max_note_line_bytes) {
    source.report.count(overlong_documents);
    return {};
  }
  Note note;
  note.patient_id = storable_id(patients.id_of(document.patient));
  note.note_id = storable_id(std::move(document.id));
  note.speciality = "any";
  note.text = std::move(document.text);
  note.line = document.line;
  source.report.count(health_documents);
  return source.at(document.line, source.add_note(std::move(note)));
}

Status HealthExport::hand_over(NoteSource& source) {
  if (!source.options().text.empty() || !source.options().patient.empty()) {
    source.report.remarks.emplace_back(
        "FHIR, HL7 and CDA define their own text and patient, so field names do not change them");
  }
  if (std::ranges::all_of(documents_, &HealthDocument::is_result))
    source.report.count(no_fhir_documents, source.report.count_of("other_resources"));
  HIPPOCRYPT_TRY_VOID(resolve_links(source));
  HIPPOCRYPT_TRY_VOID(settle_patients(source));
  const bool has_first_rules = source.options().has_first_rules();
  if (has_first_rules) std::ranges::for_each(documents_, reduce_to_first_rules);
  const std::size_t doubles = keep_current_versions(documents_, has_first_rules, source.report);
  if (doubles > 0 && source.options().similar_ids != "different") {
    const std::string cause = fmt::format(
        "documents that stand under two patients, with no version or time to say which is right: "
        "{}; remove the wrong copies",
        doubles);
    HIPPOCRYPT_TRY_VOID(raise_doubt({cause, false}, source));
  }
  HIPPOCRYPT_TRY_VOID(add_results(source));
  for (HealthDocument& document : documents_) HIPPOCRYPT_TRY_VOID(join_parts(document, source));
  leave_out_copies(source.report);
  source.report.count(incomplete_export, extent.count_gaps(files_.size()));
  std::size_t file = files_.size();
  for (; !documents_.empty(); documents_.pop_front()) {
    HealthDocument& document = documents_.front();
    if (document.is_left_out) continue;
    if (document.file != file) source.begin_file(files_[document.file]);
    file = document.file;
    HIPPOCRYPT_TRY_VOID(hand_over(document, source));
  }
  return {};
}

}  // namespace hippocrypt::notes
