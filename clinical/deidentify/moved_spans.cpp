#include "clinical/deidentify/moved_spans.hpp"

#include <algorithm>
#include <map>

#include "base/characters.hpp"
#include "base/ordered_json.hpp"

namespace hippocrypt::privacy {
namespace {

using SpanJson = nlohmann::ordered_json;

bool holds_number(const SpanJson& value) {
  return value.is_structured() ? std::any_of(value.begin(), value.end(), holds_number)
                               : value.is_number();
}

/// Returns the span's start and end, or nulls.
std::pair<SpanJson*, SpanJson*> ends_of_span(SpanJson& span) {
  if (span.is_array() && span.size() > 2) return {&span[0], &span[1]};
  for (const auto& [start, end] : {std::pair{"start", "end"}, {"start_offset", "end_offset"}}) {
    if (span.contains(start) && span.contains(end)) return {&span[start], &span[end]};
  }
  return {};
}

/// Maps a kind and a value to the values that its mentions have after masking.
using MaskedValues = std::map<std::pair<std::string, std::string>, std::vector<SpanJson>>;

void restate_facts(const SpanJson& before, const MaskedValues& values, SpanJson& note) {
  const SpanJson completion = before.value("completion", SpanJson{});
  if (!completion.is_string()) return;
  SpanJson facts = parse_ordered_json(completion.get<std::string>(), 2);
  if (!facts.is_object()) return;
  for (const auto& [kind, list] : facts.items()) {
    for (const SpanJson& value : std::exchange(list, SpanJson::array())) {
      const auto masked = values.find({kind, value.is_string() ? value.get<std::string>() : ""});
      if (masked == values.end()) return;
      for (const SpanJson& one : masked->second) {
        if (std::find(list.begin(), list.end(), one) == list.end()) list.push_back(one);
      }
    }
  }
  note["completion"] = facts.dump(-1, ' ', false, SpanJson::error_handler_t::replace);
}

}  // namespace

std::vector<std::string> fields_with_offsets(const SpanJson& note) {
  std::vector<std::string> names;
  for (const std::string_view offset_field : offset_fields) {
    const std::string name{offset_field};
    const auto field = note.find(name);
    if (field == note.end() || !field->is_array() || field->empty()) continue;
    if (!field->front().is_structured() || !holds_number(*field)) continue;
    names.push_back(name);
  }
  return names;
}

bool move_spans(const SpanJson& before, const std::string& name, std::string_view text,
                const NoteText& masked, SpanJson& note) {
  constexpr std::size_t most_spans = 20'000, most_span_bytes = 4096;
  const CharacterIndex characters{text}, now{masked.text};
  SpanJson given = before.at(name), spans = note.at(name);
  MaskedValues values;
  for (std::size_t i = 0; i < spans.size(); ++i) {
    const auto [start, end] = ends_of_span(given[i]);
    if (i == most_spans || start == nullptr || !start->is_number_unsigned() ||
        !end->is_number_unsigned() || *start >= *end || *end > characters.size())
      return false;
    const std::size_t from = characters.byte_of(start->get<std::size_t>()),
                      to = characters.byte_of(end->get<std::size_t>());
    if (to - from > most_span_bytes) return false;
    const std::size_t begin = masked.moved(from, &Span::begin), stop = masked.moved(to, &Span::end);
    const std::string quote{text.substr(from, to - from)},
        new_quote = masked.text.substr(begin, stop - begin);
    SpanJson& span = spans[i];
    *ends_of_span(span).first = now.characters_before(begin);
    *ends_of_span(span).second = now.characters_before(stop);
    if (!span.is_object()) continue;
    if (given[i].value("text", SpanJson{}) == quote) span["text"] = new_quote;
    if (given[i].contains("id")) span["id"] = given[i]["id"];
    const SpanJson kind = given[i].value("kind", SpanJson{}),
                   value = given[i].value("value", SpanJson(quote));
    if (kind.is_string() && value.is_string())
      values[{kind, value}].push_back(span.value("value", SpanJson(new_quote)));
  }
  note[name] = std::move(spans);
  restate_facts(before, values, note);
  return true;
}

}  // namespace hippocrypt::privacy
