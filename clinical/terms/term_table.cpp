#include "clinical/terms/term_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/parse.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/snomed_release.hpp"
#include "clinical/terms/term_columns.hpp"
#include "clinical/terms/term_files.hpp"
#include "clinical/terms/term_formats.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

// This bounds the rows that wait for the end of their table. ICD-O's take less than a hundredth.
constexpr std::size_t most_listed_bytes = 10'000'000;

class TermTableReader {
 public:
  TermTableReader(IndexBuilder& builder, bool is_list) : builder_{builder}, is_list_{is_list} {}

  Status read(notes::TextFile& file, const std::string& name, bool has_synonyms) {
    const Result<TermColumns> columns = find_term_columns(file, is_list_);
    if (!columns) return columns.error().with_detail(name + ":1: " + columns.error().detail);
    columns_ = *columns;
    std::ranges::sort(concepts_);
    const auto add_row = [&](const notes::TextRows& row) -> Status {
      cells_ = row.cells();
      HIPPOCRYPT_TRY_VOID(check_shape(row));
      return has_synonyms ? add_synonym() : add_concept(row.line());
    };
    HIPPOCRYPT_TRY_VOID(for_each_table_row(file, columns_.table, name, add_row));
    HIPPOCRYPT_TRY_VOID(add_listed_parts());
    warn();
    return {};
  }

