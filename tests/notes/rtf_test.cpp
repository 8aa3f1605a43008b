// RTF becomes the text that a word processor shows.

#include <random>

#include "base/utf8.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/notes/reading/markup.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

std::string rtf_body(const std::string& body) {
  return value_of(rtf_to_text(
      R"({\rtf1\ansi\deff0{\fonttbl{\f0\fswiss Arial;}{\f1\fcharset2{\*\panose 0505}Symbol;})"
      R"({\f2\fcharset204 Arial Cyr;}{\f3\fcharset128 MS Mincho;}{\f4\fcharset2 Wingdings;}})" +
      body + "}"));
}

TEST(RtfTest, ReadsTheCodePageOfTheDocumentAndOfEachFont) {
  EXPECT_EQ(rtf_body(R"(38\'b0C, M\'fcller \'96 5 \'80)"), "38°C, Müller – 5 €");
  EXPECT_EQ(rtf_body(R"(\ansicpg1250 Wa\'b3\'easa)"), "Wałęsa");
  EXPECT_EQ(rtf_body(R"(\mac M\'9fller)"), "Müller");
  EXPECT_EQ(rtf_body(R"(\pc M\'81ller)"), "Müller");
  EXPECT_EQ(rtf_body(R"(\ansicpg65001 M\'c3\'bcller)"), "Müller");
  EXPECT_EQ(rtf_body(R"({\f2\'c8\'e2\'e0\'ed} \'c8 \f2\'c8\plain\'c8)"), "Иван È ИÈ");
  EXPECT_EQ(rtf_body(R"(\ansicpg932{\fonttbl{\f5\fcharset0{\upr{A}{\*\ud A}};}}\f5 38\'b0C)"),
            "38°C");
  EXPECT_EQ(rtf_body(R"(\'ff\'fe)"), "ÿþ");
  EXPECT_EQ(rtf_to_text(R"({\rtf1\ansicpg99 \'fc})").error().code, Errc::unsupported);
}

TEST(RtfTest, ReadsCharactersOfTwoBytes) {
  EXPECT_EQ(rtf_body("\\f3\\'8e\\'52\\'93\r\n\\'63 \\'83e\\'95\\\\"), "山田 テ表");
}

TEST(RtfTest, ReadsRawBytesAndThoseThatAreUtf8Already) {
  EXPECT_EQ(rtf_body("M\xFCller {\\f2 \xC8}"), "Müller И");
  EXPECT_EQ(rtf_body(R"(Müller \'e9 \u8805≥ 5)"), "Müller é ≥ 5");
}

TEST(RtfTest, ReadsUnicodeWithoutItsFallback) {
  EXPECT_EQ(rtf_body(R"(M\u252?ller M\u252\'fcller M\u252 uller)"), "Müller Müller Müller");
  EXPECT_EQ(rtf_body(R"({\uc2\u23665\'8e\'52}{\uc0\u252 a}\u252?b{\u252}c)"), "山üaübüc");
  EXPECT_EQ(rtf_body(R"(\u-10179?\u-8704? \u-1279? \u-10179?a)"), "😀 ﬁ \uFFFDa");
  EXPECT_EQ(rtf_body(R"(\u252\u228\par a{\upr{?}{\*\ud{\u322?}}})"), "üä\nał");
}

TEST(RtfTest, LeavesOutWhatIsNoTextOfTheNote) {
  EXPECT_EQ(
      rtf_body(R"({\colortbl;\red0;}{\stylesheet{\s0 Normal;}}{\info{\author Hill}})"
               R"({\*\generator Riched20;}{\*\unknown{\result x}}{\header Page}{\footer 1}a)"
               R"({\pict\wmetafile8 0100ff}{\pict\bin3 }}{}b{\object{\*\objdata 01}{\result c}})"
               R"({\v hidden}\v x\v0 d{\deleted old}\strike no\strike0\deleted y\plain e)"),
      "abcde");
  EXPECT_EQ(
      rtf_body(
          R"({\field{\*\fldinst HYPERLINK "x"{\field{\*\fldinst A}{\fldrslt B}}}{\fldrslt link}})"),
      "link");
}

TEST(RtfTest, KeepsTextBoxesAndFootnotes) {
  EXPECT_EQ(
      rtf_body(
          R"(a{\shp{\*\shpinst{\sp{\sn x}{\sv 1}}{\shptxt box}}{\shprslt box}}b{\footnote c})"),
      "a box b c");
}

TEST(RtfTest, ReadsSymbolFonts) {
  EXPECT_EQ(rtf_body(R"(50 {\f1 m}g, {\f1\'a3\'b3\'b0\'b1 b}, \u-3987?g {\f4\'fe\'a8\'e0})"),
            "50 µg, ≤≥°± β, µg ☑☐→");
  EXPECT_EQ(rtf_body(R"({\field{\*\fldinst SYMBOL 179 \\f "Symbol" \\s 10}{\fldrslt\f1}}5 )"
                     R"({\field{\*\fldinst SYMBOL 109 \\f "Symbol"}{\fldrslt\f1 m}}g)"),
            "≥5 µg");
  EXPECT_EQ(value_of(rtf_to_text(R"({\rtf1{\fonttbl\f0 Segoe UI Symbol;\f1 Symbol;}m\f1 m})")),
            "mµ");
}

