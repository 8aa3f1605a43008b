// hippocrypt init: the file that it writes trains.

#include "tests/cli/program_runner.hpp"

#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

class InitProgramTest : public ProgramRunner {
 protected:
  void SetUp() override {
    std::ofstream notes{folder() / "Köln 1.csv"};
    notes << "PATIENT,TEXT\n";
    for (int i = 0; i < 60; ++i) notes << i << ",Patient " << i << " went home after two days.\n";
  }
  static std::string model() { return in_source("data/model"); }
  /// `text` as a word for the shell that runs the program.
  static std::string word(const std::string& text) { return " '" + text + "'"; }
};

TEST_F(InitProgramTest, FlagsWriteAFileThatTrains) {
  const test_support::VerboseOutput verbose;
  const Outcome written =
      succeeded(run("init --epsilon 8 --patients 100 -o a.toml --model" + word(model()) +
                    " --notes" + word("Köln 1.csv") + " --hospital" + word("Köln 1")));
  EXPECT_THAT(written.out, HasSubstr("hippocrypt train a.toml"));
  EXPECT_THAT(read("a.toml"), HasSubstr("title = \"Köln 1\""));
  const Outcome trained = succeeded(
      run("train a.toml --backend plain-int8 --set run.rounds=1 --set privacy.ledger=run"));
  EXPECT_THAT(trained.out, HasSubstr(" of 8 spent"));
}

TEST_F(InitProgramTest, PracticeRoundsAndOracleStandInTheFile) {
  succeeded(
      run("init --epsilon 8 --patients 100 -o a.toml --rounds 1 --backend plain-int8 --practice "
          "--set run.seed=3 --set training.optimizer=sgd --set training.learning_rate=0.1 "
          "--model" +
          word(model()) + " --notes" + word("Köln 1.csv")));
  EXPECT_THAT(read("a.toml"), HasSubstr("[run]\nseed = 3\nname = \"a\"\n"));
  EXPECT_THAT(read("a.toml"), HasSubstr("[training]\nlearning_rate = 0.1\noptimizer = \"sgd\"\n"));
  const Outcome trained = succeeded(run("train a.toml --json"));
  EXPECT_THAT(trained.out, HasSubstr(R"("oracle": "plain-int8")"));
  EXPECT_FALSE(std::filesystem::exists(folder() / "Köln 1.csv.account"));
}

/// The file of each party passes its check, once the authority has answered.
TEST_F(InitProgramTest, ARoleGetsAFileOfItsOwn) {
  ASSERT_EQ(run("provision init --federation study --days 9 ca").exit_code, 0);
  std::ofstream{folder() / "federation.toml"}
      << "[model]\npath = \"" << model() << "\"\n[privacy]\nepsilon = 8\npatients = 100\n"
      << "[encryption]\noracle = \"plain-int8\"\n[secagg]\nenabled = false\n"
      << "[[hospital]]\nname = \"cologne\"\n";
  const auto issue = [&](const std::string& role, const std::string& name) {
    const std::string more = role == "hospital" ? "" : " --dns localhost";
    EXPECT_EQ(
        run("provision request --federation study --role " + role + " --name " + name + more + " .")
            .exit_code,
        0);
    EXPECT_EQ(run("provision sign --authority ca " + name + ".csr").exit_code, 0);
  };
  const Outcome hospital =
      succeeded(run("init --role hospital --name cologne --aggregator [::1]:8443 --notes" +
                    word("Köln 1.csv") + " --server products.example.org"));
  EXPECT_THAT(hospital.out, HasSubstr("--role hospital --name cologne ."));
  EXPECT_THAT(read("site.toml"), HasSubstr("host = \"::1\"\nport = 8443\n"));
  EXPECT_THAT(read("site.toml"), HasSubstr("host = \"products.example.org\"\nport = 443\n"));
  ASSERT_EQ(run("init --role aggregator --name sums").exit_code, 0);
  ASSERT_EQ(run("init --role server --name products --model" + word(model())).exit_code, 0);
  issue("hospital", "cologne");
  issue("aggregator", "sums");
  issue("server", "products");
  std::filesystem::create_directory(folder() / "hospitals");
  for (const char* file : {"authority.crt", "revoked.crl"}) {
    std::filesystem::copy_file(folder() / "ca" / file, folder() / file);
  }
  std::filesystem::copy_file(folder() / "cologne.crt", folder() / "hospitals/cologne.crt");
  for (const char* file : {"site.toml", "aggregator.toml", "server.toml"}) {
    const Outcome checked = run(std::string{"preflight --offline "} + file +
                                (file[0] == 's' && file[1] == 'i' ? "" : " --set listen.port=0"));
    EXPECT_EQ(checked.exit_code, 0) << file << '\n' << checked.out << checked.err;
  }
  EXPECT_EQ(run("init --role server --name products").exit_code, 2) << "it is there already";
}

