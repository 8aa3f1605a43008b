#include "app/training/begun_patients.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/file.hpp"
#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::app {
namespace {

std::filesystem::path begun_patients_file(const std::filesystem::path& run_folder,
                                          const std::string& hospital) {
  return run_folder / "patients" / (hospital + ".tags");
}

/// Counts the patients who are gone, or returns 0 unless all have withdrawn and nothing else has
/// changed.
Result<std::size_t> count_withdrawn_since(const IntendedRun& run,
                                          const federation::Reading& reading,
                                          const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const auto begun, privacy::read_tags(file));
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  HIPPOCRYPT_TRY(const auto withdrawn, privacy::withdrawn_anywhere(home));
  const privacy::NoteTags now = tags_of_used_patients(privacy::TagKeys{registry.key}, reading);
  privacy::KeyedTags gone;
  std::ranges::set_difference(begun.certain, now.certain, std::back_inserter(gone));
  const bool is_explained =
      std::ranges::includes(begun.likely, now.likely) && std::ranges::includes(withdrawn, gone);
  return is_explained ? gone.size() : 0;
}

}  // namespace

Status keep_begun_patients(const IntendedRun& run, const std::string& hospital,
                           const privacy::NoteTags& used, const std::filesystem::path& run_folder) {
  const auto file = begun_patients_file(run_folder, hospital);
  if (is_there(file) || (run.resumed && federation::keeps_withdrawals(run_folder))) return {};
  return privacy::write_tags(file, used);
}

std::optional<Notice> explain_by_withdrawals(const IntendedRun& run,
                                             const federation::HospitalNotes& own) {
  const std::string& name = run.config.hospitals[own.index].name;
  const auto file = begun_patients_file(*run.resumed, name);
  const auto& reading = own.participants.check.reading;
  if (reading && is_there(file)) {
    const auto gone = count_withdrawn_since(run, *reading, file);
    if (!gone || *gone == 0) return std::nullopt;
    return Notice::info(
        "resumed", fmt::format("{}: the run continues without {} who {} withdrawn; the steps "
                               "before the withdrawal stay in the model",
                               name, *gone == 1 ? "1 patient" : fmt::format("{} patients", *gone),
                               *gone == 1 ? "has" : "have"));
  }
  if (!federation::keeps_withdrawals(*run.resumed)) return std::nullopt;
  return Notice::warning(
      "notes_changed",
      fmt::format("{}: the notes have changed, and the run continues because patients have "
                  "withdrawn; it has no record of its patients, so other changes go unnoticed",
                  name));
}

}  // namespace hippocrypt::app
