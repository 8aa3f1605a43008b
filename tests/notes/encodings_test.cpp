// How the bytes of a file become text.

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;

class EncodingsTest : public NoteFiles {
 protected:
  static std::string table_with(const std::string& text) { return "mrn,text\r\n1,a\r\n2," + text; }

  /// Takes characters below U+10000.
  static std::string utf16(const std::u16string& text, bool is_little) {
    std::string out;
    for (const char16_t unit : text) {
      const char low = static_cast<char>(unit & 0xFF), high = static_cast<char>(unit >> 8);
      out += is_little ? std::string{low, high} : std::string{high, low};
    }
    return out;
  }

  std::vector<std::string> texts_of_folder(const ReadOptions& options) const {
    const auto file = read_notes(folder() / "in", options, FileNames::shown);
    if (!file) return {file.error().detail};
    std::vector<std::string> out;
    for (const Note& note : file->notes) out.push_back(note.text);
    return out;
  }
};

TEST_F(EncodingsTest, WhatIsNotUtf8NeedsTheNameOfItsEncoding) {
  const struct {
    std::string encoding, bytes, text;
  } samples[] = {{"windows-1252", "Dr M\xFCller\x92s plan", "Dr Müller’s plan"},
                 {"cp1250", "Hore\xE8ka", "Horečka"},
                 {"Windows-1251", "\xCF\xE0\xF6\xE8\xE5\xED\xF2", "Пациент"},
                 {"gbk", "\xC6\xA4\xB7\xF4\xBF\xC6", "皮肤科"},
                 {"mac_roman", "M\x9Fller", "Müller"}};
  for (const auto& [encoding, bytes, text] : samples) {
    expect_error(table_with(bytes), Errc::malformed, ":3: the text is not UTF-8");
    expect_error(table_with(bytes), Errc::malformed, "--encoding windows-1252");
    const NoteFile file = notes_of(table_with(bytes), {.encoding = encoding});
    EXPECT_EQ(file.notes.at(1).text, text);
    EXPECT_EQ(file.report.encoding, encoding);
    // Our own files, and others in UTF-8, may lie beside the user's.
    EXPECT_EQ(notes_of(table_with(text), {.encoding = encoding}).notes.at(1).text, text);
  }
  EXPECT_THAT(texts(table_with("\x1B$B;3\x1B(B"), {.encoding = "iso-2022-jp"}),
              ElementsAre("1: a", "2: 山"));
  EXPECT_THAT(texts(table_with("b"), {.encoding = "utf-16"}), ElementsAre("1: a", "2: b"));
  EXPECT_EQ(read(table_with("b"), {.encoding = "klingon"}).error().code, Errc::invalid_config);
}

TEST_F(EncodingsTest, BytesThatTheEncodingLacksAreRefusedWithTheirLine) {
  expect_error(table_with("a\x81z"), Errc::malformed, ":3: the text is not windows-1252; save",
               {.encoding = "windows-1252"});
  // Naming an encoding must not garble a file that is UTF-8 but for one place.
  expect_error("text\rПациент здоров\rcut \xC3", Errc::malformed,
               ":3: the text is not UTF-8; it is damaged", {.encoding = "latin1"});
  expect_error("\uFEFFtext\nM\xFCller", Errc::malformed, ":2: the text is not UTF-8",
               {.encoding = "windows-1252"});
  expect_error(utf16(u"\uFEFFtext\na\xD800z\nb", true), Errc::malformed,
               ":2: the text is not UTF-16LE");
}

