#include "app/inference/scoring/unit_counts.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "app/common/without_exceptions.hpp"
#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/scoring/count_details.hpp"
#include "base/byte_reader.hpp"
#include "clinical/classification/cases.hpp"
#include "federation/client/data/window_draw.hpp"
#include "federation/client/evaluation/patient_counter.hpp"
#include "federation/client/training/local_plan.hpp"
#include "model/files/hospital_part.hpp"
#include "task/heads/row_memo.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the sequences that one step would take of the unit.
Result<task::Sequences> drawn_sequences(const federation::FederationConfig& config,
                                        const ModelSession& session,
                                        const std::vector<notes::Note>& unit) {
  federation::TextCodec codec = federation::text_codec(session.bundle());
  codec.task = config.task;
  notes::NoteFile file;
  file.notes = unit;
  HIPPOCRYPT_TRY(const auto tokens,
                 federation::heldout_units(std::move(file), codec, config.training,
                                           config.privacy.unit, session.config()->max_context));
  if (tokens.empty()) return task::Sequences{};
  return federation::draw_windows(tokens.front(), 0, 0).sequences;
}

Result<std::vector<double>> count_unit(const federation::FederationConfig& config,
                                       const Pipeline& pipeline,
                                       const std::vector<notes::Note>& unit) {
  const ModelSession& session = *pipeline.models().session();
  const task::Task& task = task::task_of(config.task);
  std::vector<double> counts(config.evaluation_layout().size());
  task::Documents documents = documents_to_score(config, session.bundle().tokenizer, unit);
  task::Sequences sequences;
  if (!task.type().has_answers) {
    HIPPOCRYPT_TRY(sequences, drawn_sequences(config, session, unit));
    if (sequences.empty()) return counts;
    documents.front().sequences = sequences;
  }
  ProgressListener silent;
  HIPPOCRYPT_TRY(const auto predictions, pipeline.predict(documents, silent));
  for (std::size_t i = 0; i < documents.size(); ++i) {
    task.count(scoring_request(config), documents[i], predictions[i], counts);
  }
  return counts;
}

/// Reads every note of the unit, with or without annotations. One that fails has no findings.
task::Predictions predict_unit(const federation::FederationConfig& config, const Pipeline& pipeline,
                               const std::vector<notes::Note>& unit,
                               const std::atomic<bool>& stop) {
  task::Predictions predictions;
  ProgressListener silent;
  for (const task::Document& document : task::case_documents(unit, config.task)) {
    auto one = without_exceptions([&] { return pipeline.predict({&document, 1}, silent); });
    if (one) predictions.push_back(std::move(one->front()));
    if (stop) break;
  }
  return predictions;
}

/// Hashes what the adapter changes below its head.
Hash256 encoder_identity(const model::LoraAdapter& adapter, const model::ModelConfig& shape) {
  constexpr auto both = model::Trainable::both;
  std::vector<float> values(trainable_count(shape, adapter.config(), both, model::FlatPart::lora));
  model::gather(adapter, both, std::span{values}, model::FlatPart::lora);
  return sha256(raw_bytes(values));
}

Result<federation::UnitCounts> score_units(const std::shared_ptr<task::RowMemo>& memo,
                                           const std::optional<MentionCoder>& coder,
                                           const federation::FederationConfig& config,
                                           model::LoraAdapter adapter,
                                           const federation::ScoredUnits& units,
                                           const std::atomic<bool>& stop,
                                           const std::function<void(std::size_t done)>& on_unit,
                                           const std::shared_ptr<GradientEngine>& engine) {
  HIPPOCRYPT_CHECK(coder || config.evaluation.counting.codes.empty());
  const federation::PatientCounter counter{config, std::bind_front(code_of_fact, coder)};
  federation::UnitCounts counts;
  if (config.evaluation.counts_annotations()) {
    for (const auto& unit : units) counts.push_back(counter.of_annotations(unit));
    return counts;
  }
  HIPPOCRYPT_TRY_VOID(check_can_score(config));
  PipelineModels models;
  HIPPOCRYPT_TRY_VOID(models.open_details(counting_options(config), config.task, stop));
  HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> session,
                 ModelSession::of_run(config, "", stop, engine));
  models.first = session;
  task::Request request = scoring_request(config);
  const bool is_count = config.evaluation.counts_patients();
  if (!is_count && memo->serves(encoder_identity(adapter, session->config())))
    request.memo = memo.get();
  session->use_adapter(std::move(adapter), config.task);
  HIPPOCRYPT_TRY(const Pipeline pipeline, Pipeline::for_task(models, request, stop));
  for (const auto& unit : units) {
    if (is_count) {
      counts.push_back(counter.of_predictions(predict_unit(config, pipeline, unit, stop),
                                              session->default_threshold()));
    } else {
      // A unit that cannot be scored counts as absent, since a failure would show that it is there.
      const auto own = without_exceptions([&] { return count_unit(config, pipeline, unit); });
      counts.emplace_back(config.evaluation_layout().size());
      if (own) counts.back().assign(own->begin(), own->end());
    }
    // A worker that has failed on one unit cannot score the others either.
    HIPPOCRYPT_TRY_VOID(session->oracle().hospital_oracle().verdict());
    if (models.judge) HIPPOCRYPT_TRY_VOID(models.judge->oracle().hospital_oracle().verdict());
    on_unit(counts.size());
    if (stop) return Error{Errc::cancelled, "stopped during an evaluation"};
  }
  return counts;
}

}  // namespace

Status check_can_score(const federation::FederationConfig& config) {
  if (config.evaluation.counts_annotations() || !model::is_hospital_part(config.model.path))
    return {};
  return Error{Errc::unsupported,
               "scoring runs locally, but model.path is only the client part of the model; give "
               "the whole model to take part in it"};
}

federation::UnitScorer unit_scorer(std::optional<MentionCoder> coder) {
  return std::bind_front(score_units, std::make_shared<task::RowMemo>(), std::move(coder));
}

task::Documents documents_to_score(const federation::FederationConfig& config,
                                   const model::Tokenizer& tokenizer,
                                   std::span<const notes::Note> unit) {
  if (!type_of(config.task).has_answers) return task::Documents(1);
  if (!config.task.case_field.empty()) {  // The clip alone bounds what a patient's cases add.
    task::Documents cases = task::case_documents(unit, config.task);
    std::erase_if(
        cases, [&](const auto& one) { return !task::labels_of(*one.note, config.task).is_usable; });
    return cases;
  }
  std::multimap<Hash256, const notes::Note*> answered;
  for (const notes::Note& note : unit) {
    if (task::task_of(config.task).has_answer(note, config.task))
      answered.emplace(sha256(as_bytes(task::document_of(note, config.task))), &note);
  }
  task::Documents scored;
  std::size_t tokens = 0;
  for (const auto& [hash, note] : answered) {
    if (tokens >= config.training.max_patient_tokens) break;
    const auto ids = tokenizer.encode(task::document_of(*note, config.task));
    if (!ids) continue;
    tokens += ids->size();
    scored.push_back({note, task::document_of(*note, config.task)});
  }
  return scored;
}

}  // namespace hippocrypt::app
