#pragma once
// The history of a cohort's budget: the epsilon after each charge, with the limit of that time.
// Every table, chart and statement takes its figures from here. An event depends only on the
// ledger's rows up to it, so later rows never change it.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "privacy/ledger/ledger_accountant.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::privacy {

enum class AccountEvent {
  round,
  evaluation,
  overlap,  ///< Earlier evaluations begin to add to the epsilon of training.
  limit     ///< The limit changes, or its delta, at which the total is then stated.
};

std::string_view to_string(AccountEvent event);

/// Tells apart runs of the same name, such as one that was deleted and begun again.
class RunStarts {
 public:
  /// Takes a ledger's charges in their order, and returns the first row of each one's run.
  std::uint64_t add(const LedgerRow& charge);

 private:
  struct Run {
    std::uint64_t first_row = 0, last_round = 0;
  };
  std::map<std::string, Run> by_name_;
};

/// Describes one event. A round is all its batches, as far as they follow each other in the ledger
/// and have the same constants.
struct BudgetReportRow {
  AccountEvent kind = AccountEvent::round;
  std::uint64_t id = 0;  ///< of its last row in the ledger, or of the row that has caused it
  std::string run;
  std::uint64_t run_start = 0;  ///< of a charge: the first row of its run
  std::string hospital;
  std::uint64_t round = 0;
  std::int64_t unix_time_s = 0;
  std::string reason;  ///< is a sentence without a full stop, for an event that charges nothing

  // These say what was charged.
  Mechanism mechanism = Mechanism::poisson_sampled_gaussian;
  double sampling_rate = 0;
  double noise_multiplier = 0;
  std::uint64_t steps = 0;
  bool replaces = false;
  NoiseSharing sharing = {};
  Hash256 roster{};

  // These describe the cohort after the event.
  double epsilon = 0;  ///< is the smaller of the next two
  double rdp = 0;
  std::optional<double> pld;     ///< is empty where it cannot be computed
  double collusion_epsilon = 0;  ///< equals `epsilon` until the first row with shared noise
  double delta = 0;              ///< of the epsilons and of the limit
  double delta_total = 0;        ///< includes what batches that overflow add
  std::optional<double> limit;   ///< is empty in rows of releases that recorded none

  bool is_charge() const { return kind == AccountEvent::round || kind == AccountEvent::evaluation; }
  /// Returns what a table's column of rounds shows, such as "12" or "new limit".
  std::string label() const;
  /// Returns what the steps released: "token counts", "second moments" or "gradients".
  const char* phase() const;
  SampledGaussian event() const { return {sampling_rate, noise_multiplier, steps, replaces}; }
  SampledGaussian collusion_event() const {
    return {sampling_rate, sharing.share_multiplier(noise_multiplier), steps, replaces};
  }
  /// A round is several rows where sigma follows a schedule.
  bool is_of_the_round_of(const BudgetReportRow& other) const {
    return run == other.run && hospital == other.hospital && round == other.round;
  }
};

struct BudgetHistory {
  std::vector<BudgetReportRow> events;  ///< in the order of the ledger
  LedgerAccountant accountant;          ///< holds all charges
};

/// Says which events get their epsilons. Those of a long history take a second or more.
enum class Figures { of_all_events, of_last_event };

/// Returns the history of the rows that charge `cohort` and protect `unit`.
BudgetHistory budget_history(std::span<const LedgerRow> rows, const std::string& cohort,
                             PrivacyUnit unit, Figures figures = Figures::of_all_events);

}  // namespace hippocrypt::privacy
