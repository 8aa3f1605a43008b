// Formats other than tables, and files that hold no notes.

#include <cstdint>

#include "tests/notes/note_files.hpp"
#include "tests/notes/packed_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class NoteFormatsTest : public NoteFiles {};

TEST_F(NoteFormatsTest, ReadsAJsonList) {
  const std::string pretty =
      "[\n {\n  \"mrn\": 1,\n  \"text\": \"a } \\\" ]\"\n },\n {\"mrn\": 2, \"text\": \"b\"}\n]\n";
  EXPECT_THAT(texts(pretty), ElementsAre("1: a } \" ]", "2: b"));
  EXPECT_THAT(texts("[{\"mrn\":1,\"text\":\"a\"},{\"mrn\":2,\"text\":\"b\"}]"),
              ElementsAre("1: a", "2: b"));
  EXPECT_THAT(texts("{\n\"mrn\": 1,\n\"text\": \"a\"\n}\n{\n\"mrn\": 2,\n\"text\": \"b\"\n}"),
              ElementsAre("1: a", "2: b"));
  expect_error("[\n{\"mrn\":1,\"text\":\"a\"},\n{\"mrn\":2,\"text\":7}]", Errc::malformed,
               ":3: field 'text' is a number");
  expect_error("[\n{\"text\":\"a\"},\n", Errc::malformed, "is the file complete?");
  expect_error("[\n{\"text\":\"a\"", Errc::malformed, ":2: not a JSON object: it has no end");
  expect_error("[[1]]", Errc::malformed, "a list of notes has only objects");
  expect_error("[{\"text\":\"" + std::string(max_note_line_bytes, 'a') + "\"}]",
               Errc::limit_exceeded, "the note is longer than");
}

TEST_F(NoteFormatsTest, AListInOneLineMayBeLongerThanALine) {
  std::string list = "[";
  for (int i = 0; i < 3; ++i)
    list += "{\"text\":\"" + std::string(max_note_line_bytes / 2, 'a') + "\"},";
  list.back() = ']';
  const auto file = notes_of(list);
  EXPECT_EQ(file.notes.size(), 3U);
}

TEST_F(NoteFormatsTest, ReadsAFolderOfTexts) {
  write("in/P2/visit/1.txt", "Second.\r\nLine.\r\n");
  write("in/P1/a.txt",
        "\xEF\xBB\xBF"
        "First.");
  write("in/P1/.hidden", "No note.");
  write("in/P1/scan.pdf", "%PDF-1.7");
  const auto file = value_of(read_notes(folder() / "in"));
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_EQ(file.notes[0].patient_id, "P1");
  EXPECT_EQ(file.notes[0].text, "First.");
  EXPECT_EQ(file.notes[1].patient_id, "P2");
  EXPECT_EQ(file.notes[1].note_id, "visit/1.txt");
  EXPECT_EQ(file.notes[1].text, "Second.\nLine.");
  EXPECT_THAT(file.report.ignored_files, ElementsAre("P1/scan.pdf"));
}

TEST_F(NoteFormatsTest, AFolderWithoutSubfoldersNamesNoPatients) {
  write("in/b.txt", "[Dictated] Second.");
  write("in/a.txt", "Text: first, of two");
  const auto file = value_of(read_notes(folder() / "in"));
  EXPECT_FALSE(file.report.has_patients);
  EXPECT_EQ(file.notes[0].note_id, "a.txt");
  EXPECT_EQ(file.notes[1].text, "[Dictated] Second.");
}

TEST_F(NoteFormatsTest, ANoteFileAmongTextsIsNotTakenForAText) {
  write("in/letter.txt", "Dear colleague.");
  for (const std::string text :
       {"mrn,text\n1,a\n2,b\n", "{\"text\":\"a\"}\n{\"text\":\"b\"}\n", "[{\"text\":\"a\"}]"}) {
    write("in/part", text);
    const auto file = read_notes(folder() / "in", {}, FileNames::shown);
    ASSERT_FALSE(file.has_value()) << text;
    EXPECT_THAT(file.error().detail, HasSubstr("in/part: holds many notes"));
  }
}

TEST_F(NoteFormatsTest, OtherFilesAreNamedWithTheWayOut) {
  const std::pair<std::string, std::string> cases[] = {
      {zip_of({{"[Content_Types].xml", "x"}, {"word/document.xml", "x"}}),
       "a Word document; save it as plain text"},
      {zip_of({{"mimetype", "x"}, {"META-INF/manifest.xml", "x"}}), "an OpenDocument file"},
      {zip_of({{"xl/workbook.bin", "x"}}), "save it as .xlsx or CSV"},
      {"\xD0\xCF\x11\xE0", "an old Excel or Word document, or one with a password"},
      {"%PDF-1.4\n", "a PDF; turn it into text"},
      {compressed_with("gzip", "%PDF-1.4\n"), "a PDF; turn it into text"},
      {"PAR1", "python3 -m hippocrypt.parquet"},
      {"7z\xBC\xAF", "a 7-Zip archive; unpack it"},
      {"\x89PNG\r\n", "a picture"},
      {"<?xml version=\"1.0\"?><notes/>", "an XML file, but no C-CDA document"},
      {"<notes xmlns=\"urn:x\"/>", "an XML file, but no C-CDA document"},
      {"{\\rtf1 Text}", "a single rich text document"},
      {"\n <!DOCTYPE html><html>", "a web page"},
      {"version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 9\n", "git lfs pull"},
  };
  for (const auto& [bytes, what] : cases) expect_error(bytes, Errc::unsupported, what);
}

}  // namespace
}  // namespace hippocrypt::notes
