#include "task/notes/reading/tables/table_header.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/trim.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/tables/table_opener.hpp"
#include "task/notes/suggestions.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding repeated_headers{"repeated_headers", "repeated header rows skipped", false, true};

bool is_token_column(const std::string& name) { return has_word(token_fields, simplified(name)); }

/// Names are short and no numbers.
bool may_be_column_name(const std::string& cell) {
  constexpr std::size_t longest = 100;
  return cell.size() <= longest && cell.find('\n') == std::string::npos &&
         (cell.empty() || cell.find_first_not_of("0123456789.") != std::string::npos);
}

/// Words such as "history" and "line" also stand in the cells of notes, so they mark no header.
bool marks_header(FieldRole role) {
  return role != FieldRole::other && (role < FieldRole::line || role >= FieldRole::text);
}

std::size_t known_columns(const std::vector<std::string>& row, const FieldFinder& finder) {
  if (!std::ranges::all_of(row, may_be_column_name)) return 0;
  const auto known =
      static_cast<std::size_t>(std::ranges::count_if(row, [&](const std::string& cell) {
        return marks_header(finder.role_of(cell)) || finder.is_in_template(cell) ||
               finder.is_trained_column(cell);
      }));
  const auto is_weak = [&](const std::string& cell) {
    return finder.is_weak_column(cell) || lower(cell) == "sentence";
  };
  return known == 0 && row.size() > 1 && std::ranges::any_of(row, is_weak) ? 1 : known;
}

/// Whether a row is a better header than one above it. A note may by chance hold one word that is
/// the name of a column, but not two in cells of their own.
bool is_better_header(const TableHeader& row, const TableHeader& above) {
  if (above.columns.empty()) return true;
  // Below a header of words and tags, "patient" and "note" are words.
  if (row.known < 2 && above.columns.size() > 1 &&
      std::ranges::any_of(above.columns, is_token_column))
    return false;
  const bool is_wider = row.columns.size() > above.columns.size();
  if (row.known > above.known) return is_wider || row.known > 1;
  return above.known == 0 && above.columns.size() == 1 && is_wider;  // which was a title
}

}  // namespace

bool TableHeader::has_plain_names() const {
  const auto is_plain = [](const std::string& name) {
    // JSON Lines below a comment would be listed with their values, and tagged words as well.
    return !is_token_tag(name) && name != "_" && may_be_column_name(name) &&
           std::ranges::count(name, ' ') < 2 && name.find_first_of("{\"") == std::string::npos;
  };
  if (has_tags && std::ranges::none_of(columns, is_token_column)) return false;
  return columns.size() > 1 && std::ranges::all_of(columns, is_plain);
}

/// Times lie beyond the text, or follow those of the row before and do not begin a word.
int HeaderSearch::vote_on_times(const std::vector<std::string>& cells) {
  std::optional<std::size_t> start, end;
  for (std::size_t i = 0; i < std::min(cells.size(), best_.columns.size()); ++i) {
    const std::string name = lower(best_.columns[i]);
    if (has_word("start begin end", name))
      (name == "end" ? end : start) =
          parse_number<std::size_t>(cells[i].substr(0, cells[i].find('.')));
  }
  if (!start || !end) return 0;
  const std::string& text = *std::ranges::max_element(cells, {}, [](auto& c) { return c.size(); });
  const bool follows = *start >= std::exchange(last_end_, *end);
  if (std::max(*start, *end) > text.size()) return 1;
  if (*start == 0) return follows ? 0 : -1;
  return follows && is_alnum(text[*start - 1]) && count_characters(text) == text.size() ? 1 : -1;
}

void HeaderSearch::add(std::size_t line, std::vector<std::string> cells) {
  ++rows_;
  best_.time_votes += vote_on_times(cells);
  TableHeader row{line, std::move(cells), 0};
  for (std::string& cell : row.columns) trim_cell(cell);
  while (row.columns.size() > 1 && row.columns.back().empty()) row.columns.pop_back();
  row.known = known_columns(row.columns, finder_);
  const bool has_tags = best_.has_tags || (row.columns.size() == 2 && row.columns[1] == "O");
  if (is_better_header(row, best_)) best_ = std::move(row);
  best_.has_tags = has_tags;
}

bool HeaderSearch::has_enough() const { return rows_ >= most_leading_rows; }

