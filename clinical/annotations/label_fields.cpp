#include "clinical/annotations/label_fields.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/tokens.hpp"
#include "clinical/registry/case_columns.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding divided_labels{
    "divided_labels", "cells read as several labels (one label with a comma goes in [\"...\"])"};
constexpr Finding undivided_labels{
    "undivided_labels", "labels kept whole at a comma (separate several labels with ';')"};

/// Stands before a value that waits for settle_commas. It is no byte of UTF-8.
constexpr char undecided_mark = '\xFF';

std::optional<std::vector<std::string>> labels_of_json(std::string_view json) {
  auto entries = split_json(json);
  if (!entries) return {};
  const bool is_object = json.starts_with('{');
  if (is_object && entries->size() == 1 && entries->front().name == "choices") {
    entries = split_json(std::string{entries->front().value});
    if (!entries) return {};
  }
  std::vector<std::string> labels;
  for (JsonField& entry : *entries) {
    if (entry.is_nested()) return {};
    if (entry.type == JsonType::number) entry.value = plain_id(entry.value);
    if (entry.name.empty()) {
      if (entry.type != JsonType::null && !is_blank(entry.value)) labels.push_back(entry.value);
    } else if (entry.value == "1" || entry.value == "true") {
      labels.push_back(std::move(entry.name));
    } else if (entry.value != "0" && entry.value != "false") {
      return {};
    }
  }
  return labels;
}

/// Divides at a separator that stands outside brackets and quotes. "Carcinoma, NOS" stays whole.
std::vector<std::string_view> divide_labels(std::string_view text, char separator) {
  static const RE2 qualifier{
      R"((?i) (nos|nec|not otherwise|unspecified|type|stage|grade|with|without)\b)"};
  std::vector<std::string_view> parts;
  std::size_t begin = 0, depth = 0;
  char quote = '\0';
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool is_first = i == begin || (i == begin + 1 && text[begin] == ' ');
    if (quote != '\0' ? c == quote : is_first && (c == '"' || c == '\'')) {
      quote = quote == '\0' ? c : '\0';
    }
    if (c == '(' || c == '[') ++depth;
    if ((c == ')' || c == ']') && depth > 0) --depth;
    if (c != separator || depth > 0 || quote != '\0') continue;
    re2::StringPiece rest{text.data() + i + 1, text.size() - i - 1};
    if (c == ',' && RE2::Consume(&rest, qualifier)) continue;
    parts.push_back(text.substr(begin, i - begin));
    begin = i + 1;
  }
  parts.push_back(text.substr(begin));
  return parts;
}

/// Reads "a; b", "a|b" and "a, b", also within the brackets of PostgreSQL, R or a Python set.
std::vector<std::string> labels_of_words(std::string_view text) {
  const auto is_within = [](std::string_view part, std::string_view open, char close) {
    return part.size() > open.size() && part.starts_with(open) && part.ends_with(close);
  };
  if (is_within(text, "c(", ')')) text.remove_prefix(1);
  if (is_within(text, "{", '}') || is_within(text, "[", ']') || is_within(text, "('", ')') ||
      is_within(text, "(\"", ')')) {
    text = text.substr(1, text.size() - 2);
  }
  std::vector<std::string_view> parts;
  for (const char separator : {'|', ';', '\n', ','}) {
    if (parts.size() < 2) parts = divide_labels(text, separator);
  }
  std::vector<std::string> labels;
  for (std::string_view part : parts) {
    part = without_outer_spaces(part);
    if (is_within(part, "'", '\'') || is_within(part, "\"", '"')) {
      part = part.substr(1, part.size() - 2);
    }
    if (!part.empty()) labels.emplace_back(part);
  }
  return labels;
}

bool is_undecided(const std::string& label) { return label.find(undecided_mark) != label.npos; }

/// Holds both readings of a label with the undecided_mark.
struct UndecidedLabel {
  explicit UndecidedLabel(std::string_view label)
      : prefix{cut_at(label, undecided_mark)}, text{label}, parts{labels_of_words(text)} {
    if (parts.empty()) parts.push_back(text);
    for (std::string& part : parts) part.insert(0, prefix);
  }
  std::string prefix, text;
  std::vector<std::string> parts;
};

bool is_asked(const ReadOptions& options, const std::string& label) {
  return std::ranges::binary_search(options.asked.labels, lower(label));
}

