// Reads spans, and the fields beside them, from JSON.

#include <fmt/format.h>
#include <re2/re2.h>

#include <map>

#include "base/parse.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view span_starts =
    "start startoffset startchar begin beginoffset charstart startidx startindex startpos "
    "tokenstart";
constexpr std::string_view span_ends =
    "end endoffset endchar charend endidx endindex endpos tokenend";
constexpr std::string_view span_kinds =
    "kind label labels entitygroup entity type tag entitytype nerlabel category class cui obj";
constexpr std::string_view span_quotes =
    "text chunk quote mention surface span spantext entitytext coveredtext sourcevalue";

/// Returns whether a field identifies, places, scores, normalises or dates its span.
bool is_bookkeeping(const std::string& name) {
  static const RE2 known{
      "(.*[_. -])?(?i:(id|uuid|idx|index|hash|start|begin|end|offset|length|token|word|text|score|"
      "confidence|prob|probability|acc|similarity|rank|name|term|lemma|norm|normali[sz]ed|"
      "canonical|"
      "concept|identifier|code|cui|tui|umls|mesh|snomed|icd[0-9]*|rxnorm|ontologie|url|description|"
      "source|origin|model|pattern|version|colou?r|user|annotator|author|by|at|date|timestamp|"
      "created|"
      "modified|sentence|sent|line|page|example|document|pos|shape|database|accession|biotype|"
      "compositerole|value|entity|tag|types)s?)_?|"
      ".*[a-z](Id|ID|Offsets?|Name|At)"};
  static const RE2 qualifying{"(?i)status|temporal|modal|factual|subject|presence|^tags$"};
  return RE2::FullMatch(name, known) && !RE2::PartialMatch(name, qualifying);
}

std::optional<std::size_t> offset_of(const JsonField* field) {
  if (field == nullptr || field->is_nested()) return {};
  return parse_number<std::size_t>(plain_id(field->value));
}

/// Turns "offsets": [7, 11] and "span": {"begin": 7, "end": 11} into fields of the span itself.
void lift_offsets(std::vector<JsonField>& span) {
  const JsonField* place = first_field(span, "offsets span");
  if (place == nullptr || first_field(span, span_starts) != nullptr) return;
  std::vector<JsonField> ends = entries_of(*place);
  if (ends.size() != 2) return;
  if (place->type == JsonType::array)
    std::tie(ends[0].name, ends[1].name) = std::pair{"start", "end"};
  span.erase(span.begin() + (place - span.data()));
  span.insert(span.end(), ends.begin(), ends.end());
}

/// Returns the fields of each span: a list has an entry for each, and `datasets` a column for each
/// field. spaCy and MedCAT key their spans or groups of them.
std::vector<std::vector<JsonField>> span_rows(const JsonField& field,
                                              const std::vector<JsonField>& entries) {
  std::vector<std::vector<JsonField>> rows;
  const JsonField* start = first_field(entries, span_starts);
  if (start != nullptr && !start->is_nested()) return {entries};
  for (const JsonField& entry : entries) {
    if (field.type == JsonType::object && start == nullptr) {
      if (entry.name != "relations" && entry.name != "cats")
        std::ranges::move(span_rows(entry, entries_of(entry)), std::back_inserter(rows));
      continue;
    }
    std::vector<JsonField> cells = entries_of(entry);
    for (std::size_t i = 0; i < cells.size() && entry.type == JsonType::array; ++i) {
      constexpr const char* triple[] = {"start", "end", "label", "extra"};
      cells[i].name = start != nullptr ? shown(entry.name, max_name_bytes)
                                       : triple[std::min<std::size_t>(i, 3)];
      if (start != nullptr) (i < rows.size() ? rows[i] : rows.emplace_back()).push_back(cells[i]);
    }
    const bool are_numbers =
        entry.type == JsonType::array && (cells.size() < 3 || cells[2].type != JsonType::string);
    if (start == nullptr) rows.push_back(are_numbers ? std::vector<JsonField>{} : std::move(cells));
  }
  return rows;
}

/// Holds the marks under their offsets, such as "7 11".
using MarksByPlace = std::map<std::string, std::vector<Mark*>>;

MarksByPlace marks_by_place(Marks& marks) {
  MarksByPlace all;
  for (Mark& mark : marks.mentions)
    all[fmt::format("{} {}", mark.pieces.front().begin, mark.pieces.front().end)].push_back(&mark);
  return all;
}

/// `by_place` is filled when it is first needed, and then serves all nested fields.
void add_extensions(const JsonField& field, const AttributeMeanings& meanings, Marks& marks,
                    MarksByPlace& by_place) {
  if (field.type == JsonType::array && field.value != "[]" &&
      (has_word("attributes modifications", field.name) || meanings.is_attribute(field.name))) {
    marks.mentions.front().attributes.push_back({field.name, "a list"});
  }
  if (field.name != "underscore_span" && field.name != "underscore_token") return;
  std::map<std::string, Mark> extensions;
  for (const JsonField& extension : entries_of(field)) {
    if (field.name == "underscore_token") add_extensions(extension, meanings, marks, by_place);
    for (const JsonField& entry : entries_of(extension)) {
      const std::vector<JsonField> parts = entries_of(entry);
      const JsonField* value = first_field(parts, "value");
      const auto place =
          std::string{value_named(parts, "start")}.append(" ").append(value_named(parts, "end"));
      if (value != nullptr)
        add_span_field(extensions[place], {shown(extension.name), value->type, value->value},
                       meanings);
    }
  }
  if (by_place.empty()) by_place = marks_by_place(marks);
  for (auto& [place, extension] : extensions) {
    std::vector<MentionAttribute>& found = extension.attributes;
    if (found.size() > max_mention_parts) found = {{field.name}};
    if (found.empty()) continue;
    for (Mark* mention : by_place[place])
      mention->attributes.insert(mention->attributes.end(), found.begin(), found.end());
  }
}

}  // namespace

