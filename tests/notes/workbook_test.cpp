// Workbooks as Excel and other programs write them. tests/terminal/tables_test.py reads whole
// files.

#include "task/notes/reading/tables/workbook.hpp"

#include <fmt/format.h>

#include <map>
#include <random>

#include "task/notes/reading/tables/cell_text.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct TestWorkbook {
  /// `rest` follows the rows.
  TestWorkbook& sheet(const std::string& name, const std::string& rows,
                      const std::string& rest = "", const std::string& state = "visible") {
    const std::size_t id = parts.size();
    parts[fmt::format("xl/s{}.xml", id)] =
        "<worksheet><sheetData>" + rows + "</sheetData>" + rest + "</worksheet>";
    sheets += fmt::format(R"(<x:sheet name="{}" state="{}" r:id="r{}"/>)", name, state, id);
    links += fmt::format(R"(<Relationship Id="r{0}" Type="t/worksheet" Target="{1}s{0}.xml"/>)", id,
                         id % 2 == 0 ? "/xl/" : "./");
    return *this;
  }

  Result<NoteFile> read(const ReadOptions& options = {}, FileNames names = FileNames::hidden) {
    parts["xl/workbook.xml"] =
        R"(<x:workbook xmlns:x="urn:strict" xmlns:r="urn:r">)" + sheets + "</x:workbook>";
    parts["xl/_rels/workbook.xml.rels"] =
        R"(<Relationships><Relationship Id="a" Type="t/sharedStrings" Target="strings.xml"/>)"
        R"(<Relationship Id="b" Type="t/styles" Target="styles.xml"/>)" +
        links + "</Relationships>";
    NoteSource source{"book", options};
    source.file_names = names;
    const auto open = [this](const std::string& part) -> Result<std::unique_ptr<ByteStream>> {
      if (!parts.contains(part)) return Error{Errc::not_found, "no part"};
      return InputFile::from_bytes("book", parts[part]).open();
    };
    HIPPOCRYPT_TRY_VOID(read_workbook_parts(open, source));
    return source.finish();
  }

  /// Returns "patient: text" of every note, or the error.
  std::vector<std::string> texts(const ReadOptions& options = {},
                                 FileNames names = FileNames::hidden) {
    const auto file = read(options, names);
    if (!file) return {file.error().detail};
    std::vector<std::string> out;
    for (const Note& note : file->notes) out.push_back(note.patient_id + ": " + note.text);
    return out;
  }

  std::map<std::string, std::string> parts;
  std::string sheets, links;
};

std::string xlsx_text(const std::string& text) {
  return R"(<c t="inlineStr"><is><t>)" + text + "</t></is></c>";
}

std::string xlsx_row(const std::string& patient, const std::string& text) {
  return "<row>" + xlsx_text(patient) + xlsx_text(text) + "</row>";
}

std::string xlsx_header() { return xlsx_row("mrn", "text"); }

TEST(WorkbookTest, ReadsEveryKindOfString) {
  TestWorkbook book;
  book.parts["xl/strings.xml"] =
      "<sst><si/><si><r><rPr><b/></rPr><t>Chest "
      "</t></r>\n<r><t>pain</t></r><rPh><t>x</t></rPh></si>"
      "<si><t>a_x000D_\nb _x005F_x0041_ _xD83D__xDE00_ _x00e9_ _x12</t></si></sst>";
  book.sheet("Notes", "<row>" + xlsx_text("Export of March") + "</row><row/>" + xlsx_header() +
                          R"(<row><c><v>1</v></c><c t="s"><v>1</v></c></row>)"
                          R"(<row><c><v>2</v></c><c t="s"><v>2</v></c></row>)"
                          R"(<row><c><v>3</v></c><c t="str"><f>A1</f><v>c &amp; d</v></c></row>)"
                          R"(<row r="90"><c r="A90"><v>4</v></c><c r="C90"><v>5</v></c></row>)");
  EXPECT_THAT(book.texts(), ElementsAre("1: Chest pain", "2: a\nb _x0041_ 😀 é _x12", "3: c & d"));
}

