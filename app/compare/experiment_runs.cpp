#include "app/compare/experiment_runs.hpp"

#include <fmt/format.h>

#include <cmath>

#include "app/records/runs/run_result.hpp"
#include "app/settings/recipe.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "task/config/asked_labels.hpp"

namespace hippocrypt::app::compare {
namespace {

/// Changes the request for a run that has to be trained.
using Regrouping = std::function<Status(RunRequest&)>;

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
  if (regroup) HIPPOCRYPT_TRY_VOID(regroup(request));
  fit_learning_rate(request.config, request.config.hospitals.size());
  return start_run(std::move(request), options);
}

/// Leaves nobody to wait for, and nobody to be kept near.
void keep_only(federation::FederationConfig& config, federation::HospitalConfig hospital) {
  config.hospitals = {std::move(hospital)};
  config.rounds.quorum = 0;
  config.aggregation = {};
  config.privacy.noise = federation::NoiseMode::own;
}

/// A federation of one would fail in the first round that its hospital cannot pay for.
Status shorten_to_budget(federation::FederationConfig& config,
                         const federation::NoteSupply& supply) {
  if (std::isinf(config.budget_of(config.hospitals.front()))) return {};
  federation::RunNotes notes{config, supply};
  HIPPOCRYPT_TRY(const auto forecast, federation::forecast_account(notes, 0));
  if (forecast.rounds > 0) config.run.rounds = forecast.rounds;
  return {};
}

/// Returns a reader that gives each pooled note what its hospital is annotated for.
federation::ExportReader pool_reader(const std::vector<federation::HospitalConfig>& hospitals) {
  return [hospitals](const std::filesystem::path& path,
                     const notes::ReadOptions& options) -> Result<notes::NoteFile> {
    HIPPOCRYPT_TRY(auto file, notes::read_notes(path, options));
    for (notes::Note& note : file.notes) {
      const std::size_t from = hospitals.size() > 1 ? std::stoul(note.patient_id) : 0;
      notes::declare_annotated({&note, 1}, hospitals.at(from).note_fields.annotated);
    }
    return file;
  };
}

Status pool_hospitals(federation::FederationConfig& config, federation::RunNotes& notes,
                      const std::filesystem::path& file) {
  const std::size_t count = config.hospitals.size();
  std::vector<notes::Note> all;
  notes::OriginMarks origins;
  for (std::size_t i = 0; i < count; ++i) {
    HIPPOCRYPT_TRY(notes::NoteFile own, notes.read(i));
    origins.merge(own.report.origins);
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
  config.hospitals.front().note_fields = {.patient = "patient_id",
                                          .similar_ids = "different",
                                          .markup = "keep",
                                          .uncoded = config.task.writes_answers() ? "none" : ""};
  read_for_task(config.task, config.hospitals.front().note_fields);
  config.privacy.patients *= count;
  config.training.notes *= count;
  config.privacy.expected_lot *= static_cast<double>(count);
  config.training.accumulate *= static_cast<std::uint32_t>(count);
  return notes::write_notes(file, all, origins);
}

}  // namespace

federation::ExportReader caching_reader() {
  using Export = std::tuple<std::filesystem::path, notes::ReadOptions, notes::NoteFile>;
  const auto kept = std::make_shared<std::vector<Export>>();
  return [kept](const std::filesystem::path& path,
                const notes::ReadOptions& options) -> Result<notes::NoteFile> {
    for (auto& [its_path, its_options, file] : *kept) {
      // This option only turns a doubt into an error.
      if (file.report.doubts.empty()) its_options.needs_patients = options.needs_patients;
      if (its_path == path && its_options == options) return file;
    }
    HIPPOCRYPT_TRY(auto file, notes::read_notes(path, options));
    kept->emplace_back(path, options, file);
    return file;
  };
}

Result<actors::RunResult> train_federated(RunRequest request, const RunOptions& options) {
  return finished_run(std::move(request), "federated", options, {});
}

Result<actors::RunResult> train_alone(RunRequest request, std::size_t hospital,
                                      federation::RunNotes& notes, const RunOptions& options) {
  federation::HospitalConfig own = request.config.hospitals[hospital];
  own.weight = 1;
  own.site = {};
  if (!std::exchange(own.deal, {}).pool.empty()) {
    HIPPOCRYPT_TRY(request.notes.by_hospital[own.name], notes.read(hospital));
  }
  return finished_run(std::move(request), own.name, options, [&own](RunRequest& alone) {
    keep_only(alone.config, own);
    return shorten_to_budget(alone.config, alone.notes);
  });
}

Result<actors::RunResult> train_pooled(RunRequest request, federation::RunNotes& notes,
                                       const RunOptions& options) {
  const auto file = options.runs / ".notes.jsonl";
  request.notes = {.read = pool_reader(request.config.hospitals)};  // No other run reads this file.
  auto result = finished_run(std::move(request), "pooled", options, [&](RunRequest& pooled) {
    return pool_hospitals(pooled.config, notes, file);
  });
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  return result;
}

}  // namespace hippocrypt::app::compare
