#include "clinical/formats/health_export.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/formats/hl7_report.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

// Release 522d9b0 took such files in a folder for plain texts.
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
constexpr Finding missing_results{
    "missing_results", "left out, Observations that are missing, empty, withdrawn or another's",
    true};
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
  std::erase_if(record.replaces, [&](const auto& old) { return old.value == record.name.value; });
  record.name = {record.is_notice() || !is_blank(record.text) ? record.name.value : ""};
  for (DocumentName& target : record.replaces) target = {target.value};
  if (record.version == 0) record.version = record.sent != 0 ? record.sent : record.changed;
  if (record.version == 0 && record.is_notice()) record.version = INT64_MAX;
  record.changed = record.sent = 0;
  record.parts.clear();
  record.may_be_partial = false;
}

}  // namespace

HealthExport& HealthExport::begin_file(NoteSource& source) {
  HealthExport& held = source.clinical->health_export();
  held.files_.push_back(source.file());
  return held;
}

Status HealthExport::add(HealthDocument document, FhirContent content) {
  if (wrong_encoding) return *wrong_encoding;
  if (documents_.size() == max_notes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("more than {} documents and results; split the export", max_notes)};
  }
  document.file = static_cast<std::uint32_t>(files_.size() - 1);
  document.text.shrink_to_fit();
  if (!content.name.empty()) linked_.emplace(documents_.size(), std::move(content));
  documents_.push_back(std::move(document));
  return {};
}

Status HealthExport::settle_patients(NoteSource& source) {
  std::vector<PatientKey> with_notes;
  for (HealthDocument& document : documents_) {
    document.patient = patients.resolve(document.patient);
    if (document.is_result || is_blank(document.text)) continue;
    with_notes.push_back(document.patient);
    if (document.patient != not_a_patient) continue;
    document.is_left_out = true;
    source.report.count(documents_of_no_patient);
  }
  for (const PatientDoubt& doubt : patients.settle(with_notes, source.options().similar_ids)) {
    HIPPOCRYPT_TRY_VOID(raise_doubt(doubt, source));
  }
  source.report.count(joined_patients, patients.joined_ids());
  std::map<std::string_view, std::uint32_t> by_path{{"", unknown_patient}};
  for (HealthDocument& document : documents_) {
    document.person = patients.person_of(document.patient);
    if (document.person != unknown_patient) continue;
    document.person = by_path.emplace(files_[document.file].patient, ~document.file).first->second;
  }
  return {};
}

/// Returns the current results of this name in the nearest scope, unless they may be another's.
std::vector<std::size_t> HealthExport::find(const DocumentName& name, const HealthDocument& from) {
  std::vector<std::size_t> found;
  for (std::uint32_t scope = from.scope;; scope = scopes[scope]) {
    auto [at, end] = results_.equal_range({name.value, scope});
    for (; at != end && allowance_ > 0; ++at) {
      const HealthDocument& result = documents_[at->second];
      const bool is_owned = result.patient != unknown_patient;
      allowance_ -= std::min(allowance_, result.text.size() + sizeof result);
      if (result.is_left_out || !name.has_issuer_of(result.name)) continue;
      if (!found.empty() && documents_[found[0]].text == result.text) continue;
      if (!found.empty() && !is_owned) return {};
      if (!is_owned || result.person == from.person) found.push_back(at->second);
    }
    if (!found.empty() || scope == 0) return found;
  }
}

/// Returns the text of the attachments, and uses them up.
std::string HealthExport::rendering(const HealthDocument& document, FhirContent& content,
                                    NoteSource& source) {
  auto link = content.links.begin();
  for (Attachment& attachment : content.attachments) {
    if (attachment.kind != Attachment::Kind::linked) continue;
    for (auto i : find(*link++, document)) attachment = {documents_[i].kind, documents_[i].text};
  }
  return choose_rendering(std::exchange(content.attachments, {}), content.name, source);
}