TEST(WorkbookTest, NumbersAreTheIdsThatExcelShows) {
  TestWorkbook book;
  book.parts["xl/styles.xml"] =
      R"(<styleSheet><numFmts><numFmt numFmtId="164" formatCode="0000000"/>)"
      R"(<numFmt numFmtId="165" formatCode="&quot;P&quot;00\-000"/>)"
      R"(<numFmt numFmtId="166" formatCode="#,##0.00"/></numFmts>)"
      R"(<cellStyleXfs><xf numFmtId="164"/></cellStyleXfs><cellXfs><xf numFmtId="11"/>)"
      R"(<xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="166"/></cellXfs></styleSheet>)";
  std::string rows = xlsx_header();
  const std::pair<int, const char*> numbers[] = {{0, "1.0E3"},
                                                 {1, "4711"},
                                                 {2, "123456"},
                                                 {2, "9"},
                                                 {3, "2500"},
                                                 {9, "1.23457E+11"},
                                                 {0, "7.0999999999999996"},
                                                 {0, "1.23456789012346E+17"}};
  for (const auto& [style, number] : numbers) {
    rows += fmt::format(R"(<row><c s="{}"><v>{}</v></c>{}</row>)", style, number, xlsx_text("a"));
  }
  EXPECT_THAT(book.sheet("Notes", rows).texts(),
              ElementsAre("1000: a", "0004711: a", "P123-456: a", "P00-009: a", "2500: a",
                          "123457000000: a", "7.1: a", "123456789012346000: a"));
  EXPECT_EQ(value_of(book.read()).report.rounded_ids, 1U);
}

TEST(WorkbookTest, ShowsNumbersAsExcelDoes) {
  const std::tuple<const char*, const char*, const char*> cases[] = {
      {"250", "000.00", "250.00"},
      {"1.24", "00.00", "01.24"},
      {"1.005", "0.00", "1.01"},
      {"2.5", "0", "3"},
      {"0", "0.00", "0.00"},
      {"0.05", "#.0#", ".05"},
      {"12.5", ".00", "12.50"},
      {"-0.001", "0.00", "0.00"},
      {"-1234567.891", "#,##0.00", "-1,234,567.89"},
      {"1234567", "0.0,,\"M\"", "1.2M"},
      {"0.075", "0.0%", "7.5%"},
      {"58.6", "\"V\"00.00", "V58.60"},
      {"5", "0\\ \"mg/d\"", "5 mg/d"},
      {"2", "+0;-0;0", "+2"},
      {"-2", "0;[Red](0)", "(2)"},
      {"0", "0;-0;\"none\";@", "none"},
      {"9.5", "_-* 0.00\\ [$€-407]_-", "9.50 €"},
      {"12345", "0.00E+00", "1.23E+04"},
      {"0.333333333333333", "General", "0.333333333"},
      {"1e-05", "General", "0.00001"},
      {"-410.7", "@", "-410.7"},
      {"900000000000207", "General", "900000000000207"},
      {"3", "General\" days\"", "3 days"},
      {"45352", "dd\\.mm\\.yyyy", "2024-03-01"},
      {"45352.55", "ddd, mmm d, yy h:mm AM/PM", "2024-03-01 13:12"},
      {"0.003125", "mm:ss", "00:04:30"}};
  for (const auto& [number, format, text] : cases)
    EXPECT_EQ(shown_number(number, format, 0), text) << format;
  for (const char* format : {"# ?/?", "[h]:mm", "[<1]0.0;0", "##0.0E+0"})
    EXPECT_EQ(shown_number("1.5", format, 0), std::nullopt) << format;
}

