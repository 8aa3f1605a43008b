#include "app/compare/results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <numeric>
#include <vector>

#include "actors/run_folder.hpp"
#include "actors/simulation.hpp"
#include "app/compare/comparison.hpp"
#include "app/compare/yardstick.hpp"
#include "app/planning/placement/choice.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/data/token_memo.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger.hpp"

namespace hippocrypt::app::compare {
namespace {

using federation::FederationConfig;
using Runs = std::vector<actors::RunResult>;

/// Turns the federation into one hospital that has the notes and the lots of `members`.
Status unite(FederationConfig& config, const std::vector<std::size_t>& members,
             const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const auto dealt, federation::deal_notes(config));
  std::vector<notes::Note> all;
  for (const std::size_t member : members) {
    HIPPOCRYPT_TRY(notes::NoteFile own, dealt[member] ? Result<notes::NoteFile>{*dealt[member]}
                                                      : federation::notes_of(config, member));
    for (notes::Note& note : own.notes) {
      // Different hospitals may number their patients alike.
      if (members.size() > 1) note.patient_id = fmt::format("{}/{}", member, note.patient_id);
      all.push_back(std::move(note));
    }
  }
  const double budget = config.budget_of(config.hospitals[members.front()]);
  config.hospitals = {{.name = config.run.name, .notes = file, .budget = budget}};
  config.rounds.quorum = 0;
  config.aggregation = {};
  config.privacy.patients *= members.size();
  config.privacy.expected_lot *= static_cast<double>(members.size());
  config.training.accumulate *= static_cast<std::uint32_t>(members.size());
  return notes::write_notes(file, all);
}

/// Without members, the federation trains as it is.
Result<actors::RunResult> finished_run(actors::SimulationOptions options, const std::string& name,
                                       const std::vector<std::size_t>& members) {
  const auto folder = options.runs / name;
  const auto record = federation::load_run_record(folder);
  std::error_code ignored;
  if (record && record->status == federation::RunStatus::finished &&
      std::filesystem::exists(folder / "adapter", ignored)) {
    return actors::RunResult{.run_folder = folder, .record = *record};
  }
  if (!record && record.error().code == Errc::unsupported) return record.error();
  std::filesystem::remove_all(folder, ignored);
  options.config.run.name = name;
  HIPPOCRYPT_TRY_VOID(place_blocks(options.config, std::nullopt));
  const auto united = options.runs / ".notes.jsonl";
  if (!members.empty()) HIPPOCRYPT_TRY_VOID(unite(options.config, members, united));
  auto result = actors::simulate(options);
  std::filesystem::remove(united, ignored);
  return result;
}

/// One finished run in `folder`, or one for each hospital that trains alone. Runs that are finished
/// already are only read. Others begin anew, because a resumed run would have spent more privacy
/// and time than those that it is paired with. Errors: those of actors::simulate.
Result<Runs> run_arm(const Arm& arm, std::uint64_t seed, const std::filesystem::path& folder,
                     const std::filesystem::path& shared, federation::TokenMemo& tokens,
                     const std::atomic<bool>& stop) {
  actors::SimulationOptions options;
  options.config = arm.config;
  options.config.run.seed = seed;
  if (arm.config.server.hint_cache.empty()) options.config.server.hint_cache = shared / "hints";
  auto& training = options.config.training;
  if (training.cache.empty()) training.cache = shared / federation::hidden_states_folder;
  if (training.hidden_states == federation::StateKeeping::automatic) {
    training.hidden_states = federation::StateKeeping::keep;  // other arms and seeds use them too
  }
  options.runs = folder;
  options.tokens = &tokens;
  options.stop = &stop;
  const auto& hospitals = arm.config.hospitals;
  Runs runs;
  if (arm.hospitals == Hospitals::alone) {
    for (std::size_t i = 0; i < hospitals.size(); ++i) {
      HIPPOCRYPT_TRY(runs.emplace_back(), finished_run(options, hospitals[i].name, {i}));
    }
    return runs;
  }
  std::vector<std::size_t> members(arm.hospitals == Hospitals::pooled ? hospitals.size() : 0);
  std::iota(members.begin(), members.end(), 0);
  HIPPOCRYPT_TRY(runs.emplace_back(), finished_run(options, to_string(arm.hospitals), members));
  return runs;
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
    if (record.noise_multiplier == 0) return std::numeric_limits<double>::infinity();
    for (const auto& hospital : record.hospitals) cost = std::max(cost, hospital.epsilon);
  }
  return cost;
}