std::string HealthExport::linked_text(const HealthDocument& document, FhirContent& content,
                                      NoteSource& source) {
  std::string text = rendering(document, content, source);
  if (!text.empty()) return text;
  std::set<std::size_t> seen;
  for (std::deque open(content.results.begin(), content.results.end()); !open.empty();) {
    const std::vector<std::size_t> found = find(open.front(), document);
    open.pop_front();
    if (found.empty()) source.report.count(missing_results);
    for (const std::size_t i : found) {
      if (!seen.insert(i).second) continue;
      HealthDocument& result = documents_[i];
      if (const auto more = linked_.find(i); more != linked_.end()) {
        append_line(result.text, rendering(result, more->second, source));
        std::ranges::reverse_copy(more->second.results, std::front_inserter(open));
      } else if (result.text.empty()) {
        source.report.count(missing_results);
      }
      append_line(text, result.text);
    }
  }
  if (text != content.conclusion) append_line(text, content.conclusion);
  return text;
}

Status HealthExport::resolve_links(NoteSource& source) {
  for (std::size_t i = 0; i < documents_.size() && !linked_.empty(); ++i) {
    const HealthDocument& result = documents_[i];
    if (!result.is_result) continue;
    if (!result.name.value.empty()) results_.insert({{result.name.value, 0}, i});
    for (const std::string& alias : result.aliases) results_.insert({{alias, result.scope}, i});
    allowance_ += 3 * (result.text.size() + sizeof result);
  }
  for (auto& [position, content] : linked_) {
    HealthDocument& own = documents_[position];
    if (!own.is_result && !own.is_left_out) own.text = linked_text(own, content, source);
  }
  if (allowance_ > 0) return {};
  return Error{Errc::limit_exceeded,
               "too many documents share resources; export each with its own"};
}

/// Leaves out the texts that a patient has twice, and gives the others distinct IDs.
void HealthExport::leave_out_copies(NoteFileReport& report) {
  std::unordered_map<std::uint32_t, std::vector<HealthDocument*>> by_person;
  for (HealthDocument& document : documents_) {
    document.is_left_out = document.is_left_out || document.is_result || is_blank(document.text);
    if (!document.is_left_out) by_person[document.person].push_back(&document);
  }
  for (const auto& [person, own] : by_person) {
    const auto is_single = [&all = own](const HealthDocument* one) {
      return !one->may_be_copy && std::ranges::count(all, one->id, &HealthDocument::id) == 1;
    };
    if (own.size() < 32 && std::ranges::all_of(own, is_single)) continue;  // It is the usual case.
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

Status HealthExport::hand_over(NoteSource& source) {
  if (!source.options().text.empty() || !source.options().patient.empty()) {
    source.report.remarks.emplace_back(
        "FHIR, HL7 and CDA define their own text and patient, so field names do not change them");
  }
  if (std::ranges::all_of(documents_, &HealthDocument::is_result))
    source.report.count(no_fhir_documents, source.report.count_of("other_resources"));
  HIPPOCRYPT_TRY_VOID(settle_patients(source));
  const bool has_first_rules = source.options().has_first_rules();
  if (has_first_rules) std::ranges::for_each(documents_, reduce_to_first_rules);
  if (!keep_current_versions(documents_, has_first_rules, source.report) &&
      source.options().similar_ids != "different") {
    const char* cause = "one version of a document stands under two patients; remove the wrong one";
    HIPPOCRYPT_TRY_VOID(raise_doubt({cause, false}, source));
  }
  HIPPOCRYPT_TRY_VOID(in_file(source.path, resolve_links(source)));
  for (HealthDocument& document : documents_) HIPPOCRYPT_TRY_VOID(join_parts(document, source));
  leave_out_copies(source.report);
  extent["files"].second = files_.size();
  const auto [total, matches] = extent["matches"];
  for (const auto& [what, counts] : extent) {
    if (total == matches && what.starts_with("page")) continue;  // Servers rewrite their links.
    if (counts.first > counts.second) source.report.count(incomplete_export);
  }
  for (std::size_t file = files_.size(); !documents_.empty(); documents_.pop_front()) {
    HealthDocument& document = documents_.front();
    if (document.is_left_out) continue;
    const bool fits = document.text.size() <= max_note_line_bytes;
    source.report.count(fits ? health_documents : overlong_documents);
    if (std::exchange(file, document.file) != document.file) source.begin_file(files_[file]);
    Note note{storable_id(patients.id_of(document.patient)), storable_id(std::move(document.id)),
              "any", std::move(document.text)};
    note.line = document.line;
    if (fits) HIPPOCRYPT_TRY_VOID(source.at(document.line, source.add_note(std::move(note))));
  }
  return {};
}

}  // namespace hippocrypt::notes
