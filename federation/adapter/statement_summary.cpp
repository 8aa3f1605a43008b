#include "federation/adapter/statement_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {
namespace {

/// Whether the later figure already counts the earlier one, as it does on one account. An account
/// that holds fewer steps than before is another one.
bool counts_earlier(const StatedHospital& later, const StatedHospital& earlier) {
  if (later.earlier_steps && earlier.earlier_steps) {
    return *later.earlier_steps >= *earlier.earlier_steps + earlier.steps;
  }
  return later.epsilon > earlier.epsilon;
}

/// Adds up the ledgers that a hospital has used, each with its last figure.
std::vector<StatedTotal> stated_totals(const std::vector<StatedRun>& runs) {
  struct Ledgers {
    std::vector<const StatedHospital*> last_figures;
    std::optional<std::size_t> account;  // index of the newest account
  };
  std::map<std::string, Ledgers> by_name;
  for (const StatedRun& run : runs) {
    for (const StatedHospital& hospital : run.hospitals) {
      auto& [figures, account] = by_name[hospital.name];
      const bool is_account = run.ledger == "dataset";
      if (is_account && account && counts_earlier(hospital, *figures[*account])) {
        figures[*account] = &hospital;
        continue;
      }
      if (is_account) account = figures.size();
      figures.push_back(&hospital);
    }
  }
  std::vector<StatedTotal> totals;
  for (const auto& [name, ledgers] : by_name) {
    StatedTotal total{name, 0.0};
    for (const StatedHospital* figure : ledgers.last_figures) {
      total.epsilon = total.epsilon && figure->epsilon
                          ? std::optional{*total.epsilon + *figure->epsilon}
                          : std::nullopt;
      total.delta += figure->delta;
    }
    totals.push_back(std::move(total));
  }
  return totals;
}

bool lacks_noise(const StatedRun& run) {
  return !is_private(run) ||
         std::any_of(run.hospitals.begin(), run.hospitals.end(),
                     [](const StatedHospital& hospital) { return hospital.no_noise; });
}

void add_run_warnings(const StatedRun& run, std::vector<std::string>& warnings) {
  const auto warn_of = [&](const auto& applies, const char* what) {
    std::vector<std::string> names;
    for (const StatedHospital& hospital : run.hospitals) {
      if (applies(hospital)) names.push_back(hospital.name);
    }
    if (names.empty()) return;
    warnings.push_back(fmt::format("run {} ({}): {}", run.run, fmt::join(names, ", "), what));
  };
  if (is_private(run)) {
    warn_of([](const auto& one) { return one.no_noise; },
            "the account holds steps without noise, so no epsilon bounds it");
    warn_of([](const auto& one) { return !one.epsilon && !one.no_noise; },
            "epsilon is not known here, since the ledger stays with the hospital and no final "
            "figure was reported");
    warn_of([](const auto& one) { return one.seeded; },
            "batches were drawn from a seed, so epsilon only says what it would be with secret "
            "batches");
  } else {
    warnings.push_back(fmt::format(
        "run {} was trained without noise, so these weights have no differential privacy and may "
        "repeat what the notes say",
        run.run));
  }
  warn_of([](const auto& one) { return one.bypassed_account; },
          "ledger = \"run\" was used on notes that carry an account's mark, so epsilon leaves out "
          "what that account has spent, and the account leaves out this run");
}

}  // namespace

StatementSummary summarize(const AdapterStatement& statement) {
  const auto& runs = statement.runs;
  StatementSummary summary;
  for (const StatedRun& run : runs) add_run_warnings(run, summary.warnings);
  const bool is_whole = !statement.has_unknown_origin;
  if (!is_whole) {
    summary.warnings.emplace_back(
        "the origin of these weights is unknown: they started from an adapter without a matching "
        "statement, or one that an aggregator chose; no epsilon here covers that earlier training");
  }
  const auto has_first_unit = [&runs](const StatedRun& run) { return run.unit == runs[0].unit; };
  if (!std::all_of(runs.begin(), runs.end(), has_first_unit)) {
    summary.warnings.emplace_back("the runs protect different units, whose epsilons do not add up");
  } else if (!runs.empty()) {
    summary.unit = runs[0].unit;
  }
  const bool has_noise = std::none_of(runs.begin(), runs.end(), lacks_noise);
  summary.hospitals = stated_totals(runs);
  bool is_bounded = is_whole && has_noise && !summary.unit.empty();
  double largest = 0;
  for (const StatedTotal& total : summary.hospitals) {
    is_bounded = is_bounded && total.epsilon.has_value();
    largest = std::max(largest, total.epsilon.value_or(0));
    summary.delta = std::max(summary.delta, total.delta);
  }
  if (is_bounded) summary.epsilon = largest;
  summary.status = summary.warnings.empty() ? "private" : "unconfirmed";
  if (!has_noise) summary.status = "not_private";
  return summary;
}

}  // namespace hippocrypt::federation
