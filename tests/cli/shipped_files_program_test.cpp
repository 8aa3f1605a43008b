// What ships with the program is found from any folder, under the names that the documentation
// uses.

#include "tests/cli/program_runner.hpp"

namespace hippocrypt::cli {
namespace {

using ShippedFilesTest = ProgramRunner;

TEST_F(ShippedFilesTest, ExamplesGoByTheirNames) {
  const Outcome plan = succeeded(run("plan three_hospitals --no-calibration"));
  EXPECT_EQ(plan.out.rfind("three_hospitals: 3 hospitals", 0), 0U) << plan.out;
  EXPECT_EQ(run("plan configs/three_hospitals.toml --no-calibration").out, plan.out);
}

TEST_F(ShippedFilesTest, FilesOfOnesOwnComeFirst) {
  write("three_hospitals", "rounds = ");
  expect_failure(run("plan three_hospitals"), 2, {"three_hospitals:1"});
}

TEST_F(ShippedFilesTest, AMissingFileKeepsItsName) {
  expect_failure(run("plan data/mine.toml"), 2, {"data/mine.toml: no such file"});
  EXPECT_EQ(run("plan four_hospital").exit_code, 2);
}

TEST_F(ShippedFilesTest, ModelsNotesAndQuestionsAreFound) {
  EXPECT_EQ(run("model inspect data/model").exit_code, 0);
  const Outcome notes = run("notes check data/hospitals/lakeview.jsonl");
  EXPECT_NE(notes.out.find("923 notes of 500 patients"), std::string::npos) << notes.out;
  succeeded(run("eval choice --model data/model --data data/questions/medical.jsonl"));
}

TEST_F(ShippedFilesTest, ACopyOfAnExampleWorksAnywhere) {
  const Outcome list = run("config example");
  EXPECT_NE(list.out.find("train_one_hospital  One hospital"), std::string::npos) << list.out;
  const Outcome copy = succeeded(run("config example train_one_hospital"));
  write("studies/mine.toml", copy.out);
  succeeded(run("plan studies/mine.toml --no-calibration"));
  expect_failure(run("config example mine"), 2, {"no example is called 'mine'"});
}

TEST_F(ShippedFilesTest, BashCompletesCommandsFlagsAndExamples) {
  write("complete.sh",
        "source completion.sh\n"
        "offer() { COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _hippocrypt; "
        "echo \"${COMPREPLY[*]}\"; }\n"
        "offer hippocrypt sim\noffer hippocrypt eval ''\noffer hippocrypt simulate --res\n"
        "offer hippocrypt train th\noffer hippocrypt generate --prompt-\n");
  ASSERT_EQ(run("completion bash >completion.sh").exit_code, 0);
  const std::string script = "cd '" + folder().string() + "' && bash complete.sh >offers.txt";
  ASSERT_EQ(std::system(script.c_str()), 0);
  EXPECT_EQ(read("offers.txt"),
            "simulate\nperplexity choice generation extraction classification assertion\n"
            "--resume\nthree_hospitals\n--prompt-file\n");
}

}  // namespace
}  // namespace hippocrypt::cli
