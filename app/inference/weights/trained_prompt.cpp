#include "app/inference/weights/trained_prompt.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/replace_all.hpp"
#include "base/trim.hpp"
#include "model/source/write_gguf_vocabulary.hpp"
#include "model/tokenizer/jinja/render.hpp"
#include "task/generation/answer_prompt.hpp"
#include "task/generation/answer_text.hpp"
#include "task/generation/example_texts.hpp"

namespace hippocrypt::app {
namespace {

/// Follows the assignments of the texts that it joins. As in task::render_prompt, an input that is
/// already in the task's template gets it only once, and the same holds for the examples.
constexpr const char* joining_template =
    "{%- set first = 1 if messages[0]['role'] == 'system' else 0 -%}"
    "{%- set has_examples = (messages | length) > first + example_turns"
    " and messages[first]['content'] == first_example -%}"
    "{%- set skipped = example_turns if has_examples else 0 -%}"
    "{%- for message in messages -%}"
    "{%- set text = (message['content'] or '').replace('\\r\\n', '\\n') | trim -%}"
    "{%- if message['role'] == 'user' and before_input and text.startswith(before_input) -%}"
    "{%- set text = text[(before_input | length):] | trim -%}{%- endif -%}"
    "{%- if message['role'] == 'user' and after_input and text.endswith(after_input) -%}"
    "{%- set text = text[:(text | length) - (after_input | length)] | trim -%}{%- endif -%}"
    "{%- if loop.index0 < first -%}"
    "{%- if text and text != instruction -%}{{ before_system + text + after_system }}"
    "{%- else -%}{{ opening }}{%- endif -%}"
    "{%- elif loop.index0 == first + skipped -%}{{ ('' if first else opening) + text }}"
    "{%- elif loop.index0 > first + skipped -%}"
    "{{ (before_answer if message['role'] == 'assistant' else after_answer) + text }}"
    "{%- endif -%}"
    "{%- endfor -%}"
    "{%- if add_generation_prompt -%}{{ closing }}{%- endif -%}";

/// Nothing in `text` can end the literal.
std::string jinja_assignment(const std::string& name, std::string_view given) {
  std::string text{given};
  for (const auto& [from, to] :
       {std::pair{"\\", "\\\\"}, {"'", "\\'"}, {"\n", "\\n"}, {"\r", "\\r"}})
    text = replace_all(text, from, to);
  return "{%- set " + name + " = '" + text + "' -%}\n";
}

Result<std::string> names_of_tokens(const task::TextCodec& codec, const task::TokenIds& tokens) {
  return codec.tokenizer.decode(tokens, {.keep_special = true});
}

/// Writes out the space that some tokenizers add only at the start of a text, since the text may
/// not stand there any more, and GGUF has no such rule.
Result<std::string> with_start_space(const model::Tokenizer& tokenizer, std::string text) {
  const model::TokenizerParts& parts = tokenizer.parts();
  if (parts.kind != model::TokenizerKind::sentencepiece ||
      parts.dummy_prefix != model::DummyPrefix::start_without || text.starts_with(' '))
    return text;
  HIPPOCRYPT_TRY(const auto tokens, tokenizer.encode(text, {.parse_special = true}));
  if (!tokens.empty() && parts.tokens.at(tokens.front()).starts_with(' ')) text.insert(0, " ");
  return text;
}

/// Returns what task::whole_prompt puts before the text of task::render_prompt.
Result<std::string> text_before_messages(const task::TextCodec& codec) {
  if (uses_own_template(codec)) return std::string{};
  if (codec.task.format == task::PromptFormat::chat)
    return names_of_tokens(codec, codec.tokenizer.parts().prefix);
  HIPPOCRYPT_TRY(std::string text, names_of_tokens(codec, codec.beginning()));
  if (!codec.task.has_examples()) return text;
  HIPPOCRYPT_TRY(const task::TokenIds examples, codec.plain_examples());
  HIPPOCRYPT_TRY(const std::string end, names_of_tokens(codec, {examples.back()}));
  for (std::string& example : example_texts(codec.task)) {
    HIPPOCRYPT_TRY(example, with_start_space(codec.tokenizer, std::move(example)));
    text += example + end;
  }
  return text;
}

/// Returns the text before, between and after messages with these roles.
Result<std::vector<std::string>> prompt_pieces(const task::TextCodec& codec,
                                               const std::vector<std::string>& roles) {
  constexpr char content = '\xFF';  // No instruction or template has it, since they are UTF-8.
  task::Messages messages;
  for (const std::string& role : roles) messages.push_back({role, {content}});
  HIPPOCRYPT_TRY(const auto prompt, task::render_prompt(codec, messages));
  HIPPOCRYPT_TRY(const std::string text, with_start_space(codec.tokenizer, prompt.text));
  std::vector<std::string> pieces(1);
  HIPPOCRYPT_TRY(pieces.front(), text_before_messages(codec));
  for (const char c : text) {
    if (c == content) {
      pieces.emplace_back();
    } else {
      pieces.back() += c;
    }
  }
  if (pieces.size() == roles.size() + 1) return pieces;
  return Error{Errc::unsupported, "the model's chat template is not UTF-8; correct it"};
}

Result<std::string> trained_chat_template(const task::TextCodec& codec,
                                          const task::ExportedPrompt& single) {
  HIPPOCRYPT_TRY(const auto with_system, prompt_pieces(codec, {"system", "user"}));
  HIPPOCRYPT_TRY(const auto turns,
                 prompt_pieces(codec, {"user", "assistant", "user", "assistant", "user"}));
  const task::Messages examples = example_turns(codec.task);
  const std::string_view form = without_outer_spaces(template_of(codec.task));
  const std::size_t place = form.find(task::text_placeholder);
  return jinja_assignment("instruction", codec.task.instruction) +
         jinja_assignment("opening", single.opening) + jinja_assignment("closing", single.closing) +
         jinja_assignment("before_system", with_system[0]) +
         jinja_assignment("after_system", with_system[1]) +
         jinja_assignment("before_answer", turns[1]) + jinja_assignment("after_answer", turns[2]) +
         jinja_assignment("before_input", form.substr(0, place)) +
         jinja_assignment("after_input", form.substr(place + task::text_placeholder.size())) +
         jinja_assignment("first_example", examples.empty() ? "" : examples.front().content) +
         fmt::format("{{%- set example_turns = {} -%}}\n", examples.size()) + joining_template;
}

std::vector<std::uint32_t> end_tokens_of(const task::TextCodec& codec) {
  std::vector<std::uint32_t> ends;
  if (const auto trained = end_of_answer(codec)) ends.push_back(*trained);
  for (const std::uint64_t id : codec.special.ends) {
    if (std::ranges::count(ends, id) == 0) ends.push_back(static_cast<std::uint32_t>(id));
  }
  return ends;
}

std::vector<std::string> gguf_overrides_of(const model::TokenizerParts& parts,
                                           const std::vector<std::uint32_t>& ends) {
  std::vector<std::string> keys{"tokenizer.ggml.add_bos_token=bool:false"};
  if (!ends.empty()) keys.push_back(fmt::format("tokenizer.ggml.eos_token_id=int:{}", ends[0]));
  if (ends.size() > 1) keys.push_back(fmt::format("tokenizer.ggml.eot_token_id=int:{}", ends[1]));
  if (const auto spaces = gguf_spaces_of(parts, true)) {
    keys.push_back(fmt::format("tokenizer.ggml.add_space_prefix=bool:{}", spaces->adds_prefix));
    if (!spaces->name.empty()) keys.push_back("general.name=str:" + spaces->name);
  }
  return keys;
}

}  // namespace

Result<task::ExportedPrompt> trained_prompt(const task::TextCodec& codec) {
  HIPPOCRYPT_TRY(const auto single, prompt_pieces(codec, {"user"}));
  task::ExportedPrompt prompt{single[0], single[1], {}, end_tokens_of(codec), {}};
  HIPPOCRYPT_TRY(prompt.chat_template, trained_chat_template(codec, prompt));
  prompt.gguf_overrides = gguf_overrides_of(codec.tokenizer.parts(), prompt.end_tokens);
  HIPPOCRYPT_TRY_VOID(check_written_prompt(codec, prompt.chat_template, codec.tokenizer));
  return prompt;
}

Result<std::string> render_written_prompt(const std::string& chat_template,
                                          const std::string& input) {
  HIPPOCRYPT_TRY(const auto parsed, model::jinja::parse(chat_template));
  const model::Json message{{"role", "user"}, {"content", input}};
  return model::jinja::render(
      parsed, {{"messages", model::Json::array({message})}, {"add_generation_prompt", true}});
}

Status check_written_prompt(const task::TextCodec& trained, const std::string& chat_template,
                            const model::Tokenizer& tokenizer, const task::TokenIds& beginning) {
  for (const char* input :
       {"She has had a cough for 3 weeks.", "12/2026:\n\neGFR 45 (caf\u00e9)"}) {
    HIPPOCRYPT_TRY(const task::TokenIds wanted, task::whole_prompt(trained, {{"user", input}}));
    HIPPOCRYPT_TRY(const std::string text, render_written_prompt(chat_template, input));
    HIPPOCRYPT_TRY(task::TokenIds read, tokenizer.encode(text, {.parse_special = true}));
    if (std::ranges::mismatch(beginning, read).in1 != beginning.end())
      read.insert(read.begin(), beginning.begin(), beginning.end());
    if (read == wanted) continue;
    return Error{
        Errc::unsupported,
        fmt::format(
            "other software would tokenize the prompt differently from training, from token "
            "{} of {} on; if the instruction or an example has a control token, train "
            "without it, and otherwise use another format or `hippocrypt serve`",
            std::ranges::mismatch(wanted, read).in1 - wanted.begin() + 1, wanted.size())};
  }
  return {};
}

}  // namespace hippocrypt::app
