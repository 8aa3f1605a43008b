#include "notes/reading/annotations/label_fields.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/gathering/null_markers.hpp"
#include "notes/reading/json_fields.hpp"
#include "notes/reading/option_help.hpp"
#include "notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding unusable_labels{
    "unusable_labels", "labels ignored, as they are neither short words, numbers nor spans"};
constexpr Finding divided_labels{
    "divided_labels", "cells read as several labels (one label with a comma goes in [\"...\"])"};

/// Returns the field with the first of these names that there is, or null.
const JsonField* first_field(std::span<const JsonField> fields,
                             std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    const auto found = std::ranges::find(fields, name, &JsonField::name);
    if (found != fields.end() && found->type != JsonType::null) return &*found;
  }
  return nullptr;
}

std::optional<std::size_t> offset_of(const JsonField* field) {
  if (field == nullptr || field->is_nested()) return {};
  return parse_number<std::size_t>(plain_id(field->value));
}

/// Returns the entries of a list, or the value itself.
std::vector<JsonField> entries_of(const JsonField& field) {
  if (field.type != JsonType::array) return {field};
  auto entries = split_json(field.value);
  return entries ? std::move(*entries) : std::vector<JsonField>{};
}

void add_attribute(Mention& mention, const std::string& name, const JsonField& field) {
  for (JsonField& value : entries_of(field)) {
    const bool is_unset = value.type == JsonType::null || value.value.empty();
    if (!is_unset && !value.is_nested())
      mention.attributes.push_back({name, std::move(value.value)});
  }
}

/// Attributes stand in a field of their own, or beside the offsets under a name that is known.
void add_attributes(Mention& mention, std::span<const JsonField> fields,
                    const AttributeMeanings& meanings) {
  for (const JsonField& field : fields) {
    if (field.name.size() > max_name_bytes) continue;
    if (field.name != "attributes" && field.name != "attrs") {
      if (meanings.is_attribute(field.name)) add_attribute(mention, field.name, field);
    } else if (auto entries = split_json(field.value)) {
      for (JsonField& entry : *entries) {
        entry.name.resize(std::min(entry.name.size(), max_name_bytes));
        if (field.type == JsonType::object) {
          add_attribute(mention, entry.name, entry);
        } else {
          mention.attributes.push_back({.name = entry.is_nested() ? field.name : entry.value});
        }
      }
    }
  }
}

/// Adds a mention for each of the span's kinds. Returns false if the entry is no span.
Result<bool> read_span(const JsonField& entry, const AttributeMeanings& meanings, Marks& marks) {
  if (!entry.is_nested()) return false;
  auto fields = split_json(entry.value);
  if (!fields) return false;
  if (entry.type == JsonType::array) {
    if (fields->size() < 3 || (*fields)[2].type != JsonType::string) return false;
    (*fields)[0].name = "start";
    (*fields)[1].name = "end";
    (*fields)[2].name = "label";
  }
  const auto begin =
      offset_of(first_field(*fields, {"start", "start_offset", "start_char", "begin"}));
  const auto end = offset_of(first_field(*fields, {"end", "end_offset", "end_char"}));
  const JsonField* kinds =
      first_field(*fields, {"kind", "label", "labels", "entity_group", "entity", "type", "tag"});
  if (!begin || !end || kinds == nullptr) return false;
  Mention mention{.pieces = {{*begin, *end}}};
  if (const JsonField* quote = first_field(*fields, {"text"})) mention.quote = quote->value;
  const JsonField* value = first_field(*fields, {"value"});
  if (value != nullptr && kinds->name == "kind") mention.value = value->value;
  add_attributes(mention, *fields, meanings);
  std::vector<JsonField> names = entries_of(*kinds);
  const auto is_no_kind = [](const JsonField& name) {
    return name.is_nested() || name.value.empty();
  };
  if (std::ranges::any_of(names, is_no_kind)) return false;
  for (JsonField& name : names) {
    mention.kind = std::move(name.value);
    HIPPOCRYPT_TRY_VOID(marks.add(mention));
  }
  return true;
}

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

/// Returns JSON for a list as pandas writes it into a cell: [(0, 4, 'Drug')].
std::string json_of_python(std::string_view cell) {
  std::string json;
  char quote = '\0';
  for (const char c : cell) {
    if (quote == '\0' ? c == '\'' || c == '"' : c == quote) {
      quote = quote == '\0' ? c : '\0';
      json.push_back('"');
    } else if (quote == '\0') {
      json.push_back(c == '(' ? '[' : c == ')' ? ']' : c);
    } else {
      json.append(c == '"' ? "\\" : "").push_back(c);
    }
  }
  return json;
}

/// Returns a cell without outer spaces, and as JSON if it is a list in Python's spelling.
std::string cell_as_json(std::string_view cell) {
  cell = without_outer_spaces(cell);
  if (!cell.starts_with('[') || split_json(cell)) return std::string{cell};
  std::string json = json_of_python(cell);
  return split_json(json) ? json : std::string{cell};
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
std::vector<std::string> labels_of_words(std::string_view text, NoteFileReport& report) {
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
  if (labels.size() > 1) report.count(divided_labels);
  return labels;
}

}  // namespace

Result<bool> read_spans(std::string_view json, const AttributeMeanings& meanings, Marks& marks) {
  if (!json.starts_with('[')) return false;
  const auto entries = split_json(json);
  if (!entries || entries->empty()) return false;
  for (std::size_t i = 0; i < entries->size(); ++i) {
    HIPPOCRYPT_TRY(const bool is_span, read_span((*entries)[i], meanings, marks));
    if (!is_span && i == 0) return false;
    if (!is_span) {
      return Error{Errc::malformed,
                   fmt::format("span {} lacks a start, an end or a kind; correct it, or read the "
                               "texts without annotations with {}",
                               i + 1, how_to_set("label", "none"))};
    }
  }
  return true;
}

void read_labels(std::string_view value, Marks& marks, NoteFileReport& report) {
  if (value.empty()) return;
  const bool is_json = (value.starts_with('[') || value.starts_with('{')) && split_json(value);
  const auto labels = is_json ? labels_of_json(value) : labels_of_words(value, report);
  const auto is_long = [](const std::string& label) { return label.size() > max_name_bytes; };
  if (!labels || labels->size() > max_mention_parts || std::ranges::any_of(*labels, is_long)) {
    report.count(unusable_labels);
    return;
  }
  marks.labels.insert(marks.labels.end(), labels->begin(), labels->end());
}

Status read_label_cell(std::string_view cell, const AttributeMeanings& meanings, Marks& marks,
                       NoteFileReport& report) {
  const std::string value = cell_as_json(cell);
  HIPPOCRYPT_TRY(const bool has_spans, read_spans(value, meanings, marks));
  if (!has_spans) read_labels(value, marks, report);
  return {};
}

std::vector<std::string> labels_in_cell(std::string_view cell, NoteFileReport& report) {
  Marks marks;
  if (!is_null_marker(cell, ValueKind::part)) read_labels(cell_as_json(cell), marks, report);
  return std::move(marks.labels);
}

}  // namespace hippocrypt::notes
