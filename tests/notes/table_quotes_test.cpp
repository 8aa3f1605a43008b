// Quotes, escapes and line breaks never move a text to another patient.

#include <random>

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class TableQuotesTest : public NoteFiles {};

ReadOptions with_quotes(const char* quotes) {
  ReadOptions options;
  options.quotes = quotes;
  return options;
}

/// Returns the table with `separator` in the place of each '~'.
std::string separated_by(char separator, std::string table) {
  std::ranges::replace(table, '~', separator);
  return table;
}

TEST_F(TableQuotesTest, AStrayQuoteSwallowsNoRows) {
  for (const char separator : {'\t', '|', ',', ';'}) {
    const std::string start = separated_by(separator, "mrn~text\n1~\"I feel dizzy\n2~HIV.\n3~5'10");
    expect_error(start + "\" tall\n", Errc::malformed, "middle of a cell in line 4");
    expect_error(start + "\"\n", Errc::invalid_config, ":2: a quote joins lines 2 to 4");
    for (const std::string end : {"\" tall", "\"", ""}) {
      EXPECT_THAT(texts(start + end), ElementsAre(HasSubstr("--quotes none")));
      EXPECT_THAT(texts(start + end, with_quotes("none")),
                  ElementsAre("1: \"I feel dizzy", "2: HIV.", "3: 5'10" + end));
    }
    EXPECT_EQ(notes_of(start + "\"\n", with_quotes("doubled")).notes.size(), 1U);
  }
}

TEST_F(TableQuotesTest, SwallowedRowsAreFoundWhereverThePatientStands) {
  for (const char* table :
       {"text~mrn\n\"a~P7\nb\"~P12\n", "mrn~text~ward\nA17~\"a~x\nB2~b\"~y\n",
        "ward~mrn~text\nx~9f3a~\"a\ny~c01b~b\n\nz~~c\"\n", "kind~text\n1~\"a\n2~b\"\n",
        "mrn~text\n10001~\"a\nb\nc\nd\n10002~e\"\n"}) {
    expect_error(separated_by('\t', table), Errc::invalid_config, "a quote joins lines");
  }
}

TEST_F(TableQuotesTest, QuotedTextsMayHoldListsAndTables) {
  for (const std::string text : {"Labs\nNa\t140\nK\t4.1", "History\n2019, appendectomy",
                                 "Heparin\n10,000 units", "a\nb\nc\n140\td", "C:\\scans\\"}) {
    for (const char separator : {'\t', ','}) {
      EXPECT_THAT(texts(separated_by(separator, "mrn~text\n10001~\"" + text + "\"\n10002~b\n")),
                  ElementsAre("10001: " + text, "10002: b"));
    }
  }
}

TEST_F(TableQuotesTest, QuotesWithinOneLineAreText) {
  const auto file = notes_of("text\tward\tmrn\n\"Dizzy\" she says\tx\t1\n\"a\t5\" b\t2\nc\tx\t3\n");
  ASSERT_EQ(file.notes.size(), 3U);
  EXPECT_EQ(file.notes[0].text, "\"Dizzy\" she says");
  EXPECT_EQ(file.notes[1].text, "\"a");
  EXPECT_EQ(file.notes[1].patient_id, "2");
  EXPECT_EQ(file.report.count_of("quotes_as_text"), 2U);
}

TEST_F(TableQuotesTest, BackslashesBeforeQuotesAreRefusedUntilTheyAreNamed) {
  const std::pair<const char*, const char*> cells[] = {{R"("5'10\"")", "5'10\""},
                                                       {R"("a \"b\" c")", "a \"b\" c"},
                                                       {R"("5\", tall")", "5\", tall"},
                                                       {"\"5\\\"\n7,b\"", "5\"\n7,b"}};
  for (const auto& [written, text] : cells) {
    const std::string table = std::string{"mrn,text\n10001,"} + written + "\n10002,\"c\"\n";
    EXPECT_THAT(texts(table), ElementsAre(HasSubstr("--quotes backslash"))) << written;
    if (std::string_view{text}.find('\n') != std::string_view::npos) continue;
    EXPECT_THAT(texts(table, with_quotes("backslash")),
                ElementsAre(std::string{"10001: "} + text, "10002: c"));
  }
}

TEST_F(TableQuotesTest, ReadsWhatDatabasesWrite) {
  const std::string postgres =
      "mrn\ttext\n1\t\"a\\r\\nb\\tc\\\\n\n\\N\tx\n2\t\\N\n3\t5'10\"\n4\t\"d";
  EXPECT_THAT(texts(postgres, with_quotes("backslash")),
              ElementsAre("1: \"a\nb\tc\\n", "3: 5'10\"", "4: \"d"));
  EXPECT_THAT(notes_of("mrn\ttext\n1\ta\\nb\n").report.remarks,
              ::testing::Contains(HasSubstr("--quotes backslash")));
  const std::string mysql = "mrn\ttext\n1\ta\\\n7\\\tb\n2\tc\n";
  expect_error(mysql, Errc::invalid_config, "--quotes backslash");
  EXPECT_THAT(texts(mysql, with_quotes("backslash")), ElementsAre("1: a\n7\tb", "2: c"));
  const std::string spark = "mrn\ttext\n1\t\"a \\\"b\\\"\nc\"\n2\td\n";
  EXPECT_THAT(texts(spark, with_quotes("backslash")), ElementsAre("1: a \"b\"\nc", "2: d"));
  expect_error(spark, Errc::invalid_config, "quotes must be", with_quotes("single"));
}

