#include "clinical/heads/names/name_table.hpp"

#include <fmt/format.h>

#include <map>
#include <ranges>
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

/// A cell may be wrapped or hold a tab, and a configuration takes no control character.
std::string one_line(std::string_view cell) {
  std::string line{cell};
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < ' '; }, ' ');
  return line;
}

/// Collects the names of a file for the labels that they belong to.
class NameCollector {
 public:
  explicit NameCollector(const TaskConfig& task) {
    const std::vector<ListedValue> others = other_spellings(task);
    for (const LabelField& field : label_fields(task)) {
      labels_.emplace("", FieldLabel{field.name, field.column()});
      for (const auto& [label, other] : std::views::zip(field.of(task.labels), field.of(others))) {
        std::set<std::string> keys = keys_of(field.value_of(label));
        if (!other.code.empty()) keys.merge(keys_of(other.code));
        for (const std::string& key : keys) labels_.emplace(key, FieldLabel{field.name, label});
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
        if (!may_list_field({std::string{field}}, own.field)) continue;
        is_found = true;
        add_entry(own.label, name, value.empty() ? named_fields : named);
      }
    }
    return is_found;
  }

  void add_entry(const std::string& label, std::string_view name, std::set<std::string>& counted) {
    counted.insert(label);
    // A label is a name of itself anyway.
    if (label.substr(label.find('=') + 1) == name) return;
    entries.insert(fmt::format("{}: {}", label, one_line(name)));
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
  std::size_t field, value, code, name, pattern;  ///< A missing one is beyond the header.
};

/// Returns nothing for a header without values or codes, unless it has only names.
std::optional<NameColumns> name_columns_of(const std::vector<std::string>& header) {
  const auto place = [&header](const char* words, bool may_be_last_word = false) {
    const auto is_it = [words](const std::string& cell) {
      return notes::has_word(words, lower(cell));
    };
    const auto ends_so = [&](const std::string& cell) {
      // With a wrong separator, the whole header is one cell.
      return may_be_last_word && cell.find_first_of(",;|\t") == std::string::npos &&
             is_it(cell.substr(cell.find_last_of(" _") + 1));
    };
    auto found = std::ranges::find_if(header, is_it);
    if (found == header.end()) found = std::ranges::find_if(header, ends_so);
    return static_cast<std::size_t>(found - header.begin());
  };
  // A publisher may write "ICD code" and "long_description".
  const NameColumns columns{place("field"), place("value label class"), place("code codes", true),
                            place("name names term synonym description title", true),
                            place("pattern regex")};
  const std::size_t width = header.size();
  const bool has_only_names = columns.name < width && width == (columns.field < width ? 2 : 1);
  if (std::min(columns.value, columns.code) >= width && !has_only_names) return {};
  // A terminology of several systems may have one code twice, so it is no list.
  const bool has_systems =
      place("vocabulary vocabulary_id vocab system codesystem sab version", true) < width;
  if (has_systems && std::min({columns.field, columns.value, columns.pattern}) >= width) return {};
  return columns;
}

struct NameRow {
  std::string_view field, value, code, name, pattern;
  /// Its table has only codes and their terms. Such a code also gets the terms of those below it.
  bool is_of_terminology = false;
  /// Its table has no column of values, so a row without a code is a value that has only a name.
  bool is_list_of_names = false;

  /// Returns what identifies the row's label.
  std::string_view key() const {
    if (!value.empty()) return value;
    return code.empty() && is_list_of_names ? name : code;
  }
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
  const std::size_t width = table.header.cells.size();
  const bool has_values = columns->value < width;
  const bool is_terminology = std::min(columns->field, columns->pattern) >= width &&
                              columns->code < width && width > 1 &&
                              std::max(columns->value, columns->name) >= width;
  const auto take_cells = [&](const notes::TextRows& row) -> Status {
    const auto cell = [&cells = row.cells()](std::size_t at) {
      return at < cells.size() ? without_outer_spaces(cells[at]) : std::string_view{};
    };
    if (!is_terminology && !cell(table.dialect.columns).empty()) {
      return Error{Errc::malformed,
                   "the row has more cells than the header; put quotation marks round a name or "
                   "pattern that holds the separator"};
    }
    take({cell(columns->field), cell(columns->value), cell(columns->code), cell(columns->name),
          cell(columns->pattern), is_terminology, !has_values});
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_table_row(file, table, path.string(), take_cells));
  return true;
}

void add_name_row(const NameRow& row, NameCollector& names) {
  std::string pattern{row.pattern};
  if (!pattern.empty() && !(pattern.starts_with('/') && pattern.ends_with('/')))
    pattern = fmt::format("/{}/", pattern);
  // A list of bare values names each by itself.
  const std::string_view own = row.name.empty() && pattern.empty() ? row.key() : row.name;
  for (const std::string_view name : {own, std::string_view{pattern}}) {
    if (name.empty() || names.add(row.field, row.key(), name)) continue;
    if (names.first_unused.empty()) names.first_unused = row.key();
  }
}

/// Collects each field's values. The first row of a value gives its name.
class ListCollector {
 public:
  void add(const NameRow& row) {
    if (row.key().empty() || keys_.size() > most_head_labels) return;
    if (!keys_.emplace(lower(row.field), label_key(row.key())).second) return;
    ListedValue value{std::string{row.code}, one_line(row.value.empty() ? row.name : row.value)};
    // A table's cell must mean one value.
    if (!value.name.empty() && !names_.emplace(lower(row.field), label_key(value.name)).second)
      value.name += fmt::format(" ({})", value.code);
    for (std::string* text : {&value.code, &value.name}) {
      if (!is_task_value(*text)) text->clear();
    }
    if (value.code.empty() && value.name.empty()) return;
    auto list = std::ranges::find(lists_, lower(row.field),
                                  [](const CodeList& one) { return lower(one.field); });
    if (list == lists_.end()) list = lists_.insert(list, {std::string{row.field}});
    list->values.push_back(std::move(value));
  }

