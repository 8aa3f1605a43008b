#include "clinical/writers/label_columns.hpp"

#include <ranges>

#include "clinical/classification/label_task.hpp"
#include "clinical/pipeline/label_evidence.hpp"
#include "task/config/label_spellings.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* api_texts = R"({"type": "array", "items": {"type": "string"}})";
constexpr const char* api_evidence_list = R"({"type": "array", "items": {"type": "object",
  "required": ["value", "text", "note", "begin", "end"], "properties": {
    "value": {"type": "string"}, "text": {"type": "string"},
    "note": {"type": "string", "nullable": true}, "begin": {"type": "integer", "nullable": true},
    "end": {"type": "integer", "nullable": true}}}})";

constexpr const char* api_confidence = R"({"type": "number",
  "description": "The probability that the field's answer is exactly right."})";

double confidence_of(std::span<const double> probabilities, std::span<const std::size_t> chosen,
                     bool has_several) {
  if (!has_several) return std::ranges::max(probabilities);
  double all = 1;
  for (std::size_t i = 0; i < probabilities.size(); ++i)
    all *= std::ranges::contains(chosen, i) ? probabilities[i] : 1 - probabilities[i];
  return all;
}

struct EvidencePart {
  const char *key, *ending, *schema;
  Cell (*cell)(const PlacedEvidence&);
};

constexpr EvidencePart evidence_parts[] = {
    {"text", "",
     R"({"type": "string", "description": "The sentence that adds most to the answer."})",
     [](const auto& one) { return Cell(one.note ? one.text : no_evidence); }},
    {"note", "_note", R"({"type": "string", "description": "The ID of that sentence's note."})",
     [](const auto& one) { return one.note ? Cell(one.note->note_id) : Cell(); }},
    {"begin", "_begin", R"({"type": "integer", "description": "In characters, from 0."})",
     [](const auto& one) { return one.bytes.end > 0 ? Cell(one.characters.begin) : Cell(); }},
    {"end", "_end", R"({"type": "integer", "description": "The first character after it."})",
     [](const auto& one) { return one.bytes.end > 0 ? Cell(one.characters.end) : Cell(); }}};

/// Makes the columns of one field.
struct FieldColumns {
  task::LabelField field;
  std::size_t index;
  std::vector<std::string> values;
  std::vector<LabelColumn>& columns;

  std::string name(const std::string& ending) const {
    return field.name.empty() ? ending : field.name + '_' + ending;
  }

  /// Returns the reviewer's values if there are any, and else the model's.
  std::vector<std::size_t> chosen(const NoteResult& result) const {
    const auto found = result.reviewed.find(index);
    return found != result.reviewed.end() ? found->second : task::chosen_labels(result, field);
  }

  /// Adds a column with a cell for each answered value, which is a list if there may be several.
  void add_of_values(const char* ending, const char* schema, const char* list_schema,
                     std::function<Cell(const NoteResult&, std::size_t)> of_value) const {
    const auto cell = [own = *this, of_value = std::move(of_value)](const NoteResult& result) {
      if (result.is_open(own.index) && !result.reviewed.contains(own.index)) return Cell{};
      Cell list = Cell::array();
      for (const std::size_t i : own.chosen(result)) list.push_back(of_value(result, i));
      if (own.field.multi_label) return list;
      return list.empty() ? Cell{} : list.front();
    };
    columns.push_back({name(ending), field.multi_label ? list_schema : schema, cell});
  }

  /// Adds the codes of labels that are names, and the names of labels that are codes.
  void add_other_spellings(std::span<const task::ListedValue> others) const {
    for (const auto& [ending, member] :
         {std::pair{"code", &task::ListedValue::code}, {"name", &task::ListedValue::name}}) {
      const auto texts = others | std::views::transform(member) | std::ranges::to<std::vector>();
      if (std::ranges::all_of(texts, &std::string::empty)) continue;
      add_of_values(ending, R"({"type": "string"})", api_texts,
                    [texts](const NoteResult&, std::size_t i) { return Cell(texts[i]); });
    }
  }