TEST_F(InitProgramTest, PlansAStepThatIsTooLargeToMeasureWhole) {
  std::filesystem::copy_file(folder() / "Köln 1.csv", folder() / "Bonn.csv");
  const Outcome written =
      succeeded(run("init --epsilon 8 --patients 3000 -o a.toml --model" + word(model()) +
                    " --hospital bonn köln --notes Bonn.csv" + word("Köln 1.csv")));
  EXPECT_THAT(written.out, HasSubstr("hippocrypt simulate a.toml"));
  EXPECT_THAT(read("a.toml"), HasSubstr("enabled = false"));
  const Outcome plan = succeeded(run("plan a.toml --verbose"));
  EXPECT_THAT(plan.out, HasSubstr("measured: "));
}

TEST_F(InitProgramTest, AsksForWhatIsMissing) {
  std::ofstream{folder() / "answers"} << "no/model\n" << model() << "\r\nKöln 1.csv\n\n8\n100\n";
  const Outcome written = succeeded(run("init --hospital köln < answers"));
  EXPECT_TRUE(contains_all(written.err, {"no/model", "Notes of a hospital"}));
  EXPECT_THAT(read("study.toml"), HasSubstr("patients = 100 "));
  expect_failure(run("init < answers"), 2, {"study.toml exists already"});
}

TEST_F(InitProgramTest, AsksForFieldsThatTheirNamesDoNotTell) {
  std::ofstream notes{folder() / "Briefe.csv"};
  notes << "Nr;Anamnese\n";
  for (int i = 0; i < 60; ++i) notes << i << ";Patient " << i << " war zwei Tage hier.\n";
  notes.close();
  std::ofstream{folder() / "answers"} << "nothing.csv\nBriefe.csv\nAnamnese\nNr\n\n8\n100\n";
  const Outcome written =
      succeeded(run("init --practice -o a.toml --model" + word(model()) + " < answers"));
  EXPECT_THAT(written.err, HasSubstr("nothing.csv"));
  EXPECT_THAT(read("a.toml"),
              HasSubstr("notes = {path = \"Briefe.csv\", text = \"Anamnese\", patient = \"Nr\"}"));
  succeeded(run("plan a.toml --no-calibration"));
  expect_failure(
      run("init -o b.toml --notes Briefe.csv --text Anamnese --epsilon 8 --patients 100 --model" +
          word(model())),
      2, {"--patient NAME"});
}

TEST_F(InitProgramTest, AWrongAnswerLeavesNoFile) {
  const Outcome outcome = run("init --epsilon eight --patients 100 -o a.toml --model" +
                              word(model()) + " --notes" + word("Köln 1.csv"));
  EXPECT_EQ(outcome.exit_code, 2);
  EXPECT_FALSE(std::filesystem::exists(folder() / "a.toml"));
  expect_failure(run("init --epsilon 8 < /dev/null"), 2, {"give --model"});
}

}  // namespace
}  // namespace hippocrypt::cli
