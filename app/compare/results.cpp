#include "app/compare/results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <vector>

#include "actors/run_folder.hpp"
#include "app/compare/comparison.hpp"
#include "app/compare/experiment_runs.hpp"
#include "app/compare/yardstick.hpp"
#include "app/records/runs/run_result.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/report/metrics_event.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger.hpp"
#include "task/sequences/token_memo.hpp"

namespace hippocrypt::app::compare {
namespace {

using Runs = std::vector<actors::RunResult>;

/// Returns one finished run under options.runs, or one for each hospital that trains alone.
Result<Runs> run_arm(const Arm& arm, std::uint64_t seed, const std::filesystem::path& shared,
                     task::TokenMemo& tokens, const federation::ExportReader& read,
                     const RunOptions& options) {
  RunRequest request{.config = arm.config, .notes = {.read = read}, .tokens = &tokens};
  request.config.run.seed = seed;
  request.config.warnings.clear();  // They were told with the arm's name.
  if (arm.config.server.hint_cache.empty()) request.config.server.hint_cache = shared / "hints";
  auto& training = request.config.training;
  if (training.cache.empty()) training.cache = shared / federation::hidden_states_folder;
  training.reuse_hidden_states = true;
  if (training.hidden_states == federation::StateKeeping::automatic &&
      !arm.config.task.is_declared()) {
    training.hidden_states = federation::StateKeeping::keep;  // other arms and seeds use them too
  }
  Runs runs;
  if (arm.hospitals == Hospitals::federated) {
    HIPPOCRYPT_TRY(runs.emplace_back(), train_federated(request, options));
    return runs;
  }
  federation::RunNotes notes{request.config, request.notes};
  if (arm.hospitals == Hospitals::pooled) {
    HIPPOCRYPT_TRY(runs.emplace_back(), train_pooled(request, notes, options));
    return runs;
  }
  for (const std::size_t i : arm.config.all_hospitals()) {
    HIPPOCRYPT_TRY(runs.emplace_back(), train_alone(request, i, notes, options));
  }
  return runs;
}

/// Tells what the settings alone warn of, so that the user need not wait for each arm's first run.
void warn_of_settings(const Arm& arm, DistinctWarnings& warnings) {
  auto all = federation::setting_warnings(arm.config);
  std::erase_if(all, [&arm](const Notice& one) {
    return std::ranges::count(arm.config.warnings, one.text, &Notice::text) > 0;
  });
  for (const Notice& warning : all) warnings.hear(federation::metrics::event_of(warning));
}

/// Bytes and seconds add up. Epsilon is that of the hospital that has spent the most.
double cost_of(const Runs& runs, MeasureKind kind) {
  double cost = 0;
  for (const auto& run : runs) {
    const federation::RunRecord& record = run.record;
    if (kind == MeasureKind::seconds) cost += record.seconds;
    if (kind == MeasureKind::bytes)
      cost += static_cast<double>(record.bytes_up + record.bytes_down);
    if (kind != MeasureKind::epsilon) continue;
    if (!federation::is_private(record)) return std::numeric_limits<double>::infinity();
    for (const auto& hospital : record.hospitals) cost = std::max(cost, hospital.epsilon);
  }
  return cost;
}

/// Why an arm has trained less than its settings say; empty if it has not.
std::string shortfall(const Arm& arm, const Runs& runs) {
  for (const auto& run : runs) {
    for (const auto& hospital : run.record.hospitals) {
      if (!hospital.failure.empty()) return hospital.name + " failed: " + hospital.failure;
      if (hospital.rounds_sat_out > 0 || run.record.rounds_planned < arm.config.run.rounds)
        return hospital.name + " skipped rounds because its privacy budget was spent";
    }
  }
  return {};
}

Result<LearningCurve> curve_of(const Runs& runs) {
  std::vector<LearningCurve> curves;
  for (const auto& run : runs) {
    HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(run.run_folder));
    curves.push_back(learning_curve(metrics, run.record));
  }
  return mean_curve(curves);
}

/// Returns whether any hospital's steps were charged as replace_one.
bool has_replace_one(const Runs& runs) {
  for (const auto& run : runs) {
    for (const auto& hospital : run.record.hospitals) {
      const auto ledger = privacy::Ledger::open_to_read(run.run_folder / hospital.ledger);
      if (ledger && privacy::count_steps(ledger->rows()).replace_one > 0) return true;
    }
  }
  return false;
}

class Runner {
 public:
  Runner(const Comparison& comparison, Yardstick yardstick, federation::ExportReader read,
         std::filesystem::path folder, const RunOptions& options)
      : yardstick_{std::move(yardstick)},
        read_{std::move(read)},
        folder_{std::move(folder)},
        warnings_{options.on_event},
        token_{options.stop},
        on_stop_{token_, [this] { stop_ = true; }} {
    for (const Measure& measure : comparison.measures)
      results_.measures.push_back({measure, {}, {}});
  }

  void announce(const Arm& arm) {
    warn_of_settings(arm, warnings_);
    for (const Notice& warning : arm.config.warnings) warn(arm, warning);
  }