/// Why an arm has trained less than its settings say; empty if it has not.
std::string shortfall(const Runs& runs) {
  for (const auto& run : runs) {
    for (const auto& hospital : run.record.hospitals) {
      if (!hospital.failure.empty()) return hospital.name + " failed: " + hospital.failure;
      if (hospital.rounds_sat_out > 0)
        return hospital.name + " sat rounds out because its budget was spent";
    }
  }
  return {};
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
  Runner(const Comparison& comparison, Yardstick yardstick, std::filesystem::path folder,
         const std::atomic<bool>& stop)
      : yardstick_{std::move(yardstick)}, folder_{std::move(folder)}, stop_{stop} {
    for (const Measure& measure : comparison.measures)
      results_.measures.push_back({measure, {}, {}});
  }

  /// Finds the arm's folder, and measures its model without an adapter.
  Status add(const Arm& arm) {
    const std::string model = arm.config.model.path.string();
    if (!models_.contains(model)) {
      HIPPOCRYPT_TRY(const auto bundle, federation::open_model_for(arm.config.encryption, model));
      models_[model] = to_hex(model_identity(bundle)).substr(0, 16);
    }
    HIPPOCRYPT_TRY(const Hash256 of_notes, notes_identity(arm.config));
    // The name counts, so that two arms with the same settings do not share their noise.
    Sha256 hash;
    hash.add_field(arm.name).add_field(to_string(arm.hospitals)).add_field(arm.settings);
    hash.add_field(models_[model]).add(of_notes);
    results_.folders.push_back(folder_ / "arms" / to_hex(hash.finish()).substr(0, 16));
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
    const auto folder = results_.folders[index] / fmt::format("seed-{}", seed);
    HIPPOCRYPT_TRY(const Runs runs,
                   run_arm(arm, seed, folder, folder_, tokens_[arm.config.model.path], stop_));
    for (auto& [measure, before, values] : results_.measures) {
      HIPPOCRYPT_TRY(values[index].emplace_back(), value_of(measure, arm, runs));
    }
    if (const std::string cause = shortfall(runs); !cause.empty()) warn(arm, cause);
    if (has_replace_one(runs)) {
      results_.relation = privacy::NeighbouringRelation::replace_one;
      warn(arm,
           "a hospital has more patients than privacy.patients, so its steps cost the larger "
           "epsilon of replace_one");
    }
    return {};
  }

  const Results& results() const { return results_; }

 private:
  void warn(const Arm& arm, const std::string& cause) {
    const std::string warning = fmt::format("in the arm '{}', {}", arm.name, cause);
    auto& warnings = results_.warnings;
    if (std::count(warnings.begin(), warnings.end(), warning) == 0) warnings.push_back(warning);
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
  std::map<std::filesystem::path, federation::TokenMemo> tokens_;  ///< by model
  std::filesystem::path folder_;
  const std::atomic<bool>& stop_;
  std::map<std::string, std::string> models_;  ///< hashes of their weights, by path
  Results results_;
};

}  // namespace

Result<Results> run_comparison(const Comparison& comparison, const Arms& arms,
                               const std::filesystem::path& folder, ProgressListener& progress,
                               const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(Yardstick yardstick, Yardstick::create(comparison, arms.base));
  Runner runner{comparison, std::move(yardstick), folder, stop};
  for (const Arm& arm : arms.all) HIPPOCRYPT_TRY_VOID(runner.add(arm));
  const std::size_t total = arms.all.size() * comparison.seeds;
  progress.begin("runs", total);
  for (std::size_t done = 0; done < total; ++done) {
    const std::size_t index = done % arms.all.size();
    const std::uint64_t seed = arms.base.run.seed + done / arms.all.size();
    const std::string what = fmt::format("{}, seed {}", arms.all[index].name, seed);
    const Status status = runner.run(arms.all[index], index, seed);
    if (!status && stop) {
      return Error{
          Errc::cancelled,
          fmt::format(
              "stopped by the user after {} of {} runs; the same command goes on from there", done,
              total)};
    }
    if (!status) return Error{status.error().code, what + ": " + status.error().detail};
    progress.advance(1, what);
  }
  progress.end(fmt::format("{} arms with {} seeds", arms.all.size(), comparison.seeds));
  return runner.results();
}

}  // namespace hippocrypt::app::compare
