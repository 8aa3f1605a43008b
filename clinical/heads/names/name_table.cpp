#include "clinical/heads/names/name_table.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/heads/names/code_names.hpp"
#include "clinical/terms/index_cache.hpp"
#include "clinical/terms/public_table.hpp"
#include "clinical/terms/term_files.hpp"
#include "task/config/label_changes.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/name_list.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/tables/table_opener.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

/// Collects the names of a file for the labels that they belong to.
class NameCollector {
 public:
  explicit NameCollector(const TaskConfig& task) {
    for (const LabelField& field : label_fields(task)) {
      labels_.emplace("", FieldLabel{lower(field.name), field.column()});
      for (const std::string& label : field.of(task.labels)) {
        for (const std::string& key : keys_of(field.value_of(label)))
          labels_.emplace(key, FieldLabel{lower(field.name), label});
      }
    }
  }

  /// An empty `field` stands for all, and an empty `value` for the field itself. Returns whether
  /// any label has the value.
  bool add(std::string_view field, std::string_view value, std::string_view name) {
    if (field.empty() && value.empty()) return false;
    bool is_found = false;
    for (const std::string& key : keys_of(value)) {
      for (auto [at, last] = labels_.equal_range(key); at != last; ++at) {
        const FieldLabel& own = at->second;
        if (!field.empty() && !own.field.empty() && own.field != lower(field)) continue;
        is_found = true;
        add_entry(own.label, name, value.empty() ? named_fields : named);
      }
    }
    return is_found;
  }

  void add_entry(const std::string& label, std::string_view name, std::set<std::string>& counted) {
    std::string entry = fmt::format("{}: {}", label, name);
    // A cell may be wrapped or hold a tab, and a configuration takes no control character.
    std::ranges::replace_if(
        entry, [](unsigned char c) { return c < ' '; }, ' ');
    entries.insert(std::move(entry));
    counted.insert(label);
  }

  std::set<std::string> entries, named, named_fields;
  std::vector<std::string> warnings;  ///< of a terminology
  std::string first_unused;  ///< It is the value of a table's first row that fits no label.

 private:
  struct FieldLabel {
    std::string field, label;
  };

  /// 428.0 may be a code without its dot, 4280, or a number to which a spreadsheet has added ".0".
  static std::set<std::string> keys_of(std::string_view value) {
    return {code_key(value), label_key(value)};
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

struct NameRow {
  std::string_view field, value, name, pattern;
};

/// Returns false if the file is no table of names.
Result<bool> for_each_name_row(const std::filesystem::path& path, const std::string& encoding,
                               const std::function<void(const NameRow&)>& take) {
  HIPPOCRYPT_TRY(const auto files, find_term_files(path));
  HIPPOCRYPT_TRY(const auto tables, open_term_files(files));
  HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(tables.front(), {encoding}));
  const auto is_header = [](const notes::LeadingRow& row) {
    return name_columns_of(row.cells).has_value();
  };
  HIPPOCRYPT_TRY(const notes::OpenedTable table, open_text_table(file, is_header));
  const auto columns = name_columns_of(table.header.cells);
  if (!columns) return false;
  const auto take_cells = [&](const notes::TextRows& row) -> Status {
    const auto cell = [&cells = row.cells()](std::size_t at) {
      return at < cells.size() ? without_outer_spaces(cells[at]) : std::string_view{};
    };
    if (!cell(table.dialect.columns).empty()) {
      return Error{Errc::malformed,
                   "the row has more cells than the header; put quotation marks round a name or "
                   "pattern that holds the separator"};
    }
    take({cell(columns->field), cell(columns->value), cell(columns->name), cell(columns->pattern)});
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_table_row(file, table, path.string(), take_cells));
  return true;
}

void add_name_row(const NameRow& row, NameCollector& names) {
  std::string pattern{row.pattern};
  if (!pattern.empty() && !(pattern.starts_with('/') && pattern.ends_with('/')))
    pattern = fmt::format("/{}/", pattern);
  for (const std::string_view name : {row.name, std::string_view{pattern}}) {
    if (name.empty() || names.add(row.field, row.value, name)) continue;
    if (names.first_unused.empty()) names.first_unused = row.value;
  }
}

Status read_terminology_names(const std::filesystem::path& path, const std::string& encoding,
                              const TaskConfig& task, NameCollector& names) {
  const auto opened = open_term_index(path, {}, false, encoding, names.warnings);
  if (!opened && opened.error().code == Errc::malformed) {
    return opened.error().with_detail(opened.error().detail +
                                      " (a table of names has the columns 'value' and 'name')");
  }
  HIPPOCRYPT_TRY(const auto index, opened);
  const CodeNames found = names_of_codes(*index, task);
  for (const auto& [label, term] : found.names)
    names.add_entry(task.labels[label], term, names.named);
  names.warnings = found.warnings;
  for (std::size_t i = 0; i < index->warnings.size(); ++i)
    names.warnings.emplace_back(index->warnings.text(i));
  return {};
}

}  // namespace

Status add_labels_of_file(const std::filesystem::path& file, const std::string& encoding,
                          TaskConfig& task, bool is_public) {
  if (is_public) HIPPOCRYPT_TRY_VOID(check_table_is_public(file, encoding));
  const std::vector<std::string> chosen = task.fields;
  std::vector<std::string> labels;
  const auto add_label = [&](const NameRow& row) {
    const auto& fields = chosen.empty() ? task.fields : chosen;
    const auto place = notes::place_of_field(fields, row.field);
    if (row.value.empty() || (!place && !chosen.empty())) return;
    const std::string field{place ? fields[*place] : row.field};
    if (!place && !field.empty()) task.fields.push_back(field);
    labels.push_back((field.empty() ? "" : field + '=') + std::string{row.value});
  };
  HIPPOCRYPT_TRY_VOID(for_each_name_row(file, encoding, add_label));
  // Beside fields, a row without one only names a value that another row has.
  if (!task.fields.empty())
    std::erase_if(labels, [](const auto& label) { return label.find('=') == label.npos; });
  add_labels(task, labels);
  return {};
}

Result<std::vector<Notice>> add_names_of_file(const std::filesystem::path& file,
                                              const std::string& encoding, TaskConfig& task,
                                              bool is_public) {
  if (is_public) HIPPOCRYPT_TRY_VOID(check_table_is_public(file, encoding));
  NameCollector names{task};
  HIPPOCRYPT_TRY(const bool is_table,
                 for_each_name_row(file, encoding,
                                   [&names](const NameRow& row) { add_name_row(row, names); }));
  if (!is_table) HIPPOCRYPT_TRY_VOID(read_terminology_names(file, encoding, task, names));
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
  std::vector<Notice> notices;
  for (const std::string& one : names.warnings)
    notices.push_back(Notice::warning("terminology", file.string() + ": " + one));
  const std::string summary = fmt::format(
      "{} names {} of the {} labels{}{}.", file.string(), names.named.size(), task.labels.size(),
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