  // The columns are concept_id_1, concept_id_2, relationship_id, two dates and invalid_reason.
  Status read_mappings(const notes::InputFile& table, const notes::Decoding& decoding) {
    HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(table, decoding));
    const auto is_header = [](const notes::LeadingRow& row) {
      return row.cells.size() > 2 && lower(row.cells[0]) == "concept_id_1" &&
             lower(row.cells[1]) == "concept_id_2" && lower(row.cells[2]) == "relationship_id";
    };
    HIPPOCRYPT_TRY(const auto opened, open_text_table(file, is_header));
    if (!opened.is_recognized) {
      return Error{Errc::malformed, table.name().string() +
                                        " lacks the columns of Athena's CONCEPT_RELATIONSHIP.csv; "
                                        "replace it, or move it away"};
    }
    std::ranges::sort(concepts_);
    const auto add_row = [this](const notes::TextRows& row) -> Status {
      cells_ = row.cells();
      if (cell(2) != "Maps to" || notes::has_word("D U", cell(5))) return {};
      const auto from = number_of(parse_number<std::int32_t>(cell(0)).value_or(0)),
                 to = number_of(parse_number<std::int32_t>(cell(1)).value_or(0));
      if (from && to) builder_.add_mapping(*from, *to);
      return {};
    };
    HIPPOCRYPT_TRY_VOID(for_each_table_row(file, opened, table.name().string(), add_row));
    return {};
  }

  bool has_cpt4() const { return has_cpt4_; }

 private:
  struct ListedParts {
    std::vector<std::string> beginnings, endings;
    std::size_t first_line = 0;
  };

  std::string_view cell(std::size_t column) const {
    return column < cells_.size() ? without_outer_spaces(cells_[column]) : std::string_view{};
  }

  // Returns 0 for what is no ID. pandas appends ".0" in a column with gaps.
  std::int32_t concept_id() const {
    std::string_view id = cell(columns_.concept_id);
    if (id.ends_with(".0")) id.remove_suffix(2);
    return parse_number<std::int32_t>(id).value_or(0);
  }

  Status check_shape(const notes::TextRows& rows) const {
    bool fits = !rows.quoting().is_unfinished || rows.last_line() == rows.line();
    for (std::size_t i = columns_.table.dialect.columns; i < cells_.size(); ++i)
      fits &= cell(i).empty();
    if (fits) return {};
    return Error{Errc::malformed,
                 "the row does not fit the header; put quotation marks round a term that holds the "
                 "separator, and double those within it"};
  }

  bool is_current_concept() const {
    return !notes::has_word("D U Invalid", cell(columns_.invalid_reason)) &&
           !notes::has_word("0 false no falsch faux falso onwaar", lower(cell(columns_.active))) &&
           !notes::has_word("1 true yes wahr vrai", lower(cell(columns_.obsolete))) &&
           !(notes::has_word("1 2 3", cell(columns_.level)) &&
             cell(columns_.code).find_first_of("/C") == std::string_view::npos);
  }

  // ICD-O's topography has "Skin of:" at level k, and "breast" at level b, in any order. Neither is
  // a term by itself.
  bool is_listed_part() const { return cell(columns_.level) == "k" || cell(columns_.level) == "b"; }

  Status keep_listed_part(std::size_t line) {
    const std::string_view code = cell(columns_.code), text = cell(columns_.term);
    listed_bytes_ += code.size() + text.size() + sizeof(ListedParts);
    if (listed_bytes_ > most_listed_bytes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("the rows at ICD-O's levels k and b need more than {} MB of memory; "
                               "write their terms out in full, at the level 'incl'",
                               most_listed_bytes / 1'000'000)};
    }
    ListedParts& list = listed_[std::string{code}];
    if (list.first_line == 0) list.first_line = line;
    auto& parts = cell(columns_.level) == "k" ? list.beginnings : list.endings;
    parts.emplace_back(text.substr(0, text.find(':')));
    return {};
  }

  void count_unusable(std::size_t rows, std::size_t line) {
    first_unusable_ = unusable_ == 0 ? line : std::min(first_unusable_, line);
    unusable_ += rows;
  }

  Status add_listed_parts() {
    for (const auto& [code, list] : std::exchange(listed_, {})) {
      if (list.beginnings.size() != 1 || list.endings.empty()) {
        count_unusable(list.beginnings.size() + list.endings.size(), list.first_line);
        continue;
      }
      HIPPOCRYPT_TRY(const std::uint32_t number, builder_.add_concept({code}));
      const std::string_view beginning = without_outer_spaces(list.beginnings.front());
      for (const std::string& ending : list.endings)
        HIPPOCRYPT_TRY_VOID(
            builder_.add_term(number, fmt::format("{} {}", beginning, ending), true));
    }
    return {};
  }

  Status add_concept(std::size_t line) {
    if (!is_current_concept()) return {};
    if (is_listed_part()) return keep_listed_part(line);
    ConceptRow row{cell(columns_.code), cell(columns_.vocabulary), cell(columns_.domain),
                   concept_id()};
    const std::string version = "ICD" + std::string{cell(columns_.icd_version)};
    if (row.vocabulary.empty() && columns_.icd_version != TermColumns::none)
      row.vocabulary = version;
    has_cpt4_ |= row.vocabulary == "CPT4";
    while (row.code.ends_with("\u00a0")) row.code.remove_suffix(2);
    // Exports for Excel protect leading zeros as ="007".
    if (row.code.size() > 3 && row.code.starts_with("=\"") && row.code.ends_with('"'))
      row.code = row.code.substr(2, row.code.size() - 3);
    HIPPOCRYPT_TRY_VOID(check_unrounded_code(row.code));
    row.is_standard = row.id != 0 && (columns_.standard == TermColumns::none ||
                                      notes::has_word("S Standard", cell(columns_.standard)));
    // R, databases and spreadsheets write these words for a missing value.
    const bool has_code =
        !row.code.empty() &&
        (row.id != 0 ||
         !notes::has_word("NA NULL \\N #N/A #NV #N/D #N/B #REF! #VALUE! #NAME?", row.code));
    HIPPOCRYPT_TRY(const bool is_used, has_code || (is_list_ && row.code.empty())
                                           ? add_terms(row)
                                           : Result<bool>{false});
    if (!is_used) count_unusable(1, line);
    has_codes_ |= has_code;
    return {};
  }

  Result<bool> add_terms(const ConceptRow& row) {
    HIPPOCRYPT_TRY(const std::uint32_t number, builder_.add_concept(row));
    if (row.id != 0) concepts_.emplace_back(row.id, number);
    bool is_used = false;
    // Tables for MedCAT join a concept's names by bars.
    for (std::string_view names = cell(columns_.term); !names.empty();) {
      HIPPOCRYPT_TRY(const bool is_term,
                     builder_.add_term(number, without_outer_spaces(cut_at(names, '|')), is_used));
      is_used |= is_term;
    }
    for (const std::size_t column : columns_.synonyms) {
      std::string_view list = cell(column);
      char separator = list.find(';') != list.npos ? ';' : '\n';
      if (list.find('|') != list.npos) separator = '|';
      while (!list.empty() && !notes::has_word("NA NULL", list)) {
        HIPPOCRYPT_TRY(
            const bool is_term,
            builder_.add_term(number, without_outer_spaces(cut_at(list, separator)), true));
        is_used |= is_term;
      }
    }
    return is_used;
  }

  std::optional<std::uint32_t> number_of(std::int32_t id) const {
    const auto known = std::ranges::lower_bound(concepts_, std::pair{id, 0U});
    if (known == concepts_.end() || known->first != id) return {};
    return known->second;
  }

  Status add_synonym() {
    const std::optional<std::uint32_t> known = number_of(concept_id());
    if (!known) return {};
    const Result<bool> is_added = builder_.add_term(*known, cell(columns_.term), true);
    return is_added ? Status{} : is_added.error();
  }

  void warn() {
    if (unusable_ > 0) {
      builder_.warn(fmt::format(
          "rows without a code or a usable term were left out: {}, the first in line {}",
          std::exchange(unusable_, 0), first_unusable_));
    }
    if (is_list_ && columns_.code != TermColumns::none && !std::exchange(has_codes_, true)) {
      builder_.warn(
          fmt::format("the column '{}' is empty, so the terms have no codes; if another column has "
                      "them, call it 'code'",
                      shown(columns_.table.header.cells[columns_.code])));
    }
  }

  IndexBuilder& builder_;
  bool is_list_;
  TermColumns columns_;
  std::span<const std::string> cells_;
  std::vector<std::pair<std::int32_t, std::uint32_t>> concepts_;  // OMOP's ID and our number
  std::map<std::string, ListedParts> listed_;                     // by their code
  bool has_cpt4_ = false, has_codes_ = false;
  std::size_t unusable_ = 0, first_unusable_ = 0, listed_bytes_ = 0;
};

