// hippocrypt eval as its users meet it, on the tiny model.

#include <cmath>

#include "tests/cli/simulate_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

const std::string questions =
    R"({"question": "Which?", "options": {"A": "pain", "B": "fever"}, "answer_idx": "B", )"
    R"("meta_info": "one"})"
    "\n"
    R"({"question": "What?", "options": {"A": "cough", "B": "rash of the skin"}, )"
    R"("answer_idx": "A", "meta_info": "two"})"
    "\n";

class EvalProgramTest : public SimulateProgramTest {
 protected:
  Outcome perplexity(const Words& more = {}) const {
    return run({"eval", "perplexity", "--model", "model"}, more);
  }
  Outcome choice(const Words& more = {}) const {
    return run({"eval", "choice", "--model", "model"}, more);
  }
  void write(const std::string& name, const std::string& text) const {
    write_bytes(folder() / name, text);
  }
};

TEST_F(EvalProgramTest, PerplexityIsTheExponentialOfTheMeanOverTheNotes) {
  const json document =
      printed_json(perplexity({"--text", notes_of(0).string(), "--window", "32", "--json"}));
  const double nll = document.at("mean_nll").get<double>();
  EXPECT_NEAR(document.at("perplexity").get<double>(), std::exp(nll), 1e-9);
  EXPECT_EQ(
      document.at("tokens").get<std::size_t>(),
      document.at("predicted").get<std::size_t>() + document.at("windows").get<std::size_t>());
  EXPECT_EQ(document.at("bytes_up"), 0);
  const Outcome people = perplexity({"--text", notes_of(0).string(), "--window", "32"});
  EXPECT_TRUE(contains(people.out, "perplexity ")) << people.out;
  EXPECT_TRUE(contains(people.err, "s per token")) << people.err;
}

TEST_F(EvalProgramTest, ATextBeginsWithTheTokenThatTrainingPutsBeforeIt) {
  write("a.txt", "a");
  EXPECT_EQ(printed_json(perplexity({"--text", "a.txt", "--json"})).at("predicted"), 1);
}

TEST_F(EvalProgramTest, PerplexityNeedsNoWindowAndReadsATableAsNotes) {
  write("a.csv", "patient_id,date,text\n1,2026-03-04,\"Cough, fever.\"\n2,2026-03-05,Chest pain\n");
  write("a.jsonl", "{\"text\": \"Cough, fever.\"}\n{\"text\": \"Chest pain\"}\n");
  const json table = printed_json(perplexity({"--text", "a.csv", "--json"}));
  const json lines = printed_json(perplexity({"--text", "a.jsonl", "--json"}));
  EXPECT_EQ(table.at("windows"), 2);
  EXPECT_EQ(table.at("window_mean_nll"), lines.at("window_mean_nll"));
}

TEST_F(EvalProgramTest, EveryOracleGivesNearlyTheSamePerplexity) {
  write("a.txt", "Chest pain at rest since yesterday. Troponin raised. No fever, no cough.");
  const auto nll = [&](const char* oracle) {
    const json document = printed_json(perplexity({"--text", "a.txt", "--window", "16", "--json",
                                                   "--backend", oracle, "--params", "rlwe1024"}));
    EXPECT_EQ(document.at("bytes_up").get<std::uint64_t>() > 0,
              std::string{oracle}.rfind("encrypted", 0) == 0);
    return document.at("mean_nll").get<double>();
  };
  const double exact = nll("plain-fp32");
  for (const char* oracle : {"plain-int8", "encrypted", "encrypted-lwe"}) {
    // int8 weights round by up to 0.4 % of the largest; a nat moves by a few times that at most.
    EXPECT_NEAR(nll(oracle), exact, 0.05) << oracle;
  }
}

TEST_F(EvalProgramTest, AFullTileOfSeveralWindowsTakesOnePass) {
  const auto up = [&](const char* batch_tokens) {
    const json document = printed_json(
        perplexity({"--text", notes_of(0).string(), "--window", "8", "--json", "--backend",
                    "encrypted", "--params", "rlwe1024", "--batch-tokens", batch_tokens}));
    return document.at("bytes_up").get<std::uint64_t>();
  };
  // Only tokens travel, so packing saves no bytes but the frames' heads.
  EXPECT_LT(up("1024"), up("256"));
}

