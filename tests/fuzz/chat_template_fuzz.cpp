// A chat template of any bytes is unknown, is refused, or gives a format that keeps the question.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "hippocrypt/check.hpp"
#include "model/tokenizer/chat.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hippocrypt;
  const auto style = model::detect_chat_style({reinterpret_cast<const char*>(data), size});
  if (!style) return 0;
  const std::vector<model::ChatMessage> messages{{"user", "Which dose?"}};
  const auto chat = model::render_chat(*style, messages, true);
  HIPPOCRYPT_CHECK(chat.has_value() == style->refusal.empty());
  HIPPOCRYPT_CHECK(!chat || chat->text.find("Which dose?") != std::string::npos);
  return 0;
}
