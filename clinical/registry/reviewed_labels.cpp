#include "clinical/registry/reviewed_labels.hpp"

#include <fmt/format.h>

#include <fstream>
#include <unordered_map>

#include "base/folder_entries.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "clinical/registry/case_columns.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/case_value.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/marks.hpp"
#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding reviewed_cases{"reviewed", "cases with labels from a review"};
constexpr Finding heldout_reviews{
    "heldout_reviews",
    "reviews that are not used, since held-out patients are scored without them"};
constexpr Finding reviews_without_note{
    "unused_reviews", "reviews left out, as no note has their patient and text", true};

bool is_review_table(const std::filesystem::path& path) {
  std::error_code failure;
  if (!std::filesystem::is_regular_file(path, failure)) return false;
  std::string start(4096, '\0');  // Titles and other columns may come first.
  std::ifstream{path, std::ios::binary}.read(start.data(), std::ssize(start));
  std::erase(start, '\0');  // A spreadsheet may have saved it as UTF-16.
  std::ranges::replace(start, ' ', '_');
  return lower(start).find(review_column) != std::string::npos;
}

/// Gives the cases of one file of notes the labels of one row after another.
struct ReviewJoin {
  NoteFile& file;
  std::string label;  // the column of a task without named fields
  bool are_alone;     // the notes have no other labels
  std::unordered_multimap<std::string, std::size_t> by_text = {}, by_case = {};
  std::vector<std::string> names = {}, cells = {};

  std::string_view cell(std::string_view name) const {
    const auto place = place_of_field(names, name);
    return place && *place < cells.size() ? without_outer_spaces(cells[*place]) : "";
  }

  /// Returns the row's notes, with the others of their cases.
  std::set<std::size_t> notes_of_row() const {
    std::set<std::size_t> found;
    for (std::string_view digests = cell(reviewed_notes_column); !digests.empty();) {
      for (auto [at, end] = by_text.equal_range(std::string{cut_at(digests, ' ')}); at != end;
           ++at) {
        const Note& note = file.notes[at->second];
        if (file.report.has_patients && !cell("patient").empty() &&
            note.patient_id != cell("patient"))
          continue;
        found.insert(at->second);
        for (auto [other, last] = by_case.equal_range(case_key(note)); other != last; ++other)
          found.insert(other->second);
      }
    }
    return found;
  }

  void replace_field(Note& note, const std::string& column, const std::string& field) const {
    const std::string_view text = cell(column);
    if (text.empty()) return;
    const auto list = text.starts_with('[') ? split_json(text) : Error{Errc::malformed, {}};
    std::vector<std::string> values;
    if (!list) values.emplace_back(text);
    for (std::size_t i = 0; list && i < std::min(list->size(), max_case_labels); ++i)
      values.push_back((*list)[i].value);
    Annotations known = note.known();
    CaseLabels all{std::move(known.labels)};
    all.replace(field, CaseValue{std::move(values)});
    known.labels = std::move(all.labels);
    note.annotate(std::move(known));
    note.is_uncoded = false;
  }

  void take_row() {
    std::set<std::size_t> found = notes_of_row();
    if (found.empty()) return file.report.count(reviews_without_note);
    const auto is_heldout = [this](std::size_t i) { return file.notes[i].split != Split::train; };
    if (!are_alone) std::erase_if(found, is_heldout);
    file.report.count(found.empty() ? heldout_reviews : reviewed_cases);
    for (const std::size_t i : found) {
      Note& note = file.notes[i];
      for (auto& [finding, count] : file.report.findings)
        count -= note.is_uncoded && count > 0 && finding.key == "without_label_row" ? 1U : 0U;
      // Dates place no note of a case that the registry lacks.
      if (note.case_id == outside_every_case) note.case_id = cell(reviewed_notes_column);
      if (file.report.cases.fields.empty())
        replace_field(note, place_of_field(names, label) ? label : "label", "");
      for (const std::string& field : file.report.cases.fields) replace_field(note, field, field);
    }
  }

  Status check_columns() const {
    std::vector<std::string> wanted = file.report.cases.fields;
    if (wanted.empty()) wanted = {label, "label"};
    const auto has = [this](std::string_view name) {
      return place_of_field(names, name).has_value();
    };
    if (has(reviewed_notes_column) && std::ranges::any_of(wanted, has)) return {};
    return Error{Errc::invalid_config,
                 fmt::format("reviews need the column {} and one of the task's fields, but have "
                             "{}; name the fields with --label",
                             reviewed_notes_column, list_names(names))};
  }

