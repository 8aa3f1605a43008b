// Tables as spreadsheets and databases export them.

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class TableTest : public NoteFiles {};

TEST_F(TableTest, ReadsQuotedCellsWithSeparatorsQuotesAndLineBreaks) {
  const auto file = notes_of(
      "\xEF\xBB\xBFSUBJECT_ID,WARD,TEXT\r\n"
      "10,B2,\"Seen, as planned.\r\nSays \"\"better\"\".\"\r\n"
      "\r\n"
      "11,B2,No quotes 5'10\" here\r\n");
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_EQ(file.notes[0].patient_id, "10");
  EXPECT_EQ(file.notes[0].text, "Seen, as planned.\nSays \"better\".");
  EXPECT_EQ(file.notes[1].text, "No quotes 5'10\" here");
  EXPECT_EQ(file.report.format, NoteFormat::table);
  EXPECT_EQ(file.report.blank_lines, 1U);
  EXPECT_THAT(file.report.ignored, ElementsAre("WARD"));
}

TEST_F(TableTest, FindsTheSeparator) {
  for (const std::string separator : {",", ";", "\t", "|"}) {
    EXPECT_THAT(texts("mrn" + separator + "ward" + separator + "report\n1" + separator + "x" +
                      separator + "Well.\n"),
                ElementsAre("1: Well."));
  }
  EXPECT_THAT(texts("mrn;report\n1;Well, and 1,80 m\n"), ElementsAre("1: Well, and 1,80 m"));
  // One column: whatever the row holds is the text.
  const auto single = notes_of("text\nWell, again; and home\n");
  EXPECT_EQ(single.notes[0].text, "Well, again; and home");
}

TEST_F(TableTest, PassesOverTitlesAboveTheHeader) {
  const std::string rows = "Patient ID;Ward;Note Text\n7;B2;Well.\n";
  for (const std::string title :
       {"Report\n\n", "sep=;\n", "Export of 3 March;;\n", "Notes, all wards;\n;;\n"}) {
    EXPECT_THAT(texts(title + rows), ElementsAre("7: Well.")) << title;
  }
}

TEST_F(TableTest, AWordInANoteIsNoHeader) {
  EXPECT_THAT(texts("mrn,report\n1,text\nnote,2\n"), ElementsAre("1: text", "note: 2"));
}

TEST_F(TableTest, EndsRowsAsOldMacProgramsDo) {
  EXPECT_THAT(texts("mrn,text\r1,\"a\nb\"\r2,c\r"), ElementsAre("1: a\nb", "2: c"));
}

TEST_F(TableTest, NumbersAreTheSameIdHoweverTheyAreWritten) {
  const auto file =
      notes_of("mrn,text\n1,a\n1.0,b\n\" 1 \",c\n1e5,d\n100000,e\n1E+05,f\n007,g\n1.5,h\n");
  std::vector<std::string> ids;
  for (const Note& note : file.notes) ids.push_back(note.patient_id);
  EXPECT_THAT(ids, ElementsAre("1", "1", "1", "100000", "100000", "100000", "007", "1.5"));
  EXPECT_EQ(file.report.rounded_ids, 0U);
}

TEST_F(TableTest, CountsIdsThatASpreadsheetHasRounded) {
  const auto file = notes_of("mrn;text\n1,23457E+11;a\n1,23457E+11;b\n12;c\n");
  EXPECT_EQ(file.report.rounded_ids, 2U);
  EXPECT_EQ(file.notes[0].patient_id, "123457000000");
}

TEST_F(TableTest, RowsWithoutATextAreLeftOutAndCounted) {
  const auto file = notes_of("mrn,text\n1,a\n2,\n3\n,b\nTotal: 4\n");
  EXPECT_EQ(file.notes.size(), 1U);
  EXPECT_EQ(file.report.without_text, 3U);
  EXPECT_EQ(file.report.without_patient, 1U);
}

TEST_F(TableTest, TextsThatFallApartAreNotMisread) {
  expect_error("mrn,text\n1,Well.\n2,Well, and home.\n", Errc::malformed,
               ":3: the row has 3 cells, but the header in line 1 names 2 columns; put texts that "
               "hold ',' in quotes");
  expect_error("mrn,text\n1,Well.\n2,\"No end\n3,c\n", Errc::malformed, ":3: a quote opens");
  std::string lines;
  while (lines.size() <= max_note_line_bytes) lines += std::string(5000, 'a') + '\n';
  expect_error("mrn,text\n1,\"" + lines, Errc::limit_exceeded, ":2: a quote opens");
  expect_error("mrn,text\n" + std::string(5000, ','), Errc::limit_exceeded, ":2: the row has 5001");
}

TEST_F(TableTest, SeparatorsInNotesDoNotHideAnUnknownHeader) {
  for (const char* table :
       {"Wer;Xyz\n1;Cough, fever, and a rash since Monday\n", "Wer\tXyz\n1\tcough, fever, rash\n",
        "Wer,Xyz\n1,cough; fever; rash\n"}) {
    expect_error(table, Errc::malformed, "the fields are Wer, Xyz;");
  }
  expect_error("Name:\tHarold Pinkney\nHe is well, again, today.\n", Errc::malformed,
               "single texts belong into a folder");
}

TEST_F(TableTest, AnUnknownTableIsToldItsColumnsAndALetterIsNotQuoted) {
  expect_error("id,befund\n1,Gut.\n", Errc::malformed,
               ":1: no field is known to hold the text; the fields are id, befund; name the field");
  const auto letter = read("Mr. Harold Pinkney, 56, was seen.\nHe is well, again, today.\n");
  ASSERT_FALSE(letter.has_value());
  EXPECT_THAT(letter.error().detail, HasSubstr("single texts belong into a folder"));
  EXPECT_THAT(letter.error().detail, ::testing::Not(HasSubstr("Pinkney")));
  const auto json = read("#export\n{\"name\":\"Pinkney\",\"finding\":\"gout\"}\n");
  ASSERT_FALSE(json.has_value());
  EXPECT_THAT(json.error().detail, ::testing::Not(HasSubstr("Pinkney")));
}

}  // namespace
}  // namespace hippocrypt::notes
