#pragma once
// Composes a ledger's training steps and evaluations. If the rows prove that no patient was in
// both, epsilon is the larger of the two; otherwise they add up (docs/explanation/evaluation.md).

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

/// Takes only entries for which spends_budget() holds. It is not thread-safe.
class LedgerAccountant {
 public:
  explicit LedgerAccountant(
      const std::shared_ptr<PldWorkspace>& workspace = std::make_shared<PldWorkspace>())
      : all_{workspace}, evaluation_{workspace} {}

  void add(const LedgerEntry& entry);

  std::uint64_t training_steps() const { return all_.steps() - evaluation_.steps(); }
  /// Returns whether there are evaluations, and no training step can have seen their patients.
  bool is_parallel() const { return training_ && splits_.are_alike(); }

  SpentEpsilon spent(double delta);
  double evaluation_epsilon(double delta) { return evaluation_.spent(delta).epsilon; }
  /// Returns the bound that holds even for a patient who was both trained on and scored.
  double sequential_epsilon(double delta) { return all_.spent(delta).epsilon; }

  /// Returns the account of the patients whom `entry` would charge, without that entry.
  BudgetAccountant& account_for(const LedgerEntry& entry);

 private:
  /// Summarises how the entries so far have divided the patients.
  class Splits {
   public:
    void add(const LedgerEntry& entry);
    bool are_alike() const { return only_heldout_scored_ && (all_by_hash_ || one_run_); }

   private:
    bool only_heldout_scored_ = true, all_by_hash_ = true, one_run_ = true;
    std::optional<std::pair<std::string, Hash256>> first_run_;
  };

  Splits splits_;
  BudgetAccountant all_, evaluation_;
  std::optional<BudgetAccountant> training_;  ///< is `all_` until the first evaluation
};

}  // namespace hippocrypt::privacy