TEST(WorkbookTest, FormatsApplyToInputsAnswersAndLabelsButNotToIds) {
  TestWorkbook book;
  book.parts["xl/styles.xml"] =
      R"(<styleSheet><cellXfs><xf numFmtId="4"/><xf numFmtId="14"/><xf numFmtId="12"/>)"
      R"(</cellXfs></styleSheet>)";
  std::string rows = "<row>";
  for (const char* name : {"mrn", "stay_id", "input", "answer", "label"}) rows += xlsx_text(name);
  book.sheet(
      "Notes",
      rows + R"(</row><row><c><v>4711</v></c><c><v>1000</v></c><c s="1"><v>45352</v></c>)"
             R"(<c><v>250</v></c><c><v>410.7</v></c></row>)"
             R"(<row><c><v>2</v></c><c><v>2</v></c><c><v>2</v></c><c s="2"><v>0.5</v></c></row>)");
  const NoteFile file = value_of(book.read({.case_field = "stay_id"}));
  const Note& note = file.notes.at(0);
  EXPECT_THAT((std::vector{note.patient_id, note.case_id, note.prompt, note.text}),
              ElementsAre("4711", "1000", "2024-03-01", "250.00"));
  EXPECT_THAT(note.known().labels, ElementsAre("410.70"));
  EXPECT_EQ(file.report.count_of("unshown_numbers"), 1U);
  EXPECT_THAT(book.texts({.is_of_earlier_run = true}), ElementsAre("4711: 250", "2: 0.5"));
}

TEST(WorkbookTest, OnlyAMergedCellGivesItsPatientToTheRowsBelow) {
  TestWorkbook book;
  book.sheet("Notes",
             xlsx_header() + xlsx_row("1", "a") + xlsx_row("", "b") + xlsx_row("", "c") +
                 xlsx_row("2", "d") + xlsx_row("", "e"),
             R"(<mergeCells><mergeCell ref="A2:A3"/><mergeCell ref="B5:B6"/></mergeCells>)");
  EXPECT_THAT(book.texts(), ElementsAre("1: a", "1: b", "2: d"));
  EXPECT_EQ(value_of(book.read()).report.count_of("merged_rows"), 1U);
}

