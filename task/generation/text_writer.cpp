#include "task/generation/text_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <deque>
#include <ranges>

#include "base/byte_reader.hpp"
#include "base/guarded_call.hpp"
#include "base/sha256.hpp"
#include "model/inference/json_schema.hpp"
#include "model/transformer/decoder.hpp"
#include "task/generation/answer_constraint.hpp"
#include "task/generation/mentioned_values.hpp"
#include "task/generation/quote_lines.hpp"
#include "task/generation/text_stream.hpp"

namespace hippocrypt::task {
namespace {

DecodingChanges decoding_changes_of(const GenerateOptions& options) {
  DecodingChanges changes = options.decoding;
  if (options.temperature != 0) changes.emplace("temperature", options.temperature);
  if (options.top_k != 0)
    changes.emplace("top_k", std::min<std::size_t>(options.top_k, UINT32_MAX));
  if (options.top_p != 1) changes.emplace("top_p", options.top_p);
  return changes;
}

std::uint64_t seed_of_prompt(const TokenIds& prompt) {
  const Hash256 hash = sha256(raw_bytes(std::span{prompt}));
  std::uint64_t seed = 0;
  std::memcpy(&seed, hash.data(), sizeof seed);
  return seed;
}

Status check_prompt_length(std::size_t tokens, std::size_t context, bool is_scored) {
  if (tokens == 0) return Error{Errc::invalid_config, "the prompt is empty"};
  if (tokens < context || (tokens == context && is_scored)) return {};
  return Error{Errc::limit_exceeded,
               fmt::format("the prompt has {} tokens, but the model's context length is {} for "
                           "prompt and answer together; shorten the prompt",
                           tokens, context)};
}

/// Returns the task's prompt with an empty input if the decoding needs it.
Result<TokenIds> negative_prompt_of(const TextCodec& codec, const Decoding& decoding) {
  if (!decoding.is_guided()) return TokenIds{};
  if (codec.task.writes_answers()) return whole_prompt(codec, {{"user", ""}});
  return Error{Errc::invalid_config,
               "guidance_scale needs a prompt with a separate input; ask an adapter for the task "
               "generation or a table of notes, or leave it out"};
}

/// Holds the texts of one call while they are written, and passes the first to on_text.
class OpenTexts {
 public:
  explicit OpenTexts(const WritingOptions& options) : options_{options} {}

  void add(const model::Tokenizer& tokenizer, const Prompt& prompt,
           model::GenerationRequest& request) {
    request.sink = [this, first = streams_.size()](std::size_t copy, std::uint32_t token) {
      return streams_[first + copy].push(token);
    };
    for (std::size_t copy = 0; copy < options_.sequences; ++copy)
      streams_.emplace_back(tokenizer, options_.stop_texts, prompt.wants_answer);
  }

  WrittenText finish(std::size_t index, const Prompt& prompt, model::GenerationReport report) {
    Generation generation{.sequences = {},
                          .prompt_tokens = prompt.tokens.size(),
                          .prompt_seconds = report.prompt_time.count(),
                          .steps = report.steps,
                          .step_tokens = report.stepped_tokens,
                          .step_seconds = report.step_time.count(),
                          .is_input_cut = prompt.is_cut};
    std::size_t stream = index * options_.sequences;
    for (const model::GeneratedSequence& one : report.sequences)
      generation.sequences.push_back(
          {streams_[stream++].finish(), one.tokens, to_string(one.reason)});
    return {std::move(generation), std::move(report.prompt_scores),
            std::move(report.sequences.front().scores)};
  }

  /// Gives each finished answer of a prompt the selected sentences that it has left out.
  Status add_quotes(const TextCodec& codec, std::size_t index, const SelectedSentences& selected,
                    WrittenText& written) {
    for (std::size_t copy = 0; copy < written.generation.sequences.size(); ++copy) {
      Generation::Sequence& answer = written.generation.sequences[copy];
      if (answer.is_cut()) continue;
      HIPPOCRYPT_TRY(const QuoteLines lines,
                     quote_lines(codec, selected, answer, options_.max_tokens));
      if (copy == 0 && !lines.text.empty()) written.before_quotes = answer.text;
      TextStream& stream = streams_[index * options_.sequences + copy];
      if (lines.replaces_answer) stream.clear();
      answer.text = stream.extend(lines.text);
      if (lines.is_cut && answer.finish == to_string(model::FinishReason::stop))
        answer.finish = to_string(model::FinishReason::max_tokens);
    }
    return {};
  }

