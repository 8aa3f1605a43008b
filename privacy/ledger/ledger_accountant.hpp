#pragma once
// Composes a ledger's training steps and evaluations. If the rows prove that no patient was in
// both, epsilon is the larger of the two; otherwise they add up (docs/explanation/evaluation.md).
// From the first row with shared noise on, all rows are also composed with only the noise that the
// hospital itself has added.

#include <optional>
#include <string>
#include <utility>

#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/accounting/collusion.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

/// Takes only entries for which spends_budget() holds. It is not thread-safe.
class LedgerAccountant {
 public:
  void add(const LedgerEntry& entry);

  std::uint64_t training_steps() const { return whole_.all.steps() - whole_.evaluation.steps(); }
  /// Returns whether there are evaluations, and no training step can have seen their patients.
  bool is_parallel() const { return whole_.training && splits_.are_alike(); }

  /// Returns whether `entry` divides the patients so that earlier evaluations begin to add to
  /// earlier training.
  bool begins_overlap(const LedgerEntry& entry) const;
  /// Takes account of that division alone, as add() does before it charges.
  void add_split(const LedgerEntry& entry) { splits_.add(entry); }

  SpentEpsilon spent(double delta) { return spent_in(whole_, delta); }
  bool has_shared_noise() const { return own_.has_value(); }
  /// Returns the second figure, without a budget.
  std::optional<Collusion> collusion(double delta);
  double evaluation_epsilon(double delta) { return whole_.evaluation.spent(delta).epsilon; }
  /// Returns the bound that holds even for a patient who was both trained on and scored.
  double sequential_epsilon(double delta) { return whole_.all.spent(delta).epsilon; }
  double sequential_collusion_epsilon(double delta) { return own().all.spent(delta).epsilon; }

  /// Returns the account of the patients whom `entry` would charge, without that entry.
  BudgetAccountant& account_for(const LedgerEntry& entry) { return account_in(whole_, entry); }
  /// Returns the same for entry.collusion_event().
  BudgetAccountant& collusion_account_for(const LedgerEntry& entry) {
    return account_in(own(), entry);
  }
  /// Returns how many times `round` fits into both budgets.
  std::uint64_t rounds_that_fit(const LedgerEntry& round, double delta, double budget,
                                double collusion_budget);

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

  struct Accounts {
    BudgetAccountant all, evaluation;
    std::optional<BudgetAccountant> training = {};  ///< is `all` until the first evaluation

    void add(const SampledGaussian& event, bool is_scored);
  };

  Accounts& own() { return own_ ? *own_ : whole_; }
  SpentEpsilon spent_in(Accounts& accounts, double delta) const;
  BudgetAccountant& account_in(Accounts& accounts, const LedgerEntry& entry) const;

  Splits splits_;
  Accounts whole_;
  std::optional<Accounts> own_;  ///< is `whole_` until the first row with shared noise
  std::uint32_t colluders_ = UINT32_MAX;
};

}  // namespace hippocrypt::privacy
