#include "task/notes/note_stream.hpp"

#include <fmt/format.h>

#include <atomic>
#include <span>
#include <string>
#include <vector>

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

class NoteStreamTest : public NoteFiles {
 protected:
  static std::string rows(const std::string& header, fmt::format_string<int, int, int> row) {
    std::string text = header;
    for (int i = 0; i < 1000; ++i) text += fmt::format(row, i % 37, int{i}, i % 90);
    return text;
  }

  NoteStream open(const std::filesystem::path& input) const {
    return value_of(NoteStream::open(input, options_, stop_, 2000));
  }

  void expect_same_notes(const std::filesystem::path& input) const {
    const NoteStream stream = open(input);
    EXPECT_FALSE(stream.holds_all());
    std::vector<Note> streamed;
    const Status read = stream.for_each_batch([&streamed](std::span<const Note> batch) {
      EXPECT_LT(batch.size(), 500U);
      streamed.insert(streamed.end(), batch.begin(), batch.end());
      return Status{};
    });
    ASSERT_TRUE(read.has_value());
    NoteFile whole = value_of(read_notes(input, options_));
    for (Note& note : whole.notes) note.split = Split::train;
    EXPECT_TRUE(streamed == whole.notes);
    EXPECT_EQ(stream.report().notes, whole.report.notes);
    EXPECT_EQ(stream.report().fields.patient, whole.report.fields.patient);
  }

 private:
  ReadOptions options_{.needs_patients = false, .is_verbatim = true};
  std::atomic<bool> stop_{false};
};

TEST_F(NoteStreamTest, BatchesGiveTheNotesAndTheReportOfTheWholeInput) {
  write("notes", rows("patient_id,note_id,text\n", "p{},n{},\"Pain in bed {},\nsince Monday.\"\n"));
  expect_same_notes(path());
  write("notes", rows("", R"({{"patient_id": "p{}", "text": "Cough on day {} in bed {}."}})"
                          "\n"));
  expect_same_notes(path());
  for (int i = 0; i < 600; ++i)
    write(fmt::format("texts/{}.txt", i), fmt::format("The patient in bed {} has a cough.", i));
  expect_same_notes(folder() / "texts");
}

TEST_F(NoteStreamTest, AnInputThatChangesBetweenTwoReadingsIsAnError) {
  write("notes", rows("patient_id,note_id,text\n", "p{},n{},Pain in bed {} since Monday.\n"));
  const NoteStream stream = open(path());
  write("notes", rows("patient_id,note_id,text\n", "p{},n{},Rash in bed {} since Monday.\n"));
  const auto visit = [](std::span<const Note>) {
    ADD_FAILURE() << "a batch of the other input";
    return Status{};
  };
  EXPECT_FALSE(stream.for_each_batch(visit).has_value());
}

}  // namespace
}  // namespace hippocrypt::notes
