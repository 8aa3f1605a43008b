#pragma once
// The account that decides. Two upper bounds on the same epsilon are kept, the Renyi figure (RDP)
// and the tight one (PLD); the smaller counts, wherever a budget is held against it and wherever it
// is shown. Where the PLD cannot be computed, the RDP figure counts.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "privacy/accounting/rdp_accountant.hpp"
#include "privacy/accounting/running_loss.hpp"

namespace hippocrypt::privacy {

/// Two bounds on what was spent.
struct SpentEpsilon {
  double epsilon = 0;  ///< the smaller of both
  EpsilonAtOrder rdp{0, 0, false};
  std::optional<double> pld;  ///< nothing where it cannot be computed
  std::string pld_missing;    ///< and why
};

/// What a reader of the figures should know: why epsilon is 0, why there is no PLD figure, that the
/// best order is the grid's first or last. Sentences without a full stop.
std::vector<std::string> remarks(const SpentEpsilon& spent, std::uint64_t steps, double delta);

/// See the top. Remembers what it computed, so that asking step by step stays cheap. Not
/// thread-safe.
class BudgetAccountant {
 public:
  void add(const SampledGaussian& event);
  std::uint64_t steps() const { return rdp_.steps(); }

  /// Both figures of everything added. Needs delta in (0, 1).
  SpentEpsilon spent(double delta);
  /// The same if `event` were added `count` more times.
  SpentEpsilon spent_with(const SampledGaussian& event, std::uint64_t count, double delta);

  /// Whether the smaller figure stays within `budget` if `event` is added `count` more times.
  bool fits(const SampledGaussian& event, double delta, double budget, std::uint64_t count = 1);
  /// How many times `round` can be added before the smaller figure exceeds `budget`; at most
  /// max_counted_rounds.
  std::uint64_t rounds_that_fit(const SampledGaussian& round, double delta, double budget);

 private:
  RdpAccountant rdp_;
  RunningLoss pld_;
  std::optional<std::pair<double, SpentEpsilon>> last_spent_;  // delta, since the last add()
};

}  // namespace hippocrypt::privacy