  /// Finds the arm's folder, and measures its model without an adapter.
  Status add(const Arm& arm) {
    const std::string model = arm.config.model.path.string();
    if (!models_.contains(model)) {
      HIPPOCRYPT_TRY(const auto bundle, federation::open_model_for(arm.config.encryption, model));
      models_[model] = to_hex(model_identity(bundle)).substr(0, 16);
    }
    HIPPOCRYPT_TRY(const Hash256 of_notes, notes_identity(arm.config, read_));
    // The name counts, so that two arms with the same settings do not share their noise.
    Sha256 hash;
    hash.add_field(arm.name).add_field(to_string(arm.hospitals)).add_field(arm.settings);
    hash.add_field(models_[model]).add(of_notes);
    results_.folders.push_back(folder_ / "arms" / to_hex(hash.finish()).substr(0, 16));
    // The code of a program's own strategy may have changed since an earlier call.
    if (arm.config.aggregation.strategy == federation::StrategyKind::registered) {
      std::error_code ignored;
      std::filesystem::remove_all(results_.folders.back(), ignored);
    }
    results_.curves.emplace_back();
    for (auto& [measure, before, values] : results_.measures) {
      values.emplace_back();
      if (!measure.is_quality()) continue;
      HIPPOCRYPT_TRY(
          before.emplace_back(),
          yardstick_.take(measure, model, "", folder_ / "models" / models_[model], stop_));
    }
    return {};
  }

  Status run(const Arm& arm, std::size_t index, std::uint64_t seed) {
    RunOptions options;
    options.runs = results_.folders[index] / fmt::format("seed-{}", seed);
    options.stop = token_;
    options.allow_not_private = true;  // A comparison promises no privacy.
    options.on_event = [this](const Event& event) { warnings_.hear(event); };
    HIPPOCRYPT_TRY(const Runs runs,
                   run_arm(arm, seed, folder_, tokens_[arm.config.model.path], read_, options));
    HIPPOCRYPT_TRY(results_.curves[index].emplace_back(), curve_of(runs));
    for (auto& [measure, before, values] : results_.measures) {
      HIPPOCRYPT_TRY(values[index].emplace_back(), value_of(measure, arm, runs));
    }
    if (const std::string cause = shortfall(arm, runs); !cause.empty())
      warn(arm, Notice::warning("arm_incomplete", cause));
    if (has_replace_one(runs)) {
      results_.relation = privacy::NeighbouringRelation::replace_one;
      warn(arm,
           Notice::warning(
               "patients_capped",
               "a hospital has more patients than privacy.patients, so its steps cost the larger "
               "epsilon of replace_one"));
    }
    return {};
  }

  const Results& results() const { return results_; }

 private:
  void warn(const Arm& arm, Notice warning) {
    warning.text = fmt::format("in the arm '{}', {}", arm.name, warning.text);
    auto& warnings = results_.warnings;
    if (std::ranges::count(warnings, warning.text) == 0) warnings.push_back(warning.text);
    warnings_.hear(federation::metrics::event_of(std::move(warning)));
  }

  Result<double> value_of(const Measure& measure, const Arm& arm, const Runs& runs) {
    if (!measure.is_quality()) return cost_of(runs, measure.kind);
    double sum = 0;
    for (const auto& run : runs) {
      HIPPOCRYPT_TRY(const double value,
                     yardstick_.take(measure, arm.config.model.path.string(),
                                     (run.run_folder / "adapter").string(), run.run_folder, stop_));
      sum += value;
    }
    return sum / static_cast<double>(runs.size());
  }

  Yardstick yardstick_;
  federation::ExportReader read_;
  std::map<std::filesystem::path, task::TokenMemo> tokens_;  ///< by model
  std::filesystem::path folder_;
  DistinctWarnings warnings_;
  std::stop_token token_;
  std::atomic<bool> stop_{false};
  std::stop_callback<std::function<void()>> on_stop_;
  std::map<std::string, std::string> models_;  ///< hashes of their weights, by path
  Results results_;
};

}  // namespace

Result<Results> run_comparison(const Comparison& comparison, const Arms& arms,
                               const std::filesystem::path& folder, ProgressListener& progress,
                               const RunOptions& options) {
  const auto read = caching_reader();
  HIPPOCRYPT_TRY(Yardstick yardstick, Yardstick::create(comparison, arms.base, read));
  Runner runner{comparison, std::move(yardstick), read, folder, options};
  for (const Arm& arm : arms.all) runner.announce(arm);
  for (const Arm& arm : arms.all) HIPPOCRYPT_TRY_VOID(runner.add(arm));
  const std::size_t total = arms.all.size() * comparison.seeds;
  progress.begin("runs", total);
  for (std::size_t done = 0; done < total; ++done) {
    const std::size_t index = done % arms.all.size();
    const std::uint64_t seed = arms.base.run.seed + done / arms.all.size();
    const std::string what = fmt::format("{}, seed {}", arms.all[index].name, seed);
    const Status status = runner.run(arms.all[index], index, seed);
    if (!status && (options.stop.stop_requested() || status.error().code == Errc::cancelled)) {
      return Error{
          Errc::cancelled,
          fmt::format(
              "stopped by the user after {} of {} runs; the same command resumes from there", done,
              total)};
    }
    if (!status) return status.error().with_detail(what + ": " + status.error().detail);
    progress.advance(1, what);
  }
  progress.end(fmt::format("{} arms with {} seeds", arms.all.size(), comparison.seeds));
  return runner.results();
}

}  // namespace hippocrypt::app::compare
