#include "privacy/statement/statement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

#include "privacy/accounting/cohort_limit.hpp"

namespace hippocrypt::privacy {
namespace {

using StatedRuns = std::vector<const StatedRun*>;

/// Raises a known loss to that of each ledger which the run discloses.
void raise_to_ledgers(const StatedRun& run, double& epsilon, double& delta) {
  for (const StatedHospital& hospital : run.hospitals) {
    if (!hospital.epsilon || (hospital.is_local && run.bound)) continue;
    epsilon = std::max(epsilon, *hospital.epsilon);
    delta = std::max(delta, hospital.delta);
  }
}

/// Returns whether the later figure counts the earlier one, as it does on one account. An account
/// that holds fewer steps than before is another one.
bool counts_earlier(const StatedHospital& later, const StatedHospital& earlier) {
  if (later.earlier_steps && earlier.earlier_steps) {
    return *later.earlier_steps >= *earlier.earlier_steps + earlier.steps;
  }
  return later.epsilon > earlier.epsilon;
}

/// Returns whether the ledgers of `later` hold all that `earlier` may have cost. A figure below the
/// planned one suggests an early stop, after which they do not.
bool is_counted_by(const StatedRun& earlier, const StatedRun& later) {
  if (later.bound || earlier.ledger != "dataset" || later.ledger != "dataset") return false;
  return std::ranges::all_of(earlier.hospitals, [&](const StatedHospital& before) {
    const auto after = std::ranges::find(later.hospitals, before.name, &StatedHospital::name);
    return after != later.hospitals.end() && counts_earlier(*after, before) &&
           before.epsilon >= earlier.planned_epsilon.value_or(0) * 0.999;
  });
}

/// Composes the runs that have a bound, and adds the ledgers' figures of those that have none.
PrivacyLoss composed_loss(const StatedRuns& runs) {
  std::vector<RunBound> bounds;
  double epsilon = 0, delta = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const StatedRun& run = *runs[i];
    if (run.bound) {
      // A patient may be at every hospital whose notes are known to overlap others.
      // Shared noise is added only once for all of them. The sum is then a function of one release
      // for each of these hospitals, with an equal part of that noise.
      const auto overlapping =
          std::ranges::count_if(run.hospitals, &StatedHospital::accounts_overlap);
      const auto copies = std::max(1U, static_cast<std::uint32_t>(overlapping));
      bounds.insert(bounds.end(), copies, with_divided_noise(*run.bound, copies));
      continue;
    }
    if (i + 1 < runs.size() && is_counted_by(run, *runs[i + 1])) continue;
    double own_epsilon = run.planned_epsilon.value_or(0), own_delta = run.delta;
    raise_to_ledgers(run, own_epsilon, own_delta);
    epsilon += own_epsilon;
    delta += own_delta;
  }
  if (!bounds.empty()) {
    const double least = std::ranges::min_element(bounds, {}, &RunBound::delta)->delta;
    epsilon += bound_epsilon(bounds, least);
    delta += least;
    for (const RunBound& bound : bounds) delta += bound.overflow_delta;
  }
  for (const StatedRun* run : runs) raise_to_ledgers(*run, epsilon, delta);
  return std::isfinite(epsilon) ? PrivacyLoss{epsilon, std::min(delta, 1.0)} : PrivacyLoss{};
}

/// Only a run that keeps to an account's record of its patients can leave a cohort out.
bool may_have_used(const StatedRun& run, const std::string& cohort) {
  return run.ledger != "dataset" || std::ranges::count(cohorts_or_first(run.cohorts), cohort) > 0;
}

/// Returns whether one patient may be in several cohorts: on two accounts, or under two IDs.
bool mixes_cohorts(const StatedRun* run) {
  return std::ranges::any_of(run->hospitals, [](const StatedHospital& one) {
    return one.accounts_overlap || one.ids_in_doubt;
  });
}

/// Returns the different sets of runs that one patient may have been in.
std::set<StatedRuns> runs_by_cohort(const StatedRuns& runs) {
  constexpr std::size_t most_cohorts = 256;  // More would take too long, and count as one.
  std::set<std::string> cohorts;
  for (const StatedRun* run : runs) {
    for (std::string& cohort : cohorts_or_first(run->cohorts)) cohorts.insert(std::move(cohort));
  }
  if (cohorts.size() < 2 || cohorts.size() > most_cohorts ||
      std::ranges::any_of(runs, mixes_cohorts))
    return {runs};
  std::set<StatedRuns> sets;
  for (const std::string& cohort : cohorts) {
    StatedRuns own = runs;
    std::erase_if(own, [&cohort](const StatedRun* run) { return !may_have_used(*run, cohort); });
    sets.insert(std::move(own));
  }
  return sets;
}

PrivacyLoss largest_loss(const StatedRuns& runs) {
  PrivacyLoss largest{0, 0};
  for (const StatedRuns& own : runs_by_cohort(runs)) {
    const PrivacyLoss loss = composed_loss(own);
    if (!loss.epsilon) return {};
    largest = {std::max(largest.epsilon, loss.epsilon), std::max(largest.delta, loss.delta)};
  }
  return largest;
}

/// Returns the run as it is if all other hospitals collude, and appends what it tolerates.
StatedRun under_collusion(StatedRun run, std::vector<std::uint32_t>& colluders) {
  if (run.bound && run.bound->sharing.is_shared()) {
    colluders.push_back(run.bound->sharing.colluders);
    run.bound = with_divided_noise(*run.bound, run.bound->sharing.honest());
  }
  for (StatedHospital& hospital : run.hospitals) {
    if (!hospital.collusion || (hospital.is_local && run.bound)) continue;
    colluders.push_back(hospital.collusion->colluders);
    hospital.epsilon = hospital.collusion->epsilon;
  }
  return run;
}

PrivacyLoss loss_of(const StatedRuns& runs) {
  PrivacyLoss loss = largest_loss(runs);
  std::vector<std::uint32_t> colluders;
  ModelHistory colluded;
  for (const StatedRun* run : runs) colluded.runs.push_back(under_collusion(*run, colluders));
  if (loss.epsilon && !colluders.empty()) {
    loss.collusion = Collusion{largest_loss(colluded.charged()).epsilon.value_or(HUGE_VAL),
                               std::ranges::min(colluders)};
  }
  return loss;
}

std::string common_unit(const StatedRuns& runs) {
  const auto differs = [&runs](const StatedRun* run) { return run->unit != runs.front()->unit; };
  return runs.empty() || std::ranges::any_of(runs, differs) ? "" : runs.front()->unit;
}

void add_reservations(const StatedRun& run, bool has_noise, Clauses& found) {
  const auto add = [&](const char* code, const auto& applies) {
    std::vector<std::string> names;
    for (const StatedHospital& hospital : run.hospitals) {
      if (std::invoke(applies, hospital)) names.push_back(hospital.name);
    }
    if (names.empty()) return;
    found.push_back(clause(code, fmt::format("run {} ({})", run.run, fmt::join(names, ", "))));
  };
  if (has_noise) {
    add("account_without_noise", &StatedHospital::no_noise);
    add("unknown_epsilon",
        [&](const auto& one) { return !run.bound && !one.epsilon && !one.no_noise; });
    add("seeded", &StatedHospital::seeded);
    if (run.is_checkpoint) found.push_back(clause("chosen_checkpoint", "run " + run.run));
  } else {
    found.push_back(clause("no_noise", "run " + run.run));
  }
  add("bypassed_account", &StatedHospital::bypassed_account);
  add("accounts_overlap", &StatedHospital::accounts_overlap);
  if (run.bound && run.bound->sharing.is_shared())
    add("overlap_shares_noise", &StatedHospital::accounts_overlap);
  add("notes_declared_public", &StatedHospital::notes_declared_public);
  add("ids_in_doubt", &StatedHospital::ids_in_doubt);
}

/// Returns whether loss_of holds for this hospital's part in the run.
bool is_bounded_at(const StatedRun& run, const StatedHospital& hospital) {
  return (run.bound || hospital.epsilon) && !hospital.no_noise && !hospital.starts_from_notes;
}

bool is_bounded_everywhere(const StatedRun* run) {
  return std::ranges::all_of(run->hospitals,
                             [run](const auto& one) { return is_bounded_at(*run, one); });
}

}  // namespace

