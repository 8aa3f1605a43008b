// hippocrypt generate as its users meet it, on the tiny model.

#include "tests/cli/simulate_fixture.hpp"

namespace hippocrypt::cli {
namespace {

const std::string chatml =
    "{% for message in messages %}{{'<|im_start|>' + message['role'] + '\\n' + message['content'] "
    "+ "
    "'<|im_end|>' + '\\n'}}{% endfor %}{% if add_generation_prompt %}{{ '<|im_start|>assistant\\n' "
    "}}{% endif %}";

class GenerateProgramTest : public SimulateProgramTest {
 protected:
  Outcome generate(const Words& more = {}) const {
    return run({"generate", "--model", "model"}, more);
  }
  /// The program with `input` as its standard input.
  Outcome converse(const std::string& input, const std::string& arguments) const {
    write_bytes(folder() / "in.txt", input);
    return run_in_shell(folder(), "generate --model model " + arguments + " <in.txt");
  }
  /// Gives the model a template of the family that its special tokens do not matter for.
  void write_template(const std::string& text) const {
    write_bytes(folder() / "model" / "tokenizer_config.json", json{{"chat_template", text}}.dump());
  }
  json generated(const Words& more) const {
    return printed_json(
        generate(concat(more, {"--json", "--prompt", "Chest pain", "--max-tokens", "8"})));
  }
};

TEST_F(GenerateProgramTest, TextGoesToStandardOutputAndCostsToStandardError) {
  const Outcome outcome =
      succeeded(generate({"--prompt", "Chest pain", "--greedy", "--max-tokens", "8"}));
  EXPECT_EQ(outcome.out.back(), '\n');
  EXPECT_EQ(lines_with(outcome.err, {"prompt:", "s per token", "MB up"}), 1U) << outcome.err;
  const json document = generated({"--greedy"});
  EXPECT_EQ(outcome.out, document.at("outputs").at(0).at("text").get<std::string>() + "\n");
}

TEST_F(GenerateProgramTest, AnyTokenThatTheModelsFilesNameEndsAText) {
  const json first = generated({"--greedy"}).at("outputs").at(0).at("tokens").at(0);
  write_bytes(folder() / "model" / "generation_config.json",
              json{{"eos_token_id", {1, first}}}.dump());
  const json output = generated({"--greedy"}).at("outputs").at(0);
  EXPECT_EQ(output.at("finish"), "stop");
  EXPECT_EQ(output.at("tokens"), json::array({first}));
}

TEST_F(GenerateProgramTest, TheSeedDecidesWhatIsDrawn) {
  const auto tokens = [&](const Words& more) {
    return generated(more).at("outputs").at(0).at("tokens");
  };
  const json one = tokens({"--temperature", "1.5", "--top-k", "0", "--top-p", "1", "--seed", "7"});
  EXPECT_EQ(one, tokens({"--temperature", "1.5", "--top-k", "0", "--top-p", "1", "--seed", "7"}));
  EXPECT_NE(one, tokens({"--temperature", "1.5", "--top-k", "0", "--top-p", "1", "--seed", "8"}));
  EXPECT_EQ(tokens({"--greedy"}), tokens({"--temperature", "0", "--seed", "9"}));
  EXPECT_EQ(tokens({"--greedy"}), tokens({"--top-k", "1", "--seed", "9"}));
}

TEST_F(GenerateProgramTest, EncryptedTrafficFollowsTheNumberOfTokens) {
  const auto up = [&](const Words& more) {
    const json document =
        generated(concat(more, {"--greedy", "--backend", "encrypted", "--params", "rlwe1024"}));
    EXPECT_GT(document.at("bytes_down"), 0);
    return document.at("bytes_up").get<double>();
  };
  const double one = up({});
  const double four = up({"--batch", "4"});
  EXPECT_GT(four, 1.5 * one);
  EXPECT_LT(four, 4.0 * one);
}

TEST_F(GenerateProgramTest, TheServerSeesAPromptsLengthOnlyAsAPowerOfTwo) {
  const auto request_bytes = [&](const std::string& prompt, int tokens) {
    const json document = printed_json(
        generate({"--prompt", prompt, "--max-tokens", "1", "--json", "--backend", "encrypted",
                  "--params", "rlwe1024", "--record-request", "request.bin"}));
    EXPECT_EQ(document.at("prompt_tokens"), tokens);
    return std::filesystem::file_size(folder() / "request.bin");
  };
  const auto of_eight = request_bytes("a a a a a a a", 8);
  EXPECT_EQ(request_bytes("a a a a", 5), of_eight);
  EXPECT_GT(request_bytes("a a a a a a a a", 9), of_eight);
}

TEST_F(GenerateProgramTest, CopiesAreReportedEach) {
  const json document = generated({"--batch", "3", "--greedy"});
  ASSERT_EQ(document.at("outputs").size(), 3U);
  EXPECT_EQ(document.at("outputs").at(0), document.at("outputs").at(2));
  EXPECT_GT(document.at("seconds_per_step"), document.at("seconds_per_token"));
}

TEST_F(GenerateProgramTest, ThePromptMayStandInAFile) {
  write_bytes(folder() / "prompt.txt", "Chest pain");
  const Outcome file = succeeded(
      generate({"--prompt-file", "prompt.txt", "--greedy", "--max-tokens", "8", "--json"}));
  EXPECT_EQ(json::parse(file.out).at("outputs"), generated({"--greedy"}).at("outputs"));
}

TEST_F(GenerateProgramTest, TheContextEndsATextThatIsTooLong) {
  const json document =
      printed_json(generate({"--prompt", "Chest pain", "--temperature", "3", "--top-k", "0",
                             "--top-p", "1", "--max-tokens", "100000", "--json"}));
  const std::string finish = document.at("outputs").at(0).at("finish");
  EXPECT_TRUE(finish == "context" || finish == "stop") << finish;
}

TEST_F(GenerateProgramTest, AConversationAnswersEveryLineKnowingTheOnesBefore) {
  write_template(chatml);
  const std::string flags = "--greedy --max-tokens 2 --json ";
  const auto answers = [&](const std::string& input, const std::string& more) {
    return printed_json(converse(input, flags + more));
  };
  const json two = answers("a\nb", "--chat");
  ASSERT_EQ(two.at("outputs").size(), 2U);
  const json one = answers("a\n", "--chat");
  EXPECT_EQ(one.at("outputs").at(0), two.at("outputs").at(0));
  EXPECT_EQ(answers("", "--message a").at("outputs"), one.at("outputs"));
  EXPECT_GT(two.at("prompt_tokens"), 2 * one.at("prompt_tokens").get<int>());
  EXPECT_GT(answers("", "--message a --system b").at("prompt_tokens"), one.at("prompt_tokens"));
  EXPECT_EQ(answers("", "--chat").at("outputs").size(), 0U);
  // What was said before is not sent again.
  const auto tokens_sent = [&](const std::string& input) {
    const json done = answers(input, "--chat --backend encrypted --params rlwe1024");
    return done.at("bytes_up").get<double>();
  };
  const double a_token = tokens_sent("a\n") / (one.at("prompt_tokens").get<double>() + 1.0);
  EXPECT_LT(tokens_sent("a\nb"), 0.9 * a_token * two.at("prompt_tokens").get<double>());
}

TEST_F(GenerateProgramTest, AWrittenConversationIsAnsweredLikeASpokenOne) {
  write_template(chatml);
  const std::string flags = "--greedy --max-tokens 2 --json";
  const json answers = printed_json(converse("Hi\nNo\n", "--chat " + flags)).at("outputs");
  const json said{{{"role", "user"}, {"content", "Hi"}},
                  {{"role", "assistant"}, {"content", answers.at(0).at("text")}},
                  {{"role", "user"}, {"content", "No"}}};
  const Outcome written = succeeded(converse(said.dump(), "--conversation /dev/stdin " + flags));
  EXPECT_EQ(json::parse(written.out).at("outputs").at(0).at("text"), answers.at(1).at("text"));
  expect_failure(
      converse(R"([{"role": "assistant", "content": "Hi"}])", "--conversation /dev/stdin " + flags),
      1, {"the last message must be the user's"});
}

TEST_F(GenerateProgramTest, ARecordedRequestIsWhatTheServerGotAndNeverTheSame) {
  const auto record = [this](const char* file) {
    succeeded(generate({"--prompt", "Chest pain", "--max-tokens", "1", "--backend", "encrypted",
                        "--record-request", file}));
    return read_bytes(folder() / file);
  };
  const std::string first = record("first"), second = record("second");
  EXPECT_EQ(first.substr(0, 4), "HPC1");
  EXPECT_EQ(first.size(), second.size());
  EXPECT_NE(first, second);
  const Outcome plain = generate({"--prompt", "x", "--record-request", "third"});
  expect_refused(plain, 2, {"--record-request needs --backend encrypted"});
}

TEST_F(GenerateProgramTest, AConversationNeedsATemplateThatWeKnow) {
  expect_refused(generate({"--message", "a"}), 1, {"no chat template"});
  write_template("{{ messages }} of a family of its own");
  expect_refused(generate({"--message", "a"}), 1, {"chat template cannot be used"});
  write_template(chatml);
  expect_refused(generate({"--message", "a", "--context", "5"}), 1, {"room for 5"});
  expect_refused(generate({"--message", "a", "--batch", "2"}), 2, {"--batch"});
  expect_refused(generate({"--prompt", "a", "--system", "b"}), 2, {"--system"});
  expect_refused(generate({"--chat", "--message", "b"}), 2, {"prompt"});
}

TEST_F(GenerateProgramTest, CtrlCKeepsWhatThereIs) {
  RunningProgram child{folder(),
                       {"generate", "--model", "model", "--prompt", "Chest pain", "--backend",
                        "encrypted", "--greedy", "--max-tokens", "80", "--json", "--batch", "200"}};
  // However fast the machine: it is installed before the model is opened, and looked at after every
  // token.
  ASSERT_TRUE(child.wait_for_interrupt_handler());
  child.interrupt();
  const Outcome outcome = child.wait();
  EXPECT_EQ(outcome.exit_code, 130) << outcome.err;
  EXPECT_EQ(outcome.signal, 0);
  EXPECT_EQ(json::parse(outcome.out).at("outputs").at(0).at("finish"), "interrupted");
}

TEST_F(GenerateProgramTest, MistakesOnTheCommandLineExitWithTwo) {
  const std::vector<std::pair<Words, std::string>> mistakes{
      {{}, "prompt"},
      {{"--prompt", ""}, "empty"},
      {{"--prompt", "a", "--prompt-file", "b"}, "prompt"},
      {{"--prompt", "a", "--temperature", "-1"}, "temperature"},
      {{"--prompt", "a", "--top-p", "0"}, "top_p"},
      {{"--prompt", "a", "--max-tokens", "0"}, "max-tokens"},
      {{"--prompt", "a", "--batch", "0"}, "batch"},
      {{"--prompt", "a", "--backend", "magic"}, "--backend"}};
  for (const auto& [arguments, part] : mistakes) {
    expect_refused(generate(arguments), 2, {part});
  }
}

TEST_F(GenerateProgramTest, WhatCannotBeDoneIsNamed) {
  std::string text;
  for (int i = 0; i < 500; ++i) text += "chest pain at rest ";
  expect_refused(generate({"--prompt", text}), 1, {"the prompt has", "tokens"});
  expect_refused(generate({"--prompt-file", "none.txt"}), 1, {"none.txt"});
  expect_refused(generate({"--prompt", "a", "--adapter", "none"}), 1, {"none"});
  expect_refused(run({"generate", "--model", "none", "--prompt", "a"}), 1, {"none"});
  expect_refused(
      generate({"--prompt", "a", "--batch", "4096", "--max-tokens", "90", "--cache-mib", "1"}), 1,
      {"limit of 1 MiB"});
}

}  // namespace
}  // namespace hippocrypt::cli