Result<FieldChoice> TableRecords::choose() {
  const ReadOptions& options = source_->options();
  FieldCatalogue& catalogue = source_->catalogue;
  if (options.has_first_rules() || source_->label_rows != nullptr)
    return catalogue.choose(columns_);
  const auto has = [this](const char* name) { return std::ranges::count(columns_, name) > 0; };
  const bool is_result = has("in_note") || (has("label") && columns_.back().starts_with("p_"));
  if (is_result && has("patient") && has("note") && options.text.empty()) {
    return table_of_results();
  }
  AnnotationNames signs;
  if (!options.label.empty()) signs.add("label");
  for (const std::string& name : columns_) {
    if (!has_word("answer data", lower(name)))
      signs.add(rank_label_name(name) > 0 ? "label" : name);
  }
  const auto phrases = find_phrase_fields(columns_, *source_);
  if (options.label_names.empty() && !signs.are_found() && !phrases) {
    for (const std::string& name : columns_) catalogue.role_of(name);  // This records every name.
    return catalogue.choose(catalogue.finder().without_untrained(columns_));
  }
  annotated_ = AnnotatedRecords::create(*source_);
  std::vector<std::string> names = columns_;
  if (phrases && !catalogue.finder().choose(names)) names[phrases->text] = "text";
  const auto tokens = std::ranges::find_if(names, is_token_column);
  if (tokens != names.end() && !catalogue.finder().choose(names)) *tokens = "text";
  const auto choice = catalogue.finder().choose(names);
  return choice ? choice : catalogue.choose(columns_);
}

Result<bool> TableRecords::skips_header(const std::vector<std::string>& cells) {
  if (columns_.size() < 2 || cells.size() < columns_.size() || source_->options().has_first_rules())
    return false;
  const auto is_same = [](std::string_view a, std::string_view b) {
    // The byte order mark of an appended file keeps the quotes behind it from being removed.
    constexpr std::string_view around = " \t\r\"\xEF\xBB\xBF";
    return std::ranges::equal(without_outer_spaces(a, around), without_outer_spaces(b, around), {},
                              to_lower, to_lower);
  };
  if (!std::is_permutation(columns_.begin(), columns_.end(), cells.begin(), is_same)) return false;
  if (!std::equal(columns_.begin(), columns_.end(), cells.begin(), is_same)) {
    return Error{Errc::malformed,
                 "the header is repeated with its columns in another order; put the tables into a "
                 "folder as separate files"};
  }
  source_->report.count(repeated_headers);
  return true;
}

Status TableRecords::add(std::vector<std::string>& cells, std::size_t line,
                         const FieldChoice& choice) {
  NoteSource& source = *source_;
  const std::vector<std::string>& names = columns_;
  for (const std::string& cell : cells) find_origin_marks(cell, source.report.origins);
  if (source.label_rows != nullptr) {
    count_short_export(names, source.report);
    return source.clinical->add_label_row(names, cells, line);
  }
  // Some programs write a blank after every separator, which offsets do not count.
  const auto is_padded = [](const std::string& cell) { return cell.starts_with(' '); };
  if (annotated_ && cells.size() > 2 && std::all_of(cells.begin() + 1, cells.end(), is_padded)) {
    for (std::string& cell : std::span{cells}.subspan(1)) cell.erase(0, 1);
  }
  Record record;
  record.side = source.side_fields.read(names, cells, source.file().path);
  const bool is_first = source.options().has_first_rules();
  const bool keeps_spaces = choice[FieldRole::line] || source.options().is_verbatim || !is_first;
  for (const auto role : {FieldRole::patient, FieldRole::note, FieldRole::speciality,
                          FieldRole::split, FieldRole::text}) {
    const auto place = choice[role];
    // The spaces around a piece of a note separate it from the next one, and offsets count them.
    if (place && !(role == FieldRole::text && keeps_spaces)) trim_cell(cells[*place]);
  }
  if (const auto patient = choice[FieldRole::patient]) {
    if (is_rounded_id(cells[*patient])) ++source.report.rounded_ids;
    cells[*patient] = plain_id(cells[*patient]);
  }
  // doccano, which adds this column, joins labels with '#'.
  if (const auto label = choice[FieldRole::label];
      label && !is_first && names[0] == "id" && std::ranges::count(names, "Comments") > 0) {
    static const RE2 joint{R"(([^\s,;|(])#(\pL))"};
    // Two passes are needed, because the matches in "a#b#c" overlap.
    for (int i = 0; i < 2 && !cells[*label].starts_with('['); ++i)
      RE2::GlobalReplace(&cells[*label], joint, R"(\1|\2)");
  }
  if (annotated_) {
    std::vector<JsonField> fields(names.size());
    for (std::size_t i = 0; i < names.size(); ++i)
      fields[i] = {names[i], JsonType::string, cells[i]};
    return annotated_->add(std::move(fields), line);
  }
  record.values.swap(cells);
  Status status = source.take(choice, record, line);
  cells.swap(record.values);  // whose memory the next row uses
  return status;
}

}  // namespace hippocrypt::notes