  /// Returns whether the caller wants more.
  bool send_piece() {
    if (!options_.on_text || !is_wanted_ || streams_.empty()) return is_wanted_;
    const std::string piece = streams_.front().take_piece();
    if (piece.empty()) return true;
    is_wanted_ = false;
    sent_ = guarded_call("on_text", [&] {
      is_wanted_ = options_.on_text(piece);
      return Status{};
    });
    return is_wanted_;
  }
  const Status& sent() const { return sent_; }

 private:
  const WritingOptions& options_;
  std::deque<TextStream> streams_;  ///< has the sequences of each prompt in turn
  bool is_wanted_ = true;
  Status sent_;
};

}  // namespace

std::uint64_t cache_limit_bytes(std::uint64_t mib) { return std::min(mib, UINT64_MAX >> 20) << 20; }

model::GenerationEngine engine_for(TaskModel& model, const TaskConfig& asked) {
  auto place = model::ComputePlace::local;
  if (model.has_server()) place = model::ComputePlace::server;
  if (model.bundle().engine) place = model::ComputePlace::worker;
  return {model.task_decoder(asked, model.config()->max_context), place};
}

TextWriter::TextWriter(TaskModel& model, const TaskConfig& asked)
    : model_{model},
      codec_{model.codec(asked)},
      stop_tokens_{model.stop_tokens()},
      engine_{engine_for(model, asked)} {
  if (!asked.answer_values->empty()) mentions_ = std::make_shared<const MentionedValues>(asked);
}

Status TextWriter::share() {
  is_shared_ = true;
  return engine_.share();
}

/// A filter is faster along the texts that it has seen, so clients never share one.
Result<std::shared_ptr<model::TokenFilter>> TextWriter::filter_of(const WritingOptions& options) {
  const std::string& schema = options.json_schema;
  if (options.filter || schema.empty()) return options.filter;
  if (!is_shared_ && schema == schema_ && !filter_->is_full()) return filter_;
  HIPPOCRYPT_TRY(auto automaton, model::json_automaton(schema, "json_schema"));
  auto filter =
      std::make_shared<model::TokenFilter>(codec_.tokenizer, std::move(automaton), stop_tokens_);
  if (!is_shared_) {
    schema_ = schema;
    filter_ = filter;
  }
  return filter;
}

/// A caller's schema replaces the task's lists, which do not hold for raw text either.
bool TextWriter::keeps_to_lists(std::span<const Prompt> prompts,
                                const WritingOptions& options) const {
  return mentions_ && !options.filter && options.json_schema.empty() &&
         std::ranges::all_of(prompts, &Prompt::wants_answer);
}

Result<std::shared_ptr<model::TokenFilter>> TextWriter::filter_for(std::span<const Prompt> prompts,
                                                                   const WritingOptions& options) {
  if (!keeps_to_lists(prompts, options)) return filter_of(options);
  if (!is_shared_ && of_lists_ && !of_lists_->is_full()) return of_lists_;
  auto filter = std::make_shared<model::TokenFilter>(
      codec_.tokenizer, answer_automaton(*AnswerForm::of(codec_.task)), stop_tokens_);
  if (!is_shared_) of_lists_ = filter;
  return filter;
}

Result<model::GenerationCall> TextWriter::call_of(std::span<const Prompt> prompts,
                                                  const WritingOptions& options,
                                                  model::TokenFilter* filter) const {
  HIPPOCRYPT_TRY(const Decoding decoding,
                 with_changes(codec_.task.decoding, decoding_changes_of(options)));
  if ((options.max_tokens == 0 && !options.scores_prompt) || options.sequences == 0)
    return Error{Errc::invalid_config, "max_tokens and sequences must be at least 1"};
  HIPPOCRYPT_TRY(const TokenIds negative_prompt, negative_prompt_of(codec_, decoding));
  const model::ModelConfig& config = model_.config();
  const model::GenerationOptions of_each{
      .decoding = decoding,
      .seed = options.seed,
      .max_tokens = options.max_tokens,
      .copies = options.sequences,
      .stop = stop_tokens_,
      .vocab = std::min<std::size_t>(codec_.tokenizer.vocab_size(), config->vocab),
      .filter = filter,
      .tokenizer = &codec_.tokenizer,
      .logprobs = options.logprobs,
      .scores_prompt = options.scores_prompt,
      .may_skip_adapter = options.may_skip_adapter};
  model::GenerationCall call{{},
                             // Each beam takes a place in the batch.
                             std::max<std::size_t>(options.side_by_side / decoding.num_beams, 1),
                             cache_limit_bytes(options.cache_mib),
                             options.shares_beginning};
  for (const Prompt& prompt : prompts) {
    HIPPOCRYPT_TRY_VOID(
        check_prompt_length(prompt.tokens.size(), config->max_context, options.scores_prompt));
    call.requests.push_back({.prompt = prompt.tokens,
                             .options = of_each,
                             .history = options.history,
                             .negative_prompt = negative_prompt});
    if (options.seeds_by_prompt) call.requests.back().options.seed ^= seed_of_prompt(prompt.tokens);
  }
  // The texts of all sequences are allocated before the engine runs, so their number is checked
  // here.
  HIPPOCRYPT_TRY_VOID(engine_.check(call));
  return call;
}

Status TextWriter::check(std::span<const Prompt> prompts, const WritingOptions& options) {
  HIPPOCRYPT_TRY_VOID(call_of(prompts, options, nullptr));
  HIPPOCRYPT_TRY(const auto filter, filter_for(prompts, options));
  if (!filter) return {};
  std::size_t room = options.max_tokens;
  for (const Prompt& prompt : prompts)
    room = std::min(room, model_.config()->max_context - prompt.tokens.size() + 1);
  const auto first_tokens = filter->choices(filter->start());
  if (std::ranges::any_of(first_tokens, [&](const auto& one) { return filter->fits(one, room); }))
    return {};
  return model::no_room_for_schema(room);
}

Result<std::vector<WrittenText>> TextWriter::write(std::span<const Prompt> prompts,
                                                   const WritingOptions& options) {
  HIPPOCRYPT_TRY(const auto filter, filter_for(prompts, options));
  HIPPOCRYPT_TRY(model::GenerationCall call, call_of(prompts, options, filter.get()));
  OpenTexts open{options};
  // A quote would break a schema or the lists.
  const model::SentenceSelector selector = filter ? model::SentenceSelector{} : model_.selector();
  std::vector<SelectedSentences> selected;
  const bool has_lists = keeps_to_lists(prompts, options);
  for (const auto& [prompt, request] : std::views::zip(prompts, call.requests)) {
    const Decoding& decoding = request.options.decoding;
    open.add(codec_.tokenizer, prompt, request);
    selected.emplace_back(selector, prompt.input, decoding.quote_threshold);
    if (has_lists) request.bias = mentions_->bias_for(prompt.input, decoding.mention_bonus);
  }
  // An answer that quotes may replace is sent only at its end.
  const bool sends_pieces = selected.empty() || !selected.front().are_expected();
  std::vector<WrittenText> written(prompts.size());
  call.on_report = [&](std::size_t i, model::GenerationReport report) {
    const std::size_t tokens = report.read_tokens + report.stepped_tokens + 1;
    written[i] = open.finish(i, prompts[i], std::move(report));
    written[i].generation.origin = model_.origin_mark();
    if (options.on_answered && !written[i].ended_by(model::FinishReason::interrupted))
      options.on_answered(tokens);
  };
  call.continues = [&] {
    if ((sends_pieces && !open.send_piece()) || options.stop.stop_requested()) return false;
    return !options.gives_up || !options.gives_up();
  };
  HIPPOCRYPT_TRY_VOID(engine_.run(call));
  for (std::size_t i = 0; i < prompts.size(); ++i)
    HIPPOCRYPT_TRY_VOID(open.add_quotes(codec_, i, selected[i], written[i]));
  open.send_piece();
  HIPPOCRYPT_TRY_VOID(open.sent());
  return written;
}

}  // namespace hippocrypt::task
