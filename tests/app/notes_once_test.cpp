// Every command opens an export once, whatever it does with the notes.

#include "app/compare/experiment_runs.hpp"
#include "hippocrypt/plan.hpp"
#include "tests/app/study_fixture.hpp"
#include "tests/support/open_counter.hpp"

namespace hippocrypt::app {
namespace {

class NotesOnceTest : public StudyTest {
 protected:
  /// The account, the cap and the evaluation each need the notes for a check or a forecast.
  void expect_single_opens(Words settings) {
    settings.insert(settings.end(), {"privacy.ledger=dataset",
                                     "privacy.ledger_home=" + (folder() / "home").string(),
                                     "privacy.patients=6", "evaluation.epsilon=1"});
    const Config config = study(1, settings);
    const test_support::OpenCounter opens{export_};
    succeeded(hippocrypt::simulate(config, options_));
    EXPECT_EQ(opens.take(), 1) << "simulate";
    succeeded(train(config, options_));
    EXPECT_EQ(opens.take(), 1) << "train";
    succeeded(plan(config));
    EXPECT_EQ(opens.take(), 1) << "plan";
  }

  std::filesystem::path export_ = tiny_.config.hospitals[0].notes;
};

TEST_F(NotesOnceTest, WithoutATask) { expect_single_opens({}); }

TEST_F(NotesOnceTest, WithATaskAndItsVerdict) {
  std::string table = "patient_id,split,label,text\n";
  for (int i = 0; i < 12; ++i) {
    table += fmt::format("p{0},{1},{2},Day {0}.\n", i, i < 4 ? "heldout" : "train",
                         i % 2 == 0 ? "a" : "b");
  }
  write("labels.csv", table);
  export_ = folder() / "labels.csv";
  expect_single_opens({"hospital.cardiology.notes=" + export_.string(), "task.type=classification",
                       "task.labels=['a','b']", "training.max_note_tokens=96",
                       "training.max_patient_tokens=96"});
  EXPECT_EQ(all_of<events::MetricValue>(heard_).size(), 4U)
      << "both verdicts have measured the task";
}

TEST_F(NotesOnceTest, AGroupSharesOneReading) {
  const Config config = study(0);
  write("study.toml",
        read("study.toml") +
            fmt::format("[[group]]\nname = 'ward'\ncount = 2\nnotes = ['{}']\n", export_.string()));
  const test_support::OpenCounter opens{export_};
  succeeded(hippocrypt::simulate(config, options_));
  EXPECT_EQ(opens.take(), 1);
}

TEST_F(NotesOnceTest, OnlyHeldOutTextsStayAndARestartGetsAllAgain) {
  federation::RunNotes notes{tiny_.config};
  const auto first = succeeded(notes.take(0));
  const auto& kept = succeeded(notes.of(0))->file.notes;
  EXPECT_LT(kept.size(), first.file.notes.size());
  EXPECT_EQ(kept, succeeded(federation::heldout_notes(first.file, false)));
  EXPECT_EQ(succeeded(notes.take(0)).file.notes, first.file.notes);
}

TEST_F(NotesOnceTest, TheRunsOfAComparisonShareAReadingButNotItsTolerance) {
  const auto read_export = compare::caching_reader();
  const test_support::OpenCounter opens{export_};
  succeeded(read_export(export_, {.needs_patients = false}));
  succeeded(read_export(export_, {}));
  EXPECT_EQ(opens.take(), 1);
  write("doubtful.csv", "mrn,text\n1,a\nWard B\n2,b\n");
  EXPECT_TRUE(read_export(folder() / "doubtful.csv", {.needs_patients = false}));
  EXPECT_FALSE(read_export(folder() / "doubtful.csv", {}));
}

}  // namespace
}  // namespace hippocrypt::app
