// Who is held out where the file does not say so.

#include <set>

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

class HeldoutTest : public NoteFiles {
 protected:
  /// The held-out patients of a table of `ids`.
  std::set<std::string> heldout(const std::vector<std::string>& ids) const {
    std::string table = "mrn,text\n";
    for (const std::string& id : ids) table += id + ",a\n" + id + ",b\n";
    std::set<std::string> out;
    const auto file = read(table);
    if (!file) return {file.error().detail};
    EXPECT_FALSE(file->report.has_split);
    for (const Patient& patient : file->patients(Split::heldout)) {
      EXPECT_EQ(patient.notes.size(), 2U);
      out.insert(patient.patient_id);
    }
    return out;
  }
};

std::vector<std::string> numbers(int from, int to) {
  std::vector<std::string> out;
  for (int i = from; i < to; ++i) out.push_back(std::to_string(i));
  return out;
}

TEST_F(HeldoutTest, AboutOnePatientInTenAndTheSameInALaterExport) {
  const auto earlier = heldout(numbers(0, 1000));
  EXPECT_GT(earlier.size(), 70U);
  EXPECT_LT(earlier.size(), 130U);
  const auto later = heldout(numbers(0, 2000));
  EXPECT_TRUE(std::includes(later.begin(), later.end(), earlier.begin(), earlier.end()));
  // Another constant in the program would change these, and train on patients of old evaluations.
  EXPECT_EQ(heldout(numbers(0, 40)),
            (std::set<std::string>{"13", "15", "20", "26", "27", "35", "9"}));
}

TEST_F(HeldoutTest, FewPatientsAreOnBothSides) {
  for (int first = 0; first < 50; ++first) {
    EXPECT_EQ(heldout(numbers(first, first + 2)).size(), 1U);
  }
  EXPECT_EQ(heldout({"1"}).size(), 0U);
}

TEST_F(HeldoutTest, TheFilesOwnSplitCounts) {
  const auto file =
      notes_of("mrn,split,text\n1,train,a\n2,Held-out,b\n3,validation,c\n4,TRAIN,d\n1,,e\n");
  EXPECT_TRUE(file.report.has_split);
  EXPECT_EQ(file.report.train_patients, 2U);
  EXPECT_EQ(file.report.heldout_patients, 2U);
  EXPECT_EQ(file.notes[4].split, Split::train);
}

TEST_F(HeldoutTest, WithoutPatientsEachTextStandsForOne) {
  const auto file = notes_of("text\nsame\nother\nsame\n");
  EXPECT_FALSE(file.report.has_patients);
  EXPECT_EQ(file.notes[0].patient_id, file.notes[2].patient_id);
  EXPECT_NE(file.notes[0].patient_id, file.notes[1].patient_id);
  EXPECT_EQ(file.report.train_patients + file.report.heldout_patients, 2U);
}

TEST_F(HeldoutTest, DevOrTestMayBeChosen) {
  const std::string bytes = "mrn,split,text\n1,train,a\n2,devel,b\n3,Validation,c\n4,test,d\n";
  const auto both = notes_of(bytes);
  EXPECT_EQ(both.report.heldout_patients, 3U);
  EXPECT_THAT(describe(both.report),
              ::testing::Contains("notes in the published splits: train 1, dev 2, test 1"));
  EXPECT_THAT(texts(bytes, {.heldout = "dev"}), ::testing::ElementsAre("1: a", "2: b", "3: c"));
  EXPECT_THAT(texts(bytes, {.heldout = "test"}), ::testing::ElementsAre("1: a", "4: d"));
  EXPECT_EQ(notes_of(bytes, {.heldout = "test"}).report.count_of("other_split"), 2U);
  expect_error("mrn,text\n1,a\n", Errc::invalid_config, "no dev split", {.heldout = "dev"});
}

TEST_F(HeldoutTest, WithoutPatientsEqualTextsStayInTheirSplits) {
  const auto file = notes_of("split,text\ntest,same\ntrain,same\ntrain,same\ntrain,other\n");
  ASSERT_EQ(file.notes.size(), 4U);
  EXPECT_EQ(file.notes[0].split, Split::heldout);
  EXPECT_EQ(file.notes[1].split, Split::train);
  EXPECT_EQ(file.report.count_of("heldout_texts_in_train"), 1U);
  EXPECT_EQ(file.report.count_of("equal_texts"), 1U);
}

}  // namespace
}  // namespace hippocrypt::notes
