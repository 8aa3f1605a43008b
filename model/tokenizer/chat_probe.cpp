#include "model/tokenizer/chat_probe.hpp"

#include <algorithm>

#include "base/replace_all.hpp"
#include "model/tokenizer/jinja/render.hpp"
#include "model/tokenizer/jinja/values.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* sample_system = "Sample rule.";
/// Stands for the model's EOS token, whose name depends on the format.
constexpr const char* sample_eos = "<eos_token>";

struct ChatSample {
  std::vector<ChatMessage> messages;
  std::optional<bool> thinking = {};
  std::string text = {};  ///< as the template renders it, without the first BOS

  bool is_prompt() const { return messages.back().role == "user"; }
};

/// The first three are one question with thinking by default, on and off.
std::vector<ChatSample> chat_samples() {
  const ChatMessage system{"system", sample_system}, first{"user", "First question?"},
      second{"user", "Second question?"}, answer{"assistant", "An answer."},
      thought{"assistant", "<think>\nA thought.\n</think>\n\nAn answer."};
  return {{{first}},
          {{first}, true},
          {{first}, false},
          {{first, answer, second}},
          {{first, thought, second}},
          {{first, answer}},
          {{first, thought, second, thought}},
          {{system, first}},
          {{system, first, answer, second}}};
}

Json sample_variables(const ChatSample& sample) {
  Json variables{{"add_generation_prompt", sample.is_prompt()},
                 {"bos_token", "<s>"},
                 {"eos_token", sample_eos},
                 {"tools", nullptr},
                 {"documents", nullptr}};
  for (const auto& [role, content] : sample.messages) {
    variables["messages"].push_back({{"role", role}, {"content", content}});
  }
  if (sample.thinking) variables["enable_thinking"] = *sample.thinking;
  return variables;
}

/// Leaves out the samples with a system message if the template rejects or drops it, as those of
/// Gemma 2 and the first Mistral do. The format then places it as its family's later models do.
Result<std::vector<ChatSample>> rendered_samples(std::string_view chat_template) {
  HIPPOCRYPT_TRY(const jinja::Node parsed, jinja::parse(chat_template));
  std::vector<ChatSample> samples;
  for (ChatSample& sample : chat_samples()) {
    const auto text = jinja::render(parsed, sample_variables(sample));
    if (sample.messages.front().role == "system" &&
        (text ? text->find(sample_system) == text->npos : text.error().code == Errc::mismatch)) {
      continue;
    }
    if (!text) return text.error();
    sample.text = text->substr(text->starts_with("<s>") ? 3 : 0);
    samples.push_back(std::move(sample));
  }
  return samples;
}

std::string text_in_format(const ChatSample& sample, ChatFormat format) {
  return replace_all(sample.text, sample_eos, end_of_turn(format));
}

/// Returns the thinking tags and line breaks with which a prompt ends.
std::string thinking_tags_of(const ChatSample& sample) {
  const std::string end =
      sample.text.substr(std::min(sample.text.rfind("<think>"), sample.text.size()));
  const std::string tags = replace_all(end, "\n", "");
  return tags == "<think>" || tags == "<think></think>" ? end : "";
}

/// Returns what the template writes in the place of a system message that was not given.
std::string unasked_system_of(const ChatStyle& style, const ChatSample& question) {
  const std::vector<ChatMessage> messages{{"system", sample_system}, question.messages.front()};
  const std::string ours = render_chat(style, messages, true).value().text;
  const std::string theirs = text_in_format(question, style.format);
  const std::size_t before = ours.find(sample_system);
  const std::string after = ours.substr(before + messages.front().content.size());
  if (theirs.size() < before + after.size() || !theirs.ends_with(after)) return {};
  const std::string system = theirs.substr(before, theirs.size() - before - after.size());
  return system.find("<|") == system.npos ? system : "";  // A message holds no special tokens.
}

ChatStyle fitted_style(ChatFormat format, const std::vector<ChatSample>& samples) {
  ChatStyle style{format};
  if (has_thinking(format)) {
    style.thinking = {thinking_tags_of(samples[0]), thinking_tags_of(samples[1]),
                      thinking_tags_of(samples[2])};
  }
  style.default_system = unasked_system_of(style, samples.front());
  return style;
}

bool renders_samples(const ChatStyle& style, const std::vector<ChatSample>& samples) {
  for (const ChatSample& sample : samples) {
    if (sample.thinking && !has_thinking(style.format)) continue;
    const auto render = [&](bool is_prompt) {
      return render_chat(style, sample.messages, is_prompt, sample.thinking).value().text;
    };
    const std::string ours = render(sample.is_prompt());
    const std::string theirs = text_in_format(sample, style.format);
    if (theirs == ours) continue;
    // After the last answer, Phi's templates add EOS, and the first of Llama 3 another prompt.
    if (!sample.is_prompt() && (sample.text == ours + sample_eos || theirs == render(true)))
      continue;
    return false;
  }
  return true;
}

}  // namespace

std::optional<ChatStyle> probe_chat_template(std::string_view chat_template) {
  const auto samples = rendered_samples(chat_template);
  if (!samples) return {};
  for (std::size_t i = 0; i < chat_format_count; ++i) {
    ChatStyle style = fitted_style(static_cast<ChatFormat>(i), *samples);
    for (const bool in_last_turn : {false, true}) {
      style.system_in_last_turn = in_last_turn;
      if (!renders_samples(style, *samples)) continue;
      // A template that always opens a thinking block is switched off by closing it.
      std::string& off = style.thinking.off;
      if (!off.empty() && off.find("</think>") == off.npos) off = empty_thinking;
      return style;
    }
  }
  return {};
}

}  // namespace hippocrypt::model
