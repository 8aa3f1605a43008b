// Teaches a decoder to write the answer to an input, and lets it write many answers side by side.

#include <fmt/format.h>

#include <algorithm>

#include "model/transformer/decoder.hpp"
#include "task/answers/answer_task.hpp"
#include "task/answers/quotes.hpp"
#include "task/config/answer_form.hpp"
#include "task/config/answer_lengths.hpp"
#include "task/generation/answer_prompt.hpp"
#include "task/generation/chosen_tokens.hpp"
#include "task/generation/tasks.hpp"
#include "task/generation/text_writer.hpp"

namespace hippocrypt::task {
namespace {

/// Returns what all prompts of the task have in common, which only the first call renders.
Result<const SequenceBuilder::PromptFrame*> prompt_frame(const SequenceBuilder& builder) {
  if (builder.frame) return &*builder.frame;
  HIPPOCRYPT_TRY(TokenIds prefix, prompt_prefix(builder.codec));
  HIPPOCRYPT_TRY(const TokenIds empty, whole_prompt(builder.codec, {{"user", ""}}));
  return &builder.frame.emplace(SequenceBuilder::PromptFrame{std::move(prefix), empty.size()});
}

/// Returns the sequence that teaches one answer; it is empty if not even the prompt fits. Without
/// a fixed limit, the input gives way to the answer, down to a sixteenth of the sequence.
Result<TokenSequence> answer_sequence(const Messages& asked, const std::string& text,
                                      const SequenceBuilder& builder) {
  const TextCodec& codec = builder.codec;
  HIPPOCRYPT_TRY(const auto* const frame, prompt_frame(builder));
  const TokenIds& prefix = frame->prefix;
  const std::size_t most = prefix.size() + builder.max_tokens;
  HIPPOCRYPT_TRY(TokenIds answer, answer_tokens(codec, text));
  const std::size_t reserved =
      has_fixed_prompt_limit(codec.task) ? least_answer_room : answer.size();
  const std::size_t room =
      std::max(most - std::min(most, reserved), frame->tokens + builder.max_tokens / 16);
  HIPPOCRYPT_TRY(Prompt prompt, fitted_prompt(codec, asked, room));
  SequenceReport& report = builder.report;
  const bool has_own_tokens =
      prefix.empty() ? !prompt.tokens.empty() : model::continues_prefix(prompt.tokens, prefix);
  if (!has_own_tokens || prompt.tokens.size() >= most) {
    ++report.unfit_windows;
    return TokenSequence{};
  }
  ++report.answers;
  if (prompt.is_cut) ++report.cut_inputs;
  if (answer.size() > codec.task.max_answer_tokens) ++report.long_answers;
  const std::size_t answer_room =
      std::min(most - prompt.tokens.size(), builder.max_adapted_tokens - codec.invocation_tokens);
  if (answer.size() > answer_room) {
    ++report.cut_answers;
    answer.resize(answer_room);
  }
  prompt.tokens.erase(prompt.tokens.begin(), prompt.tokens.begin() + std::ssize(prefix));
  TokenSequence sequence{prompt.tokens, std::vector<bool>(prompt.tokens.size())};
  sequence.input_tokens = codec.input_tokens(sequence.size());
  sequence.tokens.insert(sequence.tokens.end(), answer.begin(), answer.end());
  if (!codec.task.answer_values->empty()) {
    sequence.learned.append_range(
        learned_answer_tokens(*AnswerForm::of(codec.task), codec.tokenizer, prompt.tokens, answer));
  }
  sequence.learned.resize(sequence.size(), true);
  if (codec.labels_sentences)
    sequence.labelled_input = label_input(bare_input(asked.back().content, codec.task), text);
  return sequence;
}

void blank_unlisted_values(std::string& answer, const SequenceBuilder& builder) {
  if (builder.codec.task.answer_values->empty()) return;
  const auto form = AnswerForm::of(builder.codec.task);
  if (form->unlisted_fields(answer).empty()) return;
  ++builder.report.outside_values;
  answer = form->as_learned(answer);
}

/// Appends `next`, or lets it replace the last sequence if it only continues that conversation. For
/// an activated adapter, earlier answers belong to the input, so each answer keeps its sequence.
void add_or_continue(TokenSequence next, Sequences& sequences) {
  if (!sequences.empty() && next.input_tokens == 0) {
    const TokenSequence& last = sequences.back();
    if (last.size() < next.size() &&
        std::equal(last.tokens.begin(), last.tokens.end(), next.tokens.begin())) {
      std::copy(last.learned.begin(), last.learned.end(), next.learned.begin());
      sequences.pop_back();
    }
  }
  sequences.push_back(std::move(next));
}

/// Removes the last tokens that the lists force and that are not learned.
void drop_unlearned_end(TokenSequence& sequence) {
  const auto last = std::ranges::find_last(sequence.learned, true);
  if (last.empty()) return;
  sequence.learned.erase(last.begin() + 1, last.end());
  sequence.tokens.resize(sequence.learned.size());
}

WritingOptions table_writing(const Request& request) {
  WritingOptions options;
  options.max_tokens = request.task.max_answer_tokens;
  options.seed = request.seed;
  options.json_schema = request.json_schema;
  options.side_by_side = request.batch;
  options.shares_beginning = request.remembers_windows;
  options.seeds_by_prompt = true;
  if (!request.task.answer_values->empty()) options.logprobs = 0;
  return options;
}

class AnswerWriter final : public Predictor {
 public:
  AnswerWriter(TaskModel& model, const Request& request)
      : writer_{model, request.task}, options_{table_writing(request)}, form_{request.task} {}

