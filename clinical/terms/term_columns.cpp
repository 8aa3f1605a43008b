#include "clinical/terms/term_columns.hpp"

#include <re2/re2.h>

#include "base/text.hpp"
#include "clinical/terms/term_formats.hpp"
#include "clinical/terms/term_words.hpp"
#include "task/notes/pattern_places.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::task {
namespace {

using ColumnPatterns = std::initializer_list<const char*>;

const ColumnPatterns term_column_names = {
    "terms?|conceptname",
    "name|pref(erred)?(term|name|label)|str|display|longcommonname|termino|terme|begriff",
    "(long|code)?desc(ription)?|longtitle|descripcion|nombre|libelle|bezeichnung",
    "text|mention|phrase|title|diagnosis|disease|condition|drug|concept",
    "label|synonym|.*(term|name|description)"};
constexpr const char* system_column_names =
    ".*code|(rx)?cui|sctid|(icdo?|cie|cim)[0-9.]*(cm|gm)?|"
    "(snomed(ct)?|loinc|mesh|atc|hpo|rxnorm)(id|num)?";
const ColumnPatterns code_column_names = {"codes?|conceptcode|codigo|codice|kode", "classid",
                                          system_column_names, "(omop)?conceptid", "id"};

// Returns the columns that fit the first pattern that any column fits.
std::vector<std::size_t> columns_named(const std::vector<std::string>& names,
                                       ColumnPatterns patterns) {
  std::vector<std::size_t> found;
  for (const char* pattern : patterns) {
    const RE2 expression{pattern};
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (RE2::FullMatch(names[i], expression)) found.push_back(i);
    }
    if (!found.empty()) break;
  }
  return found;
}

std::optional<TermColumns> term_columns_of(std::vector<std::string> names, bool is_list,
                                           bool may_be_entry) {
  static const RE2 other_code{"(lang|language|country|status|type|parent|case.*)code"};
  for (std::string& name : names) {
    name = fold_term(name.substr(0, 100));
    std::erase(name, ' ');
    if (RE2::FullMatch(name, other_code)) name.clear();
  }
  const auto only = [&](ColumnPatterns patterns) {
    const std::vector<std::size_t> found = columns_named(names, patterns);
    return found.size() == 1 ? found[0] : TermColumns::none;
  };
  TermColumns columns{.term = only(term_column_names), .code = only(code_column_names)};
  // A list may begin with a term such as "disease", or with a row such as "aspirin,drug".
  const bool has_code = columns.code != TermColumns::none,
             has_kind = only({"kind"}) != TermColumns::none;
  if (!has_code && !has_kind) columns.term = only({"terms?", ".*names?|description"});
  const bool is_header = has_code || (is_list && (has_kind || !may_be_entry));
  if (columns.term == TermColumns::none || !is_header) return {};
  columns.vocabulary = only({"vocabulary(id)?", "vocab|(code)?system|sab"});
  columns.domain = is_list ? only({"kind", "domain(id)?"}) : only({"domain(id)?"});
  columns.standard = only({"standardconcept", "standard"});
  columns.invalid_reason = only({"invalidreason", "validity"});
  columns.active = only({"active"});
  columns.obsolete = only({"(is)?(obsolete|deprecated|retired)"});
  columns.icd_version = only({"icdversion"});
  if (has_code && names[columns.code].starts_with("icdo")) columns.level = only({"level"});
  if (has_code && names[columns.code] == "kode") columns.level = only({"lvl"});
  columns.synonyms = columns_named(names, {"(synonyms?|alias(es)?|abbreviations?)[0-9]*"});
  std::erase(columns.synonyms, columns.term);
  // SNOMED CT calls its own codes concept IDs too. Athena's search page calls OMOP's "Id".
  columns.concept_id = only({"omopconceptid", "conceptid"});
  if (columns.concept_id == TermColumns::none && only({"validity"}) != TermColumns::none)
    columns.concept_id = only({"id"});
  if (columns.standard == TermColumns::none && only({"validity"}) != TermColumns::none)
    columns.standard = only({"concept"});
  if (columns.code != TermColumns::none && names[columns.code] == "conceptid" &&
      !names[columns.term].starts_with("concept"))
    columns.concept_id = TermColumns::none;
  return columns;
}

// A comma in a term has a space behind it, or stands between digits.
bool begins_as_table(std::string_view start) {
  static const RE2 cells{R"(\S\t+\S|[;|]\S|[^\d\s],\S|\d,[^\d\s]|(?i)^terms?[,;] )"};
  const std::string_view line = start.substr(0, start.find_first_of("\r\n"));
  return notes::has_match(line, cells);
}

}  // namespace

Result<TermColumns> find_term_columns(notes::TextFile& file, bool is_list) {
  const bool is_table = !is_list || begins_as_table(file.start());
  const auto columns_of = [&](const notes::LeadingRow& row) {
    return row.cells.size() > 1 ? term_columns_of(row.cells, is_list, !is_table || row.line > 1)
                                : std::nullopt;
  };
  const auto is_header = [&](const notes::LeadingRow& row) { return columns_of(row).has_value(); };
  HIPPOCRYPT_TRY(notes::OpenedTable table, open_text_table(file, is_header));
  if (auto columns = columns_of(table.header)) {
    // In the files of Athena, every quotation mark is text.
    const std::string header = lower(table.header.written);
    if (header.starts_with("concept_id\t") || header.starts_with("id\tcode\tname\t"))
      table.dialect.quotes = notes::TableQuotes::none;
    columns->table = std::move(table);
    return *columns;
  }
  if (!is_table) {
    HIPPOCRYPT_TRY_VOID(check_plain_list(file.start()));
    table.dialect.separator = '\t';
    table.dialect.columns = 1;
    if (!term_columns_of({table.header.written}, true, false)) table.header = {};
    return TermColumns{.table = std::move(table), .term = 0};
  }
  const std::vector<std::string>& first_row = table.header.cells;
  return Error{Errc::malformed,
               (first_row.empty() ? "the table is empty"
                                  : "it is unclear which of " + notes::list_names(first_row) +
                                        " are the term and the code") +
                   "; name the two columns 'term' and 'code' in the first line" +
                   (is_list ? ", or 'term' and 'kind'" : "")};
}

}  // namespace hippocrypt::task