Status read_tables(notes::TextFile& first, std::span<const notes::InputFile> tables,
                   const notes::Decoding& decoding, IndexBuilder& builder, bool is_list) {
  TermTableReader reader{builder, is_list};
  HIPPOCRYPT_TRY_VOID(reader.read(first, tables[0].name().string(), false));
  for (const notes::InputFile& table : tables.subspan(1)) {
    if (is_omop_table(table.name(), "concept_relationship")) {
      HIPPOCRYPT_TRY_VOID(reader.read_mappings(table, decoding));
    } else if (!is_omop_table(table.name(), "concept_cpt4")) {
      HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(table, decoding));
      HIPPOCRYPT_TRY_VOID(reader.read(file, table.name().string(), true));
    } else if (!reader.has_cpt4()) {
      builder.warn(
          "CONCEPT_CPT4.csv is not read, as it has no names; to get its codes, run Athena's "
          "cpt4.jar, which adds them to CONCEPT.csv");
    }
  }
  return {};
}

Status read_by_form(std::span<const notes::InputFile> tables, const notes::Decoding& decoding,
                    IndexBuilder& builder, bool is_list) {
  HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(tables[0], decoding));
  if (begins_snomed_descriptions(file.start()))
    return read_snomed_release(tables, decoding, builder);
  const Result<bool> is_read = read_term_lines(file, builder);
  if (!is_read)
    return is_read.error().with_detail(tables[0].name().string() + ": " + is_read.error().detail);
  return *is_read ? Status{} : read_tables(file, tables, decoding, builder, is_list);
}

}  // namespace

Status read_term_tables(std::span<const notes::InputFile> tables, const notes::Decoding& decoding,
                        IndexBuilder& builder, bool is_list) {
  HIPPOCRYPT_TRY_VOID(read_by_form(tables, decoding, builder, is_list));
  if (!builder.is_empty()) return {};
  return Error{Errc::malformed,
               fmt::format("{} has no row with a term{}; add at least one",
                           tables[0].name().string(), is_list ? "" : " and a valid code")};
}

}  // namespace hippocrypt::task
