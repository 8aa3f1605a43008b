#include "app/training/interrupted_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/shell_word.hpp"
#include "federation/client/data/run_readings.hpp"
#include "federation/client/state/step_allowance.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

bool has_charged_for_same_notes(const IntendedRun& run, std::size_t hospital,
                                const std::filesystem::path& folder) {
  const auto allowance =
      federation::StepAllowance::load(folder / "hospitals" / run.config.hospitals[hospital].name);
  if (!allowance || !*allowance || (*allowance)->next_step() == 0) return false;
  federation::FederationConfig config = run.config;
  const bool is_earlier = restore_reading(folder, config);
  federation::RunNotes earlier{config};
  const auto own = (is_earlier ? earlier : run.notes).of(hospital);
  const auto change = own ? notes_change(folder, config, hospital, (*own)->file) : std::nullopt;
  return !change || change->has_withdrawals;
}

/// Returns the folders in `runs`, and those elsewhere that the hospitals' ledger home knows.
std::set<std::filesystem::path> earlier_folders(const IntendedRun& run,
                                                const std::filesystem::path& runs) {
  std::set<std::filesystem::path> folders{std::from_range, folder_entries(runs)};
  const auto home = federation::ledger_home(run.config.privacy.ledger_home);
  for (const std::size_t hospital : home ? run.hospitals : std::vector<std::size_t>{}) {
    const auto recorded = federation::recorded_runs(*home, run.config.hospitals[hospital].name);
    if (!recorded) continue;
    for (const federation::RecordedRun& one : *recorded) {
      std::error_code ignored;
      if (!std::filesystem::equivalent(one.folder.parent_path(), runs, ignored))
        folders.insert(one.folder);
    }
  }
  return folders;
}

}  // namespace

Status check_can_resume(const std::filesystem::path& folder) {
  const auto record = federation::load_run_record(folder);
  if (!record || !record->release.empty() || record->status == federation::RunStatus::finished)
    return {};
  // Of the releases that did not record their number, only the last kept allowances.
  const auto hospitals = folder_entries(folder / "hospitals");
  const auto has_allowance = [](const std::filesystem::path& hospital) {
    const auto allowance = federation::StepAllowance::load(hospital);
    return allowance && *allowance;
  };
  if (!hospitals.empty() && std::ranges::all_of(hospitals, has_allowance)) return {};
  return Error{Errc::unsupported,
               fmt::format("release 0.1.0 began this run, and this release cannot continue it, so "
                           "nothing is charged; keep its model with `hippocrypt finish {}`",
                           shell_word(folder.string()))};
}

std::optional<std::filesystem::path> find_interrupted(const IntendedRun& run,
                                                      const WrittenSettings& written,
                                                      const std::filesystem::path& runs) {
  if (run.config.privacy.ledger != federation::LedgerPlace::dataset) return std::nullopt;
  for (const std::filesystem::path& folder : earlier_folders(run, runs)) {
    const auto record = federation::load_run_record(folder);
    if (!record || !record->adapter.empty() || federation::is_claimed(folder)) continue;
    const auto began = WrittenSettings::load(folder);
    const auto has_charged = [&](auto one) { return has_charged_for_same_notes(run, one, folder); };
    if (!began || !*began || written.changes_since(**began) ||
        !std::ranges::any_of(run.hospitals, has_charged))
      continue;
    return folder;
  }
  return std::nullopt;
}

Status check_not_interrupted(const IntendedRun& run, const std::optional<WrittenSettings>& written,
                             const std::filesystem::path& runs) {
  if (run.resumed || run.is_joining || !written) return {};
  const auto folder = find_interrupted(run, *written, runs);
  if (!folder) return {};
  const bool was_training = is_there(*folder / "checkpoints");
  return Error{Errc::mismatch,
               fmt::format("this run has stopped before, and starting again would spend its "
                           "budget twice, so nothing is charged; continue it with {0}--resume "
                           "{1}`, or first end it with `hippocrypt finish {1}`",
                           !was_training     ? "`hippocrypt simulate "
                           : run.is_training ? "the same command and `"
                                             : "`hippocrypt train CONFIG ",
                           shell_word(folder->string()))};
}

}  // namespace hippocrypt::app
