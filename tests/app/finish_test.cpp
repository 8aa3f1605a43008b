// `finish` gives a killed `train` the very model that the run would have written, from the run's
// folder alone.

#include "app/training/finish_run.hpp"
#include "federation/common/run_record.hpp"
#include "federation/report/attendance.hpp"
#include "tests/app/study_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::app {
namespace {

class FinishTest : public StudyTest {
 protected:
  void write_notes() const {
    std::string rows = "patient_id,input,answer\n";
    for (int patient = 0; patient < 24; ++patient) {
      const char* part = patient % 2 == 0 ? "eye" : "knee";
      rows += fmt::format("p{0},Bed {0}. A sore {1}.,{1}\n", patient, part);
    }
    write("notes.csv", rows);
  }

  /// Trains to the end, and keeps what a kill after the last step's journalling would leave,
  /// without the notes and without any copy of the configuration.
  void train_and_kill(const std::string& model, const std::string& sections, std::uint32_t rounds,
                      std::uint32_t checkpoint_every = 4) {
    write_notes();
    write("killed.toml",
          fmt::format("[run]\nname = 'run'\nrounds = {}\nsteps_per_round = 1\n"
                      "[model]\npath = '{}'\n[training]\ncheckpoint_every = {}\n{}\n"
                      "[privacy]\nsampling_rate = 0.5\npatients = 24\nnoise_multiplier = 0.3\n"
                      "budget = inf\nledger = 'run'\n[encryption]\noracle = 'plain-int8'\n",
                      rounds, model, checkpoint_every, sections));
    options_.on_event = [this, rounds](const Event& event) {
      const auto* step = std::get_if<events::Step>(&event);
      if (step == nullptr || step->round < rounds) return;
      std::filesystem::copy(options_.runs, killed_.parent_path(),
                            std::filesystem::copy_options::recursive);
    };
    succeeded(train(succeeded(Config::load(folder() / "killed.toml")), options_));
    for (const auto& file : {folder() / "notes.csv", folder() / "killed.toml",
                             killed_ / "settings.json", killed_ / "invocation.json"})
      EXPECT_TRUE(std::filesystem::remove(file)) << file;
  }

  void train_head(std::uint32_t head_rounds) {
    train_and_kill(
        in_source("data/encoder"),
        fmt::format("{}[head]\nlayer = 1\nrounds = {}\nlearning_rate = 1\n", labels_, head_rounds),
        6);
  }

  void expect_same_model(const std::string& base_model = {}) const {
    const Status finished = finish_run(killed_, base_model, {});
    ASSERT_TRUE(finished) << finished.error().detail;
    EXPECT_TRUE(read_bytes(killed_ / "adapter/adapter_model.safetensors") ==
                read_bytes(options_.runs / "run/adapter/adapter_model.safetensors"));
    const auto record = succeeded(federation::load_run_record(killed_));
    EXPECT_EQ(record.rounds, record.rounds_planned);
    const auto metrics = succeeded(federation::metrics::read_metrics(killed_ / "metrics.jsonl"));
    EXPECT_EQ(attendance_in(metrics).of("anna").counted.size(), record.rounds);
  }

  const std::filesystem::path killed_ = folder() / "killed/run";
  const std::string labels_ =
      "[[hospital]]\nname = 'anna'\nnotes = {path = 'notes.csv', text = 'input', label = "
      "'answer'}\n"
      "[task]\ntype = 'classification'\nlabels = ['eye', 'knee']\n";
  const std::string answers_ =
      "max_note_tokens = 48\n[[hospital]]\nname = 'anna'\nnotes = 'notes.csv'\n"
      "[task]\ntype = 'generation'\nformat = 'plain'\nmax_answer_tokens = 6\n"
      "[adapter]\nrank = 2\nsentence_selector = true\n";
};

TEST_F(FinishTest, ReplaysLoraAndItsSelectorAndCanBeRepeatedAfterAKill) {
  train_and_kill(in_source("data/model"), answers_, 6);
  const std::string stopped = read("killed/run/run.json");
  expect_same_model();
  write("killed/run/run.json", stopped);
  expect_same_model();
  ASSERT_TRUE(std::filesystem::remove(killed_ / "adapter/README.md"));
  expect_same_model();
  EXPECT_THAT(finish_run(killed_, {}, {}).error().detail, HasSubstr("has already finished"));
}

TEST_F(FinishTest, ReplaysAllPhasesOfAnOutputAdapter) {
  train_and_kill(in_source("data/model"),
                 answers_ + "[head]\noutput_tokens = 8\nrounds = 8\nlearning_rate = 0.1\n", 8, 50);
  expect_same_model();
}

TEST_F(FinishTest, ReplaysAHeadAndThenLora) {
  train_head(5);
  expect_same_model();
}

TEST_F(FinishTest, ComputesAWhiteningThatWasNotKept) {
  train_head(6);
  ASSERT_TRUE(std::filesystem::remove(killed_ / "checkpoints/whitening.state"));
  expect_same_model();
}

TEST_F(FinishTest, ReplaysTheSelectionOfWords) {
  train_and_kill(in_source("data/encoder"),
                 labels_ + "matching = 2\nselected_words = true\n" +
                     "[head]\nlayer = 1\nrounds = 20\nlearning_rate = 1\n",
                 20, 11);
  expect_same_model();
}

TEST_F(FinishTest, NeedsTheBaseModelsConfigurationButNotItsWeights) {
  std::filesystem::copy(in_source("data/encoder"), folder() / "base");
  train_and_kill("base", labels_ + "[head]\nlayer = 1\nrounds = 6\nlearning_rate = 1\n", 6);
  std::filesystem::rename(folder() / "base", folder() / "moved");
  EXPECT_THAT(finish_run(killed_, {}, {}).error().detail, HasSubstr("--model"));
  ASSERT_TRUE(std::filesystem::remove(folder() / "moved/model.safetensors"));
  expect_same_model((folder() / "moved").string());
}

TEST_F(FinishTest, RefusesToLoseTheStepsOfADamagedJournal) {
  train_and_kill(in_source("data/model"), answers_, 6);
  const std::string journal = "killed/run/checkpoints/steps.journal";
  write(journal, read(journal).substr(1));
  EXPECT_THAT(finish_run(killed_, {}, {}).error().detail, HasSubstr("to finish without them"));
  ASSERT_TRUE(std::filesystem::remove(folder() / journal));
  ASSERT_TRUE(finish_run(killed_, {}, {}));
  EXPECT_EQ(succeeded(federation::load_run_record(killed_)).rounds, 4U);
}

}  // namespace
}  // namespace hippocrypt::app