  TextWriter* writer() override { return &writer_; }

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    const TextCodec& codec = writer_.codec();
    const std::size_t context = writer_.task_model().config()->max_context;
    Predictions predictions(documents.size());
    std::vector<Prompt> prompts;
    std::vector<Prediction*> open;  // one for each prompt
    for (std::size_t i = 0; i < documents.size(); ++i) {
      const Messages asked = last_exchange(*documents[i].note, codec.task).asked;
      if (asked.empty()) {
        progress.advance_tokens(1, 0);
        continue;
      }
      HIPPOCRYPT_TRY(prompts.emplace_back(), prompt_before_answer(codec, asked, context));
      open.push_back(&predictions[i]);
    }
    WritingOptions options = options_;
    options.gives_up = [&stop] { return stop.load(); };
    options.on_answered = [&progress](std::size_t tokens) { progress.advance_tokens(1, tokens); };
    HIPPOCRYPT_TRY(const auto written, writer_.write(prompts, options));
    for (std::size_t i = 0; i < written.size(); ++i) {
      if (written[i].ended_by(model::FinishReason::interrupted))
        return Error{Errc::cancelled, "stopped before the last note"};
      *open[i] = {
          .windows = 1,
          .is_cut_short = written[i].is_cut(),
          .answer = written[i].generation.text(),
          .is_input_cut = prompts[i].is_cut,
          .is_loop_cut = written[i].ended_by(model::FinishReason::loop),
          .before_quotes = written[i].before_quotes,
          .field_confidences = field_confidences(form_, codec.tokenizer, written[i].scores)};
    }
    return predictions;
  }

 private:
  TextWriter writer_;
  WritingOptions options_;
  AnswerForm form_;
};

/// Returns how a model that has learned `own` is asked. The flags give the prompt of a model that
/// has learned no task.
Result<TaskConfig> settle_answer_task(const TaskModel& model, TaskConfig own,
                                      const TaskConfig& flags) {
  if (own.writes_answers()) {
    if (!flags.instruction.empty() && flags.instruction != own.instruction) {
      return Error{Errc::invalid_config,
                   "the adapter is asked as it was trained; leave out --instruction"};
    }
  } else if (type_of(own).has_answers) {
    return Error{
        Errc::invalid_config,
        fmt::format(
            "the adapter was trained for {0}; use `hippocrypt {1}` or `hippocrypt eval {0}`",
            own.type, type_of(own).command)};
  } else {
    own = {.type = generation_type().name, .instruction = flags.instruction};
    if (!model.bundle().can_chat()) own.format = PromptFormat::plain;
  }
  if (flags.window > 0) own.window = flags.window;
  if (flags.max_answer_tokens > 0) own.max_answer_tokens = flags.max_answer_tokens;
  derive_answer_lengths(own, usual_example_tokens, model.config()->max_context);
  return own;
}

class GeneratedAnswers final : public AnswerTask {
  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    Sequences sequences;
    Messages asked;
    bool has_input = false;
    for (notes::Turn& turn : turns_of(note, builder.codec.task)) {
      if (turn.role == notes::Role::assistant && turn.is_learned && has_input &&
          (!turn.text.empty() || note.has_blank_answer)) {
        blank_unlisted_values(turn.text, builder);
        HIPPOCRYPT_TRY(TokenSequence next, answer_sequence(asked, turn.text, builder));
        next.identity = sequence_identity(note, asked.size(), next.tokens);
        if (next.size() > 0) add_or_continue(std::move(next), sequences);
      }
      has_input |= turn.role != notes::Role::assistant && !turn.text.empty();
      asked.push_back({std::string{to_string(turn.role)}, std::move(turn.text)});
    }
    if (sequences.empty()) return builder.unannotated();
    std::ranges::for_each(sequences, drop_unlearned_end);
    ++builder.report.notes;
    for (const TokenSequence& sequence : sequences) builder.report.tokens += sequence.size();
    return sequences;
  }

  Result<std::unique_ptr<Predictor>> predictor(TaskModel& model,
                                               const Request& request) const override {
    return std::unique_ptr<Predictor>{std::make_unique<AnswerWriter>(model, request)};
  }

  Result<TaskConfig> settled(const TaskModel& model, const TaskConfig& flags) const override {
    return settle_answer_task(model, model.task(), flags);
  }

  Result<ScoredModel> question(const TaskModel& model, const TaskConfig& own,
                               std::span<const notes::Note> notes,
                               const Request& request) const override {
    Request asked = request;
    HIPPOCRYPT_TRY(asked.task, settle_answer_task(model, own.is_declared() ? own : request.task,
                                                  request.flags));
    return AnswerTask::question(model, own, notes, asked);
  }
};

}  // namespace

const Task& generated_answers() {
  static const GeneratedAnswers task;
  return task;
}

}  // namespace hippocrypt::task
