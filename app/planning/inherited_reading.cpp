#include "app/planning/inherited_reading.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/placeholders.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/option_table.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

bool export_has_column(const NotesSource& next, const std::string& name) {
  // Folders and health formats have fields, but no columns to look for.
  const std::vector<std::string> names = notes::columns_of_notes(next.path, {}).names;
  return notes::is_switched_off(name) || names.empty() ||
         std::ranges::all_of(columns_named_by(name), [&names](const std::string& column) {
           return notes::place_of_field(names, column).has_value();
         });
}

/// Returns whether an option of the earlier export still has a meaning for the next.
bool still_applies(const notes::OptionRow& row, const NotesSource& earlier,
                   const NotesSource& next) {
  const std::filesystem::path before{earlier.path}, now{next.path};
  if (row.word == nullptr || before == now) return true;
  const std::string& value = earlier.fields.*row.word;
  if (row.word == &notes::ReadOptions::answer) return export_has_column(next, value);
  if (notes::has_word("text patient note split line", row.key))
    return export_has_column(next, value.substr(0, value.find('=')));
  if (notes::has_word("sheet quotes", row.key)) return before.extension() == now.extension();
  if (notes::has_word("label case within date", row.key)) {
    if (earlier.fields.label_file.empty() != next.fields.label_file.empty()) return false;
    if (row.word != &notes::ReadOptions::label || !next.fields.label_file.empty()) return true;
    const std::string first = value.substr(0, value.find(','));
    return export_has_column(next, first.substr(first.find('=') + 1));
  }
  // Held-out files belong to their export.
  return !notes::has_word("validation_file test_file", row.key);
}

std::string flag_words(const notes::OptionRow& row, const notes::ReadOptions& options) {
  if (row.word != nullptr) return fmt::format("--{} {}", row.flag(), options.*row.word);
  return fmt::format("--{} {}", row.flag(), fmt::join(options.*row.list, " "));
}

}  // namespace

std::vector<Notice> inherit_reading(const NotesSource& earlier, NotesSource& next) {
  notes::ReadOptions& own = next.fields;
  const notes::ReadOptions given = own;
  // Labels that the user names in a new export itself need no table.
  const bool has_own_labels =
      earlier.path != next.path && !own.label.empty() && own.label != earlier.fields.label;
  if (own.label_file.empty() && !has_own_labels) own.label_file = earlier.fields.label_file;
  if (own.label_file == "none") own.label_file.clear();
  std::vector<std::string> kept, dropped;
  for (const notes::OptionRow& row : notes::option_rows()) {
    const auto is_set = [&row](const notes::ReadOptions& options) {
      return row.word != nullptr ? !(options.*row.word).empty() : !(options.*row.list).empty();
    };
    if (row.list != nullptr) std::erase(own.*row.list, "");
    if (is_set(given) || !is_set(earlier.fields)) continue;
    const bool is_kept = row.word == &notes::ReadOptions::label_file
                             ? !own.label_file.empty()
                             : still_applies(row, earlier, next);
    (is_kept ? kept : dropped).push_back(flag_words(row, earlier.fields));
    if (is_kept && row.word != nullptr) own.*row.word = earlier.fields.*row.word;
    if (is_kept && row.list != nullptr) own.*row.list = earlier.fields.*row.list;
  }
  for (const auto file : notes::file_options) {
    if (own.*file == "none") (own.*file).clear();
  }
  std::vector<Notice> notices;
  if (!kept.empty()) {
    notices.push_back(
        Notice::info("reading_kept",
                     fmt::format("the notes are read as before, with {}", fmt::join(kept, " "))));
  }
  if (!dropped.empty()) {
    notices.push_back(
        Notice::warning("reading_dropped",
                        fmt::format("{} is read without {}, which did not fit it; give an option "
                                    "again if it is still needed",
                                    next.path, fmt::join(dropped, " "))));
  }
  return notices;
}

}  // namespace hippocrypt::app
