#include "app/training/withdrawal_watch.hpp"

#include "app/api/resolve_config.hpp"
#include "app/patients/withdrawal.hpp"
#include "app/training/run_patients.hpp"
#include "tests/app/study_fixture.hpp"

namespace hippocrypt::app {
namespace {

using WithdrawalWatchTest = StudyTest;

TEST_F(WithdrawalWatchTest, WatchesThePatientsBeyondTheCapWhomAnEvaluationScores) {
  const Words settings{"privacy.patients=4", "evaluation.epsilon=2", "evaluation.only=true",
                       "evaluation.split=all"};
  auto config = succeeded(resolve_config(study(1, settings))).config;
  config.privacy.ledger = federation::LedgerPlace::dataset;
  config.privacy.ledger_home = folder() / "home";
  WithdrawalWatch watch{config};
  federation::RunNotes notes{config};
  const IntendedRun run{config, notes, {0}, std::nullopt};
  watch.watch(run);
  ASSERT_TRUE(record_patients(run, folder() / "run"));
  const auto withdraw = [&config](const std::string& patient) {
    const Withdrawal request{config.privacy.ledger_home, "cardiology", {patient}};
    succeeded(record_withdrawal(succeeded(find_scope(request))));
  };

  withdraw("a stranger");
  EXPECT_FALSE(watch.has_withdrawal());

  const federation::HospitalNotes& own = *succeeded(notes.of(0));
  const auto beyond_cap = std::ranges::find_if(own.scored, [&own](const auto& unit) {
    return !std::ranges::contains(own.file.notes, unit.front().patient_id,
                                  &notes::Note::patient_id);
  });
  ASSERT_NE(beyond_cap, own.scored.end());
  withdraw(beyond_cap->front().patient_id);
  EXPECT_TRUE(watch.has_withdrawal());
}

}  // namespace
}  // namespace hippocrypt::app