TEST_F(EncodingsTest, Utf16NeedsItsMarkOrItsName) {
  const std::u16string table = u"mrn\ttext\r\n1\t38 °C, Größe 中\r\n";
  for (const bool is_little : {true, false}) {
    const std::string name = is_little ? "utf-16le" : "utf-16be", bare = utf16(table, is_little);
    const NoteFile marked = notes_of(utf16(u"\uFEFF" + table, is_little), {.encoding = "gbk"});
    EXPECT_EQ(marked.notes.at(0).text, "38 °C, Größe 中");
    EXPECT_EQ(marked.report.encoding, "UTF-16");
    for (const char* wrong : {"", "windows-1252", is_little ? "utf-16be" : "utf-16le"})
      expect_error(bare, Errc::malformed, "--encoding " + name, {.encoding = wrong});
    for (const ReadOptions& options :
         {ReadOptions{.encoding = name}, ReadOptions{.encoding = "utf-16"},
          ReadOptions{.is_of_earlier_run = true}})
      EXPECT_THAT(texts(bare, options), ElementsAre("1: 38 °C, Größe 中"));
  }
  // These bytes are valid UTF-8, and hardly any is zero.
  write("in/P1/a.txt", utf16(u"Пациент здоров", true));
  EXPECT_THAT(texts_of_folder({}), ElementsAre(::testing::HasSubstr("--encoding utf-16le")));
}

TEST_F(EncodingsTest, ACharacterMaySpanTwoPieces) {
  const struct { std::string encoding, character; } samples[] = {{"", "中"}, {"gbk", "\xD6\xD0"}};
  for (const auto& [encoding, character] : samples) {
    std::string bytes = "text\n", text;
    for (int i = 0; i < 50'000; ++i) {
      bytes += character;
      text += "中";
    }
    EXPECT_TRUE(notes_of(bytes, {.encoding = encoding}).notes.at(0).text == text) << encoding;
  }
}

TEST_F(EncodingsTest, EachFileOfAFolderHasItsOwnEncoding) {
  write("in/P1/a.txt", "Größe");
  write("in/P2/a.html", "<html><meta charset=\"windows-1250\"><p>Wa\xB3\xEAsa</p></html>");
  write("in/P3/a.html", "<html><meta charset=\"windows-1250\"><p>Wałęsa</p></html>");
  write("in/P4/a.rtf", "{\\rtf1\\ansi\\ansicpg1251 \xC8}");
  write("in/P5/a.txt", "M\xFCller");
  EXPECT_THAT(texts_of_folder({}),
              ElementsAre(::testing::HasSubstr("P5/a.txt:1: the text is not")));
  for (const ReadOptions& options :
       {ReadOptions{.encoding = "latin1"}, ReadOptions{.is_of_earlier_run = true}})
    EXPECT_THAT(texts_of_folder(options), ElementsAre("Größe", "Wałęsa", "Wałęsa", "И", "Müller"));
}

TEST_F(EncodingsTest, TheNameAlsoServesTheOtherFiles) {
  write("test.csv", "mrn,text\n2,Fi\xE8vre\n");
  write("labels.csv", "mrn,label\n1,\xE9lev\xE9\n2,bas\n");
  write("map.csv", "field,spelling,value\n,\xE9lev\xE9,tr\xE8s haut\n");
  const NoteFile file = notes_of("mrn,text\n1,Toux sèche\n", {.label = "label",
                                                              .label_file = folder() / "labels.csv",
                                                              .encoding = "windows-1252",
                                                              .value_map = folder() / "map.csv",
                                                              .test_file = folder() / "test.csv"});
  EXPECT_EQ(file.notes.at(0).text, "Toux sèche");
  EXPECT_THAT(file.notes.at(0).known().labels, ElementsAre("très haut"));
  EXPECT_EQ(file.notes.at(1).text, "Fièvre");
}

TEST_F(EncodingsTest, AnEarlierRunKeepsItsText) {
  EXPECT_THAT(texts(table_with("Hore\xE8ka"), {.is_of_earlier_run = true}),
              ElementsAre("1: a", "2: Horeèka"));
  EXPECT_THAT(texts(table_with("Größe \xE2\x82 \xB0\xB0"),
                    {.encoding = "UTF-8", .is_of_earlier_run = true}),
              ElementsAre("1: a", "2: Größe \uFFFD \uFFFD\uFFFD"));
}

}  // namespace
}  // namespace hippocrypt::notes