TEST_F(TableQuotesTest, TheRestOfATextIsNoNewPatient) {
  for (const char* table :
       {"mrn,text\n1,Seen\nand sent home\n2,b\n", "mrn,text\n1,Seen\nBP fine, HR too\n2,b\n",
        "mrn\ttext\n1\tLabs\nSodium\t140\n2\tb\n", "mrn,text,day\n1,Seen\nBetter,2020\n2,b,2021\n",
        "mrn,text,day\n1,Pulse\n72,2020\n2,b,2021\n"}) {
    expect_error(table, Errc::invalid_config, ":3: the line looks like the rest of the text");
  }
  EXPECT_THAT(texts("mrn,text\n1,a\nWard B\n2,b\n", with_quotes("doubled")),
              ElementsAre("1: a", "2: b"));
  EXPECT_THAT(texts("mrn,text,day\n1,a\n2,b,2020\n3,c\n(3 rows)\n"),
              ElementsAre("1: a", "2: b", "3: c"));
  ReadOptions lenient;
  lenient.needs_patients = false;
  EXPECT_THAT(notes_of("mrn,text\n1,a\nWard B\n2,b\n", lenient).report.doubts,
              ::testing::Contains(HasSubstr("line 3: ")));
}

enum class TableWriter : std::uint8_t { excel, spark, mysql, postgres, plain };

std::string written_by(TableWriter writer, char separator, const std::string& text) {
  if (writer == TableWriter::plain) return text;
  const bool has_quotes = writer == TableWriter::excel || writer == TableWriter::spark;
  std::string cell;
  for (const char c : text) {
    if (writer == TableWriter::excel) {
      if (c == '"') cell += '"';
    } else if (c == '\\' || (has_quotes ? c == '"' : c == separator || c == '\n')) {
      cell += '\\';
    }
    cell += writer == TableWriter::postgres && c == '\n' ? 'n' : c;
  }
  return has_quotes ? '"' + cell + '"' : cell;
}

TEST_F(TableQuotesTest, RandomTextsAreReadBackOrRefusedButNeverMoved) {
  std::mt19937 random{44};
  const std::vector<std::string> pieces{"\"", "\"", "\\", "\n", ",", "\t",
                                        "|",  " ",  "é",  "ab", "n"};
  const char* const settings[] = {"doubled", "backslash", "backslash", "backslash", "none"};
  for (std::size_t round = 0; round < 500; ++round) {
    const auto writer = static_cast<TableWriter>(round % 5);
    const bool has_quotes = writer <= TableWriter::spark;
    const char separator = has_quotes ? ",;|"[random() % 3] : "\t|"[random() % 2];
    std::string table = separated_by(separator, "mrn~text\n");
    std::vector<std::string> expected;
    for (int patient = 101; patient < 106; ++patient) {
      const bool opens = random() % 3 == 0;
      std::string text = (opens ? "\"p" : "p") + std::to_string(patient);
      for (std::size_t i = random() % 6; i > 0; --i) {
        const std::string& piece = pieces[random() % pieces.size()];
        const bool is_mark = piece == "\n" || piece[0] == separator || piece == "\\";
        if (writer == TableWriter::plain && is_mark) continue;
        if (!has_quotes && opens && piece == "\"") continue;
        if (writer == TableWriter::spark && separator == '|' && piece == "|") continue;
        text += piece;
      }
      text += !opens && random() % 3 == 0 ? "\"" : ".";
      table += std::to_string(patient) + separator + written_by(writer, separator, text) + '\n';
      expected.push_back(std::to_string(patient) + ": " + text);
    }
    ASSERT_EQ(texts(table, with_quotes(settings[round % 5])), expected) << table;
    const auto unsaid = read(table);
    if (writer == TableWriter::excel) {
      ASSERT_EQ(texts(table), expected) << table;
    }
    for (const Note& note : unsaid ? unsaid->notes : std::vector<Note>{}) {
      ASSERT_THAT(note.text, HasSubstr('p' + note.patient_id)) << table;
      ASSERT_EQ(std::ranges::count(note.text, 'p'), 1) << table;
    }
    table[random() % table.size()] = "\"\\\n\t"[random() % 4];
    const auto damaged =
        read(table.substr(0, 1 + random() % table.size()), with_quotes("backslash"));
    EXPECT_TRUE(damaged ? !damaged->notes.empty() : !damaged.error().detail.empty());
  }
}

}  // namespace
}  // namespace hippocrypt::notes
