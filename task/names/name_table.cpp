#include "task/names/name_table.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "notes/reading/tables/table_opener.hpp"
#include "notes/words.hpp"
#include "task/codes/index_cache.hpp"
#include "task/codes/public_table.hpp"
#include "task/codes/term_files.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::task {
namespace {

/// Collects the names of a file for the labels that they belong to.
class NameCollector {
 public:
  NameCollector(const TaskConfig& task, PublicTable source) : table{std::move(source)} {
    for (const LabelField& field : label_fields(task)) {
      labels_.emplace("", FieldLabel{lower(field.name), field.column()});
      for (const std::string& label : field.of(task.labels))
        labels_.emplace(key_of(field.value_of(label)), FieldLabel{lower(field.name), label});
    }
  }

  /// An empty `field` stands for all, and an empty `value` for the field itself. Returns whether
  /// any label has the value.
  bool add(std::string_view field, std::string_view value, std::string_view name) {
    if (field.empty() && value.empty()) return false;
    const auto [first, last] = labels_.equal_range(key_of(value));
    bool is_found = false;
    for (auto at = first; at != last; ++at) {
      const FieldLabel& own = at->second;
      if (!field.empty() && !own.field.empty() && own.field != lower(field)) continue;
      is_found = true;
      if (!table.admits(name)) continue;
      std::string entry = fmt::format("{}: {}", own.label, name);
      // A cell may be wrapped or hold a tab, and a configuration takes no control character.
      std::ranges::replace_if(
          entry, [](unsigned char c) { return c < ' '; }, ' ');
      entries.insert(std::move(entry));
      (value.empty() ? named_fields : named).insert(own.label);
    }
    return is_found;
  }

  /// Gives a code's term to the nearest label above it. The digits of a long number, such as one of
  /// SNOMED CT, say nothing about a hierarchy.
  void add_term(std::string_view code, std::string_view term) {
    constexpr std::size_t category = 3, longest_numeric_code = 6;
    const bool has_levels = !is_digit(code.front()) || code.size() <= longest_numeric_code;
    while (!add("", code, term) && has_levels && code.size() > category) code.remove_suffix(1);
  }

  PublicTable table;
  std::set<std::string> entries, named, named_fields;
  std::vector<std::string> warnings;  ///< of a terminology
  std::string first_unused;  ///< It is the value of a table's first row that fits no label.

 private:
  struct FieldLabel {
    std::string field, label;
  };

  /// Codes are written with and without the dot that follows their category.
  static std::string key_of(std::string_view value) {
    std::string key = label_key(value);
    if (key.find('.') >= 3) std::erase(key, '.');
    return key;
  }

