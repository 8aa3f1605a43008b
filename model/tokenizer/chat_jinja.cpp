// The part of chat.hpp that writes templates.

#include <string_view>

#include "hippocrypt/check.hpp"
#include "model/tokenizer/chat.hpp"

namespace hippocrypt::model {
namespace {

/// Sets `system` to the first message's text if it is a system message, and `rest` to the others.
constexpr std::string_view split_system =
    "{% if messages[0]['role'] == 'system' %}"
    "{% set system = messages[0]['content'] %}{% set rest = messages[1:] %}"
    "{% else %}{% set system = '' %}{% set rest = messages %}{% endif %}";

/// The token of a message's role, on a line of its own.
constexpr const char* role_token =
    "{'system': '<|system|>', 'user': '<|user|>', 'assistant': '<|assistant|>'}"
    "[message['role']] + '\\n'";

/// A template in which every message has its role before and a token after it.
std::string roles(const std::string& before, const std::string& list, const std::string& message,
                  const std::string& prompt) {
  return before + "{% for message in " + list + " %}{{ " + message +
         " }}{% endfor %}{% if add_generation_prompt %}{{ '" + prompt + "' }}{% endif %}";
}

/// A template in which a user's message and its answer are one turn; the parts are expressions.
std::string turns(const std::string& before, const std::string& system, const std::string& user,
                  const std::string& assistant) {
  return before + std::string{split_system} + "{% if system %}{% set system = " + system +
         " %}{% endif %}{% for message in rest %}{% if message['role'] == 'user' %}{{ " + user +
         " }}{% else %}{{ " + assistant + " }}{% endif %}{% endfor %}";
}

std::string llama3(const std::string& before, const std::string& list) {
  return roles(before, list,
               "'<|start_header_id|>' + message['role'] + '<|end_header_id|>\\n\\n' + "
               "message['content'] | trim + '<|eot_id|>'",
               "<|start_header_id|>assistant<|end_header_id|>\\n\\n");
}

/// ChatML that cuts earlier thinking. `last` is the expression for the last answer's text.
std::string thinking_chatml(const std::string& last) {
  return "{% for message in messages %}{% set text = message['content'] %}"
         "{% if message['role'] == 'assistant' %}{% set parts = text.split('</think>') %}"
         "{% if loop.last %}{% set text = " +
         last +
         " %}{% elif parts[1:] %}{% set text = parts[-1].lstrip('\\n') %}{% endif %}{% endif %}"
         "{{ '<|im_start|>' + message['role'] + '\\n' + text + '<|im_end|>\\n' }}{% endfor %}"
         "{% if add_generation_prompt %}{{ '<|im_start|>assistant\\n' }}"
         "{{ '<think>\\n\\n</think>\\n\\n' if enable_thinking is false }}{% endif %}";
}

/// One of Mistral's templates. `open` and `close` surround the user's message.
std::string instructions(const std::string& open, const std::string& close,
                         const std::string& assistant) {
  return turns(
      "{{ bos_token }}", "system + '\\n\\n'",
      "'" + open + "' + (system if loop.first else '') + message['content'] + '" + close + "'",
      assistant);
}

}  // namespace

std::string jinja_template(ChatFormat format) {
  const std::string first_system = "(system if loop.first else '') + ";
  const std::string two_lines = "system + '\\n\\n'";
  switch (format) {
    case ChatFormat::chatml:
      return roles("", "messages",
                   "'<|im_start|>' + message['role'] + '\\n' + message['content'] + "
                   "'<|im_end|>\\n'",
                   "<|im_start|>assistant\\n");
    case ChatFormat::llama3:
      return llama3("{{ bos_token }}", "messages");
    case ChatFormat::llama3_dated:
      return llama3("{{ bos_token }}" + std::string{split_system} +
                        "{{ '<|start_header_id|>system<|end_header_id|>\\n\\nCutting Knowledge "
                        "Date: December 2023\\nToday Date: 26 Jul 2024\\n\\n' + system | trim + "
                        "'<|eot_id|>' }}",
                    "rest");
    case ChatFormat::zephyr:
      return roles("", "messages",
                   std::string{role_token} + " + message['content'] + eos_token + '\\n'",
                   "<|assistant|>\\n");
    case ChatFormat::phi3:
      return roles("", "messages", std::string{role_token} + " + message['content'] + '<|end|>\\n'",
                   "<|assistant|>\\n");
    case ChatFormat::phi4:
      return roles("", "messages",
                   "'<|im_start|>' + message['role'] + '<|im_sep|>' + message['content'] + "
                   "'<|im_end|>'",
                   "<|im_start|>assistant<|im_sep|>");
    case ChatFormat::llama2:
      return turns(
          "", "'<<SYS>>\\n' + system + '\\n<</SYS>>\\n\\n'",
          "bos_token + '[INST] ' + " + first_system + "message['content'] | trim + ' [/INST]'",
          "' ' + message['content'] | trim + ' ' + eos_token");
    case ChatFormat::mistral:
      return instructions("[INST] ", " [/INST]", "message['content'] + eos_token + ' '");
    case ChatFormat::mistral_v02:
      return instructions("[INST] ", " [/INST]", "message['content'] + eos_token");
    case ChatFormat::mistral_v1:
      return instructions(" [INST] ", " [/INST]", "' ' + message['content'] + eos_token");
    case ChatFormat::mistral_v3:
      return "{# for models that know [AVAILABLE_TOOLS] #}" +
             instructions("[INST] ", "[/INST]", "' ' + message['content'] | trim + eos_token");
    case ChatFormat::mistral_nemo:
      return instructions("[INST]", "[/INST]", "message['content'] + eos_token");
    case ChatFormat::phi4_mini:
      return roles("", "messages", "'<|' + message['role'] + '|>' + message['content'] + '<|end|>'",
                   "<|assistant|>");
    case ChatFormat::qwq:
      return thinking_chatml("text");
    case ChatFormat::qwen3:
      return thinking_chatml(
          "'<think>\\n' + (parts[0].split('<think>')[-1].strip('\\n') if parts[1:] else '') + "
          "'\\n</think>\\n\\n' + parts[-1].lstrip('\\n')");
    case ChatFormat::gemma:
      return turns("{{ bos_token }}", two_lines,
                   "'<start_of_turn>user\\n' + " + first_system +
                       "message['content'] | trim + '<end_of_turn>\\n'",
                   "'<start_of_turn>model\\n' + message['content'] | trim + '<end_of_turn>\\n'") +
             "{% if add_generation_prompt %}{{ '<start_of_turn>model\\n' }}{% endif %}";
  }
  check_failed(__FILE__, __LINE__, "chat format");
}

}  // namespace hippocrypt::model