TEST(WorkbookTest, CountsErrorsHiddenRowsAndCutCells) {
  TestWorkbook book;
  book.sheet("Notes", xlsx_header() + xlsx_row("1", "é" + std::string(32'766, 'a')) +
                          xlsx_row("2", std::string(32'766, 'a')) + R"(<row hidden="1">)" +
                          xlsx_text("3") + xlsx_text("b") + R"(<c t="e"><v>#REF!</v></c></row>)" +
                          R"(<row><c t="e"><v>#N/A</v></c>)" + xlsx_text("c") + "</row><row>" +
                          xlsx_text("4") + "<c><f>A1</f><v/></c></row>");
  const NoteFile file = value_of(book.read());
  EXPECT_EQ(file.notes.size(), 3U);
  EXPECT_EQ(file.report.count_of("cut_cells"), 1U);
  EXPECT_EQ(file.report.count_of("hidden_rows"), 1U);
  EXPECT_EQ(file.report.count_of("error_cells"), 2U);
}

TEST(WorkbookTest, TakesTheOneSheetWithNotesOrAsks) {
  TestWorkbook book;
  book.sheet("Old", xlsx_header() + xlsx_row("9", "old"), "", "hidden");
  EXPECT_THAT(book.texts(), ElementsAre(HasSubstr("a hidden sheet is read with --sheet")));
  book.sheet("Legend", xlsx_row("Column", "Notes") + xlsx_row("a", "b"))
      .sheet("Template", xlsx_header())
      .sheet("Smith", xlsx_header() + xlsx_row("1", "a"));
  EXPECT_THAT(book.texts(), ElementsAre("1: a"));
  EXPECT_THAT(value_of(book.read()).report.remarks, ElementsAre("only sheet 4 of 4 was read"));
  book.sheet("2", xlsx_header() + xlsx_row("2", "b"));
  EXPECT_THAT(book.texts(), ElementsAre(HasSubstr("the sheets 4, 5 could each hold the notes")));
  EXPECT_THAT(book.texts({}, FileNames::shown), ElementsAre(HasSubstr("4 'Smith', 5 '2'")));
  const std::pair<const char*, const char*> choices[] = {
      {"smith", "1: a"}, {"4", "1: a"}, {"2", "2: b"}, {"Old", "9: old"}, {"6", "no sheet '6'"}};
  for (const auto& [sheet, expected] : choices) {
    ReadOptions options;
    options.sheet = sheet;
    EXPECT_THAT(book.texts(options), ElementsAre(HasSubstr(expected)));
  }
}

TEST(WorkbookTest, RefusesWhatIsDamagedOrTooLarge) {
  const auto error_of = [](const std::string& rows) {
    TestWorkbook book;
    book.parts["xl/strings.xml"] = "<sst><si><t>" + std::string(3'000'000, 'a') + "</t></si></sst>";
    return book.sheet("Notes", xlsx_header() + rows).texts().front();
  };
  EXPECT_THAT(error_of(R"(<row><c t="s"><v>1</v></c></row>)"), HasSubstr("book:2: a cell refers"));
  EXPECT_THAT(error_of(R"(<row r="1"/>)"), HasSubstr("rows are not in order"));
  EXPECT_THAT(error_of(R"(<row><c r="XFD2"><v>1</v></c></row>)"), HasSubstr("4096 cells"));
  EXPECT_THAT(error_of(xlsx_row("1", std::string(max_note_line_bytes + 1, 'a'))),
              HasSubstr("bytes in a cell"));
  std::string repeats;
  for (int i = 0; i < 60; ++i) repeats += R"(<row><c r="C1" t="s"><v>0</v></c></row>)";
  EXPECT_THAT(error_of(repeats), HasSubstr("the cells repeat their texts"));
}

TEST(WorkbookTest, RandomNotesAreReadBackAndDamageIsAnErrorAtWorst) {
  std::mt19937 random{44};
  const std::pair<const char*, const char*> pieces[] = {{"\n", "_x000D_\n"},
                                                        {"<", "&lt;"},
                                                        {"_x0041_", "_x005F_x0041_"},
                                                        {"\"", "\""},
                                                        {"ü", "&#252;"},
                                                        {" ", " "},
                                                        {"\t", "\t"},
                                                        {"b", "</t></r><r><t>b"},
                                                        {"😀", "😀"}};
  for (int round = 0; round < 100; ++round) {
    std::string rows = xlsx_header(), strings;
    std::vector<std::string> expected;
    for (int i = 0; i < 30; ++i) {
      std::string text = "a", xml = "<r><t>a";
      for (std::size_t n = random() % 8; n > 0; --n) {
        const auto& [meant, written] = pieces[random() % std::size(pieces)];
        text += meant;
        xml += written;
      }
      xml += ".</t></r>";
      strings += "<si>" + xml + "</si>";
      const std::string cell = random() % 2 == 0 ? fmt::format(R"(<c t="s"><v>{}</v></c>)", i)
                                                 : R"(<c t="inlineStr"><is>)" + xml + "</is></c>";
      rows += fmt::format(R"(<row r="{}"><c><v>{}</v></c>{}</row>)", 2 * i + 2, i, cell);
      expected.push_back(fmt::format("{}: {}.", i, text));
    }
    TestWorkbook book;
    book.sheet("Notes", rows).parts["xl/strings.xml"] = "<sst>" + strings + "</sst>";
    ASSERT_EQ(book.texts(), expected);
    std::string& part = book.parts[round % 2 == 0 ? "xl/s0.xml" : "xl/strings.xml"];
    part[random() % part.size()] = "<>/\"9Zs"[random() % 7];
    EXPECT_FALSE(book.texts().empty());
    part.resize(random() % (part.size() - 1));
    EXPECT_FALSE(book.read().has_value());
  }
}

}  // namespace
}  // namespace hippocrypt::notes
