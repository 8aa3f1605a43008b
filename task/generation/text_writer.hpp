#pragma once
// Writes text for prompts with the generation engine. Tables, single prompts, chats and the service
// all come here, and get the same kind of result.

#include "hippocrypt/generation.hpp"
#include "model/inference/generation_engine.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::task {

class MentionedValues;

/// Adds what only the product's own callers ask for.
struct WritingOptions : GenerateOptions {
  std::vector<std::string> stop_texts = {};  ///< A text ends before the first of them.
  std::optional<std::size_t> logprobs = {};  ///< as in model::GenerationOptions
  bool scores_prompt = false, may_skip_adapter = false;
  std::shared_ptr<model::TokenFilter> filter = {};  ///< of json_schema, if it is compiled already
  std::size_t side_by_side = 32;
  bool shares_beginning = false;  ///< as in model::GenerationCall
  /// The seed is mixed with each prompt, so that a table's rows draw different numbers, which do
  /// not depend on their order.
  bool seeds_by_prompt = false;
  model::KvCache* history = nullptr;    ///< of a conversation, for its one prompt
  std::function<bool()> gives_up = {};  ///< is asked between passes, and acts as `stop` does
  /// Hears that a prompt is answered, and how many tokens were computed for it.
  std::function<void(std::size_t tokens)> on_answered = {};
};

struct WrittenText {
  Generation generation;
  /// Those of the prompt begin at its second token, and the others are of the first sequence.
  std::vector<model::TokenScore> prompt_scores = {}, scores = {};
  /// Holds the model's own text for the first sequence, if quotes have changed that.
  std::optional<std::string> before_quotes = {};

  bool ended_by(model::FinishReason reason) const {
    return generation.sequences.front().finish == to_string(reason);
  }
  bool is_cut() const { return generation.sequences.front().is_cut(); }
};

/// Returns MiB as bytes, and the largest number where that would overflow.
std::uint64_t cache_limit_bytes(std::uint64_t mib);

/// Returns an engine for the prompts of a task. The model must outlive it.
model::GenerationEngine engine_for(TaskModel& model, const TaskConfig& asked);

/// It is for one thread at a time, until share() has been called.
class TextWriter {
 public:
  /// The model must outlive the writer, and `asked` gives the decoding.
  TextWriter(TaskModel& model, const TaskConfig& asked);

  const TaskModel& task_model() const { return model_; }
  const TextCodec& codec() const { return codec_; }

  /// Returns the filter for the options' schema, or null without one. Errors: those of
  /// json_automaton.
  Result<std::shared_ptr<model::TokenFilter>> filter_of(const WritingOptions& options);
  /// Returns the error with which write() would refuse to begin. Errors: invalid_config (an option,
  /// or an empty prompt); limit_exceeded (the context or the cache); those of json_automaton.
  Status check(std::span<const Prompt> prompts, const WritingOptions& options);
  /// Returns a text for each prompt; on_text gets that of the first. Errors: also those of
  /// GenerationEngine::run; unavailable (on_text threw).
  Result<std::vector<WrittenText>> write(std::span<const Prompt> prompts,
                                         const WritingOptions& options);

  /// Lets many clients write at once, each on a thread of its own. Errors: those of the model.
  Status share();
  model::EngineCounts counts() const { return engine_.counts(); }

 private:
  bool keeps_to_lists(std::span<const Prompt> prompts, const WritingOptions& options) const;
  Result<std::shared_ptr<model::TokenFilter>> filter_for(std::span<const Prompt> prompts,
                                                         const WritingOptions& options);
  Result<model::GenerationCall> call_of(std::span<const Prompt> prompts,
                                        const WritingOptions& options,
                                        model::TokenFilter* filter) const;

  const TaskModel& model_;
  TextCodec codec_;
  TokenIds stop_tokens_;
  model::GenerationEngine engine_;
  std::shared_ptr<const MentionedValues> mentions_;  ///< is null for a task without lists
  bool is_shared_ = false;
  std::string schema_;  ///< is the last one, whose filter is kept because it is slow to warm up
  std::shared_ptr<model::TokenFilter> filter_, of_lists_;
};

}  // namespace hippocrypt::task
