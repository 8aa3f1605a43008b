#include "app/compare/experiment_runs.hpp"

#include <fmt/format.h>

#include <cmath>

#include "app/config/recipe.hpp"
#include "app/runs/run_result.hpp"
#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/data/participants.hpp"
#include "federation/plan/budget_forecast.hpp"

namespace hippocrypt::app::compare {
namespace {

/// Changes the configuration of a run that has to be trained.
using Regrouping = std::function<Status(federation::FederationConfig&)>;

Result<actors::RunResult> finished_run(RunRequest request, const std::string& name,
                                       const RunOptions& options, const Regrouping& regroup) {
  const auto folder = options.runs / name;
  const auto record = federation::load_run_record(folder);
  std::error_code ignored;
  if (record && record->status == federation::RunStatus::finished &&
      std::filesystem::exists(folder / "adapter", ignored)) {
    HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(folder));
    for (const auto& line : metrics.lines) {
      if (options.on_event) options.on_event(line.event);
    }
    return actors::RunResult{.run_folder = folder, .record = *record};
  }
  if (!record && record.error().code == Errc::unsupported) return record.error();
  std::filesystem::remove_all(folder, ignored);
  request.config.run.name = name;
  if (regroup) HIPPOCRYPT_TRY_VOID(regroup(request.config));
  fit_learning_rate(request.config, request.config.hospitals.size());
  return start_run(std::move(request), options);
}

/// Leaves nobody to wait for, and nobody to be kept near.
void keep_only(federation::FederationConfig& config, federation::HospitalConfig hospital) {
  config.hospitals = {std::move(hospital)};
  config.rounds.quorum = 0;
  config.aggregation = {};
}

/// A federation of one would fail in the first round that its hospital cannot pay for.
Status shorten_to_budget(federation::FederationConfig& config) {
  if (std::isinf(config.budget_of(config.hospitals.front()))) return {};
  HIPPOCRYPT_TRY(const auto forecast, federation::forecast_account(config, 0));
  if (forecast.rounds > 0) config.run.rounds = forecast.rounds;
  return {};
}

Status pool_hospitals(federation::FederationConfig& config, const DealtNotes& dealt,
                      const std::filesystem::path& file) {
  const std::size_t count = config.hospitals.size();
  std::vector<notes::Note> all;
  for (std::size_t i = 0; i < count; ++i) {
    HIPPOCRYPT_TRY(notes::NoteFile own,
                   dealt[i] ? Result<notes::NoteFile>{*dealt[i]} : federation::notes_of(config, i));
    federation::keep_share(own, config.hospitals[i].share);
    for (notes::Note& note : own.notes) {
      // Different hospitals may number their patients alike.
      if (count > 1) note.patient_id = fmt::format("{}/{}", i, note.patient_id);
      all.push_back(std::move(note));
    }
  }
  const double budget = config.budget_of(config.hospitals.front());
  keep_only(config, {.name = config.run.name, .notes = file, .budget = budget});
  // The notes have been read with each hospital's options, and must come back as they are.
  config.hospitals.front().note_fields = {
      .patient = "patient_id", .similar_ids = "different", .markup = "keep"};
  config.privacy.patients *= count;
  config.privacy.expected_lot *= static_cast<double>(count);
  config.training.accumulate *= static_cast<std::uint32_t>(count);
  return notes::write_notes(file, all);
}

}  // namespace

Result<actors::RunResult> train_federated(RunRequest request, const RunOptions& options) {
  return finished_run(std::move(request), "federated", options, {});
}

Result<actors::RunResult> train_alone(RunRequest request, std::size_t hospital,
                                      const DealtNotes& dealt, const RunOptions& options) {
  federation::HospitalConfig own = request.config.hospitals[hospital];
  own.weight = 1;
  own.site = {};
  own.deal = {};
  if (dealt[hospital]) own.supplied_notes = dealt[hospital];
  return finished_run(std::move(request), own.name, options,
                      [&own](federation::FederationConfig& config) {
                        keep_only(config, own);
                        return shorten_to_budget(config);
                      });
}

Result<actors::RunResult> train_pooled(RunRequest request, const DealtNotes& dealt,
                                       const RunOptions& options) {
  const auto file = options.runs / ".notes.jsonl";
  auto result = finished_run(
      std::move(request), "pooled", options,
      [&](federation::FederationConfig& config) { return pool_hospitals(config, dealt, file); });
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  return result;
}

}  // namespace hippocrypt::app::compare