TEST(RtfTest, LaysOutLinesTablesAndLists) {
  EXPECT_EQ(rtf_body("a\\~b\\_c\\-d\\emdash\\tab\\{\\\\\\}\\line e\\par\\par f\\\ng\\par "),
            "a b-cd—\t{\\}\ne\n\nf\ng");
  EXPECT_EQ(
      rtf_body(R"(Lab\par\trowd\cellx9\intbl\cell Na\cell\row\intbl 1\cell 130\cell\row\pard End)"),
      "Lab\n\tNa\n1\t130\nEnd");
  EXPECT_EQ(rtf_body(R"({\pntext\f1\'b7\tab}{\*\pn{\pntxtb x}}a\par{\listtext 2.\tab}b)"),
            "•\ta\n2.\tb");
  EXPECT_EQ(rtf_body(R"(10{\super 9}/l, 10\up6 12\up0 , 1{\super st}, m{\super 2})"),
            "10^9/l, 10^12, 1st, m2");
}

TEST(RtfTest, JoinsANameThatFormattingSplits) {
  EXPECT_EQ(rtf_body("{\\insrsid1 Qu}{\\b ill}\\-fea\r\nt{\\*\\bkmkstart x}\\u173?her"),
            "Quillfeather");
}

TEST(RtfTest, ReadsCutAndMixedCells) {
  for (const std::string end : {"", "\\", "\\'", "\\'f", "\\pa", "{\\pict 01"}) {
    EXPECT_EQ(value_of(rtf_to_text("{\\rtf1{\\b Gout " + end)), "Gout") << end;
  }
  EXPECT_EQ(value_of(rtf_to_text("Title\n{\\rtf1 a}\r\n{\\rtf1\\ansicpg1251\\'c8}Signed {x}")),
            "Title\na\nИ\nSigned {x}");
  EXPECT_EQ(value_of(rtf_to_text("{\\rtf1 a{\\pict 01{\\rtf1 b}")), "a\nb");
  EXPECT_EQ(value_of(rtf_to_text(R"(\fs20 M\'fcller}\par gout})")), "Müller\ngout");
  EXPECT_EQ(value_of(rtf_to_text(std::string{"{\\rtf1 a}}\r\n"} + '\0')), "a");
}

TEST(RtfTest, RefusesEndlessNesting) {
  EXPECT_EQ(rtf_to_text("{\\rtf1" + std::string(20'000, '{')).error().code, Errc::limit_exceeded);
}

TEST(RtfTest, RandomTextsComeBackAndDamagedOnesGiveUtf8) {
  const std::pair<std::string, std::string> pieces[] = {
      {"a", "a"},           {"1", "1"},        {"\\'fc", "ü"},       {"\\u8805?", "≥"},
      {"\\{", "{"},         {"\\\\", "\\"},    {"x\\par y", "x\ny"}, {"x y", "x y"},
      {"{\\f2\\'c8}", "И"}, {"{\\f1 m}", "µ"}, {"\r\n", ""},         {"\\u-10179?\\u-8704?", "😀"},
      {"{\\*\\x{y}}", ""},  {"\\b0 ", ""},     {"{\\v z}", ""},      {"é", "é"}};
  std::mt19937 random{1};
  for (int round = 0; round < 300; ++round) {
    std::string rtf, text;
    for (int i = 0; i < 30; ++i) {
      const auto& [written, shown] = pieces[random() % std::size(pieces)];
      rtf += random() % 4 == 0 ? "{\\i " + written + "}" : written;
      text += shown;
    }
    ASSERT_EQ(rtf_body(rtf), text) << rtf;
    rtf[random() % rtf.size()] = static_cast<char>(random());
    const std::string damaged = rtf_body(rtf.substr(0, random() % rtf.size()));
    ASSERT_EQ(valid_utf8_prefix(damaged), damaged.size()) << rtf;
  }
}

TEST(CharsetTest, KnowsTheNamesOfMimeAndHl7) {
  for (const char* const name : {"ISO-8859-1", "8859/1", "\"Windows-1252\"", "latin1"}) {
    EXPECT_EQ(value_of(to_utf8("M\xFCller \x96", name)), "Müller –") << name;
  }
  EXPECT_EQ(value_of(to_utf8("\xB3", "8859/2")), "ł");
  EXPECT_EQ(value_of(to_utf8("ü", "")), "ü");
  EXPECT_EQ(value_of(to_utf8("a\xFC", "UNICODE UTF-8")), "a\uFFFD");
  EXPECT_EQ(value_of(to_utf8("\x8E\x52\x93", "Shift_JIS")), "山\uFFFD");
  EXPECT_EQ(value_of(to_utf8("a", "windows-1258")), "a");
  EXPECT_EQ(to_utf8("a", "klingon").error().code, Errc::unsupported);
}

TEST(CharsetTest, AByteOrderMarkOverridesTheName) {
  EXPECT_EQ(value_of(to_utf8("\xEF\xBB\xBFü", "ISO-8859-1")), "ü");
  EXPECT_EQ(value_of(to_utf8({"\xFE\xFF\0\xFC", 4}, "UTF-8")), "ü");
  EXPECT_EQ(value_of(to_utf8({"\xFC\0", 2}, "UTF-16")), "ü");
  EXPECT_EQ(value_of(to_utf8({"\0\xFC", 2}, "UTF-16")), "ü");
}

}  // namespace
}  // namespace hippocrypt::notes
