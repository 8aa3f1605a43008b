// Lets a ModelSession compute the public beginning of a task's prompts once for many notes.
#include "app/inference/session/model_session.hpp"
#include "model/transformer/decoder.hpp"
#include "task/config/task_type.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {

model::Decoder ModelSession::task_decoder(const task::TaskConfig& asked, std::size_t positions) {
  model::Decoder view = decoder(positions);
  if (!type_of(asked).has_answers) return view;
  // In a worker, continuations of one cache share a pool, so one patient could change the rounding
  // of another. A private evaluation releases its scores, and so cannot allow that.
  if (bundle_.engine) return view;
  view.use_prompt_store(prompts_);
  // A server must not see how much of the prefix a note has used, so it is what all prompts share.
  const auto tokens =
      has_server() ? task::prompt_prefix(codec(asked)) : task::public_beginning(codec(asked));
  // Building a prompt reports these errors. A single token is not worth a pass of its own.
  if (!tokens || tokens->size() >= positions || tokens->size() < 2) return view;
  if (!prefix_ || prefix_->tokens != *tokens)
    prefix_ = std::make_shared<model::PrefixCache>(model::PrefixCache{*tokens, !has_server()});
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
