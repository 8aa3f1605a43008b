#include "clinical/terms/term_formats.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/trim.hpp"
#include "task/notes/pattern_places.hpp"
#include "task/notes/sentence_marks.hpp"

namespace hippocrypt::task {
namespace {

struct UnreadForm {
  const char* start;  // a regular expression
  const char* what;   // it is, and the way out
};

constexpr UnreadForm unread_forms[] = {
    {R"(\{\\rtf)", "is rich text; save it as plain text with one term on each line"},
    {R"([\[{]\s*["{\[])",
     "is JSON, such as spaCy's patterns or a FHIR code system; convert it to CSV with the columns "
     "'term' and 'kind' or 'code'"},
    {R"(<[?!]|<[A-Za-z][^<>]*>)",
     "is XML or HTML, such as OWL or ClaML; use the terminology's OBO, CSV or text file"},
    {R"((#[^\n]*\n\s*)*(@prefix |@base |PREFIX \w*:|Prefix ?[(:]))",
     "is RDF or OWL; use the terminology's OBO or CSV file"},
    {R"(\*NEWRECORD)",
     "is MeSH's ASCII file; convert it to CSV with the columns 'term' and 'code'"},
    {R"(C?\d+\|[A-Z]{3}\|)",
     "is an RRF file of UMLS or RxNorm; export its columns STR and CODE as CSV, with a header"},
    {R"(\d{8}\$[^$\n]+\$)",
     "is one of MedDRA's ASCII files; export it as CSV with the columns 'code' and 'term'"},
    {R"((?i)(--[^\n]*\n\s*)*(create table|drop table|insert into) )",
     "is an SQL script; load it, and export the terms as CSV"},
    {R"((?i)id\teffectiveTime\tactive\tmoduleId\t(definitionStatusId|sourceId|refsetId))",
     "is an RF2 file of SNOMED CT without terms; give the release's folder, or its "
     "sct2_Description_Snapshot file"}};

// Returns the first lines that are not blank. The last one may be cut, and is then left out.
std::vector<std::string_view> sample_lines(std::string_view start) {
  constexpr std::size_t most_lines = 200;
  const char line_end = start.find('\n') == start.npos ? '\r' : '\n';
  if (start.size() >= notes::piece_bytes / 2) start = start.substr(0, start.rfind(line_end));
  std::vector<std::string_view> lines;
  while (!start.empty() && lines.size() < most_lines) {
    const std::string_view line = notes::trim_spaces(cut_at(start, line_end));
    if (!line.empty()) lines.push_back(line);
  }
  return lines;
}

Status for_each_line(notes::TextFile& file, const std::function<Status(std::string_view)>& take) {
  HIPPOCRYPT_TRY_VOID(file.rewind());
  notes::LineReader lines{file};
  for (;;) {
    HIPPOCRYPT_TRY(const bool has_line, lines.next());
    if (!has_line) break;
    HIPPOCRYPT_TRY_VOID(take(notes::trim_spaces(lines.line())));
  }
  return {};
}

// Returns an OBO value up to the first of `ends` that no backslash protects.
std::string obo_text(std::string_view& rest, std::string_view ends) {
  std::string text;
  for (; !rest.empty() && ends.find(rest[0]) == ends.npos; rest.remove_prefix(1)) {
    if (rest[0] == '\\' && rest.size() > 1) rest.remove_prefix(1);
    text += rest[0];
  }
  return std::string{without_outer_spaces(text)};
}

struct OboStanza {
  bool is_current_term = false;
  std::string id = {}, name = {};
  std::vector<std::string> synonyms = {};

  void read(std::string_view line) {
    const std::string_view tag = cut_at(line, ':');
    line = after_spaces(line);
    if (tag == "id") id = obo_text(line, "! ");
    if (tag == "name") name = obo_text(line, "!{");
    if (tag == "is_obsolete" && line.starts_with("true")) is_current_term = false;
    if ((tag != "synonym" && tag != "exact_synonym") || !line.starts_with('"')) return;
    line.remove_prefix(1);
    std::string synonym = obo_text(line, "\"");
    // Broad, narrow and related synonyms name something else.
    if (tag != "synonym" || line.starts_with("\" EXACT")) synonyms.push_back(std::move(synonym));
  }