/// With a task, only its public list decides whether a cell is divided, and no other patient's
/// cell.
std::vector<std::string> labels_of_text(const std::string& text, const ReadOptions& options,
                                        const std::string& prefix, NoteFileReport& report) {
  std::vector<std::string> parts = labels_of_words(text);
  if (parts.size() < 2) return parts;
  if (!reads_by_note(options) && text.size() < max_name_bytes) {
    if (is_asked(options, prefix + text)) return {text};
    static const RE2 list{
        R"([|;\n]|^(c\(|[\[{("'])|^(([^\s,]*\d[^\s,]*|true|false)\s*(,\s*|$))+$)"};
    if (!RE2::PartialMatch(text, list)) {
      if (options.asked.labels.empty()) return {undecided_mark + text};
      if (std::ranges::none_of(parts,
                               [&](const auto& part) { return is_asked(options, prefix + part); }))
        return {text};
    }
  }
  report.count(divided_labels);
  return parts;
}

/// Turns a multi-hot list into the numbers of its classes, and numbers into their names.
void name_classes(std::vector<std::string>& labels, bool has_floats, const ReadOptions& options,
                  NoteFileReport& report) {
  const std::vector<std::string> names = label_names_of(options);
  const auto is_bit = [](const std::string& label) { return has_word("0 1 false true", label); };
  bool is_hot = labels.size() > 1 && std::ranges::all_of(labels, is_bit);
  if (is_hot && labels.size() == 2 && names.size() != 2 && !has_floats) {
    is_hot = names.empty() && !(labels[0] == "0" && labels[1] == "1");
    if (!is_hot && names.empty()) report.count(label_pairs);
  }
  if (is_hot) {
    report.count(multi_hot_labels);
    const std::vector<std::string> bits = std::exchange(labels, {});
    for (std::size_t i = 0; i < bits.size(); ++i) {
      if (has_word("1 true", bits[i])) labels.push_back(std::to_string(i));
    }
  }
  for (std::string& label : labels) {
    const auto number = parse_number<std::size_t>(label);
    if (number && *number < names.size()) label = names[*number];
  }
}

/// Returns whether labels are the tags of tokens. "B-ALL" and "O" are also classes.
bool are_token_tags(const std::vector<std::string>& words) {
  if (words.size() < 2 || !std::ranges::all_of(words, is_token_tag)) return false;
  const auto outside = std::ranges::count(words, "O");
  return outside > 1 || std::ranges::any_of(words, [outside](const std::string& word) {
           return word.size() > 1 && (outside > 0 || word[0] == 'I');
         });
}

/// Returns nothing for a value that holds no labels, and counts it.
std::optional<std::vector<std::string>> labels_of(const JsonField& cell, const ReadOptions& options,
                                                  NoteFileReport& report,
                                                  const std::string& prefix = {}) {
  static const RE2 cut_spans{R"(^\[\s*[\[({])"};
  auto labels = cell.is_nested() ? labels_of_json(cell.value)
                                 : labels_of_text(cell.value, options, prefix, report);
  if (labels && !options.has_first_rules()) {
    if (cell.type != JsonType::object)
      name_classes(*labels, cell.value.find('.') != cell.value.npos, options, report);
    if (cell.value.starts_with('[') && RE2::PartialMatch(cell.value, cut_spans)) labels.reset();
  }
  const auto is_long = [](const std::string& label) { return label.size() > max_name_bytes; };
  const std::size_t most = reads_by_note(options) ? max_mention_parts : max_case_labels;
  if (labels && labels->size() <= most && std::ranges::none_of(*labels, is_long)) return labels;
  report.count(unusable_labels);
  return {};
}

}  // namespace

const JsonField* first_field(std::span<const JsonField> fields, std::string_view names) {
  const JsonField* first = nullptr;
  std::size_t least = names.npos;
  for (const JsonField& field : fields) {
    const std::size_t at = find_word(names, simplified(field.name));
    if (at >= least || field.type == JsonType::null) continue;
    least = at;
    first = &field;
  }
  return first;
}

std::string_view value_named(const std::vector<JsonField>& fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &JsonField::name);
  if (found == fields.end() || found->type == JsonType::null) return {};
  return found->value;
}

std::vector<JsonField> entries_of(const JsonField& field) {
  if (!field.is_nested()) return {field};
  auto entries = split_json(field.value);
  if (entries) return std::move(*entries);
  return {JsonField{.name = {}}};
}

JsonField parsed_cell(JsonField cell) {
  if (cell.type != JsonType::string) return cell;
  cell.value = std::string{without_outer_spaces(cell.value)};
  if (!cell.value.starts_with('[') && !cell.value.starts_with('{')) return cell;
  std::string json = split_json(cell.value) ? cell.value : json_of_python(cell.value);
  if (!split_json(json)) return cell;
  return {cell.name, cell.value[0] == '[' ? JsonType::array : JsonType::object, std::move(json)};
}

Status refuse_shortened(const JsonField& cell) {
  static const RE2 gap{R"((?s)\[.*\s\.\.\.,?\s.*\])"};
  if (!cell.value.starts_with('[') || !RE2::FullMatch(cell.value, gap) ||
      parsed_cell(cell).is_nested())
    return {};
  return Error{Errc::malformed, "a long list was cut to '...' by to_csv(); use to_json() instead"};
}

std::vector<std::string> words_in(const JsonField& field) {
  const JsonField list = parsed_cell(field);
  std::vector<std::string> words;
  if (list.type == JsonType::string) {
    for (const auto& [begin, end] : place_tokens(list.value, {}))
      words.push_back(list.value.substr(begin, end - begin));
  }
  if (list.type != JsonType::array) return words;
  for (const JsonField& entry : entries_of(list)) {
    const std::vector<JsonField> members = entries_of(entry);
    const JsonField* text = entry.is_nested() ? first_field(members, "text") : &entry;
    if (text == nullptr) return {};
    words.push_back(text->type == JsonType::null ? "" : text->value);
  }
  return words;
}

