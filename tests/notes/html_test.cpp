// HTML becomes the text that a browser shows, and plain notes stay as they are.

#include <random>

#include "base/utf8.hpp"
#include "task/notes/reading/markup.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

std::string html_shown(const std::string& html) { return value_of(html_to_text(html)); }

std::string after_conversion(std::string text) {
  NoteFileReport report;
  EXPECT_TRUE(convert_markup(text, report));
  return text;
}

TEST(HtmlTest, DecodesEntities) {
  EXPECT_EQ(
      html_shown(
          "Na&nbsp;&lt;&nbsp130 M&uuml;l&shy;ler &#252;&#xFC;&#150; &lstrok;&leq;&check;&semi;"),
      "Na < 130 Müller üü– ł≤✓;");
  EXPECT_EQ(html_shown("H&P; R&D &notes; &para2 &#; &#99999999999;&#xD800;"),
            "H&P; R&D &notes; &para2 &#; \uFFFD\uFFFD");
}

TEST(HtmlTest, KeepsComparisonsAndPlaceholders) {
  for (const std::string text :
       {"Na <130, K >5, <5 mm", "a<b and c>d", "is <normal today", "<NAME> <ADDRESS> <TITLE> <unk>",
        "<j.doe@example.org>", "x <= 3 <- y <"}) {
    EXPECT_EQ(html_shown("<p>" + text + "</p><p>b</p>"), text + "\nb");
  }
  EXPECT_EQ(html_shown("<html><body>a</body></html>Addendum"), "a\nAddendum");
}

TEST(HtmlTest, LeavesOutWhatABrowserDoesNotShow) {
  EXPECT_EQ(
      html_shown(
          "<?xml version='1.0'?><!DOCTYPE html><HTML><head><title>T</title><script src='x'/>"
          "<meta charset=utf-8><STYLE>p>b{}</STYLE><script>a<b; '</p>'</script></head>"
          "<!--[if gte mso 9]><xml><w:View>Normal</w:View></xml><![endif]-->"
          "<p class=MsoNormal title=\"a<b>\"><![if !supportLists]>1.<![endif]> a<o:p></o:p>"
          "<img src=\"data:x\"><del>old</del><span style='display: none'><span>x</span>y</span>"
          "<st1:place>b</st1:place><![CDATA[<c]]><p hidden>x<p>d<span style=\"col"),
      "1. ab<c\nd");
}

TEST(HtmlTest, LeavesOutStruckTextButNotAChatTemplate) {
  EXPECT_EQ(html_shown(
                "<p><s>5</s><strike>6</strike><i style='text-decoration: line-through'>7</i>10 mg"),
            "10 mg");
  EXPECT_EQ(html_shown("<s>[INST] <b>a</b> [/INST] b</s>"), "<s>[INST] a [/INST] b</s>");
}

TEST(HtmlTest, LaysOutLinesListsAndTables) {
  EXPECT_EQ(html_shown("<h1>A</h1>\n <div><p>b\n  c<br>\nd<br/><br>e</p></div>\n"),
            "A\nb c\nd\n\ne");
  EXPECT_EQ(html_shown("<ol start=3><li><p>a</p><ul><li>b<li>c</ul><li>d</ol>e"),
            "3. a\n- b\n- c\n4. d\ne");
  EXPECT_EQ(
      html_shown(
          "Lab<table><tr><th></th> <th><p>Na</p></th></tr>\n<tr><td><p>1</p><td>130</table>End"),
      "Lab\n\tNa\n1\t130\nEnd");
  EXPECT_EQ(html_shown("<p>a</p><pre>\r\nNa   130\r\n K   4</pre>"), "a\nNa   130\n K   4");
  EXPECT_EQ(html_shown("Plan:\n<b>rest</b>\n\n<i>fluids</i>"), "Plan:\nrest\n\nfluids");
}

TEST(HtmlTest, KeepsTheMeaningOfSignsAndForms) {
  EXPECT_EQ(html_shown("10<sup>9</sup>/l 10<sup>-3</sup> 2<sup>nd</sup> O<sub>2</sub>"),
            "10^9/l 10^-3 2nd O2");
  EXPECT_EQ(
      html_shown(
          "<font face=Symbol>m</font>g <span style='font-family:\"Symbol\"'>&sup3;</span>5 mg"),
      "µg ≥5 mg");
  EXPECT_EQ(html_shown("<input type=checkbox checked>Pain <input value='7'> "
                       "<select><option>no<option selected>yes</select>"),
            "☑Pain 7 yes");
}

