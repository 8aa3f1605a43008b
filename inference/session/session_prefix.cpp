// Lets a ModelSession compute a task's few-shot examples once for many notes.
#include "inference/session/model_session.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {

model::Decoder ModelSession::task_decoder(const task::TaskConfig& asked, std::size_t positions) {
  model::Decoder view = decoder(positions);
  view.advance_by(joint_advance_);
  if (!asked.has_examples()) return view;
  // In a worker, continuations of one cache share a pool, so one patient could change the rounding
  // of another. A private evaluation releases its scores, and so cannot allow that.
  if (bundle_.engine) return view;
  const auto tokens = task::prompt_prefix(codec(asked));
  if (!tokens) return view;  // Building a prompt reports the same error.
  if (!prefix_ || prefix_->tokens != *tokens)
    prefix_ = std::make_shared<model::PrefixCache>(model::PrefixCache{*tokens});
  view.use_prefix(prefix_);
  return view;
}

Result<std::shared_ptr<const model::PromptPrefix>> ModelSession::batch_prefix(
    const task::TaskConfig& asked) {
  HIPPOCRYPT_TRY(task::TokenIds tokens, task::prompt_prefix(codec(asked)));
  if (tokens.empty()) return std::shared_ptr<const model::PromptPrefix>{};
  HIPPOCRYPT_TRY(auto prefix,
                 transformer().extend_prefix({std::move(tokens)}, adapter(), config()->blocks));
  return std::make_shared<const model::PromptPrefix>(std::move(prefix));
}

}  // namespace hippocrypt::app