  Status read(const std::filesystem::path& path, const Decoding& decoding) {
    HIPPOCRYPT_TRY(InputFile input, InputFile::from_path(path));
    HIPPOCRYPT_TRY(TextFile text, TextFile::open(std::move(input), decoding));
    const auto is_header = [](const LeadingRow& row) {
      return place_of_field(row.cells, reviewed_notes_column).has_value();
    };
    HIPPOCRYPT_TRY(const OpenedTable table, open_text_table(text, is_header));
    names = table.header.cells;
    if (const Status fits = check_columns(); !fits)
      return fits.error().with_detail(path.string() + ": " + fits.error().detail);
    find_origin_marks(table.leading_text, file.report.origins);
    const auto add_row = [this](const TextRows& row) {
      find_origin_marks(row.written(), file.report.origins);
      cells = without_formula_guards(row.cells());
      take_row();
      return Status{};
    };
    HIPPOCRYPT_TRY_VOID(for_each_table_row(text, table, path.string(), add_row));
    return {};
  }
};

}  // namespace

std::string digest_of_note(const Note& note) {
  std::string text = whole_text(note);
  std::erase_if(text, [](char c) { return is_space(c); });
  // The letter keeps a spreadsheet from taking the digest for a number.
  return 'n' + to_hex(sha256(as_bytes(text))).substr(0, 20);
}

Result<ReviewedLabels> ReviewedLabels::take_from(ReadOptions& options) {
  ReviewedLabels reviews;
  if (options.label_file.empty()) return reviews;
  std::vector<std::filesystem::path> files = folder_entries(options.label_file), others;
  std::erase_if(files, [](const auto& file) { return file.filename().string().starts_with('.'); });
  if (files.empty()) files = {options.label_file};
  for (const auto& file : files) (is_review_table(file) ? reviews.tables : others).push_back(file);
  if (reviews.tables.empty()) return reviews;
  if (others.size() > 1) {
    return Error{Errc::invalid_config,
                 options.label_file + " has several tables besides the reviews; keep one there"};
  }
  options.label_file = others.empty() ? "" : others.front().string();
  return reviews;
}

Status ReviewedLabels::apply(const ReadOptions& options, NoteFile& file) const {
  const bool are_alone =
      std::ranges::all_of(file.notes, [](const Note& note) { return note.known().labels.empty(); });
  if (are_alone) file.report.origins.insert(chosen_cases_mark);
  ReviewJoin join{file, NamePair{options.label}.left, are_alone};
  if (std::vector<std::string>& fields = file.report.cases.fields; are_alone && fields.empty()) {
    for (const NamePair& column : case_columns(options.label)) fields.push_back(column.left);
    if (fields.size() < 2 || !options.asked.fields.empty()) fields = options.asked.fields;
  }
  for (std::size_t i = 0; i < file.notes.size(); ++i) {
    Note& note = file.notes[i];
    note.is_uncoded |= are_alone;
    join.by_text.emplace(digest_of_note(note), i);
    if (!note.case_id.empty() && note.case_id != outside_every_case)
      join.by_case.emplace(case_key(note), i);
  }
  for (const std::filesystem::path& path : tables)
    HIPPOCRYPT_TRY_VOID(join.read(path, decoding_of(options)));
  return {};
}

bool names_reviews(ReadOptions options) {
  const auto reviews = ReviewedLabels::take_from(options);
  return reviews && !reviews->tables.empty();
}

Result<NoteFile> read_with_reviews(
    ReadOptions options, const std::function<Result<NoteFile>(const ReadOptions&)>& read) {
  HIPPOCRYPT_TRY(const ReviewedLabels reviews, ReviewedLabels::take_from(options));
  Result<NoteFile> file = read(options);
  if (reviews.tables.empty()) return file;
  if (!file && options.label_file.empty()) {
    ReadOptions unlabelled = options;  // --label may name columns that only the reviews have.
    unlabelled.label = "none";
    file = read(unlabelled);
  }
  if (file && !options.is_verbatim) HIPPOCRYPT_TRY_VOID(reviews.apply(options, *file));
  return file;
}

}  // namespace hippocrypt::notes