  /// A reviewer's answer has no confidence. A blank has that of the value for "none".
  void add_confidence() const {
    const auto cell = [own = *this](const NoteResult& result) {
      if (result.reviewed.contains(own.index)) return Cell{};
      return Cell(as_in_table(confidence_of(own.field.of(result.probabilities), own.chosen(result),
                                            own.field.multi_label)));
    };
    columns.push_back({name("confidence"), api_confidence, cell});
  }

  void add_likeliest(bool is_wide) const {
    const auto list = [own = *this, is_wide](const NoteResult& result, bool are_values) {
      Cell cell;
      if (!is_wide && !result.is_open(own.index)) return cell;
      const auto probabilities = own.field.of(result.probabilities);
      for (const std::size_t i : likeliest_labels(result, own.field))
        cell.push_back(are_values ? Cell(own.values[i]) : Cell(as_in_table(probabilities[i])));
      return cell;
    };
    columns.push_back(
        {name("likeliest"), api_texts, [list](auto& one) { return list(one, true); }});
    if (!is_wide) return;
    columns.push_back({name("likeliest_p"), R"({"type": "array", "items": {"type": "number"}})",
                       [list](auto& one) { return list(one, false); }});
  }

  void add_evidence(std::size_t kept_fields) const {
    for (const EvidencePart& part : evidence_parts) {
      const auto cell = [own = *this, kept_fields, &part](const NoteResult& result) {
        const auto chosen = own.chosen(result);
        if (chosen.empty()) return part.cell({});
        return part.cell(find_evidence(result, own.field.first + chosen.front(), kept_fields)
                             .value_or(PlacedEvidence{}));
      };
      columns.push_back({name("evidence") + part.ending, part.schema, cell});
    }
  }

  void add_evidence_list(std::size_t kept_fields) const {
    const auto cell = [own = *this, kept_fields](const NoteResult& result) {
      Cell list = Cell::array();
      for (const std::size_t i : own.chosen(result)) {
        const auto found = find_evidence(result, own.field.first + i, kept_fields);
        Cell& entry = list.emplace_back(Cell{{"value", own.values[i]}});
        for (const EvidencePart& part : evidence_parts)
          entry[part.key] = part.cell(found.value_or(PlacedEvidence{}));
      }
      return list;
    };
    columns.push_back({name("evidence"), api_evidence_list, cell});
  }
};

}  // namespace

std::vector<LabelColumn> label_columns(const task::TaskConfig& task, bool has_thresholds,
                                       std::size_t kept_fields) {
  std::vector<LabelColumn> columns;
  const std::vector<task::LabelField> fields = label_fields(task);
  const std::vector<task::ListedValue> others = other_spellings(task);
  const auto add_fields = [&](const char* name, bool (*is_listed)(const NoteResult&, std::size_t)) {
    const auto cell = [fields, is_listed](const NoteResult& result) {
      Cell names = Cell::array();
      for (std::size_t i = 0; i < fields.size(); ++i) {
        if (is_listed(result, i)) names.push_back(fields[i].column());
      }
      return names;
    };
    if (has_thresholds) columns.push_back({name, api_texts, cell});
  };
  add_fields("review", [](const NoteResult& one, std::size_t i) { return one.is_open(i); });
  add_fields("reviewed",
             [](const NoteResult& one, std::size_t i) { return one.reviewed.contains(i); });
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const FieldColumns own{fields[i], i, task::values_of_field(task.labels, fields[i].name),
                           columns};
    own.add_other_spellings(fields[i].of(others));
    if (task.reads_phrases()) own.add_confidence();
    const bool is_wide = is_too_wide(task, fields[i]);
    if (has_thresholds || is_wide) own.add_likeliest(is_wide);
    if (!head_traits(task).gives_evidence) continue;
    fields[i].multi_label ? own.add_evidence_list(kept_fields) : own.add_evidence(kept_fields);
  }
  for (LabelColumn& column : columns) {
    while (std::ranges::count(task.fields, column.name) > 0) column.name += '_';
  }
  return columns;
}

}  // namespace hippocrypt::app
