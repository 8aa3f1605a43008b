// Notes that a table has in several rows.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <random>

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;

class NoteRowsTest : public NoteFiles {
 protected:
  const std::string header = "PAT_ID,NOTE_ID,LINE,NOTE_TEXT\n";

  std::string joined(const std::vector<std::string>& rows) const {
    std::string table = header;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      table += fmt::format("Z1,9,{},\"{}\"\n", i + 1, rows[i]);
    }
    return notes_of(table).notes.at(0).text;
  }
};

TEST_F(NoteRowsTest, JoinsInterleavedRowsByTheirNumbers) {
  const auto file = notes_of(header +
                             "Z1,9,10,\" ten \"\nZ2,8,1,\" Well. \"\nZ1,9,2,\" two\"\n"
                             "Z1,9,1.0,one\nZ1,9,2,\" two\"\n");
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_EQ(file.notes[0].text, "one two ten");
  EXPECT_EQ(file.notes[1].text, "Well.");
  EXPECT_EQ(file.report.fields.line, "LINE");
  EXPECT_EQ(file.report.repeated, 1U);
  EXPECT_EQ(file.report.count_of("joined_notes"), 1U);
  EXPECT_EQ(file.report.count_of("line_gaps"), 1U);
}

TEST_F(NoteRowsTest, PutsBackWhatStoodBetweenTwoRows) {
  EXPECT_EQ(joined({"pain and ", "fever"}), "pain and fever");
  EXPECT_EQ(joined({"pain and", "fever", "."}), "pain and fever.");
  EXPECT_EQ(joined({"ALLERGIES:", "None", "NULL", "Plan"}), "ALLERGIES:\nNone\n\nPlan");
  const std::string full = std::string(1946, 'x') + " Add";
  EXPECT_EQ(joined({full, "itional"}), full + "itional");
  EXPECT_EQ(joined({full.substr(9), "Salt"}), full.substr(9) + " Salt");
}

TEST_F(NoteRowsTest, ConvertsMarkupAfterJoining) {
  EXPECT_EQ(joined({"{\\rt", "f1\\ansi Mrs M\\'f", "cller\\par", "Well.}"}),
            "Mrs M\xC3\xBCller\nWell.");
}

TEST_F(NoteRowsTest, RefusesRowsThatDoNotFit) {
  expect_error(header + "Z1,9,1,a\nZ1,9,1,b\n", Errc::malformed,
               ":3: this row and the one in line 2 belong to one note, but have one line number");
  expect_error(header + "Z1,9,1,a\nZ1,9,x,b\n", Errc::malformed, "no whole number");
  for (const std::string patient : {"Z2", ""}) {
    expect_error(header + "Z1,9,1,a\n" + patient + ",9,2,b\n", Errc::mismatch,
                 ":3: the row continues the note in line 2, but does not name the same patient");
  }
  expect_error("mrn,note_id,line,split,text\n1,9,1,train,a\n1,9,2,test,b\n", Errc::mismatch,
               "different splits");
  const std::string half(max_note_line_bytes / 2 + 1, 'a');
  expect_error(header + "Z1,9,1," + half + "\nZ1,9,2," + half, Errc::limit_exceeded,
               "the rows of this note have more than 4 MiB");
}

TEST_F(NoteRowsTest, PatientsMayNumberTheirNotesAlike) {
  EXPECT_THAT(texts(header + "Z1,1,1,a\nZ2,1,1,c\nZ1,1,2,b\nZ2,1,2,d\n"),
              ElementsAre("Z1: a b", "Z2: c d"));
}

TEST_F(NoteRowsTest, NamesTheSettingsWhereTheFieldsAreUnknown) {
  const std::string bytes = "mrn,note_id,pos,text\n1,9,2,b\n1,9,1,a\n";
  expect_error(bytes, Errc::malformed, "--line NAME");
  EXPECT_THAT(texts(bytes, {.line = "pos"}), ElementsAre("1: a b"));
  expect_error("mrn,pos,text\n1,1,a\n", Errc::invalid_config, "--note NAME", {.line = "pos"});
  EXPECT_THAT(texts("mrn,ORDER_PROC_ID,LINE,text\n1,5,1,a\n1,5,2,b\n"), ElementsAre("1: a b"));
  EXPECT_THAT(texts("{\"mrn\":1,\"note_id\":9,\"seq\":1,\"text\":\"b\"}\n"
                    "{\"mrn\":1,\"note_id\":9,\"seq\":0,\"text\":\"a\"}\n"),
              ElementsAre("1: a b"));
}

TEST_F(NoteRowsTest, OtherTablesAreReadAsBefore) {
  EXPECT_THAT(texts("mrn,line,text\n1,1,a\n1,2,b\n"), ElementsAre("1: a", "1: b"));
  EXPECT_THAT(texts("mrn,order_id,text\n1,5,a\n1,5,b\n"), ElementsAre("1: a", "1: b"));
  EXPECT_THAT(texts(header + "1,8,PICC,a\n1,9,4,b\n1,,1,c\n1,,2,d\n"),
              ElementsAre("1: a", "1: b", "1: c", "1: d"));
}

TEST_F(NoteRowsTest, ShuffledPiecesOfOneWidthGiveTheNotesBack) {
  std::mt19937 random{44};
  for (const std::size_t width : {37U, 255U, 1950U}) {
    std::map<std::string, std::string> written, found;
    std::vector<std::string> rows;
    for (int note = 0; note < 20; ++note) {
      std::string text = "A";
      for (std::size_t n = 2 * width + random() % (10 * width); n > 0; --n) {
        text.push_back("abC ,.\n7"[random() % 8]);
      }
      text += "z";
      for (std::size_t at = 0; at < text.size(); at += width) {
        rows.push_back(fmt::format("Z{},{},{},\"{}\"\n", note % 7, note, at / width + 1,
                                   text.substr(at, width)));
      }
      written[std::to_string(note)] = text;
    }
    std::shuffle(rows.begin(), rows.end(), random);
    std::string table = header;
    for (const std::string& row : rows) table += row;
    for (const Note& note : notes_of(table).notes) found[note.note_id] = note.text;
    EXPECT_EQ(found, written) << width;
  }
}

}  // namespace
}  // namespace hippocrypt::notes
