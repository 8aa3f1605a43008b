#include "app/compare/yardstick.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>

#include "app/inference/scoring/evaluation.hpp"
#include "base/file.hpp"
#include "clinical/heads/trained_head.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/run_settings.hpp"
#include "model/inference/choice.hpp"
#include "model/inference/question_file.hpp"
#include "task/heads/head.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::app::compare {
namespace {

Hash256 questions_identity(const std::vector<model::Question>& questions) {
  Sha256 hash;
  for (const auto& question : questions) {
    hash.add_field(question.prompt).add_u64(question.answer);
    for (const std::string& option : question.options) hash.add_field(option);
  }
  return hash.finish();
}

std::optional<double> kept_value(const std::filesystem::path& file) {
  const auto text = read_text_file(file, 64);
  if (!text || !text->ends_with('\n')) return std::nullopt;
  double value = NAN;
  const bool is_whole = std::from_chars(text->data(), &text->back(), value).ptr == &text->back();
  return is_whole && std::isfinite(value) ? std::optional{value} : std::nullopt;
}

/// Arms may differ in their prompts, and each is asked as it was trained.
task::TaskConfig with_prompt_of(const task::TaskConfig& trained, task::TaskConfig task) {
  // Without a list of kinds or labels, the arm's own task asks for the same answers.
  if (trained.type == task.type && type_of(task).has_answers && type_of(task).list.key == nullptr)
    return trained;
  if (trained.type != task.type || trained.labels != task.labels ||
      trained.multi_label != task.multi_label)
    return task;
  task.example_inputs = trained.example_inputs;
  task.example_answers = trained.example_answers;
  if (trained.has_examples()) task.answer = trained.answer;
  return task;
}

}  // namespace

Result<std::vector<task::Sequences>> heldout_batches(const federation::FederationConfig& config,
                                                     const model::ModelBundle& bundle,
                                                     std::size_t invocation_tokens,
                                                     const federation::ExportReader& read) {
  federation::TextCodec codec = federation::text_codec(bundle);
  codec.invocation_tokens = invocation_tokens;
  codec.deidentify = config.privacy.deidentify;
  codec.task = config.task;
  codec.is_encoder = bundle.model.config->is_encoder();
  federation::RunNotes run_notes{config, {.read = read}};
  std::vector<task::Sequences> batches(config.hospitals.size());
  for (const std::size_t i : config.all_hospitals()) {
    HIPPOCRYPT_TRY(auto file, run_notes.read(i));
    HIPPOCRYPT_TRY(const auto data,
                   federation::make_hospital_data(std::move(file), config.hospitals[i].notes_name(),
                                                  codec, config.training, config.privacy.unit,
                                                  bundle.model.config->max_context,
                                                  federation::eval_capacity(config.encryption)));
    batches[i] = data.heldout;
  }
  return batches;
}

Result<PooledLoss> pooled_loss(ModelSession& session, const std::vector<task::Sequences>& batches,
                               const task::TaskConfig& asked) {
  HIPPOCRYPT_TRY(const auto prefix, session.batch_prefix(asked));
  double sum = 0, tokens = 0;
  for (const task::Sequences& sequences : batches) {
    if (session.trained_head() != nullptr) {
      HIPPOCRYPT_TRY(const double loss, task::summed_head_loss(session, sequences));
      sum += loss;
      tokens += static_cast<double>(make_head(session.task())->row_count(sequences));
      continue;
    }
    model::Batch batch;
    batch.prefix = prefix;
    task::append_sequences(batch, sequences, 1);
    HIPPOCRYPT_TRY(const auto report, session.losses(batch));
    sum += report.weighted_nll;
    tokens += report.weight;
  }
  return PooledLoss{sum / tokens, tokens};
}

Result<Hash256> notes_identity(const federation::FederationConfig& config,
                               const federation::ExportReader& read) {
  Sha256 hash;
  for (const auto& [path, fields] : note_sources(config)) {
    HIPPOCRYPT_TRY(const notes::NoteFile file, read(path, fields));
    hash.add_u64(file.notes.size());
    for (const notes::Note& note : file.notes) {
      hash.add_field(note.patient_id).add_field(note.speciality).add_field(to_string(note.split));
      hash.add_u64(notes::prompt_pair(note).prompt.size()).add_field(notes::whole_text(note));
    }
  }
  return hash.finish();
}

Result<Yardstick> Yardstick::create(const Comparison& comparison, federation::FederationConfig base,
                                    const federation::ExportReader& read) {
  Yardstick out;
  for (const Measure& measure : comparison.measures) {
    if (measure.kind == MeasureKind::f1) {
      HIPPOCRYPT_TRY(out.scored_, read_scored_notes(note_sources(base), ScoredPart::heldout));
      // Notes that cannot be scored are refused before any run.
      const task::TaskConfig task = measured_task(base.task);
      HIPPOCRYPT_TRY_VOID(task_of(task).known_documents(out.scored_.notes, task));
    }
    if (measure.kind != MeasureKind::accuracy) continue;
    if (comparison.questions.empty()) {
      return Error{
          Errc::invalid_config,
          "the measure accuracy needs questions; name their file as `questions` in [compare]"};
    }
    HIPPOCRYPT_TRY(out.questions_,
                   model::read_questions(comparison.questions, model::QuestionFormat::detect));
  }
  HIPPOCRYPT_TRY(const Hash256 of_notes, notes_identity(base, read));
  Sha256 hash;
  hash.add(of_notes).add_u64(federation::eval_capacity(base.encryption));
  for (const auto& setting : federation::federation_settings(base)) hash.add_field(setting.value);
  out.notes_hash_ = to_hex(hash.finish());
  out.questions_hash_ = to_hex(questions_identity(out.questions_));
  out.read_ = read;
  out.base_ = std::move(base);
  return out;
}

