#include "app/inference/weights/trained_prompt.hpp"

#include "base/replace_all.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

/// Follows the assignments of the texts that it joins.
constexpr const char* joining_template =
    "{%- for message in messages -%}"
    "{%- set text = (message['content'] or '').replace('\\r\\n', '\\n') | trim -%}"
    "{%- if loop.first and message['role'] == 'system' -%}"
    "{%- if text and text != instruction -%}{{ before_system + text + after_system }}"
    "{%- else -%}{{ opening }}{%- endif -%}"
    "{%- elif loop.first -%}{{ opening + text }}"
    "{%- elif loop.index0 == 1 and messages[0]['role'] == 'system' -%}{{ text }}"
    "{%- elif message['role'] == 'assistant' -%}{{ before_answer + text }}"
    "{%- else -%}{{ after_answer + text }}{%- endif -%}"
    "{%- endfor -%}"
    "{%- if add_generation_prompt -%}{{ closing }}{%- endif -%}";

/// Nothing in `text` can end the literal.
std::string jinja_assignment(const std::string& name, std::string text) {
  for (const auto& [from, to] :
       {std::pair{"\\", "\\\\"}, {"'", "\\'"}, {"\n", "\\n"}, {"\r", "\\r"}})
    text = replace_all(text, from, to);
  return "{%- set " + name + " = '" + text + "' -%}\n";
}

}  // namespace

Result<std::vector<std::string>> prompt_pieces(const task::TextCodec& codec,
                                               const std::vector<std::string>& roles) {
  constexpr char content = '\xFF';  // No instruction or template has it, since they are UTF-8.
  task::Messages messages;
  for (const std::string& role : roles) messages.push_back({role, {content}});
  HIPPOCRYPT_TRY(const auto prompt, task::render_prompt(codec, messages));
  std::vector<std::string> pieces(1);
  if (codec.task.has_examples() && codec.task.format == task::PromptFormat::plain) {
    HIPPOCRYPT_TRY(const task::TokenIds tokens, codec.plain_examples());
    HIPPOCRYPT_TRY(pieces.front(),
                   codec.tokenizer.decode(std::span{tokens}.subspan(codec.beginning().size()),
                                          {.keep_special = true}));
  }
  for (const char c : prompt.text) {
    if (c == content) {
      pieces.emplace_back();
    } else {
      pieces.back() += c;
    }
  }
  if (pieces.size() == roles.size() + 1) return pieces;
  return Error{Errc::unsupported, "the model's chat template is not UTF-8; correct it"};
}

Result<std::string> trained_chat_template(const task::TextCodec& codec) {
  HIPPOCRYPT_TRY(const auto single, prompt_pieces(codec, {"user"}));
  HIPPOCRYPT_TRY(const auto with_system, prompt_pieces(codec, {"system", "user"}));
  HIPPOCRYPT_TRY(const auto turns,
                 prompt_pieces(codec, {"user", "assistant", "user", "assistant", "user"}));
  return jinja_assignment("instruction", codec.task.instruction) +
         jinja_assignment("opening", single[0]) + jinja_assignment("closing", single[1]) +
         jinja_assignment("before_system", with_system[0]) +
         jinja_assignment("after_system", with_system[1]) +
         jinja_assignment("before_answer", turns[1]) + jinja_assignment("after_answer", turns[2]) +
         joining_template;
}

}  // namespace hippocrypt::app
