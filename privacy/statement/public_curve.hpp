#pragma once
// Derives epsilon by round from the public settings in a model's history. It reads no ledger, so
// the curve may leave the hospital and is the same for every party.

#include <cstdint>
#include <string>
#include <vector>

#include "privacy/accounting/rdp_accountant.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::privacy {

struct RoundEpsilon {
  std::uint32_t round = 0;
  double epsilon = 0;
};

struct PlannedSteps {
  std::uint64_t round = 0;
  SampledGaussian steps;
};

/// Deals the planned steps to `rounds` rounds. Those with the least noise come first, so that no
/// schedule costs more at any round.
std::vector<PlannedSteps> planned_steps(const RunBound& bound, std::uint64_t rounds,
                                        std::uint64_t steps_per_round);

/// Returns what the training of `run` alone has cost a hospital that took part in all its `rounds`.
/// Of very many rounds it returns the first, the last, and some evenly between them. It is empty
/// for a run without noise or without a bound.
std::vector<RoundEpsilon> public_curve(const StatedRun& run, std::uint32_t rounds,
                                       std::uint32_t steps_per_round);

/// Says what a curve that ends at `last` shows, and why the model's epsilon is higher.
std::string curve_explanation(const RoundEpsilon& last, const Statement& statement);

}  // namespace hippocrypt::privacy
