#include "federation/client/data/prefix_tokens.hpp"

#include "federation/client/training/local_plan.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::federation {

Result<std::size_t> prefix_tokens_of(const FederationConfig& config) {
  if (!config.task.has_examples()) return std::size_t{0};
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(config.model.path.string()));
  TextCodec codec = text_codec(text);
  codec.task = config.task;
  HIPPOCRYPT_TRY(const auto tokens, task::prompt_prefix(codec));
  return tokens.size();
}

}  // namespace hippocrypt::federation
