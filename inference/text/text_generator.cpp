#include "inference/text/text_generator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <limits>
#include <utility>

#include "base/guarded_call.hpp"
#include "base/trim.hpp"
#include "inference/text/token_text.hpp"
#include "model/inference/json_schema.hpp"

namespace hippocrypt::app {
namespace {

/// Passes the first sequence to the caller as text, and says after each token whether to continue.
class GeneratedTextStream {
 public:
  /// An answer of the task generation loses the white space around it, as it does in a table.
  GeneratedTextStream(const model::Tokenizer& tokenizer, const GenerateOptions& options,
                      bool is_answer)
      : tokenizer_{tokenizer}, text_{tokenizer}, options_{options}, is_answer_{is_answer} {}

  bool operator()(std::size_t sequence, std::uint32_t token) {
    if (sequence == 0) send(text_.push(token));
    return is_wanted_ && !options_.stop.stop_requested();
  }

  /// Sends what is left, and returns the whole. Errors: unavailable (the callback threw).
  Result<Generation> finish(const model::GenerationReport& report, std::size_t prompt_tokens) {
    send(text_.finish());
    if (!status_) return status_.error();
    Generation generation{.sequences = {},
                          .prompt_tokens = prompt_tokens,
                          .prompt_seconds = report.prompt_time.count(),
                          .steps = report.steps,
                          .step_tokens = report.stepped_tokens,
                          .step_seconds = report.step_time.count()};
    for (const model::GeneratedSequence& one : report.sequences) {
      const std::string text = text_of(tokenizer_, one.tokens);
      generation.sequences.push_back({is_answer_ ? std::string{without_outer_spaces(text)} : text,
                                      one.tokens, model::to_string(one.reason)});
    }
    return generation;
  }

 private:
  /// Holds white space back until more of the answer follows it.
  std::string inner_text(std::string_view piece) {
    spaces_ += has_begun_ ? piece : after_spaces(piece);
    std::string text = spaces_.substr(0, spaces_.find_last_not_of(" \t\r\n") + 1);
    spaces_.erase(0, text.size());
    has_begun_ |= !text.empty();
    return text;
  }

  void send(std::string piece) {
    if (is_answer_) piece = inner_text(piece);
    if (piece.empty() || !is_wanted_ || !options_.on_text) return;
    is_wanted_ = false;
    status_ = guarded_call("on_text", [&] {
      is_wanted_ = options_.on_text(piece);
      return Status{};
    });
  }

  const model::Tokenizer& tokenizer_;
  TokenText text_;
  const GenerateOptions& options_;
  bool is_answer_, has_begun_ = false;
  std::string spaces_;
  bool is_wanted_ = true;
  Status status_;
};

/// Makes room for the prompt and what follows. Errors: invalid_config, limit_exceeded.
Result<model::KvCache> prompt_cache(const model::ModelConfig& config, std::size_t prompt_tokens,
                                    const GenerateOptions& options) {
  const std::size_t context = config->max_context;
  if (prompt_tokens == 0) return Error{Errc::invalid_config, "the prompt is empty"};
  if (prompt_tokens >= context) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the prompt has {} tokens, but the model's context length is {} for "
                             "prompt and answer together; shorten the prompt",
                             prompt_tokens, context)};
  }
  const std::size_t room = prompt_tokens + std::min(options.max_tokens, context - prompt_tokens);
  return model::KvCache::create(config, room, cache_limit_bytes(options.cache_mib));
}

}  // namespace

std::uint64_t cache_limit_bytes(std::uint64_t mib) {
  return std::min(mib, std::numeric_limits<std::uint64_t>::max() >> 20) << 20;
}

bool was_closed_early(const Generation& generation) {
  return std::ranges::any_of(generation.sequences, [](const Generation::Sequence& sequence) {
    return sequence.finish == model::to_string(model::FinishReason::length);
  });
}

