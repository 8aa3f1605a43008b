#include "privacy/ledger/ledger_accountant.hpp"

#include <gtest/gtest.h>

#include "privacy/ledger/budget_report.hpp"
#include "tests/privacy/ledger/ledger_fixture.hpp"

namespace hippocrypt::privacy::ledger_accountant_test {

// These epsilons at delta 1e-5 come from the PLDAccountant of dp-accounting 0.6.0.
constexpr double of_training = 2.29324, of_two_evaluations = 2.94323, of_both = 3.82455;
constexpr double tolerance = 1e-3;

LedgerEntry training(const char* run, PatientSplit split) {
  LedgerEntry entry = sample_entry(1);
  entry.run = run;
  entry.split = split;
  entry.steps = 500;
  return entry;
}

LedgerEntry evaluation(const char* run, PatientSplit split) {
  LedgerEntry entry = training(run, split);
  entry.mechanism = Mechanism::evaluation_gaussian;
  entry.sampling_rate = 1;
  entry.noise_multiplier = 2;
  entry.steps = 1;
  return entry;
}

/// Returns the epsilon on which the report and the guarantee agree.
double epsilon_of(const std::vector<LedgerEntry>& entries) {
  Ledger ledger = Ledger::in_memory().value();
  for (const LedgerEntry& entry : entries) EXPECT_TRUE(ledger.charge(entry));
  const auto report = budget_report(ledger.rows(), PrivacyUnit::patient, 1e-5, 100).value();
  EXPECT_EQ(report.spent.epsilon, guarantee_of(ledger.rows(), 1e-5).epsilon);
  return report.spent.epsilon;
}

TEST(LedgerAccountantTest, TheLargerEpsilonCountsWhereThePatientsDiffer) {
  for (const auto& [run, split] :
       {std::pair{"a", PatientSplit::of_run}, {"b", PatientSplit::id_hash}}) {
    const LedgerEntry trained = training("a", split), scored = evaluation(run, split);
    EXPECT_NEAR(epsilon_of({trained, scored}), of_training, tolerance);
    EXPECT_NEAR(epsilon_of({scored, trained, scored}), of_two_evaluations, tolerance);
  }
}

TEST(LedgerAccountantTest, EverythingAddsUpWithoutThatProof) {
  LedgerEntry of_other_notes = training("a", PatientSplit::of_run);
  of_other_notes.dataset.fill(8);
  for (const auto& [trained, split] :
       {std::pair{training("b", PatientSplit::of_run), PatientSplit::of_run},
        {training("b", PatientSplit::unknown), PatientSplit::id_hash},
        {training("b", PatientSplit::id_hash), PatientSplit::of_run},
        {training("a", PatientSplit::id_hash), PatientSplit::unknown},
        {of_other_notes, PatientSplit::of_run}}) {
    const LedgerEntry scored = evaluation("a", split);
    EXPECT_NEAR(epsilon_of({trained, scored, scored}), of_both, tolerance);
    EXPECT_NEAR(epsilon_of({scored, scored, trained}), of_both, tolerance);
  }
}

TEST(LedgerAccountantTest, TrainingOnAnotherSplitMustFitBesideEarlierEvaluations) {
  LedgerAccountant accountant;
  for (int i = 0; i < 2; ++i) accountant.add(evaluation("a", PatientSplit::id_hash));
  for (const PatientSplit split : {PatientSplit::id_hash, PatientSplit::of_run}) {
    const LedgerEntry next = training("b", split);
    EXPECT_EQ(accountant.account_for(next).fits(next.event(), 1e-5, of_both - 0.1),
              split == PatientSplit::id_hash);
  }
}

}  // namespace hippocrypt::privacy::ledger_accountant_test