const char* to_string(StatementStatus status) {
  if (status == StatementStatus::not_private) return "not_private";
  return status == StatementStatus::confirmed ? "private" : "unconfirmed";
}

Clauses reservations_of(const ModelHistory& history) {
  Clauses found;
  for (const StatedRun& run : history.runs) add_reservations(run, run.noise_multiplier > 0, found);
  for (const StatedRun& run : history.evaluations) add_reservations(run, true, found);
  if (history.has_unknown_origin) found.push_back(clause("unknown_origin"));
  const StatedRuns runs = history.charged();
  if (runs.size() > 1 && common_unit(runs).empty()) found.push_back(clause("mixed_units"));
  return found;
}

StatementStatus status_of(const ModelHistory& history) {
  if (history.lacks_noise()) return StatementStatus::not_private;
  if (history.progress == RunProgress::untrained) return StatementStatus::unconfirmed;
  return reservations_of(history).empty() ? StatementStatus::confirmed
                                          : StatementStatus::unconfirmed;
}

Clauses named_assumptions(const ModelHistory& history) {
  Clauses found;
  for (const std::string& name : history.unknown_models)
    found.push_back(clause("unknown_model", "the model " + name));
  return found;
}

Statement state_model(const ModelHistory& history, const std::optional<PrivacyLoss>& composed) {
  const StatedRuns runs = history.charged();
  const std::string unit = common_unit(runs);
  if (history.progress == RunProgress::untrained) {
    Statement nothing;
    nothing.status = status_of(history);
    nothing.unit = unit;
    nothing.progress = history.progress;
    return nothing;
  }
  const bool is_bounded = !unit.empty() && !history.has_unknown_origin && !history.lacks_noise() &&
                          std::ranges::all_of(runs, is_bounded_everywhere);
  PrivacyLoss loss;
  if (is_bounded) loss = composed ? *composed : loss_of(runs);
  Statement statement{loss};
  for (const StatedRun& run : history.runs) {
    if (run.lacks_noise()) statement.runs_without_noise.push_back(run.run);
  }
  statement.unit = unit;
  statement.progress = history.progress;
  statement.has_practice_runs = std::ranges::contains(runs, "run", &StatedRun::ledger);
  statement.has_earlier_runs = runs.size() > 1;
  statement.has_shared_noise = history.has_shared_noise();
  statement.reservations = reservations_of(history);
  statement.further_assumptions = named_assumptions(history);
  if (history.has_cohorts() && std::ranges::none_of(runs, mixes_cohorts))
    statement.further_assumptions.push_back(clause("separate_cohorts"));
  if (std::ranges::any_of(history.runs, &StatedRun::counts_taken_steps))
    statement.further_assumptions.push_back(clause("stopped_early"));
  if (!runs.empty() && !statement.epsilon && statement.reservations.empty())
    statement.reservations.push_back(clause("unknown_epsilon"));
  if (!statement.reservations.empty()) statement.status = StatementStatus::unconfirmed;
  if (history.lacks_noise()) statement.status = StatementStatus::not_private;
  for (const StatedRun* run : runs) {
    for (const StatedHospital& one : run->hospitals) {
      if (!one.is_local && one.relation == "replace_one") statement.relation = one.relation;
    }
  }
  return statement;
}

std::map<std::string, PrivacyLoss> losses_by_hospital(const ModelHistory& history,
                                                      const PrivacyLoss& whole) {
  constexpr std::size_t most_compositions = 8;  // Further hospitals get the model's figure.
  std::map<std::string, StatedRuns> runs_of;
  std::map<std::string, PrivacyLoss> losses;
  for (const StatedRun* run : history.charged()) {
    for (const StatedHospital& hospital : run->hospitals) {
      runs_of[hospital.name].push_back(run);
      if (!is_bounded_at(*run, hospital)) losses[hospital.name] = {};
    }
  }
  std::map<StatedRuns, PrivacyLoss> known;
  if (whole.epsilon) known[history.charged()] = whole;
  for (const auto& [name, runs] : runs_of) {
    if (!known.contains(runs)) {
      const bool composes = known.size() < most_compositions && !common_unit(runs).empty();
      known[runs] = composes ? loss_of(runs) : whole;
    }
    losses.try_emplace(name, known[runs]);
  }
  return losses;
}

}  // namespace hippocrypt::privacy
