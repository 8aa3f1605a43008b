// The program as its users meet it: output, standard error and exit codes of the built binary.

#include "tests/cli/program_runner.hpp"

namespace hippocrypt::cli {
namespace {

using ProgramTest = ProgramRunner;

TEST_F(ProgramTest, HelpAndVersionGoToStandardOutput) {
  const Outcome help = succeeded(run("--help"));
  EXPECT_TRUE(contains_all(help.out, {"synth", "Exit codes"}));
  EXPECT_EQ(help.err, "");
  const Outcome version = succeeded(run("--version"));
  EXPECT_TRUE(contains(version.out, "hippocrypt 0.")) << version.out;
  const Outcome synth = succeeded(run("synth --help"));
  EXPECT_TRUE(contains(synth.out, "Example:")) << synth.out;
}

TEST_F(ProgramTest, MistakesOnTheCommandLineExitWithTwo) {
  for (const char* arguments :
       {"", "nonsense", "--nonsense", "synth", "synth --patients many",
        "synth --speciality cardiology --out x --patients 0",
        "synth --speciality cardiology --out x --heldout 1", "synth --speciality alchemy --out x",
        "synth --speciality cardiology --out x --prefix a/b"}) {
    const Outcome outcome = run(arguments);
    EXPECT_EQ(outcome.exit_code, 2) << arguments;
    if (*arguments != '\0') {
      EXPECT_EQ(outcome.err.rfind("error: ", 0), 0U) << outcome.err;
    }
  }
  EXPECT_FALSE(std::filesystem::exists(folder() / "x"));
}

TEST_F(ProgramTest, ListsItsStrategiesWithoutAConfiguration) {
  const Outcome outcome = succeeded(run("simulate --list-strategies"));
  EXPECT_TRUE(contains_all(outcome.out, {"geometric-median  no", "fedprox           yes"}));
  EXPECT_TRUE(outcome.err.empty());
}

TEST_F(ProgramTest, ExplainsSettings) {
  const Outcome one = succeeded(run("config explain privacy.delta"));
  EXPECT_TRUE(contains(one.out, "privacy.delta, in the federation's file\n")) << one.out;
  EXPECT_TRUE(contains(one.out, "values:  above 0 and below 1\n  default: 1e-5\n")) << one.out;
  EXPECT_EQ(run("config explain sampling_rate").out,
            run("config explain privacy.sampling_rate").out);
  EXPECT_TRUE(contains(run("config explain delta").out, "privacy.dp_forward.delta  1e-5"))
      << "both";
  const auto section = nlohmann::json::parse(run("config explain aggregation --json").out);
  EXPECT_EQ(section.at("settings").at(0).at("key"), "aggregation.strategy");
  EXPECT_EQ(section.at("settings").at(0).at("decides_result"), true);
  expect_failure(run("config explain privacy.dleta"), 2, {"did you mean 'privacy.delta'?"});
}

TEST_F(ProgramTest, PrintsTheReferenceAndTheSchemaOfBothFiles) {
  EXPECT_TRUE(contains(run("config reference").out, "## `[[group]]`"));
  EXPECT_TRUE(contains(run("config reference --site").out, "### `[tls]`"));
  EXPECT_TRUE(nlohmann::json::parse(run("config schema").out)["properties"].contains("privacy"));
  EXPECT_TRUE(nlohmann::json::parse(run("config schema --site").out)["properties"].contains("tls"));
}

TEST_F(ProgramTest, MistakesNameTheCommandsHelp) {
  EXPECT_TRUE(contains(run("synth --patients many").err, "see hippocrypt synth --help\n"));
}

TEST_F(ProgramTest, SynthWritesTheSameNotesForTheSameFlags) {
  const std::string flags = "synth --seed 7 --patients 20 --speciality cardiology --heldout 0.2 ";
  const Outcome first = succeeded(run(flags + "--json --out a.jsonl"));
  const auto json = nlohmann::json::parse(first.out);
  EXPECT_EQ(json.at("path"), "a.jsonl");
  EXPECT_EQ(json.at("train_patients"), 16);
  EXPECT_EQ(json.at("heldout_patients"), 4);
  EXPECT_EQ(first.err, "");
  const Outcome second = succeeded(run(flags + "--out b.jsonl"));
  EXPECT_TRUE(contains(second.out, "of 20 patients, 4 of them held out"));
  EXPECT_EQ(read(folder() / "a.jsonl"), read(folder() / "b.jsonl"));
}

TEST_F(ProgramTest, TrainTokenizerLearnsFromNotes) {
  ASSERT_EQ(run("synth --patients 20 --speciality cardiology --out a.jsonl").exit_code, 0);
  const Outcome outcome =
      succeeded(run("train-tokenizer --notes a.jsonl --vocab 300 --out t.json --json"));
  EXPECT_EQ(nlohmann::json::parse(outcome.out).at("vocab_size"), 300);
  EXPECT_TRUE(contains(read(folder() / "t.json"), "<|eos|>"));
}

TEST_F(ProgramTest, TrainTokenizerRefusesTooSmallAVocabularyAndMissingNotes) {
  ASSERT_EQ(run("synth --patients 2 --speciality cardiology --out a.jsonl").exit_code, 0);
  EXPECT_EQ(run("train-tokenizer --notes a.jsonl --vocab 257 --out t.json").exit_code, 2);
  expect_failure(run("train-tokenizer --notes none.jsonl --out t.json"), 1, {"none.jsonl"});
  EXPECT_FALSE(std::filesystem::exists(folder() / "t.json"));
}

TEST_F(ProgramTest, AFullStandardOutputIsAFailure) {
  expect_failure(run("synth --patients 2 --speciality cardiology --out a.jsonl >/dev/full"), 1,
                 {"standard output"});
}

}  // namespace
}  // namespace hippocrypt::cli
