// Texts to measure a model on come through the same readers as notes to train on.

#include "tests/notes/note_files.hpp"
#include "tests/notes/packed_files.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::notes {
namespace {

class ReadTextsTest : public NoteFiles {
 protected:
  using Texts = std::vector<std::string>;

  Result<Texts> texts_in(const std::string& name, const std::string& bytes) const {
    write(name, bytes);
    return read_texts(folder() / name);
  }
};

TEST_F(ReadTextsTest, ATextFileIsOneDocument) {
  for (const std::string text :
       {"first, note\n\nsecond line\n", "[Addendum] a", "<?xml version=\"1.0\"?><note>a</note>"}) {
    EXPECT_EQ(value_of(texts_in("a.txt", text)), Texts{text});
    EXPECT_EQ(value_of(texts_in("noname", text)), Texts{text});
  }
}

TEST_F(ReadTextsTest, ATextFileIsDecodedAsNotesAre) {
  EXPECT_FALSE(texts_in("a.txt", "second \xFF line\n"));
  EXPECT_EQ(value_of(read_texts(folder() / "a.txt", nullptr, {.encoding = "latin1"})),
            Texts{"second \xC3\xBF line\n"});
  EXPECT_EQ(value_of(texts_in("a.txt", std::string{"\xFF\xFEo\0k\0", 6})), Texts{"ok"});
}

TEST_F(ReadTextsTest, EveryFormatOfNotesGivesADocumentForEachNoteWhateverItsName) {
  const Texts both{"one\nline", "two"};
  const std::string lines = "{\"text\": \"one\\nline\", \"more\": 1}\n\n  \r\n{\"text\": \"two\"}";
  const std::string table = "patient_id;date;text\n1;2026-03-04;\"one\nline\"\n2;2026-03-05;two\n";
  EXPECT_EQ(value_of(texts_in("a.jsonl", lines)), both);
  EXPECT_EQ(value_of(texts_in("a.txt", lines)), both);
  EXPECT_EQ(value_of(texts_in("a.txt", table)), both);
  EXPECT_EQ(value_of(texts_in("a.CSV", "text\n\"one\nline\"\ntwo\n")), both);
  EXPECT_EQ(value_of(texts_in("a", R"([{"text": "one\nline"}, {"text": "two"}])")), both);
  EXPECT_EQ(value_of(texts_in("a", R"({"prompt": "t", "completion": "wo"})")), Texts{"two"});
  write("texts/p1/a.txt", both[0]);
  write("texts/p2/b.txt", both[1]);
  EXPECT_EQ(value_of(read_texts(folder() / "texts")), both);
}

TEST_F(ReadTextsTest, ConvertsAWebPageOrARichTextUnlessToldToKeepIt) {
  EXPECT_EQ(value_of(texts_in("a", "{\\rtf1\\ansi M\\'fcller}")), Texts{"M\u00FCller"});
  const std::string page = "<html><body><p>a &amp; b</p></body></html>";
  EXPECT_EQ(value_of(texts_in("a", page)), Texts{"a & b"});
  EXPECT_EQ(value_of(read_texts(folder() / "a", nullptr, {.markup = "keep"})), Texts{page});
}

TEST_F(ReadTextsTest, ReadsCompressedFilesAndArchives) {
  EXPECT_EQ(value_of(texts_in("a.gz", compressed_with("gzip", "one\n\ntwo\n"))),
            Texts{"one\n\ntwo\n"});
  EXPECT_EQ(value_of(texts_in("a.csv.xz", compressed_with("xz", "text\none\ntwo\n"))),
            (Texts{"one", "two"}));
  // Nothing rests on the patient here, so the two levels of folders are no error.
  EXPECT_EQ(value_of(texts_in("a", zip_of({{"w1/p1/a.txt", "one"}, {"w2/p2/a.txt", "two"}}))),
            (Texts{"one", "two"}));
}

TEST_F(ReadTextsTest, TakesTheFieldThatTheCallerNames) {
  write("a", "nr,befund2\n1,one\n2,two\n");
  EXPECT_EQ(value_of(read_texts(folder() / "a", nullptr, {.text = "befund2"})),
            (Texts{"one", "two"}));
}

TEST_F(ReadTextsTest, SaysWhatItLeavesOut) {
  write("a.csv", "patient_id,text\n1,one\n,two\n2,three\n");
  std::vector<Notice> warnings;
  EXPECT_EQ(value_of(read_texts(folder() / "a.csv", &warnings)), (Texts{"one", "three"}));
  EXPECT_EQ(warnings, std::vector{Notice::warning(
                          "notes_left_out", (folder() / "a.csv").string() +
                                                ": left out, as their patient ID is empty: 1")});
}

TEST_F(ReadTextsTest, NamesTheLineAndTheFieldThatAreWrong) {
  const auto expect = [&](const std::string& text, Errc code, const std::string& part) {
    EXPECT_TRUE(fails_with(texts_in("a.jsonl", text), code, part));
  };
  expect("{\"text\": \"a\"}\n{\"txt\": \"b\"}\n", Errc::malformed, "a.jsonl:2: no field");
  expect("{\"text\": 7}\n", Errc::malformed, "a.jsonl:1: field 'text'");
  expect("\n[1]\n", Errc::malformed, "a.jsonl:2");
  expect("{\"text\": \"a\"", Errc::malformed, "a.jsonl:1");
  expect("\n", Errc::malformed, "no notes");
  expect(std::string(100, '[') + "\n", Errc::malformed, "a.jsonl:1");
  expect("{\"text\": \"" + std::string(max_note_line_bytes, 'a') + "\"}", Errc::limit_exceeded,
         "a.jsonl:1");
}

TEST_F(ReadTextsTest, RefusesFilesThatAreNotThereOrHoldNoText) {
  EXPECT_TRUE(fails_with(read_texts(folder() / "none.txt"), Errc::not_found));
  EXPECT_TRUE(fails_with(read_texts(folder()), Errc::malformed));
  EXPECT_TRUE(fails_with(texts_in("empty.txt", ""), Errc::malformed, "no text"));
  EXPECT_TRUE(fails_with(texts_in("a.pdf", "%PDF-1.7"), Errc::unsupported, "PDF"));
}

TEST_F(ReadTextsTest, RefusesAFileAboveTheLimitUnread) {
  write("large.txt", "x");
  std::filesystem::resize_file(folder() / "large.txt", max_text_file_bytes + 1);
  EXPECT_TRUE(fails_with(read_texts(folder() / "large.txt"), Errc::limit_exceeded));
}

}  // namespace
}  // namespace hippocrypt::notes
