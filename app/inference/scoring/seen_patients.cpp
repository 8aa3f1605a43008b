#include "app/inference/scoring/seen_patients.hpp"

#include <fmt/format.h>

#include "app/inference/pipeline/pipeline_models.hpp"
#include "app/inference/scoring/scored_notes.hpp"
#include "app/inference/scoring/starting_model.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "clinical/registry/reviewed_labels.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "task/notes/same_input.hpp"

namespace hippocrypt::app {
namespace {

void warn_of_unchecked(const std::string& cause, ProgressListener& progress) {
  progress.note(Notice::warning(
      "patients_unchecked", cause + ", so it cannot be checked whether the model has learned from "
                                    "these patients; the thresholds hold only if it has not"));
}

std::set<std::string> patients_seen_by(const std::filesystem::path& run,
                                       federation::FederationConfig config,
                                       const task::ScoredNotes& scored,
                                       ProgressListener& progress) {
  if (const auto changes = check_evaluated_notes(run, config); !changes || !changes->empty())
    warn_of_unchecked("the training notes of " + run_name_of(run) + " have changed", progress);
  std::set<std::string> ids;
  std::set<std::pair<std::string, std::string>> texts;
  for (const auto& [path, reading] : note_sources(config)) {
    const auto file = notes::read_notes(path, reading);
    if (!file) warn_of_unchecked("the training notes in " + path + " cannot be read", progress);
    for (const notes::Note& note : file ? std::span{file->notes} : std::span<const notes::Note>{}) {
      if (note.split != notes::Split::train) continue;
      if (file->report.has_patients) ids.insert(note.patient_id);
      texts.emplace(file->report.has_patients ? note.patient_id : "", digest_of_note(note));
    }
  }
  std::set<std::string> seen, same_ids;
  for (std::size_t i = 0; i < scored.notes.size(); ++i) {
    const std::string &id = scored.keys[i].first, &patient = scored.notes[i].patient_id;
    if (ids.contains(id)) same_ids.insert(patient);
    if (texts.contains({id, digest_of_note(scored.notes[i])})) seen.insert(patient);
  }
  if (same_ids.size() > seen.size()) {
    warn_of_unchecked(
        fmt::format("{} patients have the ID of a training patient of {}, but other notes",
                    same_ids.size() - seen.size(), run_name_of(run)),
        progress);
  }
  return seen;
}

}  // namespace

std::filesystem::path run_of_adapter(const std::filesystem::path& adapter) {
  const auto run = (std::filesystem::absolute(".") / adapter / "..").lexically_normal();
  std::error_code failure;
  return is_there(run / "run.json") &&
                 std::filesystem::equivalent(run / "adapter", adapter, failure)
             ? run
             : std::filesystem::path{};
}

std::filesystem::path run_of_models(const PipelineModels& models) {
  return models.first ? run_of_adapter(models.first->source().adapter) : std::filesystem::path{};
}

SeenPatients find_seen_patients(const ModelOptions& model, const task::ScoredNotes& scored,
                                bool only_starts, ProgressListener& progress) {
  SeenPatients seen;
  std::filesystem::path adapter = model.adapter;
  if (adapter.empty() && federation::has_statement(model.model)) adapter = model.model;
  for (std::set<std::filesystem::path> visited;
       !adapter.empty() && visited.insert(adapter).second;) {
    const std::filesystem::path run = run_of_adapter(adapter);
    const auto config = config_with_notes_of(run);
    if (run.empty() || !config || !federation::kept_first_adapter(run).empty())
      warn_of_unchecked("not all training notes behind " + adapter.string() + " are known here",
                        progress);
    if (run.empty() || !config) break;
    if (visited.size() > 1) {
      auto own = patients_seen_by(run, *config, scored, progress);
      if (!is_private(config->privacy)) seen.by_starts_without_noise.insert(own.begin(), own.end());
      seen.by_starts.merge(own);
    } else if (!only_starts) {
      seen.by_model = patients_seen_by(run, *config, scored, progress);
    }
    adapter = config->adapter.start;
  }
  return seen;
}

notes::TrainedInputs trained_inputs_of(std::filesystem::path adapter,
                                       const task::ScoredNotes& scored) {
  notes::TrainedInputs trained;
  for (std::set<std::filesystem::path> visited;
       !adapter.empty() && visited.insert(adapter).second;) {
    const std::filesystem::path run = run_of_adapter(adapter);
    if (run.empty()) break;
    const auto config = config_for_scoring(run);
    if (!config) break;
    adapter = config->adapter.start;
    if (std::error_code ignored;
        trained.empty() && std::filesystem::equivalent(run, scored.run, ignored)) {
      trained = scored.trained_inputs;
      continue;
    }
    for (const auto& [path, reading] : note_sources(*config)) {
      if (!reading.asked.reads_inputs) return trained;
      if (const auto file = notes::read_notes(path, reading)) trained.add(file->notes);
    }
  }
  return trained;
}

}  // namespace hippocrypt::app
