#pragma once
// The privacy statement of a model as a whole. Its figure is the largest over the cohorts, and
// composes every run that a cohort may have been in, whatever the hospitals and accounts are
// called.

#include <map>

#include "privacy/statement/clauses.hpp"
#include "privacy/statement/model_history.hpp"

namespace hippocrypt::privacy {

struct PrivacyLoss {
  std::optional<double> epsilon = {};  ///< nothing: unknown, or infinite
  double delta = 0;                    ///< including batches that overflow
  std::optional<Collusion> collusion = {};
};

/// A statement is unconfirmed if all its runs had noise, but it has a reservation.
enum class StatementStatus : std::uint8_t { confirmed, unconfirmed, not_private };
/// Returns "private", "unconfirmed" or "not_private".
const char* to_string(StatementStatus status);

/// The clauses of covered(), not_covered() and assumptions() are a part of every statement.
struct Statement : PrivacyLoss {
  StatementStatus status = StatementStatus::confirmed;
  std::string unit = {};  ///< empty unless all runs have the same
  /// Is "replace_one" if a ledger was charged so, which also bounds "add_remove".
  std::string relation = "add_remove";
  Clauses reservations = {};
  bool has_shared_noise = false;                     ///< It selects the assumptions.
  bool has_earlier_runs = false;                     ///< The figure composes more than one run.
  Clauses further_assumptions = {};                  ///< of named_assumptions, and of cohorts
  std::vector<std::string> runs_without_noise = {};  ///< They make it not private.
  bool has_practice_runs = false;                    ///< They have charged no account.
  RunProgress progress = RunProgress::finished;      ///< An untrained run has no epsilon.
};

/// Is the only function that decides whether a model is private, and at which epsilon. `composed`
/// is what an earlier call gave for the same history, which saves the time of composing it again.
Statement state_model(const ModelHistory& history, const std::optional<PrivacyLoss>& composed = {});

/// Returns the statement's reservations without composing its figure, which is slow.
Clauses reservations_of(const ModelHistory& history);
/// Returns its status in the same way.
StatementStatus status_of(const ModelHistory& history);
/// Returns an assumption for each model of which nothing is known.
Clauses named_assumptions(const ModelHistory& history);

/// Returns the loss of the runs that name each hospital. `whole` is the history's statement.
std::map<std::string, PrivacyLoss> losses_by_hospital(const ModelHistory& history,
                                                      const PrivacyLoss& whole);

}  // namespace hippocrypt::privacy
