// hippocrypt compare, on the tiny federation.

#include "app/compare/comparison.hpp"
#include "base/file_lock.hpp"
#include "cli/support/app_names.hpp"
#include "tests/cli/simulate_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

constexpr const char* two_arms = "[[arm]]\nname = 'a'\n[[arm]]\nname = 'b'\n";

class CompareProgramTest : public SimulateProgramTest {
 protected:
  /// In a folder of its own, so that paths have a way to go.
  void write_comparison(const std::string& rest) const {
    write_bytes(folder() / "study/c.toml",
                "[compare]\nconfig = '../federation.toml'\nseeds = 2\n"
                "set.encryption.oracle = 'plain-fp32'\n" +
                    rest);
  }
  Outcome try_compare(const Words& more = {}) const {
    return run({"compare", "study/c.toml"}, more);
  }
  json arms(const Words& more = {}) const {
    return printed_json(try_compare(concat(more, {"--json"}))).at("arms");
  }
  std::filesystem::path first_seed(const json& arm) const {
    return folder() / arm.at("folder").get<std::string>() / "seed-1";
  }
};

TEST_F(CompareProgramTest, ArmsArePairedAndARealDifferenceIsFound) {
  write_comparison(std::string{two_arms} +
                   "set = { 'model.path' = '../model' }\n"
                   "[[arm]]\nname = '<faster>'\n[arm.set.training]\nlearning_rate = 0.01\n");
  const json found = arms({"--epsilon", "inf", "--seeds", "5"});
  const json& values = found[0]["loss"]["values"];
  EXPECT_NE(values[0], values[1]);
  EXPECT_EQ(found[1]["loss"]["values"], values);
  EXPECT_EQ(found[1]["loss"]["differs"], false);
  EXPECT_EQ(found[2]["loss"]["differs"], true);
  EXPECT_LT(found[2]["loss"]["difference"]["high"], 0);
  const Outcome text = try_compare({"--epsilon", "inf", "--seeds", "5", "--measures", "loss"});
  EXPECT_EQ(lines_with(text.out, {"<faster>", "better"}), 1U) << text.out;
  const std::string page = read_bytes(folder() / "comparisons/c/comparison.html");
  EXPECT_TRUE(contains(page, "<svg") && contains(page, "&lt;faster&gt;"));
  EXPECT_FALSE(contains(page, "<faster>"));
}

TEST_F(CompareProgramTest, TheLossIsTheOneThatTheRunReports) {
  tiny_.config.hospitals.resize(1);
  write_config();
  write_comparison(two_arms);
  const json arm = arms()[0];
  const json own = json::parse(read_bytes(first_seed(arm) / "federated/run.json"))["hospitals"][0];
  EXPECT_NEAR(arm["loss"]["before"], own["loss_before"], 1e-5);
  EXPECT_NEAR(arm["loss"]["values"][0], own["loss_after"], 1e-5);
}

TEST_F(CompareProgramTest, EpsilonReplacesTheNoiseAndBudgetsOfAFederationsFile) {
  const json found = printed_json(
      run({"compare", "federation.toml", "--epsilon", "8,1,inf", "--seeds", "2", "--json", "--set",
           "encryption.oracle=plain-int8", "--set", "hospital.0.budget=0.1"}));
  EXPECT_NEAR(found["arms"][2]["epsilon"]["mean"], 0.85, 0.15);
  EXPECT_NEAR(found["arms"][1]["epsilon"]["mean"], 7, 1);
  EXPECT_TRUE(found["arms"][0]["epsilon"]["mean"].is_null());
  EXPECT_TRUE(found["warnings"].empty());
}

TEST_F(CompareProgramTest, OnlyWhatHasChangedRunsAgain) {
  write_comparison(two_arms);
  const json first = arms();
  EXPECT_NE(first[0]["loss"]["values"], first[1]["loss"]["values"]) << "each draws its own noise";
  write_config("# a comment\n");
  EXPECT_EQ(arms(), first);
  write_comparison(std::string{two_arms} + "set = { adapter.rank = 2 }\n");
  const json longer = arms({"--seeds", "3"});
  EXPECT_EQ(longer[0]["loss"]["values"][1], first[0]["loss"]["values"][1]);
  EXPECT_NE(longer[1]["loss"]["values"][1], first[1]["loss"]["values"][1]);
  const std::string lines = read_bytes(notes_of(0));
  write_bytes(notes_of(0), lines.substr(lines.find('\n') + 1));
  EXPECT_NE(arms()[0]["folder"], first[0]["folder"]);
}

TEST_F(CompareProgramTest, ItGoesOnAfterAStopAndAfterAKill) {
  write_comparison(two_arms);
  RunningProgram stopped{folder(), {"compare", "study/c.toml", "--seeds", "12"}};
  ASSERT_TRUE(stopped.wait_for_line("6/24"));
  stopped.interrupt();
  expect_refused(stopped.wait(), 130, {"of 24 runs", "the same command resumes"});
  const json early = arms();
  RunningProgram killed{folder(), {"compare", "study/c.toml", "--seeds", "12"}};
  ASSERT_TRUE(killed.wait_for_line("12/24"));
  killed.kill();
  killed.wait();
  const json all = arms({"--seeds", "12"});
  EXPECT_EQ(all[1]["loss"]["values"].size(), 12U);
  EXPECT_EQ(all[1]["loss"]["values"][1], early[1]["loss"]["values"][1]);
  EXPECT_NEAR(all[0]["epsilon"]["spread"], 0, 1e-9);
}

