#include "federation/client/data/participants.hpp"

#include <gmock/gmock.h>

#include <set>
#include "base/notice_texts.hpp"

namespace hippocrypt::federation {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

notes::NoteFile file_of(int patients) {
  notes::NoteFile file;
  for (int i = 0; i < patients; ++i) {
    for (const char* part : {"a", "b"}) {
      notes::Note note;
      note.patient_id = "p" + std::to_string(i);
      note.note_id = part;
      note.split = i % 5 == 0 ? notes::Split::heldout : notes::Split::train;
      file.notes.push_back(note);
    }
  }
  return file;
}

std::set<std::string> training_patients(const notes::NoteFile& file) {
  std::set<std::string> ids;
  for (const auto& patient : file.patients(notes::Split::train)) ids.insert(patient.patient_id);
  return ids;
}

TEST(ParticipantsTest, NoMoreThanTheNumberTakePart) {
  auto file = file_of(50);  // 40 to train on
  EXPECT_EQ(keep_patients(file, 40), 0U);
  EXPECT_EQ(keep_patients(file, 30), 10U);
  EXPECT_EQ(training_patients(file).size(), 30U);
  EXPECT_EQ(file.patients(notes::Split::heldout).size(), 10U);
  EXPECT_EQ(file.notes.size(), 80U) << "both notes of whoever stays";
}

TEST(ParticipantsTest, ALaterExportKeepsThem) {
  auto file = file_of(50);
  auto later = file_of(50);
  std::reverse(later.notes.begin(), later.notes.end());
  keep_patients(file, 30);
  keep_patients(later, 30);
  EXPECT_EQ(training_patients(file), training_patients(later));
}

TEST(ParticipantsTest, WarnsOfLotsThatDoNotFit) {
  FederationConfig config;
  config.privacy.sampling_rate = 0.02;
  config.privacy.expected_lot = 12;
  EXPECT_THAT(texts_of(training_warnings(config, {}, 600, 512)), IsEmpty());
  EXPECT_THAT(texts_of(training_warnings(config, {}, 34, 512)),
              ElementsAre(HasSubstr("batches of 0.68 patients on average")));
  config.privacy.expected_lot = 60;
  EXPECT_THAT(texts_of(training_warnings(config, {}, 600, 512)), IsEmpty())
      << "a run that charges an account gets no advice to fit the setting to its patients";
  config.privacy.ledger = LedgerPlace::run;
  EXPECT_THAT(texts_of(training_warnings(config, {}, 600, 512)),
              ElementsAre(HasSubstr("privacy.expected_lot (the expected batch size) is 60")));
}

TEST(ParticipantsTest, WarnsOfADeltaThatGivesPatientsAway) {
  FederationConfig config;
  config.privacy.sampling_rate = 0.5;
  config.privacy.expected_lot = 17;
  config.privacy.delta = 0.1;
  EXPECT_THAT(texts_of(training_warnings(config, {}, 34, 512)),
              ElementsAre(testing::AllOf(HasSubstr("delta 0.1 is so large"),
                                         testing::Not(HasSubstr("34")))));
}

TEST(ParticipantsTest, WarnsOfTextThatIsCutOff) {
  FederationConfig config;
  config.privacy.expected_lot = 5;
  DataReport report;
  report.tokens = 1000;
  report.lost_tokens = 900;
  report.longest_note = 2310;
  EXPECT_THAT(texts_of(training_warnings(config, report, 100, 4096)),
              ElementsAre(testing::Not(HasSubstr("2310"))));
  config.privacy.ledger = LedgerPlace::run;
  EXPECT_THAT(texts_of(training_warnings(config, report, 100, 4096)),
              ElementsAre(testing::AllOf(HasSubstr("90 %"), HasSubstr("training.max_note_tokens"),
                                         HasSubstr("2310"))));
  EXPECT_THAT(texts_of(training_warnings(config, report, 100, 64)),
              ElementsAre(HasSubstr("the model reads only 64 tokens")));
}

}  // namespace
}  // namespace hippocrypt::federation
