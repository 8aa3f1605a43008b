// Chat formats against what templates render.

#include <gtest/gtest.h>

#include "base/replace_all.hpp"
#include "model/tokenizer/bpe_trainer.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/jinja/values.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model::chat_probe_test {

const std::vector<ChatMessage> dose{{"user", "Dose?"}};

ChatStyle style_with(ChatFormat format, std::string_view from, std::string_view to) {
  return detect_chat_style(replace_all(jinja_template(format), from, to)).value();
}

TEST(ChatProbe, EveryFormatGivesWhatTransformersRendersWithAPublishedTemplate) {
  const Json file = json_in(in_source("tests/model/tokenizer/chat_renderings.json"));
  for (std::size_t f = 0; f < chat_format_count; ++f) {
    ChatStyle style{static_cast<ChatFormat>(f)};
    const std::string name = to_string(style.format);
    style.system_in_last_turn = name == "mistral_v3" || name == "mistral_nemo";
    if (name == "qwq") style.thinking.by_default = "<think>\n";
    for (std::size_t i = 0; i < file.at("conversations").size(); ++i) {
      const Json& wanted = file.at("texts").at(name).at(i);
      if (wanted.is_null()) continue;
      std::vector<ChatMessage> messages;
      for (const Json& turn : file.at("conversations")[i]) messages.push_back({turn[0], turn[1]});
      const bool is_prompt = messages.back().role == "user";
      std::string text = render_chat(style, messages, is_prompt)->text;
      if (!is_prompt && end_of_turn(style.format) == "<|end|>") text += "</s>";  // Phi's last EOS
      EXPECT_EQ(text, wanted.get<std::string>()) << name;
    }
  }
}

TEST(ChatProbe, RefusesATemplateThatOnlyResemblesAFormat) {
  const auto expect_refusal = [](ChatFormat format, const char* from, const char* to) {
    expect_error(render_chat(style_with(format, from, to), dose, true), Errc::unsupported,
                 "no built-in format");
  };
  expect_refusal(ChatFormat::chatml, "assistant", "bot");
  expect_refusal(ChatFormat::llama2, "bos_token + ", "");
  expect_refusal(ChatFormat::gemma, "system + ", "'# ' + system + ");
  expect_refusal(ChatFormat::llama3, "trim", "wordwrap");
}

TEST(ChatProbe, RefusesAFormatWhoseEndTheModelLacks) {
  const auto encoded = [](const std::string& eos) {
    const std::vector<std::string_view> texts{"fever and cough"};
    return encode_chat(*train_bpe(texts, 260, std::vector{eos}),
                       *render_chat({ChatFormat::zephyr}, dose, true));
  };
  EXPECT_TRUE(encoded("</s>").has_value());
  expect_error(encoded("<|endoftext|>"), Errc::unsupported, "no such token");
}

TEST(ChatProbe, FindsTheSystemMessageAndItsPlace) {
  const ChatStyle kind = style_with(
      ChatFormat::llama3, "{{ bos_token }}",
      "{% if messages[0].role != 'system' %}"
      "{% set messages = [{'role': 'system', 'content': 'Be kind.'}] + messages %}{% endif %}");
  EXPECT_EQ(kind.default_system, "Be kind.");
  EXPECT_TRUE(style_with(ChatFormat::mistral_v3, "loop.first", "loop.last").system_in_last_turn);
  const ChatStyle without = style_with(ChatFormat::gemma, "system + ", "raise_exception('no') + ");
  EXPECT_EQ(without.refusal, "");
}

TEST(ChatProbe, SwitchesThinking) {
  const std::string prompt = render_chat({}, dose, true)->text, closed{empty_thinking};
  const ChatStyle hybrid = detect_chat_style(jinja_template(ChatFormat::qwen3)).value();
  EXPECT_EQ(render_chat(hybrid, dose, true)->text, prompt);
  EXPECT_EQ(render_chat(hybrid, dose, true, true)->text, prompt);
  EXPECT_EQ(render_chat(hybrid, dose, true, false)->text, prompt + closed);
  const ChatStyle always =
      style_with(ChatFormat::qwen3, R"(\n</think>\n\n' if enable_thinking is false)", "'");
  EXPECT_EQ(render_chat(always, dose, true)->text, prompt + "<think>\n");
  EXPECT_EQ(render_chat(always, dose, true, false)->text, prompt + closed);
  EXPECT_EQ(render_chat({}, dose, true, false)->text, prompt);
  expect_error(render_chat({}, dose, true, true), Errc::unsupported, "no thinking mode");
}

TEST(ChatProbe, AnAnswerLiesBetweenItsPromptAndTheEndOfItsMessage) {
  const std::vector<ChatMessage> answered{dose.front(), {"assistant", "75 mg."}};
  for (std::size_t f = 0; f < chat_format_count; ++f) {
    const ChatStyle style{static_cast<ChatFormat>(f)};
    const RenderedChat chat = *render_chat(style, answered, false);
    ASSERT_EQ(chat.answers.size(), 1U);
    EXPECT_EQ(chat.text.substr(0, chat.answers[0].begin), render_chat(style, dose, true)->text);
    EXPECT_EQ(chat.answers[0].end, chat.text.size());
  }
}

}  // namespace hippocrypt::model::chat_probe_test