  std::multimap<std::string, FieldLabel> labels_;
};

struct NameColumns {
  std::size_t field, value, name, pattern;  ///< A missing one is beyond the header.
};

/// Returns nothing for a header that has no values, or that may be a terminology's.
std::optional<NameColumns> name_columns_of(const std::vector<std::string>& header) {
  const auto place = [&header](const char* words) {
    const auto is_it = [words](const std::string& cell) {
      return notes::has_word(words, lower(cell));
    };
    return static_cast<std::size_t>(std::ranges::find_if(header, is_it) - header.begin());
  };
  NameColumns columns{place("field"), place("value label class"),
                      place("name names term synonym description"), place("pattern regex")};
  if (std::min(columns.field, columns.pattern) < header.size())
    columns.value = std::min(columns.value, place("code"));
  if (std::max(columns.value, std::min(columns.name, columns.pattern)) >= header.size()) return {};
  return columns;
}

Status add_name_row(const std::vector<std::string>& cells, std::size_t width,
                    const NameColumns& columns, NameCollector& names) {
  const auto cell = [&cells](std::size_t at) {
    return at < cells.size() ? without_outer_spaces(cells[at]) : std::string_view{};
  };
  if (!cell(width).empty()) {
    return Error{Errc::malformed,
                 "the row has more cells than the header; put quotation marks round a name or "
                 "pattern that holds the separator"};
  }
  std::string pattern{cell(columns.pattern)};
  if (!pattern.empty() && !(pattern.starts_with('/') && pattern.ends_with('/')))
    pattern = fmt::format("/{}/", pattern);
  for (const std::string_view name : {cell(columns.name), std::string_view{pattern}}) {
    if (name.empty() || names.add(cell(columns.field), cell(columns.value), name)) continue;
    if (names.first_unused.empty()) names.first_unused = cell(columns.value);
  }
  return {};
}

/// Returns false if the file is no table of names.
Result<bool> read_name_table(const std::filesystem::path& path, NameCollector& names) {
  HIPPOCRYPT_TRY(const auto files, find_term_files(path));
  HIPPOCRYPT_TRY(const auto tables, open_term_files(files));
  HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(tables.front()));
  const auto is_header = [](const notes::LeadingRow& row) {
    return name_columns_of(row.cells).has_value();
  };
  HIPPOCRYPT_TRY(const notes::OpenedTable table, open_text_table(file, is_header));
  const auto columns = name_columns_of(table.header.cells);
  if (!columns) return false;
  const auto add_row = [&](const notes::TextRows& row) {
    return add_name_row(row.cells(), table.dialect.columns, *columns, names);
  };
  HIPPOCRYPT_TRY_VOID(for_each_table_row(file, table, path.string(), add_row));
  return true;
}

Status read_terminology_names(const std::filesystem::path& path, NameCollector& names) {
  const auto opened = open_term_index(path, {}, false, names.warnings);
  if (!opened && opened.error().code == Errc::malformed) {
    return opened.error().with_detail(opened.error().detail +
                                      " (a table of names has the columns 'value' and 'name')");
  }
  HIPPOCRYPT_TRY(const auto index, opened);
  for (std::size_t term = 0; term < index->terms.texts.size(); ++term)
    names.add_term(index->codes.text(index->term_concepts[term]), index->terms.texts.text(term));
  return {};
}

}  // namespace

Result<std::vector<Notice>> add_names_of_file(const std::filesystem::path& file, TaskConfig& task,
                                              bool is_public) {
  HIPPOCRYPT_TRY(PublicTable table, is_public ? PublicTable::inspect(file) : PublicTable{});
  NameCollector names{task, std::move(table)};
  HIPPOCRYPT_TRY(const bool is_table, read_name_table(file, names));
  if (!is_table) HIPPOCRYPT_TRY_VOID(read_terminology_names(file, names));
  const std::optional<Notice> of_patients = names.table.warning();
  if (names.entries.empty() && of_patients) return Error{Errc::invalid_config, of_patients->text};
  if (names.entries.empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("{} names none of the labels, such as '{}'; write its fields and "
                             "values as the labels do",
                             file.string(), shown(task.labels.front()))};
  }
  names.entries.insert(task.names->begin(), task.names->end());
  task.names.edit().assign(names.entries.begin(), names.entries.end());
  if (const std::string fault = name_fault(task); !fault.empty())
    return Error{Errc::invalid_config, fmt::format("{}: {}", file.string(), fault)};
  std::string warnings;
  for (const std::string& one : names.warnings) warnings += "warning: " + one + '\n';
  std::vector<Notice> notices;
  if (of_patients) notices.push_back(*of_patients);
  const std::string summary = fmt::format(
      "{}{} names {} of the {} labels{}{}.", warnings, file.string(), names.named.size(),
      task.labels.size(),
      names.named_fields.empty() ? ""
                                 : fmt::format(" and {} of the fields", names.named_fields.size()),
      names.first_unused.empty()
          ? ""
          : fmt::format("; its rows for other values, such as '{}', are left out",
                        shown(names.first_unused)));
  notices.push_back(Notice::info("label_names", summary));
  return notices;
}

}  // namespace hippocrypt::task