  Status add_to(IndexBuilder& builder) const {
    if (!is_current_term || id.empty()) return {};
    const std::size_t colon = id.find(':');
    const std::string prefix = colon == id.npos ? "" : id.substr(0, colon);
    HIPPOCRYPT_TRY(const std::uint32_t number, builder.add_concept({id, prefix}));
    HIPPOCRYPT_TRY_VOID(builder.add_term(number, name));
    for (const std::string& one : synonyms)
      HIPPOCRYPT_TRY_VOID(builder.add_term(number, one, true));
    return {};
  }
};

Status read_obo(notes::TextFile& file, IndexBuilder& builder) {
  OboStanza stanza;
  HIPPOCRYPT_TRY_VOID(for_each_line(file, [&](std::string_view line) -> Status {
    if (line.starts_with('[')) return std::exchange(stanza, {line == "[Term]"}).add_to(builder);
    stanza.read(line);
    return {};
  }));
  return stanza.add_to(builder);
}

// The order file has a number, the code, a flag, and a short description in fixed columns.
const RE2& order_line() {
  static const RE2 line{R"(\d{5} ([0-9A-Z]{3,7}) +[01] .{60} (.+))"};
  return line;
}

const RE2& code_line() {
  static const RE2 line{
      R"(([A-Z](?:\d[0-9A-Z]|[A-Z]\d)[0-9A-Z.-]{0,6}|\d{3}[\d./]{0,4})[ \t]+([^\t]+))"};
  return line;
}

bool is_line_of(const RE2& form, std::string_view line) {
  return RE2::FullMatch({line.data(), line.size()}, form);
}

// "B12 deficiency", "T790M mutation" and "500 mg" are terms. So most lines must also be aligned, or
// some code must have a dot, a slash, or ICD's form before a description with a capital.
bool has_code_lines(std::span<const std::string_view> lines) {
  static const RE2 aligned{R"(^\S+(?:  |\t))"};
  static const RE2 evident{R"(^[A-Z]\d\d\.\d|^\d{4}/\d[ \t]|^[A-Z]\d\d(?:\d+|\w{4})[ \t]+\p{Lu})"};
  const auto count = [lines](const RE2& form) {
    return std::ranges::count_if(lines, [&](auto line) { return notes::has_match(line, form); });
  };
  const auto is_coded = [](std::string_view line) { return is_line_of(code_line(), line); };
  return 10 * std::ranges::count_if(lines, is_coded) >= 9 * std::ssize(lines) &&
         is_coded(lines.front()) && (2 * count(aligned) > std::ssize(lines) || count(evident) > 0);
}

Status read_coded_lines(notes::TextFile& file, const RE2& form, std::string_view vocabulary,
                        IndexBuilder& builder) {
  std::size_t others = 0;
  std::string code, term;
  HIPPOCRYPT_TRY_VOID(for_each_line(file, [&](std::string_view line) -> Status {
    if (!RE2::FullMatch({line.data(), line.size()}, form, &code, &term)) {
      others += line.empty() ? 0U : 1U;
      return {};
    }
    const Result<std::uint32_t> number = builder.add_concept({code, vocabulary});
    const Result<bool> is_added = number ? builder.add_term(*number, term) : number.error();
    return is_added ? Status{} : is_added.error();
  }));
  if (others > 0) builder.warn(fmt::format("lines without a code were left out: {}", others));
  return {};
}

bool looks_like_term(std::string_view line) {
  constexpr std::size_t least_words_of_sentence = 8, most_words = 40;
  static const RE2 structured{R"(^(?:- )?"?[\w.-]+"?(?::\s|:$| ?=)|[{}]|</|://)"};
  const std::size_t words = notes::count_words(line);
  return words <= most_words && !(words >= least_words_of_sentence && line.ends_with('.')) &&
         !notes::has_match(line, structured);
}

}  // namespace

Result<bool> read_term_lines(notes::TextFile& file, IndexBuilder& builder) {
  static const RE2 obo{R"(^\s*format-version:|(?m)^\[Term\]\s*$)", RE2::Latin1};
  for (const UnreadForm& form : unread_forms) {
    if (notes::has_match(file.start(), RE2{fmt::format(R"(^\s*(?:{}))", form.start)}))
      return Error{Errc::unsupported, std::string{"this "} + form.what};
  }
  const std::vector<std::string_view> lines = sample_lines(file.start());
  if (lines.empty()) return false;
  if (notes::has_match(file.start(), obo)) {
    HIPPOCRYPT_TRY_VOID(read_obo(file, builder));
  } else if (is_line_of(order_line(), lines.front())) {
    HIPPOCRYPT_TRY_VOID(read_coded_lines(file, order_line(), "ICD10", builder));
  } else if (has_code_lines(lines)) {
    HIPPOCRYPT_TRY_VOID(read_coded_lines(file, code_line(), "", builder));
  } else {
    return false;
  }
  return true;
}

Status check_unrounded_code(std::string_view code) {
  if (code.find("E+") == code.npos || !is_digit(code.front()) || !is_digit(code.back())) return {};
  return Error{Errc::malformed,
               "a spreadsheet has rounded this code; give the original file, or import the codes "
               "as text and save again"};
}

Status check_plain_list(std::string_view start) {
  const std::vector<std::string_view> lines = sample_lines(start);
  if (2 * std::ranges::count_if(lines, looks_like_term) >= std::ssize(lines)) return {};
  return Error{Errc::malformed,
               "most lines are sentences or have a structure such as 'key: value', so this is no "
               "list of terms; give one term on each line, or a table with the columns 'term' and "
               "'kind' or 'code'"};
}

}  // namespace hippocrypt::task
