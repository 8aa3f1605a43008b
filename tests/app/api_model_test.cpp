// The public Model, on the shipped toy models.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "hippocrypt/model.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt {
namespace {

class ApiModelTest : public testing::Test {
 protected:
  static inline const std::string toy = in_source("data/model");
  static constexpr const char* prompt = "The patient presents with";

  /// Returns a copy of the toy model that has a chat template.
  Model chat_model() const {
    const auto copy = folder_.path() / "chat";
    std::filesystem::copy(toy, copy);
    std::ofstream{copy / "tokenizer_config.json"} << nlohmann::json{
        {"chat_template",
         "{% for message in messages %}{{'<|im_start|>' + message['role'] + '\\n' + "
         "message['content'] + '<|im_end|>' + '\\n'}}{% endfor %}"
         "{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}"}};
    return Model::open({.model = copy.string()}).value();
  }

  test_support::TemporaryFolder folder_;
  Model base_ = Model::open({.model = toy}).value();
};

TEST_F(ApiModelTest, StreamsWhatItReturnsAndPrintsNothing) {
  std::string streamed;
  const auto collect = [&streamed](std::string_view piece) {
    streamed += piece;
    return true;
  };
  testing::internal::CaptureStderr();
  std::vector<std::string> messages;
  auto weak =
      Model::open({.model = toy,
                   .backend = "encrypted",
                   .params = "rlwe1024",
                   .on_message = [&](const std::string& text) { messages.push_back(text); }});
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
  EXPECT_THAT(messages, testing::Contains(testing::StartsWith("warning: ")));
  const Generation answer = weak->generate(prompt, {.max_tokens = 4, .on_text = collect}).value();
  const auto& [sequences, read, reading_time, steps, written, writing_time] = answer;
  EXPECT_EQ(&writing_time, &answer.step_seconds);
  EXPECT_FALSE(streamed.empty());
  EXPECT_EQ(answer.text(), streamed);
  EXPECT_EQ(answer.sequences.at(0).finish, "max_tokens");
  EXPECT_GT(weak->bytes_sent(), 0U);
  EXPECT_EQ(base_.bytes_sent(), 0U);
}

TEST_F(ApiModelTest, ATokenACallbackOrAnExceptionEndsOnlyThatCall) {
  const std::string whole = base_.generate(prompt, {.max_tokens = 8})->text();
  std::stop_source source;
  source.request_stop();
  const auto refuse = [](std::string_view) { return false; };
  for (const auto& options :
       {GenerateOptions{.stop = source.get_token()}, GenerateOptions{.on_text = refuse}}) {
    const Generation stopped = base_.generate(prompt, options).value();
    EXPECT_EQ(stopped.sequences.at(0).finish, "interrupted");
    EXPECT_EQ(stopped.sequences.at(0).tokens.size(), 1U);
  }
  const auto fail = [](const auto&) -> bool { throw std::runtime_error{"disk full"}; };
  expect_error(base_.generate(prompt, {.on_text = fail}), Errc::unavailable, "disk full");
  expect_error(base_.score(prompt, {.on_progress = fail}), Errc::unavailable, "disk full");
  expect_error(base_.score(prompt, {.stop = source.get_token()}), Errc::cancelled);
  EXPECT_EQ(base_.generate(prompt, {.max_tokens = 8})->text(), whole);
}

TEST_F(ApiModelTest, ASchemaHoldsForItsCallOnly) {
  const std::string free_text = base_.generate(prompt, {.max_tokens = 8})->text();
  for (const std::string word : {"\"yes\"", "\"no\""}) {
    EXPECT_EQ(base_.generate(prompt, {.json_schema = "{\"const\": " + word + "}"})->text(), word);
  }
  EXPECT_EQ(base_.generate(prompt, {.max_tokens = 8})->text(), free_text);
}

TEST_F(ApiModelTest, AnAnswerThatWasClosedEarlySaysLengthAndWarns) {
  std::vector<std::string> messages;
  const auto hear = [&messages](const std::string& text) { messages.push_back(text); };
  Model model = Model::open({.model = toy, .on_message = hear}).value();
  const GenerateOptions cut{.max_tokens = 4, .json_schema = R"({"type":"string"})"};
  const Generation answer = model.generate(prompt, cut).value();
  EXPECT_TRUE(nlohmann::json::parse(answer.text()).is_string());
  EXPECT_EQ(answer.sequences.at(0).finish, "length");
  const Generation whole = model.generate(prompt, {.json_schema = R"({"const":1})"}).value();
  EXPECT_EQ(whole.sequences.at(0).finish, "stop");
  EXPECT_THAT(messages,
              testing::ElementsAre(testing::StartsWith("warning: an answer was closed early")));
  EXPECT_EQ(chat_model().chat()->send(prompt, cut)->sequences.at(0).finish, "length");
}

TEST_F(ApiModelTest, TheScoresOfAPromptAndItsCompletionAddUpToThatOfTheText) {
  const auto total = [](const Score& score) {
    return score.mean_nll * static_cast<double>(score.predicted);
  };
  const Score first = base_.score(prompt).value();
  const Score rest = base_.score_completion(prompt, " chest pain").value();
  const Score whole = base_.score(std::string{prompt} + " chest pain").value();
  EXPECT_EQ(first.predicted + rest.predicted, whole.predicted);
  EXPECT_NEAR(total(first) + total(rest), total(whole), 1e-3);
}

TEST_F(ApiModelTest, TheDefaultWindowFitsTheContext) {
  std::string text;
  for (int i = 0; i < 100; ++i) text += "No fever. ";
  ScoreOptions::Progress last;
  const Score score =
      base_.score(text, {.on_progress = [&last](const auto& now) { last = now; }}).value();
  ASSERT_GT(score.tokens, base_.context_length());
  EXPECT_EQ(score.window_mean_nll,
            base_.score(text, {.window = base_.context_length()})->window_mean_nll);
  EXPECT_EQ(last.tokens_done, score.tokens);
  EXPECT_EQ(last.windows_done, score.window_mean_nll.size());
  expect_error(base_.score_completion(text, "a"), Errc::limit_exceeded, "context length");
}

TEST_F(ApiModelTest, AChatOutlivesItsModelAndForgetsAFailedTurn) {
  Model chatting = chat_model();
  const GenerateOptions brief{.max_tokens = 2};
  Chat plain = chatting.chat().value();
  Chat failing = Model{std::move(chatting)}.chat().value();
  const auto fail = [](std::string_view) -> bool { throw std::runtime_error{"no"}; };
  expect_error(failing.send(std::string(5000, '?')), Errc::limit_exceeded);
  expect_error(failing.send("Other", {.on_text = fail}), Errc::unavailable);
  const Generation first = plain.send("Hi", brief).value();
  EXPECT_EQ(failing.send("Hi", brief)->prompt_tokens, first.prompt_tokens);
  EXPECT_GT(plain.send("Hi", brief)->prompt_tokens, first.prompt_tokens);
}

TEST_F(ApiModelTest, AnAdapterChangesOnlyTheModelThatWasOpenedWithIt) {
  const auto shape = model::open_config(toy).value();
  model::LoraAdapter adapter{shape, model::LoraConfig::create({}, shape).value()};
  for (float& value : adapter.at(0, 1).a.values()) value = 0.1F;
  for (float& value : adapter.at(0, 1).b.values()) value = 0.1F;
  ASSERT_TRUE(model::save_lora_adapter(adapter, toy, folder_.path() / "adapter"));
  const double before = base_.score(prompt)->mean_nll;
  Model tuned =
      Model::open({.model = toy, .adapter = (folder_.path() / "adapter").string()}).value();
  EXPECT_NE(tuned.score(prompt)->mean_nll, before);
  EXPECT_EQ(base_.score(prompt)->mean_nll, before);
}

TEST_F(ApiModelTest, MistakesAreErrors) {
  expect_error(Model::open({}), Errc::invalid_config, "no model");
  expect_error(Model::open({.model = toy, .backend = "magic"}), Errc::invalid_config, "magic");
  expect_error(Model::open({.model = toy, .params = "rlwe7"}), Errc::invalid_config, "rlwe7");
  expect_error(Model::open({.model = toy, .record_request = "a"}), Errc::invalid_config);
  expect_error(base_.generate(""), Errc::invalid_config, "empty");
  expect_error(base_.generate("a", {.max_tokens = 0}), Errc::invalid_config, "max_tokens");
  expect_error(base_.generate("a", {.temperature = -1}), Errc::invalid_config, "temperature");
  expect_error(base_.generate("a", {.json_schema = "{"}), Errc::malformed, "json_schema");
  expect_error(base_.score("a b", {.window = 1}), Errc::invalid_config, "window");
  expect_error(base_.score(""), Errc::out_of_range, "too short");
  expect_error(base_.score_completion(prompt, ""), Errc::out_of_range, "too short");
  expect_error(base_.chat(), Errc::unsupported, "chat template");
}

}  // namespace
}  // namespace hippocrypt