void add_span_field(Mark& mention, const JsonField& field, const AttributeMeanings& meanings,
                    bool is_foreign) {
  const std::string name = shown(field.name, max_name_bytes);
  const bool is_list = name == "attributes" || name == "attrs";
  const bool is_known = is_list || meanings.is_attribute(name),
             is_first = meanings.has_first_rules();
  is_foreign = !is_known && (is_foreign || (!is_first && is_bookkeeping(name)));
  if (field.type == JsonType::null || field.value.empty() || (is_first && is_foreign)) return;
  if (!field.is_nested()) {
    const std::string value = plain_id(field.value);
    const bool is_code = !has_word("0 1 -1", field.value) &&
                         (is_digit(field.value[0]) || value.find(' ') == value.npos) &&
                         std::ranges::any_of(value, is_digit);
    if (!is_known && (is_foreign || is_code)) return;
    mention.attributes.push_back(is_list ? MentionAttribute{value} : MentionAttribute{name, value});
    return;
  }
  if (is_first && !is_list && field.type == JsonType::object) return;
  // In {"name": "Status", "value": "Negated"} the value has a name, and else that of its field.
  const std::vector<JsonField> entries = entries_of(field);
  const JsonField* value = is_first ? nullptr : first_field(entries, "value label");
  const JsonField* key = is_first ? nullptr : first_field(entries, "name key type");
  if (value == nullptr && !is_list) std::swap(key, value);
  for (const JsonField& entry : entries) {
    const std::string& own = &entry == value && key != nullptr ? key->value : name;
    const bool is_flag = &entry == key && value == nullptr && meanings.is_attribute(key->value);
    if (&entry == key && value != nullptr) continue;
    const bool inherits = &entry == value || entry.name.empty() || is_flag;
    add_span_field(mention, {inherits ? own : entry.name, entry.type, entry.value}, meanings,
                   is_foreign);
  }
}

void add_detached_attributes(const JsonField& field, const AttributeMeanings& meanings,
                             Marks& marks) {
  MarksByPlace by_place;
  add_extensions(field, meanings, marks, by_place);
}

Result<bool> read_span(std::span<const JsonField> fields, const AttributeMeanings& meanings,
                       Marks& marks, bool is_row) {
  const JsonField *start = first_field(fields, span_starts), *stop = first_field(fields, span_ends);
  const JsonField* kinds = first_field(fields, span_kinds);
  const auto begin = offset_of(start), end = offset_of(stop);
  if (!begin || !end || kinds == nullptr || kinds->type == JsonType::object) return false;
  if (start->name == "token_start") marks.offsets = "tokens-inclusive";
  const bool is_first = meanings.has_first_rules();
  Mark mention{.pieces = {{*begin, *end}}};
  if (const JsonField* id = first_field(fields, "id")) mention.id = id->value;
  const JsonField* quote = first_field(fields, is_first ? "text" : span_quotes);
  const auto is_text = [](const JsonField* f) {
    return f != nullptr && f->type == JsonType::string;
  };
  if (is_text(quote) || (quote != nullptr && quote->name == "text")) mention.quote = quote->value;
  const JsonField* value = first_field(fields, "value");
  if (value != nullptr && kinds->name == "kind") mention.value = value->value;
  const JsonField* other = first_field(fields, "type tag entitytype nerlabel category class");
  if (is_first || simplified(kinds->name) != "entity") other = nullptr;
  if (is_text(other)) mention.other_kind = other->value;
  for (const JsonField& field : fields) {
    const bool is_used =
        &field == start || &field == stop || &field == kinds || &field == quote || &field == other;
    if (!is_used) add_span_field(mention, field, meanings, is_row || is_first);
  }
  std::vector<JsonField> names = entries_of(*kinds);
  if (names.empty() && !is_first) HIPPOCRYPT_TRY_VOID(marks.add(mention));
  for (JsonField& name : names) {
    if (name.is_nested() || name.value.empty()) return false;
    mention.kind = std::move(name.value);
    HIPPOCRYPT_TRY_VOID(marks.add(mention));
  }
  return true;
}

Result<bool> read_spans(const JsonField& field, const AttributeMeanings& meanings, Marks& marks) {
  const bool is_first = meanings.has_first_rules();
  if (is_first ? field.type != JsonType::array : !field.is_nested()) return false;
  const std::vector<JsonField> entries = entries_of(field);
  auto rows = span_rows(field, entries);
  if (!is_first) std::ranges::for_each(rows, lift_offsets);
  for (const JsonField& group : entries) {
    const bool has_spans = group.value.starts_with("[{") || group.value.starts_with("[[");
    if (field.type == JsonType::object && has_spans) marks.groups.insert(group.name);
  }
  const auto has_offset = [](const std::vector<JsonField>& row) {
    return offset_of(first_field(row, span_starts)) || offset_of(first_field(row, span_ends));
  };
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (const auto user = value_named(rows[i], "user");
        !is_first && !user.empty() && user != value_named(rows[0], "user"))
      rows[i].push_back({"attributes", JsonType::string, "further_user"});
    HIPPOCRYPT_TRY(const bool is_span, read_span(rows[i], meanings, marks));
    if (is_span) continue;
    if (i == 0 && (is_first || std::ranges::none_of(rows, has_offset))) return false;
    return Error{Errc::malformed, fmt::format("span {} lacks a start, an end or a kind; correct "
                                              "it, or read the texts without annotations with {}",
                                              i + 1, how_to_set("label", "none"))};
  }
  return true;
}

}  // namespace hippocrypt::notes
