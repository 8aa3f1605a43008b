#include "model/inference/sequence_output.hpp"

#include "hippocrypt/check.hpp"

namespace hippocrypt::model {

SequenceOutput::SequenceOutput(const GenerationRequest& request, std::size_t copy)
    : request_{&request}, copy_{copy} {
  const GenerationOptions& options = request.options;
  // A text that must follow a schema cannot be cut.
  if (!options.decoding.loop_guard || options.filter != nullptr) return;
  HIPPOCRYPT_CHECK(options.tokenizer != nullptr);
  guard_.emplace(*options.tokenizer, request.prompt);
}

void SequenceOutput::follow(const GeneratedSequence& written) {
  const std::size_t size = written.tokens.size();
  if (!guard_) return pass_on(written, size, written.reason);
  LoopGuard& guard = *guard_;
  const bool is_cut =
      written.reason == FinishReason::max_tokens || written.reason == FinishReason::context;
  for (; guarded_ < size && !has_ended(); ++guarded_) {
    if (const auto kept = guard.push(written.tokens[guarded_], is_cut && guarded_ + 1 == size))
      pass_on(written, *kept, FinishReason::loop);
  }
  const bool continues = written.reason == FinishReason::interrupted;
  pass_on(written, continues ? guard.settled_tokens() : size, written.reason);
}

GeneratedSequence SequenceOutput::finish(const GeneratedSequence& written) {
  follow(written);
  pass_on(written, written.tokens.size(), written.reason);
  return std::move(passed_);
}

/// Passes on the tokens before `end`. Unless the sink ends the copy, it then has this reason.
void SequenceOutput::pass_on(const GeneratedSequence& written, std::size_t end,
                             FinishReason reason) {
  for (std::size_t at = passed_.tokens.size(); at < end && !has_ended(); ++at) {
    passed_.tokens.push_back(written.tokens[at]);
    if (!written.scores.empty()) passed_.scores.push_back(written.scores[at]);
    if (request_->sink && !request_->sink(copy_, written.tokens[at]))
      passed_.reason = FinishReason::stop;
  }
  if (!has_ended()) passed_.reason = reason;
}

}  // namespace hippocrypt::model
