#include "federation/client/data/patient_unit.hpp"

#include <fmt/format.h>

#include "task/notes/note_file.hpp"
#include "task/notes/reading/field_names.hpp"

namespace hippocrypt::federation {
namespace {

bool charges_single_notes(const FederationConfig& config) {
  return config.privacy.unit == PrivacyUnit::note && config.privacy.ledger == LedgerPlace::dataset;
}

/// The name of a folder, or a field such as "subject", may be something other than a patient.
bool surely_names_patients(const notes::NoteFileReport& report) {
  if (!report.has_patients || report.format == notes::NoteFormat::folder) return false;
  return report.doubts.empty() ||
         notes::rank_id_name(report.fields.patient).kind < notes::IdName::weak;
}

Error unprotected_patients(const std::string& notes, const notes::NoteFileReport& report) {
  return {Errc::invalid_config,
          fmt::format("{} has patient IDs in the field '{}', but epsilon would hold only for "
                      "single notes; leave out --patient none and privacy.unit = \"note\" (in a "
                      "study, ask its coordinator), or remove the field if it names no patients",
                      notes, report.fields.patient)};
}

}  // namespace

Status check_no_ignored_ids(const FederationConfig& config, std::size_t hospital) {
  const HospitalConfig& own = config.hospitals[hospital];
  if (!charges_single_notes(config) || !notes::is_switched_off(own.note_fields.patient)) return {};
  // Only the notes themselves are read, because a label file may not join on the patients.
  notes::ReadOptions options = own.note_fields;
  options.patient.clear();
  options.label_file.clear();
  options.label = options.split = "none";
  options.needs_patients = false;
  const auto files = own.deal.pool.empty() ? std::vector{own.notes} : own.deal.pool;
  for (const std::filesystem::path& path : files) {
    const auto file = notes::read_notes(path, options);
    if (file && surely_names_patients(file->report))
      return unprotected_patients(path.string(), file->report);
  }
  return {};
}

Status check_unit_fits_notes(const FederationConfig& config, std::size_t hospital,
                             const notes::NoteFileReport& report) {
  if (charges_single_notes(config) && report.has_patients)
    return unprotected_patients(config.hospitals[hospital].notes_name(), report);
  return check_no_ignored_ids(config, hospital);
}

}  // namespace hippocrypt::federation