Result<double> Yardstick::take(const Measure& measure, const std::string& model,
                               const std::string& adapter, const std::filesystem::path& folder,
                               const std::atomic<bool>& stop) {
  const bool is_accuracy = measure.kind == MeasureKind::accuracy;
  const auto file_of = [&](const std::string& key) {
    return folder / fmt::format("{:.16}.{}", is_accuracy ? questions_hash_ : notes_hash_, key);
  };
  if (const auto kept = kept_value(file_of(measure.key))) return *kept;
  ModelOptions flags;
  flags.model = model;
  flags.adapter = adapter;
  HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> session,
                 is_accuracy ? ModelSession::open(flags, stop) : open(flags, stop));
  Scores scores;
  if (measure.kind == MeasureKind::f1) {
    HIPPOCRYPT_TRY(scores, task_scores(session, stop));
  } else {
    HIPPOCRYPT_TRY(scores[measure.key],
                   is_accuracy ? accuracy(*session, stop) : loss(*session, model));
  }
  if (stop) return Error{Errc::cancelled, "stopped by the user"};
  for (const auto& [key, value] : scores) {
    if (!std::isfinite(value)) {
      return Error{Errc::not_finite,
                   "the held-out loss is not finite; lower training.learning_rate"};
    }
    HIPPOCRYPT_TRY_VOID(write_file_atomically(file_of(key), as_bytes(fmt::format("{}\n", value))));
  }
  return scores.at(measure.key);
}

Result<std::unique_ptr<ModelSession>> Yardstick::open(const ModelOptions& flags,
                                                      const std::atomic<bool>& stop) const {
  if (flags.adapter.empty()) {
    HIPPOCRYPT_TRY(auto untrained, ModelSession::untrained_encoder(flags, base_.task));
    if (untrained) return untrained;
  }
  HIPPOCRYPT_TRY(auto session, ModelSession::open(flags, stop, ModelUse::task));
  const auto outputs = [](const task::TaskConfig& task) {
    return std::tie(task.kinds, task.assertions, task.labels, task.multi_label, task.fields,
                    task.multi_label_fields);
  };
  if (!session->has_head() || outputs(session->task()) == outputs(base_.task)) return session;
  return Error{Errc::mismatch,
               "heads with different kinds or labels cannot be compared; give all arms those of "
               "the base configuration"};
}

Result<double> Yardstick::loss(ModelSession& session, const std::string& model) {
  federation::FederationConfig asked = base_;
  asked.task = with_prompt_of(session.task(), base_.task);
  std::vector<task::Sequences> with_own_prompt;
  const bool is_usual = asked.task == base_.task && session.invocation_tokens() == 0;
  auto& batches = is_usual ? heldout_[model] : with_own_prompt;
  if (batches.empty()) {
    HIPPOCRYPT_TRY(batches,
                   heldout_batches(asked, session.bundle(), session.invocation_tokens(), read_));
  }
  HIPPOCRYPT_TRY(const PooledLoss pooled, pooled_loss(session, batches, asked.task));
  return pooled.loss;
}

Result<Yardstick::Scores> Yardstick::task_scores(const std::shared_ptr<ModelSession>& session,
                                                 const std::atomic<bool>& stop) const {
  const task::TaskConfig task = with_prompt_of(session->task(), measured_task(base_.task));
  ProgressListener quiet;
  HIPPOCRYPT_TRY(const auto measure, task_measure(session, task, scored_.notes, quiet, stop));
  if (!measure.content) return Scores{{"f1", measure.value}};
  const task::AnswerContent& content = *measure.content;
  const double exact =
      static_cast<double>(content.exact_matches) / static_cast<double>(measure.cases);
  return Scores{{"f1", measure.value},
                {"exact", exact},
                {"rouge", content.rouge},
                {"content", content.score.value}};
}

Result<double> Yardstick::accuracy(ModelSession& session, const std::atomic<bool>& stop) const {
  const auto encode = [&](std::string_view text) { return session.encode(text); };
  const auto goes_on = [&](std::size_t) { return !stop; };
  HIPPOCRYPT_TRY(const auto scored,
                 model::score_questions(session.decoder(session.config()->max_context),
                                        session.config(), questions_, encode, {}, goes_on));
  return model::tally(questions_, scored, model::ChoiceBy::mean).overall.accuracy();
}

}  // namespace hippocrypt::app::compare
