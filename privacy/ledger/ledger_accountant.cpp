#include "privacy/ledger/ledger_accountant.hpp"

#include <algorithm>

namespace hippocrypt::privacy {

void LedgerAccountant::Splits::add(const LedgerEntry& entry) {
  if (is_evaluation(entry) && entry.split == PatientSplit::unknown) only_heldout_scored_ = false;
  if (entry.split != PatientSplit::id_hash) all_by_hash_ = false;
  // Two runs may have one name, but with one fingerprint they also trained on the same patients.
  const std::pair run{entry.run, entry.dataset};
  if (!first_run_) first_run_ = run;
  if (*first_run_ != run) one_run_ = false;
}

void LedgerAccountant::add(const LedgerEntry& entry) {
  splits_.add(entry);
  if (is_evaluation(entry)) {
    if (!training_) training_ = all_;
    evaluation_.add(entry.event());
  } else if (training_) {
    training_->add(entry.event());
  }
  all_.add(entry.event());
}

SpentEpsilon LedgerAccountant::spent(double delta) {
  if (!training_ || !splits_.are_alike()) return all_.spent(delta);
  const SpentEpsilon trained = training_->spent(delta), scored = evaluation_.spent(delta);
  SpentEpsilon larger = trained.epsilon < scored.epsilon ? scored : trained;
  larger.rdp = trained.rdp.epsilon < scored.rdp.epsilon ? scored.rdp : trained.rdp;
  return larger;
}

BudgetAccountant& LedgerAccountant::account_for(const LedgerEntry& entry) {
  Splits with_entry = splits_;
  with_entry.add(entry);
  if (!with_entry.are_alike()) return all_;
  if (is_evaluation(entry)) return evaluation_;
  return training_ ? *training_ : all_;
}

}  // namespace hippocrypt::privacy