TEST(HtmlTest, KeepsTextAtAnyDepth) {
  std::string html;
  for (int i = 0; i < 20'000; ++i) html += "<div><font size=2>";
  EXPECT_EQ(html_shown(html + "a<br>b"), "a\nb");
}

TEST(HtmlTest, RandomTextsComeBackAndDamagedOnesGiveUtf8) {
  const std::pair<std::string, std::string> pieces[] = {{"a", "a"},
                                                        {"&uuml;", "ü"},
                                                        {"&#8805;", "≥"},
                                                        {"&lt;", "<"},
                                                        {"<5", "<5"},
                                                        {">", ">"},
                                                        {"&amp;", "&"},
                                                        {"x<br>y", "x\ny"},
                                                        {"x \n y", "x y"},
                                                        {"<!-- <p> -->", ""},
                                                        {"<style>b{}</style>", ""},
                                                        {"😀", "😀"}};
  std::mt19937 random{1};
  for (int round = 0; round < 300; ++round) {
    std::string html = "<div>", text;
    for (int i = 0; i < 30; ++i) {
      const auto& [written, shown] = pieces[random() % std::size(pieces)];
      html += random() % 4 == 0 ? "<span title='>'>" + written + "</span>" : written;
      text += shown;
    }
    ASSERT_EQ(html_shown(html + "</div>"), text) << html;
    html[random() % html.size()] = static_cast<char>(random());
    const std::string damaged = after_conversion(html.substr(0, 5 + random() % html.size()));
    if (damaged.starts_with(html.substr(0, 5))) continue;  // It is no HTML any more.
    ASSERT_EQ(valid_utf8_prefix(damaged), damaged.size()) << html;
    ASSERT_EQ(after_conversion(damaged), damaged) << html;
  }
}

TEST(MarkupTest, PlainNotesStayAsTheyAre) {
  for (const std::string text :
       {"BP <120 and >80", "<NAME> on <DATE> at <ADDRESS>, <HR> <unk>", "[**Name**]  \r\n",
        "a<b and c>d", "<S> tired <O> pale <A> anaemia <P> iron",
        "<s>[INST] <<SYS>>a<</SYS>> [/INST] b</s>",
        "<|im_start|>user\n<think>a</think><summary>b</summary>", "H&P; am&pm; A&E &amp",
        R"({"finding": ["<5 mm", "a \"b\" \u00fc"]})", R"(C:\par\notes l\'abdomen {\frac})"}) {
    EXPECT_EQ(find_markup(text), Markup::none) << text;
    EXPECT_EQ(after_conversion(text), text);
  }
}

TEST(MarkupTest, FindsFragmentsAndConvertsThemOnce) {
  const std::pair<std::string, std::string> cases[] = {
      {"a<BR>b", "a\nb"},
      {"<P>a<P>b", "a\nb"},
      {"M<b>ü</b>ller", "Müller"},
      {"<span style=\"x\">cut", "cut"},
      {"M&uuml;ller\n  am&pm; <NAME>", "Müller\n  am&pm; <NAME>"},
      {"&lt;p&gt;Na &amp;lt;130&lt;/p&gt;", "Na <130"},
      {R"({\\rtf1\\ansi M\\'fcller\\par\r\nb})", "Müller\nb"},
      {"Sum up:\n\n<p>a</p>\n\n", "Sum up:\n\na\n\n"},
      {R"({"a": ["M&uuml;ller <i>\"x\"</i>"],  "b": 1.0})",
       R"({"a": ["Müller \"x\""],  "b": 1.0})"}};
  for (const auto& [markup, text] : cases) {
    EXPECT_EQ(after_conversion(markup), text);
    EXPECT_EQ(after_conversion(text), text);
  }
}

using MarkupFileTest = NoteFiles;

TEST_F(MarkupFileTest, CellsAreConvertedAndCounted) {
  const std::string table =
      "patient_id,text\na,{\\rtf1 38\\'b0C}\nb,<p>Na &lt;130</p>\nc,Na <130\nd,{\\rtf1\\par}\n";
  const NoteFile file = notes_of(table);
  EXPECT_THAT(texts(table), testing::ElementsAre("a: 38°C", "b: Na <130", "c: Na <130"));
  EXPECT_EQ(file.report.count_of("rtf"), 2U);
  EXPECT_EQ(file.report.count_of("html"), 1U);
  EXPECT_EQ(file.report.without_text, 1U);
}

}  // namespace
}  // namespace hippocrypt::notes