  /// Returns none if the file has more values than a task may have.
  std::vector<CodeList> lists() const {
    return keys_.size() > most_head_labels ? std::vector<CodeList>{} : lists_;
  }

 private:
  std::vector<CodeList> lists_;
  std::set<std::pair<std::string, std::string>> keys_, names_;
};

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

Result<std::vector<CodeList>> read_code_lists(const std::filesystem::path& file,
                                              const std::string& encoding, bool is_public) {
  if (is_public) HIPPOCRYPT_TRY_VOID(check_table_is_public(file, encoding));
  ListCollector values;
  HIPPOCRYPT_TRY_VOID(
      for_each_name_row(file, encoding, [&values](const NameRow& row) { values.add(row); }));
  return values.lists();
}

void add_labels_of_lists(std::span<const CodeList> lists, TaskConfig& task) {
  const bool has_chosen_fields = !task.fields.empty();
  for (const CodeList& list : lists) {
    if (!has_chosen_fields && !list.field.empty() &&
        !notes::place_of_field(task.fields, list.field))
      task.fields.push_back(list.field);
  }
  std::vector<std::string> labels;
  for (const CodeList& list : lists) {
    // Beside fields, a row without one only names a value that another row has.
    const auto place = notes::place_of_field(task.fields, list.field);
    if (!place && !task.fields.empty()) continue;
    for (const ListedValue& value : list.values) {
      labels.push_back((place ? task.fields[*place] + '=' : "") +
                       spelling_of(value, ListedAs::name));
    }
  }
  add_labels(task, labels);
}

Result<std::vector<Notice>> add_names_of_file(const std::filesystem::path& file,
                                              const std::string& encoding, TaskConfig& task,
                                              bool is_public) {
  HIPPOCRYPT_TRY(const auto lists, read_code_lists(file, encoding, is_public));
  const std::vector<std::string> spelled = add_other_spellings(lists, task);
  NameCollector names{task};
  bool is_terminology = false;
  const auto add_row = [&](const NameRow& row) {
    is_terminology = row.is_of_terminology;
    if (!is_terminology) add_name_row(row, names);
  };
  HIPPOCRYPT_TRY(const bool is_table, for_each_name_row(file, encoding, add_row));
  if (!is_table || is_terminology) {
    const Status read = read_terminology_names(file, encoding, task, names);
    // A list of codes may have a header that no terminology has.
    if (spelled.empty()) HIPPOCRYPT_TRY_VOID(read);
  }
  names.named.insert_range(spelled);
  if (names.named.empty() && names.named_fields.empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("{} names none of the labels, such as '{}'; write its fields and "
                             "values as the labels do",
                             file.string(), shown(task.labels.front()))};
  }
  for (const auto& [label, other] : std::views::zip(task.labels, other_spellings(task)))
    names.entries.erase(fmt::format("{}: {}", label, other.name));
  names.entries.insert(task.names->begin(), task.names->end());
  task.names.edit().assign(names.entries.begin(), names.entries.end());
  if (const std::string fault = name_fault(task); !fault.empty())
    return Error{Errc::invalid_config, fmt::format("{}: {}", file.string(), fault)};
  std::vector<Notice> notices;
  for (const std::string& one : names.warnings)
    notices.push_back(Notice::warning("terminology", file.string() + ": " + one));
  const std::string summary = fmt::format(
      "{} names {} of the {} labels{}{}.", file.string(), names.named.size(),
      std::ranges::count(task.labels, false, is_no_value),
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