std::vector<std::string> label_names_of(const ReadOptions& options) {
  if (options.label_names.size() != 1) return options.label_names;
  return labels_of_words(options.label_names.front());
}

Status read_label_cell(std::string_view cell, Marks& marks, NoteSource& source,
                       const std::string& question) {
  if (cell.empty()) return {};
  const JsonField field = parsed_cell({{}, JsonType::string, std::string{cell}});
  HIPPOCRYPT_TRY(const bool has_spans,
                 read_spans(field, source.clinical->annotations().meanings(), marks));
  if (has_spans) return {};
  if (!source.options().has_first_rules()) HIPPOCRYPT_TRY_VOID(refuse_shortened(field));
  JsonField spaced = field;
  if (!field.is_nested()) std::ranges::replace(spaced.value, ',', ' ');
  if (auto tags = words_in(spaced); are_token_tags(tags) && !source.options().has_first_rules()) {
    marks.tags.push_back(std::move(tags));
    return {};
  }
  const auto labels = labels_of(field, source.options(), source.report);
  marks.is_broken |= !labels && question == "label";
  if (!labels || labels->empty()) return {};
  marks.questions.insert(question);
  marks.labels.insert(marks.labels.end(), labels->begin(), labels->end());
  return {};
}

std::optional<std::vector<std::string>> labels_in_cell(std::string_view cell,
                                                       const ReadOptions& options,
                                                       NoteFileReport& report,
                                                       const std::string& prefix) {
  std::string text{cell};
  if (!reads_by_note(options) && !is_asked(options, prefix + text)) {
    static const RE2 no_break{"\u00A0"};
    if (text.find(no_break.pattern()) != text.npos) RE2::GlobalReplace(&text, no_break, " ");
    // R writes NA for a blank field, whereas "None" may be one of its values.
    if (!prefix.empty() && has_word("na n/a null .", lower(text))) return {};
    // In a column with blanks, pandas writes 2 as 2.0. ICD-9 has two or three digits before a
    // point.
    static const RE2 whole{R"((\d|\d{4,})\.0)"};
    if (!prefix.empty() && text.ends_with(".0") && RE2::FullMatch(text, whole))
      text = plain_id(text);
  }
  if (is_blank(text) || is_null_marker(text, ValueKind::part)) return {};
  return labels_of(parsed_cell({{}, JsonType::string, std::move(text)}), options, report, prefix);
}

std::optional<bool> class_in_cell(std::string_view cell, NoteFileReport& report) {
  const std::string value = lower(plain_id(cell));
  if (has_word("1 1.0 true yes y x", value)) return true;
  if (has_word("0 0.0 false no n", value)) return false;
  if (!value.empty()) report.count(unusable_labels);
  return {};
}

void index_asked_labels(AskedLabels& asked) {
  for (std::string& label : asked.labels) label = lower(label);
  std::ranges::sort(asked.labels);
}

bool is_not_recorded(const ReadOptions& options, std::string_view field, std::string_view value) {
  return std::ranges::any_of(options.not_recorded, [&](std::string_view rule) {
    const std::size_t equals = rule.find('=');
    return (equals == rule.npos || field.empty() ||
            simplified(rule.substr(0, equals)) == simplified(field)) &&
           lower(plain_id(rule.substr(equals + 1))) == lower(plain_id(value));
  });
}

void settle_commas(std::span<CaseLabels> cases, NoteFileReport& report) {
  const auto waits = [](const auto& labels) { return std::ranges::any_of(labels, is_undecided); };
  if (std::ranges::none_of(cases, waits, &CaseLabels::labels)) return;
  std::set<std::string> leading, undecided;
  for (const auto& [labels, is_coded] : cases) {
    for (const std::string& label : labels) {
      if (is_undecided(label)) undecided.insert(label);
      leading.insert(is_undecided(label) ? UndecidedLabel{label}.parts.front() : label);
    }
  }
  // A later part of a list also stands alone or first somewhere, whereas "upper lobe" never does.
  std::map<std::string, int> votes;
  for (const std::string& label : undecided) {
    const UndecidedLabel cell{label};
    const bool is_list = cell.text.find(", ") == std::string::npos ||
                         std::any_of(cell.parts.begin() + 1, cell.parts.end(),
                                     [&](const auto& part) { return leading.contains(part); });
    votes[cell.prefix] += is_list ? 1 : -1;
  }
  for (auto& [labels, is_coded] : cases) {
    for (std::string& label : std::exchange(labels, {})) {
      if (!is_undecided(label)) {
        labels.push_back(std::move(label));
        continue;
      }
      UndecidedLabel cell{label};
      if (votes[cell.prefix] < 0) cell.parts = {cell.prefix + cell.text};
      report.count(cell.parts.size() > 1 ? divided_labels : undivided_labels);
      labels.insert(labels.end(), cell.parts.begin(), cell.parts.end());
    }
  }
}

}  // namespace hippocrypt::notes