TEST_F(EvalProgramTest, ChoiceCountsRightAnswersOverallAndBySubject) {
  write("q.jsonl", questions);
  for (const char* oracle : {"plain-fp32", "encrypted"}) {
    const json document = printed_json(
        choice({"--data", "q.jsonl", "--json", "--backend", oracle, "--params", "rlwe1024"}));
    EXPECT_EQ(document.at("questions"), 2);
    EXPECT_EQ(document.at("decided_by"), "mean");
    EXPECT_EQ(document.at("accuracy"), document.at("accuracy_by_mean"));
    EXPECT_LE(document.at("low"), document.at("accuracy"));
    EXPECT_GE(document.at("high"), document.at("accuracy"));
    EXPECT_EQ(document.at("subjects").at("two").at("questions"), 1);
    const int right = document.at("subjects").at("one").at("right").get<int>() +
                      document.at("subjects").at("two").at("right").get<int>();
    EXPECT_EQ(document.at("right"), right);
  }
}

TEST_F(EvalProgramTest, ChoiceShowsATableAndWhatDecided) {
  write("q.jsonl", questions);
  const Outcome outcome = succeeded(choice({"--data", "q.jsonl", "--by", "sum", "--limit", "1"}));
  EXPECT_TRUE(contains(outcome.out, "decided by the summed log-likelihood")) << outcome.out;
  EXPECT_EQ(lines_with(outcome.out, {"one", "1"}), 1U) << outcome.out;
  EXPECT_EQ(lines_with(outcome.out, {"two"}), 0U) << outcome.out;
}

TEST_F(EvalProgramTest, TheShippedQuestionsCanBeRead) {
  const Outcome outcome =
      succeeded(choice({"--data", in_source("data/questions/medical.jsonl"), "--json"}));
  EXPECT_EQ(json::parse(outcome.out).at("questions"), 20);
}

TEST_F(EvalProgramTest, MistakesOnTheCommandLineExitWithTwo) {
  write("a.txt", "some text");
  write("q.jsonl", questions);
  expect_refused(run({"eval"}), 2, {"a command is missing"});
  expect_refused(perplexity(), 2, {"--text"});
  expect_refused(perplexity({"--text", "a.txt", "--window", "1"}), 2, {"--window"});
  expect_refused(perplexity({"--text", "a.txt", "--window", "9999"}), 2, {"--window"});
  expect_refused(perplexity({"--text", "a.txt", "--backend", "magic"}), 2, {"--backend", "magic"});
  expect_refused(perplexity({"--text", "a.txt", "--params", "rlwe7"}), 2, {"--params", "rlwe7"});
  expect_refused(choice(), 2, {"--data"});
  expect_refused(choice({"--data", "q.jsonl", "--format", "mmlu"}), 2, {"format"});
  expect_refused(choice({"--data", "q.jsonl", "--by", "vote"}), 2, {"--by"});
}

TEST_F(EvalProgramTest, FilesThatAreWrongAreNamed) {
  write("a.txt", "some text");
  write("empty.txt", "");
  write("bad.jsonl", "{\"text\": \"a\"}\n{\"other\": 1}\n");
  write("q.jsonl", questions + "{\"question\": \"no options\"}\n");
  const auto text = [&](const char* file) { return perplexity({"--text", file, "--window", "8"}); };
  expect_refused(text("none.txt"), 1, {"none.txt"});
  expect_refused(text("empty.txt"), 1, {"empty.txt", "no text"});
  expect_refused(text("bad.jsonl"), 1, {"bad.jsonl:2", "text"});
  expect_refused(choice({"--data", "none.jsonl"}), 1, {"none.jsonl"});
  expect_refused(choice({"--data", "q.jsonl"}), 1, {"q.jsonl:3", "options"});
  expect_refused(run({"eval", "perplexity", "--model", "none", "--text", "a.txt"}), 1, {"none"});
  expect_refused(perplexity({"--text", "a.txt", "--window", "8", "--adapter", "none"}), 1,
                 {"none"});
}

}  // namespace
}  // namespace hippocrypt::cli