TEST_F(CompareProgramTest, HospitalsTrainAloneOrPooledAtTheSameEpsilon) {
  write_comparison(
      "measures = ['loss', 'epsilon', 'bytes']\n"
      "[[arm]]\nname = 'all'\nset = { encryption.oracle = 'encrypted' }\n"
      "[[arm]]\nname = 'each'\nhospitals = 'alone'\n"
      "[[arm]]\nname = 'one'\nhospitals = 'pooled'\n");
  const json found = arms();
  EXPECT_GT(found[0]["bytes"]["mean"], 1e6);
  EXPECT_FALSE(std::filesystem::is_empty(folder() / "comparisons/c/hints"));
  for (const json& arm : {found[1], found[2]}) {
    EXPECT_NEAR(arm["epsilon"]["mean"], found[0]["epsilon"]["mean"], 0.01);
    EXPECT_EQ(arm["bytes"]["mean"], 0);
  }
  EXPECT_TRUE(
      contains(read_bytes(first_seed(found[1]) / "oncology/metrics.jsonl"), "18 training units"));
  EXPECT_TRUE(
      contains(read_bytes(first_seed(found[2]) / "pooled/metrics.jsonl"), "54 training units"));
}

TEST_F(CompareProgramTest, F1AndAccuracyAreThoseOfEval) {
  succeeded(run({"synth", "--task", "extraction", "--form", "letter", "--speciality", "cardiology",
                 "--patients", "12", "--heldout", "0.3", "--out", "cardiology.jsonl"}));
  tiny_.config.hospitals.resize(1);
  write_config();
  const std::string model = "data/extraction/model", questions = "data/questions/medical.jsonl";
  write_comparison("set.model.path = '" + model + "'\nquestions = '" + questions +
                   "'\nmeasures = ['f1', 'accuracy']\n" + two_arms);
  const json arm = arms()[1];
  const auto eval = [&](const char* task, const std::string& data) {
    return json::parse(run({"eval", task, "--model", model, "--data", data, "--json", "--adapter",
                            first_seed(arm) / "federated/adapter"})
                           .out);
  };
  EXPECT_GT(arm["f1"]["mean"], 0);
  EXPECT_EQ(arm["f1"]["values"][0],
            eval("extraction", "cardiology.jsonl")["models"][1]["all"]["strict"]["f1"]);
  EXPECT_EQ(arm["accuracy"]["values"][0], eval("choice", questions)["accuracy"]);
}

TEST_F(CompareProgramTest, AnArmThatRanOutOfBudgetIsPointedOut) {
  write_comparison(std::string{two_arms} + "set = { hospital.oncology.budget = 0.1 }\n");
  EXPECT_EQ(lines_with(try_compare().err, {"warning", "'b'", "oncology", "budget"}), 1U);
}

TEST_F(CompareProgramTest, MistakesAndPatientsAreRefusedBeforeAnyRun) {
  const auto refused = [&](const std::string& text, const Words& parts) {
    write_comparison(text);
    expect_refused(try_compare(), 2, parts);
    EXPECT_FALSE(std::filesystem::exists(folder() / "comparisons/c/arms"));
  };
  const std::string two = two_arms;
  refused("unset = ['privacy.ledger']\n" + two, {"on patients the arms' epsilons add up"});
  refused(two + "set.privacy.ledger = 'dataset'\n", {"c.toml:9", "epsilons add up"});
  refused(two + "set = { adapter.rnak = 2 }\n", {"c.toml:9", "did you mean 'rank'"});
  refused(two + "set = { run.seed = 2 }\n", {"paired by seed"});
  refused(two + "set = 'adapter.rank=2'\n", {"must be a table"});
  refused(two + "unset = ['adapter.rnak']\n", {"does not set adapter.rnak"});
  refused(two + two, {"a name of its own"});
  refused("[[arm]]\nname = 'a'\n", {"at least two arms"});
  refused("measures = ['los']\n" + two, {"c.toml:5", "'los'"});
  refused("measures = ['accuracy']\n" + two, {"needs questions"});
  refused("measures = ['f1']\n" + two, {"no prompts"});
  refused("epsilon = [1, 0]\n", {"above 0"});
  expect_refused(run({"simulate", "study/c.toml"}), 2, {"hippocrypt compare"});
  write_comparison(two);
  const auto lock = FileLock::take(folder() / "comparisons/c/lock");
  expect_refused(try_compare(), 1, {"another comparison"});
}

TEST(ShippedComparisons, AllTheirArmsAreValid) {
  for (const char* name :
       {"adapter", "attention", "backward", "encryption", "epsilon", "federation"}) {
    const auto comparison =
        compare::read_comparison(std::string{in_source("configs/compare/")} + name + ".toml");
    ASSERT_TRUE(comparison) << comparison.error().detail;
    const auto all = compare::make_arms(*comparison);
    EXPECT_TRUE(all) << all.error().detail;
  }
}

}  // namespace

}  // namespace hippocrypt::cli
