#pragma once
// Passes the tokens of one copy through the loop guard to the request's sink. Either may end it.

#include "model/inference/generation.hpp"
#include "model/inference/loop_guard.hpp"

namespace hippocrypt::model {

class SequenceOutput {
 public:
  /// The request must outlive it.
  SequenceOutput(const GenerationRequest& request, std::size_t copy);

  /// Takes the tokens that `written` has gained since the last call.
  void follow(const GeneratedSequence& written);
  bool has_ended() const { return passed_.reason != FinishReason::interrupted; }
  /// Passes on what is still held back, and returns all that the sink has received.
  GeneratedSequence finish(const GeneratedSequence& written);

 private:
  void pass_on(const GeneratedSequence& written, std::size_t end, FinishReason reason);

  const GenerationRequest* request_;
  std::size_t copy_;
  std::optional<LoopGuard> guard_;
  std::size_t guarded_ = 0;  ///< counts the tokens that the guard has seen
  GeneratedSequence passed_;
};

}  // namespace hippocrypt::model
