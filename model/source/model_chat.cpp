#include "model/source/model_chat.hpp"

#include "model/tokenizer/chat_template.hpp"

namespace hippocrypt::model {
namespace {

Result<std::shared_ptr<const ChatTemplate>> own_template_of(const ModelText& text) {
  if (is_go_template(text.chat_template))
    return Error{Errc::unsupported, "it is an Ollama template of an unknown format"};
  const Tokenizer& tokenizer = text.tokenizer;
  ChatTemplate::TokenRoles roles = tokenizer.parts().token_roles;
  for (const auto& [role, id] :
       {std::pair{"bos_token", text.special.bos}, {"eos_token", text.special.eos}}) {
    if (!id || *id >= tokenizer.vocab_size()) continue;
    HIPPOCRYPT_TRY(std::string name,
                   tokenizer.decode(std::array{static_cast<TokenId>(*id)}, {.keep_special = true}));
    roles.try_emplace(role, std::move(name));
  }
  return ChatTemplate::create(text.chat_template, tokenizer, std::move(roles));
}

}  // namespace

std::optional<ChatStyle> chat_style_of(const ModelText& text) {
  if (text.chat_template.empty()) return {};
  const std::optional<ChatStyle> known = detect_chat_style(text.chat_template);
  ChatStyle style = known.value_or(ChatStyle{});
  const auto own = own_template_of(text);
  if (own) style.own = *own;
  if (known && known->refusal.empty()) return style;
  style.uses_own = own.has_value();
  style.refusal.clear();
  if (!own) {
    style.refusal = "the model's chat template cannot be used, because " + own.error().detail +
                    "; correct the template, or do without it (--set task.format=plain for a run, "
                    "or generate --prompt)";
  }
  return style;
}

}  // namespace hippocrypt::model
