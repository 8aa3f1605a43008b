#include "app/training/interrupted_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/shell_word.hpp"
#include "federation/client/state/step_allowance.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

bool has_charged_for_same_notes(const IntendedRun& run, std::size_t hospital,
                                const std::filesystem::path& folder) {
  const auto allowance =
      federation::StepAllowance::load(folder / "hospitals" / run.config.hospitals[hospital].name);
  if (!allowance || !*allowance || (*allowance)->next_step() == 0) return false;
  const auto own = run.notes.of(hospital);
  const auto change = notes_change(folder, run.config, hospital, own ? &(*own)->file : nullptr);
  return !change || change->has_withdrawals;
}

}  // namespace

Status check_not_interrupted(const IntendedRun& run, const std::optional<WrittenSettings>& written,
                             const std::filesystem::path& runs) {
  if (run.resumed || run.is_joining || !written ||
      run.config.privacy.ledger != federation::LedgerPlace::dataset)
    return {};
  for (const std::filesystem::path& folder : folder_entries(runs)) {
    if (!run_name_of(folder).starts_with(run.config.run.name)) continue;
    const auto record = federation::load_run_record(folder);
    if (!record || !record->adapter.empty() || federation::is_claimed(folder)) continue;
    if (is_there(folder / "checkpoints") != run.is_training) continue;
    const auto began = WrittenSettings::load(folder);
    const auto has_charged = [&](auto one) { return has_charged_for_same_notes(run, one, folder); };
    if (!began || !*began || written->changes_since(**began) ||
        !std::ranges::any_of(run.hospitals, has_charged))
      continue;
    return Error{Errc::mismatch,
                 fmt::format("this run has stopped before, and starting again would spend its "
                             "budget twice, so nothing is charged; continue it with {0}--resume "
                             "{1}`, or first end it with `hippocrypt finish {1}`",
                             run.is_training ? "the same command and `" : "`hippocrypt simulate ",
                             shell_word(folder.string()))};
  }
  return {};
}

}  // namespace hippocrypt::app
