#include "notes/reading/health/health_export.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "base/utf8.hpp"
#include "notes/note_line.hpp"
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
constexpr Finding overlong_documents{"overlong_documents",
                                     "left out, as their text is longer than 4 MiB", true};

/// Returns an ID that check_names accepts: itself, or else its hash.
std::string storable_id(std::string id) {
  if (is_fit_name(id) && valid_utf8_prefix(id) == id.size()) return id;
  Sha256 hash;
  const Hash256 digest = hash.add_field(id).finish();
  return "id-" + to_hex(ByteView{digest}.first(16));
}

std::string patient_doubt_words(const PatientDoubt& doubt, const ReadOptions& options) {
  if (!options.similar_ids.empty()) return doubt.cause;
  const std::string different = how_to_set("similar_ids", "different");
  if (!doubt.may_be_same) {
    return fmt::format("{}, or if they are different people, say {}", doubt.cause, different);
  }
  return fmt::format("{}; if each is one person, say {}; if they are different people, say {}",
                     doubt.cause, how_to_set("similar_ids", "same"), different);
}

}  // namespace

HealthExport& HealthExport::begin_file(NoteSource& source) {
  if (!source.held_notes) source.held_notes = std::make_unique<HealthExport>();
  source.held_notes->files_.push_back(source.file());
  return *source.held_notes;
}

Status HealthExport::add(HealthDocument document) {
  if (documents_.size() == max_notes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("more than {} documents; split the export", max_notes)};
  }
  document.file = static_cast<std::uint32_t>(files_.size() - 1);
  document.text.shrink_to_fit();
  documents_.push_back(std::move(document));
  return {};
}

Status HealthExport::add(HealthDocument document, FhirRenderings renderings) {
  HIPPOCRYPT_TRY_VOID(add(std::move(document)));
  linked_.emplace_back(documents_.size() - 1, std::move(renderings));
  return {};
}

Status HealthExport::resolve_links(NoteSource& source) {
  for (; !linked_.empty(); linked_.pop_front()) {
    auto& [position, renderings] = linked_.front();
    HIPPOCRYPT_TRY_VOID(in_file(source.path, binaries.resolve(renderings)));
    documents_[position].text = choose_rendering(std::move(renderings), source);
  }
  binaries = {};
  return {};
}

Status HealthExport::settle_patients(NoteSource& source) {
  std::vector<PatientKey> with_notes;
  for (HealthDocument& document : documents_) {
    document.patient = patients.resolve(document.patient);
    if (is_blank(document.text)) continue;
    with_notes.push_back(document.patient);
    if (document.patient != not_a_patient) continue;
    document.is_left_out = true;
    source.report.count(documents_of_no_patient);
  }
  for (const PatientDoubt& doubt : patients.settle(with_notes, source.options().similar_ids)) {
    std::string words = patient_doubt_words(doubt, source.options());
    if (source.options().needs_patients) return in_file(source.path, {Errc::invalid_config, words});
    source.report.doubts.push_back(std::move(words));
  }
  return {};
}

void HealthExport::settle_versions(NoteFileReport& report) {
  // A server may strip the subject from a resource that was entered in error.
  std::unordered_map<std::string, std::int64_t> withdrawn;
  for (const HealthDocument& notice : documents_) {
    if (notice.stage != DocumentStage::withdrawn || notice.patient != unknown_patient) continue;
    if (!notice.id.empty()) withdrawn[notice.id] = notice.version;
  }
  std::unordered_map<std::string, std::vector<HealthDocument*>> by_patient;
  for (HealthDocument& document : documents_) {
    const auto notice = withdrawn.find(document.id);
    if (notice != withdrawn.end() && !document.is_left_out && !is_blank(document.text) &&
        notice->second > document.version) {
      document.is_left_out = true;
      report.count(withdrawn_documents);
    }
    std::string patient = patients.id_of(document.patient);
    if (patient.empty()) patient = files_[document.file].patient;
    by_patient[patient].push_back(&document);
  }
  for (const auto& [patient, documents] : by_patient) keep_current_versions(documents, report);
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
  if (documents_.empty())
    source.report.count(no_fhir_documents, source.report.count_of("other_resources"));
  HIPPOCRYPT_TRY_VOID(resolve_links(source));
  HIPPOCRYPT_TRY_VOID(settle_patients(source));
  settle_versions(source.report);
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
