// A chat template of any bytes is unknown, is refused, or gives a style that keeps the question.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "hippocrypt/check.hpp"
#include "model/source/model_chat.hpp"
#include "model/tokenizer/bpe_trainer.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hippocrypt;
  static const model::Tokenizer tokenizer =
      model::train_bpe(std::vector<std::string_view>{"fever and cough"}, 260,
                       std::vector<std::string>{"</s>"})
          .value();
  const auto style =
      chat_style_of(model::ModelText{tokenizer, {}, {reinterpret_cast<const char*>(data), size}});
  if (!style) return 0;
  const std::vector<model::ChatMessage> messages{{"user", "Which dose?"}};
  const auto chat = model::render_chat(*style, messages, true);
  HIPPOCRYPT_CHECK(chat.has_value() == style->refusal.empty());
  HIPPOCRYPT_CHECK(!chat || chat->text.find("Which dose?") != std::string::npos);
  return 0;
}
