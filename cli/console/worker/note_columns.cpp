#include "cli/console/worker/note_columns.hpp"

#include <algorithm>
#include <map>
#include "base/csv_reader.hpp"
#include "notes/limits.hpp"
#include "notes/reading/archive.hpp"
#include "notes/reading/containers/unwrap.hpp"
#include "notes/reading/file_formats.hpp"
#include "notes/reading/folder_notes.hpp"
#include "notes/reading/sources.hpp"
#include "notes/reading/tables/sheet_rows.hpp"

namespace hippocrypt::cli {
namespace {

/// Returns nothing for a row with fewer than two cells, which is a title.
std::string first_of_several(std::vector<std::string> cells) {
  std::erase(cells, "");
  return cells.size() > 1 ? cells.front() : "";
}

/// Takes the separator that gives the most rows of one width, and the first of those as the header.
Result<std::string> first_column_of_text(const notes::InputFile& input) {
  HIPPOCRYPT_TRY(auto file, notes::TextFile::open(input));
  std::pair<int, std::string> best;
  for (const char separator : {'\t', ';', '|', ','}) {
    HIPPOCRYPT_TRY_VOID(file.rewind());
    notes::LineReader lines{file};
    const auto read_line = [&lines](std::string_view& line) {
      Result<bool> has_line = lines.next();
      line = lines.line();
      return has_line;
    };
    CsvReader rows{read_line, {separator, notes::max_note_line_bytes, 4096}};
    std::map<std::size_t, std::pair<int, std::string>> by_width;
    for (int i = 0; i < 20; ++i) {
      if (const auto has_row = rows.next(); !has_row || !*has_row) break;
      auto& [count, name] = by_width[rows.cells().size()];
      if (name.empty()) name = first_of_several(rows.cells());
      if (!name.empty() && ++count > best.first) best = {count, name};
    }
  }
  return best.second;
}

Result<std::string> first_column_of(const notes::Unwrapped& input,
                                    const notes::NoteSource& source) {
  if (input.content != notes::Unwrapped::Content::workbook) return first_column_of_text(input.file);
  const auto open_part = [&input](const std::string& part) {
    return notes::open_entry(input.file, part);
  };
  HIPPOCRYPT_TRY(const auto book, notes::Workbook::open(open_part, source));
  const std::string& wanted = source.options().sheet;
  std::string name;
  const auto look = [&name](notes::SheetRow& row) -> Result<bool> {
    return (name = first_of_several(row.cells)).empty();
  };
  for (std::size_t i = 0; i < book.sheets.size() && name.empty(); ++i) {
    const notes::Sheet& sheet = book.sheets[i];
    if (wanted.empty() ? sheet.is_hidden : wanted != sheet.name && wanted != std::to_string(i + 1))
      continue;
    HIPPOCRYPT_TRY_VOID(notes::read_sheet_rows(book, sheet, look));
  }
  return name;
}

/// Calls `on_tree` with the files of a folder or an archive, or else `on_file`.
template <class Outcome, class OnTree, class OnFile>
Outcome with_note_input(const std::filesystem::path& path, OnTree on_tree, OnFile on_file) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) {
    HIPPOCRYPT_TRY(auto tree, notes::FileTree::of_folder(path));
    return on_tree(tree);
  }
  HIPPOCRYPT_TRY(const auto file, notes::InputFile::from_path(path));
  HIPPOCRYPT_TRY(const auto input, notes::unwrap(file));
  if (input.content != notes::Unwrapped::Content::archive) return on_file(input);
  HIPPOCRYPT_TRY(auto tree, notes::FileTree::of_archive(input.file, file.size().value_or(0)));
  return on_tree(tree);
}

Result<std::string> guess_first_column(const notes::NoteSource& source) {
  const auto of_file = [&source](const notes::Unwrapped& input) {
    return first_column_of(input, source);
  };
  const auto of_tree = [&](const notes::FileTree& tree) -> Result<std::string> {
    const auto first =
        std::ranges::find_if(tree.files(), notes::is_named_as_export, &notes::TreeFile::path);
    if (first == tree.files().end()) return std::string{};
    HIPPOCRYPT_TRY(const auto file, tree.open(*first, source.path));
    HIPPOCRYPT_TRY(const auto input, notes::unwrap(file));
    return of_file(input);
  };
  return with_note_input<Result<std::string>>(source.path, of_tree, of_file);
}

/// Leaves in the source's catalogue the names that its reader has seen, whether or not it fails.
void probe_records(notes::NoteSource& source) {
  (void)with_note_input<Status>(
      source.path,
      [&source](notes::FileTree& tree) {
        return notes::read_folder_notes(std::move(tree), source);
      },
      [&source](const notes::Unwrapped& input) { return notes::read_export(input, source); });
}

}  // namespace

NoteColumns columns_of_notes(const std::string& path, notes::ReadOptions options) {
  notes::NoteSource usual{path, options};
  probe_records(usual);
  NoteColumns columns{usual.catalogue.last_names(), usual.catalogue.last_names().empty()};
  std::erase(columns.names, "");
  const notes::NoteFormat format = usual.report.format;
  if (format == notes::NoteFormat::table || format == notes::NoteFormat::workbook) {
    if (!columns.needs_text) return columns;
    // A reader recognises the header by a name that has a role.
    if (const auto name = guess_first_column(usual)) options.patient = *name;
  }
  // Asked for a text that is not there, a reader stops at the first record with all of its names.
  options.text = "a column that no file has";
  notes::NoteSource first_record{path, options};
  probe_records(first_record);
  columns.names = first_record.catalogue.ignored();
  return columns;
}

}  // namespace hippocrypt::cli
