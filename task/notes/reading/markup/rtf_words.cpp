#include "task/notes/reading/markup/rtf_words.hpp"

#include <utility>

#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::pair<std::string_view, RtfMeaning> rtf_word_rows[] = {
    {"par line sect page column", {RtfAction::character, "\n"}},
    {"tab", {RtfAction::character, "\t"}},
    {"~ emspace enspace qmspace", {RtfAction::character, " "}},
    {"_", {RtfAction::character, "-"}},
    {"emdash", {RtfAction::character, "—"}},
    {"endash", {RtfAction::character, "–"}},
    {"bullet", {RtfAction::character, "•"}},
    {"lquote", {RtfAction::character, "‘"}},
    {"rquote", {RtfAction::character, "’"}},
    {"ldblquote", {RtfAction::character, "“"}},
    {"rdblquote", {RtfAction::character, "”"}},
    {"rtf urtf", {RtfAction::document}},
    {"*", {RtfAction::optional}},
    {"colortbl stylesheet info filetbl listtable listoverridetable revtbl rsidtbl generator "
     "pict nonshppict objdata objclass objname sp shprslt pn pntxta pntxtb xe tc tcn txe rxe "
     "header headerl headerr headerf footer footerl footerr footerf ftnsep ftnsepc ftncn aftnsep "
     "aftnsepc aftncn annotation atnid atnauthor bkmkstart bkmkend template private",
     {RtfAction::skip}},
    {"upr shpinst shpgrp do object", {RtfAction::container}},
    {"ud result", {RtfAction::body}},
    {"footnote shptxt dptxbxtext", {RtfAction::aside}},
    {"fonttbl", {RtfAction::font_table}},
    {"fldinst", {RtfAction::instruction}},
    {"fldrslt", {RtfAction::result}},
    {"ansicpg", {RtfAction::code_page, {}, 1252}},
    {"mac", {RtfAction::code_page, {}, 10000}},
    {"pc", {RtfAction::code_page, {}, 437}},
    {"pca", {RtfAction::code_page, {}, 850}},
    {"deff", {RtfAction::default_font, {}, 0}},
    {"f", {RtfAction::font, {}, 0}},
    {"fcharset", {RtfAction::font_charset, {}, 0}},
    {"cpg", {RtfAction::font_code_page, {}, 0}},
    {"plain", {RtfAction::plain}},
    {"v", {RtfAction::hidden}},
    {"deleted", {RtfAction::deleted}},
    {"strike striked", {RtfAction::struck}},
    {"super up", {RtfAction::raised}},
    {"nosupersub sub dn", {RtfAction::level}},
    {"uc", {RtfAction::fallback_size}},
    {"u", {RtfAction::unicode, {}, 0}},
    {"cell nestcell", {RtfAction::cell}},
    {"row nestrow nonesttables", {RtfAction::row}},
};

constexpr std::pair<std::int32_t, std::int32_t> rtf_charset_pages[] = {
    {0, 1252},   {77, 10000}, {78, 932},   {79, 949},   {80, 936},   {81, 950},
    {88, 10029}, {89, 10007}, {128, 932},  {129, 949},  {130, 1361}, {134, 936},
    {136, 950},  {161, 1253}, {162, 1254}, {163, 1258}, {177, 1255}, {178, 1256},
    {186, 1257}, {204, 1251}, {222, 874},  {238, 1250}, {254, 437},  {255, 850}};

}  // namespace

RtfMeaning meaning_of_rtf_word(std::string_view word) { return look_up_word<rtf_word_rows>(word); }

std::int32_t code_page_of_rtf_charset(std::int32_t charset) {
  for (const auto& [known, code_page] : rtf_charset_pages) {
    if (known == charset) return code_page;
  }
  return 0;
}

std::string name_of_code_page(std::int32_t code_page) {
  // Writers that work in UTF-16 (1200) name it, and still write the bytes of Windows-1252.
  if (code_page <= 0 || code_page == 1200 || code_page == 20127) return "CP1252";
  if (code_page == 10000) return "MACINTOSH";
  if (code_page == 10029) return "MAC-CENTRALEUROPE";
  if (code_page > 28590 && code_page < 28606)
    return "ISO-8859-" + std::to_string(code_page - 28590);
  return "CP" + std::to_string(code_page);
}

}  // namespace hippocrypt::notes
