#include "app/training/lost_account.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/records/runs/trained_notes.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the name of a run that has charged an account of the hospital, or an empty text.
std::string run_on_account(const std::string& hospital, const std::filesystem::path& runs,
                           const privacy::ModelHistory& inherited) {
  const auto heads = federation::ledger_heads_in(runs, hospital);
  if (!heads.empty()) return run_name_of(heads.front().parent_path().parent_path().parent_path());
  for (const privacy::StatedRun& run : inherited.runs) {
    const auto own = std::ranges::find(run.hospitals, hospital, &privacy::StatedHospital::name);
    if (run.ledger == "dataset" && own != run.hospitals.end() && own->steps > 0) return run.run;
  }
  return {};
}

}  // namespace

Status check_no_lost_account(const IntendedRun& run, const std::filesystem::path& runs,
                             const privacy::ModelHistory& inherited) {
  const federation::PrivacyConfig& settings = run.config.privacy;
  if (run.resumed || settings.ledger != federation::LedgerPlace::dataset) return {};
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(settings.ledger_home));
  for (const std::size_t index : run.hospitals) {
    const std::string& name = run.config.hospitals[index].name;
    // The account's own checks have a more exact message where the home or the notes know of it.
    if (privacy::HospitalAccount::is_known({home, name, run.config.hospitals[index].notes}))
      continue;
    const std::string earlier = run_on_account(name, runs, inherited);
    if (earlier.empty()) continue;
    if (!settings.allows_overlap) {
      return Error{
          Errc::mismatch,
          fmt::format("the run {} charged an account of {} that is not in {}, so a new one "
                      "would leave out what its patients have spent; restore that ledger "
                      "home or set HIPPOCRYPT_HOME to it, or have the overlap recorded "
                      "with --allow-overlap",
                      earlier, name, home.string()),
          ErrorReason::notes_overlap};
    }
    HIPPOCRYPT_TRY_VOID(privacy::record_overlaps(home, name, {{privacy::account_of_other_home}}));
  }
  return {};
}

}  // namespace hippocrypt::app