Result<model::GenerationOptions> TextGenerator::engine_options(const GenerateOptions& options) {
  const auto sampling =
      model::SamplingConfig::create({options.temperature, options.top_k, options.top_p});
  if (!sampling) return Error{Errc::invalid_config, sampling.error().detail};
  if (options.max_tokens == 0 || options.sequences == 0) {
    return Error{Errc::invalid_config, "max_tokens and sequences must be at least 1"};
  }
  const model::Tokenizer& tokenizer = session_.bundle().tokenizer;
  const bool has_schema = !options.json_schema.empty();
  if (has_schema && (options.json_schema != schema_ || filter_->is_full())) {
    HIPPOCRYPT_TRY(auto automaton, model::json_automaton(options.json_schema, "json_schema"));
    filter_ = std::make_unique<model::TokenFilter>(tokenizer, std::move(automaton),
                                                   session_.stop_tokens());
    schema_ = options.json_schema;
  }
  const auto& config = session_.config();
  return model::GenerationOptions{
      .sampling = *sampling,
      .seed = options.seed,
      // The context ends a longer text anyway, and sums with this limit cannot overflow.
      .max_tokens = std::min<std::size_t>(options.max_tokens, config->max_context + 1),
      .copies = options.sequences,
      .stop = session_.stop_tokens(),
      .vocab = std::min<std::size_t>(tokenizer.vocab_size(), config->vocab),
      .filter = has_schema ? filter_.get() : nullptr};
}

Result<Generation> TextGenerator::continue_prompt(std::string_view prompt,
                                                  const GenerateOptions& options) {
  if (prompt.empty() && session_.bundle().tokenizer.parts().prefix.empty())
    return Error{Errc::invalid_config, "the prompt is empty"};
  const bool has_examples = session_.task().has_examples() && !options.raw_prompt;
  HIPPOCRYPT_TRY(const auto tokens, has_examples
                                        ? session_.codec(session_.task()).after_examples(prompt)
                                        : session_.encode(prompt));
  return continue_tokens(tokens, options, false);
}

Result<Generation> TextGenerator::answer_prompt(std::span<const std::uint32_t> prompt,
                                                const GenerateOptions& options) {
  return continue_tokens(prompt, options, true);
}

Result<Generation> TextGenerator::continue_tokens(std::span<const std::uint32_t> tokens,
                                                  const GenerateOptions& options, bool is_answer) {
  HIPPOCRYPT_TRY(const auto engine, engine_options(options));
  HIPPOCRYPT_TRY(model::KvCache cache, prompt_cache(session_.config(), tokens.size(), options));
  const model::Decoder decoder = session_.task_decoder(session_.task(), cache.capacity_tokens());
  GeneratedTextStream stream{session_.bundle().tokenizer, options, is_answer};
  const auto sink = [&](std::size_t sequence, std::uint32_t token) {
    return stream(sequence, token) && !(gives_up_ && gives_up_());
  };
  HIPPOCRYPT_TRY(const auto report,
                 model::generate(decoder, session_.config(), cache, tokens, engine,
                                 cache_limit_bytes(options.cache_mib), sink));
  return stream.finish(report, tokens.size());
}

Result<Generation> TextGenerator::answer(Conversation& conversation, std::string_view message,
                                         const GenerateOptions& options) {
  HIPPOCRYPT_TRY(const auto engine, engine_options(options));
  if (options.sequences > 1) {
    return Error{Errc::invalid_config, "a chat has one answer at a time; set sequences to 1"};
  }
  GeneratedTextStream stream{session_.bundle().tokenizer, options,
                             session_.task().writes_answers()};
  // A schema allows no thinking block, so the model is told that it has none.
  std::optional<bool> thinking = options.thinking;
  if (!thinking && !options.json_schema.empty()) thinking = false;
  HIPPOCRYPT_TRY(const auto report,
                 conversation.answer(std::string{message}, engine, std::ref(stream), thinking));
  Result<Generation> generation = stream.finish(report, conversation.prompt_tokens());
  if (!generation) conversation.forget_last_turn();
  return generation;
}

}  // namespace hippocrypt::app
