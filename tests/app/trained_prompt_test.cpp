#include "app/inference/weights/trained_prompt.hpp"

#include <gtest/gtest.h>

#include "model/tokenizer/jinja/render.hpp"
#include "task/generation/answer_prompt.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::app {
namespace trained_prompt_test {

const task::TaskConfig config{.type = "generation",
                              .prompt_template = "Note:\n{text}\nAdvice:",
                              .instruction = R"(Say 'yes' -%} {{ 1 }} \n)",
                              .example_inputs = {"A cough"},
                              .example_answers = {"Rest"}};

task::TextCodec codec_with(const model::Tokenizer& tokenizer, model::ChatFormat format) {
  return {.tokenizer = tokenizer, .special = {}, .chat = model::ChatStyle{format}, .task = config};
}

std::string exported_text(const task::TextCodec& codec, const task::Messages& chat) {
  model::Json variables{{"add_generation_prompt", true}};
  for (const auto& [role, content] : chat)
    variables["messages"].push_back({{"role", role}, {"content", content}});
  const auto parsed = model::jinja::parse(trained_prompt(codec).value().chat_template);
  return model::jinja::render(parsed.value(), variables).value();
}

TEST(TrainedPrompt, TheChatTemplateRendersWhatTrainingSaw) {
  const auto tokenizer = model::Tokenizer::create(model::byte_parts()).value();
  const std::vector<task::Messages> chats{
      {{"user", " A\r\n{{ rash }} "}},
      {{"user", "Note:\nA rash\nAdvice:"}},
      {{"system", "Be brief."}, {"user", "A rash"}},
      {{"system", config.instruction}, {"user", "A rash"}},
      {{"user", "A rash"}, {"assistant", "Cream"}, {"user", "And now?"}}};
  for (const auto format : {model::ChatFormat::chatml, model::ChatFormat::llama3,
                            model::ChatFormat::gemma, model::ChatFormat::qwen3}) {
    const task::TextCodec codec = codec_with(tokenizer, format);
    for (const task::Messages& chat : chats)
      EXPECT_EQ(exported_text(codec, chat), task::render_prompt(codec, chat).value().text);
  }
}

TEST(TrainedPrompt, TheMessagesOfTheModelCardGiveTheSamePromptAsTheInputAlone) {
  const auto tokenizer = model::Tokenizer::create(model::byte_parts()).value();
  const task::TextCodec codec = codec_with(tokenizer, model::ChatFormat::chatml);
  EXPECT_EQ(exported_text(codec, {{"system", config.instruction},
                                  {"user", "Note:\nA cough\nAdvice:"},
                                  {"assistant", "Rest"},
                                  {"user", "Note:\nA rash\nAdvice:"}}),
            exported_text(codec, {{"user", "A rash"}}));
}

}  // namespace trained_prompt_test

}  // namespace hippocrypt::app
