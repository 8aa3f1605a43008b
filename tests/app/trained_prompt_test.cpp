#include "app/inference/weights/trained_prompt.hpp"

#include <gtest/gtest.h>

#include "model/tokenizer/jinja/render.hpp"
#include "task/generation/answer_prompt.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::app {
namespace trained_prompt_test {

TEST(TrainedPrompt, TheChatTemplateRendersWhatTrainingSaw) {
  const auto tokenizer = model::Tokenizer::create(model::byte_parts()).value();
  const task::TaskConfig config{.type = "generation",
                                .prompt_template = "Note:\n{text}",
                                .instruction = R"(Say 'yes' -%} {{ 1 }} \n)",
                                .example_inputs = {"A cough"},
                                .example_answers = {"Rest"}};
  const std::vector<task::Messages> chats{
      {{"user", " A\r\n{{ rash }} "}},
      {{"system", "Be brief."}, {"user", "A rash"}},
      {{"system", config.instruction}, {"user", "A rash"}},
      {{"user", "A rash"}, {"assistant", "Cream"}, {"user", "And now?"}}};
  for (const auto format : {model::ChatFormat::chatml, model::ChatFormat::llama3,
                            model::ChatFormat::gemma, model::ChatFormat::qwen3}) {
    const task::TextCodec codec{
        .tokenizer = tokenizer, .special = {}, .chat = model::ChatStyle{format}, .task = config};
    const auto parsed = model::jinja::parse(trained_chat_template(codec).value());
    for (const task::Messages& chat : chats) {
      model::Json variables{{"add_generation_prompt", true}};
      for (const auto& [role, content] : chat)
        variables["messages"].push_back({{"role", role}, {"content", content}});
      EXPECT_EQ(model::jinja::render(parsed.value(), variables).value(),
                task::render_prompt(codec, chat).value().text);
    }
  }
}

}  // namespace trained_prompt_test

}  // namespace hippocrypt::app
