#include "privacy/ledger/ledger_accountant.hpp"

#include <algorithm>
#include <cmath>

namespace hippocrypt::privacy {

void LedgerAccountant::Splits::add(const LedgerEntry& entry) {
  if (is_evaluation(entry) && entry.split == PatientSplit::unknown) only_heldout_scored_ = false;
  if (entry.split != PatientSplit::id_hash) all_by_hash_ = false;
  // Two runs may have one name, but with one fingerprint they also trained on the same patients.
  const std::pair run{entry.run, entry.dataset};
  if (!first_run_) first_run_ = run;
  if (*first_run_ != run) one_run_ = false;
}

void LedgerAccountant::Accounts::add(const SampledGaussian& event, bool is_scored) {
  if (is_scored) {
    if (!training) training = all;
    evaluation.add(event);
  } else if (training) {
    training->add(event);
  }
  all.add(event);
}

void LedgerAccountant::add(const LedgerEntry& entry) {
  splits_.add(entry);
  if (entry.sharing.is_shared()) {
    if (!own_) own_ = whole_;
    colluders_ = std::min(colluders_, entry.sharing.colluders);
  }
  whole_.add(entry.event(), is_evaluation(entry));
  if (own_) own_->add(entry.collusion_event(), is_evaluation(entry));
}

bool LedgerAccountant::begins_overlap(const LedgerEntry& entry) const {
  if (!is_parallel() || training_steps() == 0) return false;
  Splits with_entry = splits_;
  with_entry.add(entry);
  return !with_entry.are_alike();
}

SpentEpsilon LedgerAccountant::spent_in(Accounts& accounts, double delta) const {
  if (!accounts.training || !splits_.are_alike()) return accounts.all.spent(delta);
  const SpentEpsilon trained = accounts.training->spent(delta);
  const SpentEpsilon scored = accounts.evaluation.spent(delta);
  SpentEpsilon larger = trained.epsilon < scored.epsilon ? scored : trained;
  larger.rdp = trained.rdp.epsilon < scored.rdp.epsilon ? scored.rdp : trained.rdp;
  return larger;
}

std::optional<Collusion> LedgerAccountant::collusion(double delta) {
  if (!own_) return std::nullopt;
  return Collusion{spent_in(*own_, delta).epsilon, colluders_};
}

BudgetAccountant& LedgerAccountant::account_in(Accounts& accounts, const LedgerEntry& entry) const {
  Splits with_entry = splits_;
  with_entry.add(entry);
  if (!with_entry.are_alike()) return accounts.all;
  if (is_evaluation(entry)) return accounts.evaluation;
  return accounts.training ? *accounts.training : accounts.all;
}

std::uint64_t LedgerAccountant::rounds_that_fit(const LedgerEntry& round, double delta,
                                                double budget, double collusion_budget) {
  const std::uint64_t first = account_for(round).rounds_that_fit(round.event(), delta, budget);
  if (std::isinf(collusion_budget) || (!own_ && !round.sharing.is_shared())) return first;
  return std::min(first, collusion_account_for(round).rounds_that_fit(round.collusion_event(),
                                                                      delta, collusion_budget));
}

}  // namespace hippocrypt::privacy
