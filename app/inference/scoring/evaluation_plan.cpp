// Decides which models an evaluation compares, and on which notes.

#include <fmt/format.h>

#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "clinical/pipeline/term_lists.hpp"
#include "task/config/asked_labels.hpp"
#include "task/notes/option_table.hpp"
#include "task/notes/reading/chat_record.hpp"

namespace hippocrypt::app {
namespace {

void add_evaluated_adapter(const std::string& name, const std::string& adapter, ModelOptions model,
                           EvaluationPlan& plan) {
  model.adapter = adapter;
  plan.models.push_back({name, std::move(model)});
}

/// Adds the run's hospitals' notes, read as in training except for the options that `flags` set.
Status add_notes_of_run(const std::filesystem::path& folder, federation::FederationConfig& config,
                        const notes::ReadOptions& flags, EvaluationPlan& plan) {
  for (auto& hospital : config.hospitals) {
    notes::ReadOptions& own = hospital.note_fields;
    for (const notes::OptionRow& row : notes::option_rows()) {
      if (row.word != nullptr && !(flags.*row.word).empty()) own.*row.word = flags.*row.word;
      if (row.list != nullptr && !(flags.*row.list).empty()) own.*row.list = flags.*row.list;
    }
  }
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(folder, config));
  HIPPOCRYPT_TRY(plan.scored, read_scored_notes(note_sources(config), ScoredPart::heldout));
  plan.scored.run = folder;
  plan.scored.warnings.insert(plan.scored.warnings.begin(), warnings.begin(), warnings.end());
  return {};
}

/// Adds the adapters that the run has left, and its notes unless there are others. Those get the
/// run's kinds and attributes in `reading`.
Status add_evaluated_run(const EvaluationOptions& options, ModelOptions& base,
                         notes::ReadOptions& reading, EvaluationPlan& plan) {
  HIPPOCRYPT_TRY(const auto folder, find_run(options.model.run));
  auto known = config_for_scoring(folder);
  if (!known && options.data.empty()) {
    return known.error().with_detail(known.error().detail + " (--data names other notes)");
  }
  federation::FederationConfig config = known ? std::move(*known) : federation::FederationConfig{};
  ModelOptions recorded = base;
  recorded.adapter = (folder / "adapter").string();
  // The adapter's record comes first, since the file may name another model by now.
  if (base.model.empty() && !with_base_model(recorded)) base.model = config.model.path.string();
  add_evaluated_adapter("federated", (folder / "adapter").string(), base, plan);
  if (config.hospitals.size() == 1 && invocation_of_run(folder))  // `join` records none.
    plan.models.back().title = config.privacy.is_internal ? "own model" : "trained model";
  for (const auto& hospital : config.hospitals) {
    const auto alone = folder / "alone" / hospital.name / "adapter";
    if (is_there(alone))
      add_evaluated_adapter(hospital.name + " alone", alone.string(), base, plan);
    if (reading.kinds.empty()) reading.kinds = hospital.note_fields.kinds;
    if (reading.attributes.empty()) reading.attributes = hospital.note_fields.attributes;
  }
  if (!options.data.empty()) return {};
  plan.results_file = folder / (options.request.flags.type + ".json");
  return add_notes_of_run(folder, config, options.reading, plan);
}

/// Gives every model the base model of the first, and the task that it records.
Status settle_evaluated_models(const EvaluationOptions& options, EvaluationPlan& plan) {
  HIPPOCRYPT_TRY(ModelOptions base, with_base_model(plan.models.front().options));
  for (EvaluatedModel& model : plan.models) {
    model.options.model = base.model;
    model.options.site = base.site;
    if (options.model.model.empty())
      HIPPOCRYPT_TRY_VOID(check_base_model(model.options.adapter, base.model));
    HIPPOCRYPT_TRY(model.task, recorded_task(model.options));
    if (!type_of(model.task).has_answers) model.task = {};
    if (!model.task.is_declared()) continue;
    const std::string& asked = options.request.flags.type;
    const bool has_second_head =
        asked == task::assertion_type().name && !model.task.assertions.empty();
    if (model.task.type != asked && !has_second_head) {
      return Error{Errc::invalid_config,
                   fmt::format("{0} was trained for {1}; score it with `eval {1}`",
                               model.options.adapter.empty() ? base.model : model.options.adapter,
                               model.task.type)};
    }
    if (!plan.task.is_declared()) plan.task = model.task;
    if (model.task.labels != plan.task.labels || model.task.multi_label != plan.task.multi_label ||
        model.task.fields != plan.task.fields ||
        model.task.multi_label_fields != plan.task.multi_label_fields) {
      return Error{Errc::mismatch, fmt::format("'{}' has other labels than the first adapter; "
                                               "score the two one after the other",
                                               model.name)};
    }
  }
  if (base.adapter.empty() || options.skips_base) return {};
  plan.start = start_of_adapter(base);
  base.adapter.clear();
  plan.models.insert(plan.models.begin(),
                     {StartingModel{}.name(plan.task), std::move(base), plan.task});
  return {};
}

}  // namespace

Result<EvaluationPlan> plan_evaluation(const EvaluationOptions& options) {
  EvaluationPlan plan;
  ModelOptions base = options.model;
  base.run.clear();
  notes::ReadOptions reading = options.reading;
  if (!options.model.run.empty())
    HIPPOCRYPT_TRY_VOID(add_evaluated_run(options, base, reading, plan));
  if (!base.adapter.empty()) add_evaluated_adapter("with the adapter", base.adapter, base, plan);
  for (const std::string& text : options.versus) {
    const std::size_t equals = is_there(text) ? std::string::npos : text.find('=');
    add_evaluated_adapter(text.substr(0, equals),
                          equals == std::string::npos ? text : text.substr(equals + 1), base, plan);
  }
  if (options.predictions.empty() && (!names_only_terms(options.model) || !plan.models.empty())) {
    if (plan.models.empty()) add_evaluated_adapter("base model", "", base, plan);
    HIPPOCRYPT_TRY_VOID(settle_evaluated_models(options, plan));
  }
  if (options.data.empty()) return plan;
  reading.needs_patients = false;
  if (plan.task.is_declared()) read_for_task(plan.task, reading);
  reading.is_verbatim = !options.predictions.empty();
  std::vector<NoteFileSpec> sources;
  sources.reserve(options.data.size());
  for (const std::string& path : options.data) {
    sources.push_back({path, reading});
    if (!reading.asked.reads_inputs) continue;
    take_trained_columns(options.model, path, TrainedColumns::input_and_answer,
                         sources.back().fields);
  }
  HIPPOCRYPT_TRY(plan.scored, read_scored_notes(sources, ScoredPart::heldout_or_all));
  // Predictions are of the last answer, unless `generate` has answered a closing message.
  if (reading.is_verbatim && reading.asked.reads_inputs &&
      !notes::has_column(options.predictions, {}, "input_cut")) {
    for (notes::Note& note : plan.scored.notes) notes::drop_closing_turns(note.turns);
  }
  return plan;
}

}  // namespace hippocrypt::app
