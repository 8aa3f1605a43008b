
#include "tests/cli/program_runner.hpp"
#include "tests/testing_program/seeded_entropy.hpp"

namespace hippocrypt::cli {
namespace {

using DemoProgramTest = ProgramRunner;

TEST_F(DemoProgramTest, EveryStepShowsWhatItClaimsAndNoFileIsLeft) {
  const testing_program::SeededEntropy seeded;
  const auto shown = printed_json(run("demo --json"));
  EXPECT_GT(shown["product"]["relative_error"], 0);
  EXPECT_LT(shown["product"]["relative_error"], 0.005);
  EXPECT_NEAR(shown["server"]["equal_bits"], 0.5, 0.02);
  const std::vector<double> inputs = shown["bootstrap"]["inputs"];
  EXPECT_GE(inputs.size(), 4U);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    EXPECT_NEAR(shown["bootstrap"]["outputs"][i], inputs[i] / (1 + std::exp(-inputs[i])), 0.125);
  }
  const auto& hospital = shown["round"]["hospitals"][0];
  EXPECT_LT(hospital["loss_after"], hospital["loss_before"]);
  EXPECT_NEAR(shown["budget"]["hospitals"][0]["epsilon"], 2.01, 0.01);
  EXPECT_EQ(shown["questions"]["right"], 9);
  EXPECT_NEAR(shown["questions"]["p"], 0.040925, 1e-6);  // the binomial tail of 9 in 20 at 1/4
  EXPECT_LT(shown["extraction"]["before"], 0.1);
  EXPECT_GT(shown["extraction"]["after"], 0.6);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator{folder()}, {}), 2);  // out and err
}

TEST_F(DemoProgramTest, AStepRunsAloneOnTheUsersSentence) {
  const Outcome outcome = run("demo product --text 'Müdigkeit seit März {0}'");
  EXPECT_NE(outcome.out.find("Müdigkeit seit März {0}"), std::string::npos) << outcome.err;
  EXPECT_EQ(outcome.out.find("What the server holds"), std::string::npos);
  EXPECT_EQ(run("demo product --text " + std::string(1000, '%')).exit_code, 2);
  EXPECT_NE(run("demo bootstrp").err.find("bootstrap"), std::string::npos);
}

}  // namespace

}  // namespace hippocrypt::cli
