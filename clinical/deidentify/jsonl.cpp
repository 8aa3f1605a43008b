#include "clinical/deidentify/jsonl.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <ranges>
#include <set>

#include "base/json_nesting.hpp"
#include "base/ordered_json.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/deidentify/moved_spans.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/json_fields.hpp"

namespace hippocrypt::privacy {
namespace {

using Json = nlohmann::ordered_json;

/// All values of a line are held at once, and these limits bound their memory.
constexpr std::size_t most_line_values = 500000, longest_field_name = 256, longest_cue = 64;

Result<Json> parse(std::string_view line) {
  if (line.size() > max_deidentify_line_bytes) {
    return Error{Errc::limit_exceeded, fmt::format("a line of {} bytes; at most {} are read",
                                                   line.size(), max_deidentify_line_bytes)};
  }
  if (is_nested_deeper(line, max_json_depth)) {
    return Error{Errc::malformed, fmt::format("nested more than {} deep", max_json_depth)};
  }
  Json note = parse_ordered_json(line, max_json_depth);
  if (!note.is_object()) note = parse_ordered_json(notes::as_strict_json(line), max_json_depth);
  if (!note.is_object()) return Error{Errc::malformed, "not a JSON object"};
  return note;
}

/// `cue` is the key under which a text stands in a structured prompt or completion, or empty.
using Visit = std::function<Status(const std::string& field, Json& text, std::string_view cue)>;

/// Every string in `value`, however deep. Errors: those of `visit`.
Status visit_strings(const std::string& name, Json& value, const Visit& visit) {
  if (value.is_string()) return visit(name, value, {});
  if (!value.is_structured()) return {};
  for (auto& [key, entry] : value.items()) {
    HIPPOCRYPT_TRY_VOID(visit_strings(fmt::format("{}.{}", name, key), entry, visit));
  }
  return {};
}

/// Visits the strings and numbers of a list of messages, or of an object such as {"mrn": 448213}.
Status visit_parts(const std::string& name, Json& value, std::string_view cue, const Visit& visit) {
  static constexpr std::string_view message_keys[] = {"role",    "from",  "type",
                                                      "content", "value", "text"};
  if (value.is_string() || (value.is_number() && !cue.empty())) return visit(name, value, cue);
  if (!value.is_structured()) return {};
  for (auto& [key, entry] : value.items()) {
    const bool keeps_cue = value.is_array() || is_one_of(message_keys, key);
    HIPPOCRYPT_TRY_VOID(visit_parts(fmt::format("{}.{}", name, key), entry,
                                    keeps_cue ? cue : std::string_view{key}, visit));
  }
  return {};
}

Status visit_text(const std::string& name, Json& value, const Visit& visit) {
  if (value.is_string() || (value.is_structured() && name != "text")) {
    return visit_parts(name, value, {}, visit);
  }
  return Error{Errc::malformed, fmt::format("field '{}' must be a string", name)};
}

constexpr std::string_view text_fields[] = {"text", "prompt", "completion"};
/// These are searched too, but make no note by themselves.
constexpr std::string_view chat_fields[] = {"system",      "system_prompt", "history",
                                            "instruction", "input",         "output"};

/// The strings of a field that are no texts of the note: of messages, all but role and content.
Status visit_other_strings(const std::string& name, Json& value, const Visit& visit) {
  if (is_one_of(text_fields, name) || is_one_of(chat_fields, name)) return {};
  if (name != "messages" || !value.is_array()) return visit_strings(name, value, visit);
  for (auto& [index, message] : value.items()) {
    for (auto& [key, entry] : message.items()) {
      if (key == "role" || key == "content") continue;
      HIPPOCRYPT_TRY_VOID(visit_strings(fmt::format("messages[{}].{}", index, key), entry, visit));
    }
  }
  return {};
}

bool is_among(std::span<const std::string> fields, std::string_view name) {
  return std::find(fields.begin(), fields.end(), name) != fields.end();
}

/// Returns whether a field is the list of labels from which the note's completion was made.
bool repeats_completion(const Json& note, std::string_view name) {
  return name == "labels" && note.contains("completion");
}

/// Every text of the note, and every string of `more_fields`. Errors: malformed, those of `visit`.
Status for_each_text(Json& note, std::span<const std::string> more_fields, const Visit& visit) {
  bool any = false;
  for (const std::string_view text_field : text_fields) {
    const std::string name{text_field};
    const auto field = note.find(name);
    if (field == note.end()) continue;
    any = true;
    HIPPOCRYPT_TRY_VOID(visit_text(name, *field, visit));
  }
  const auto messages = note.find("messages");
  if (messages != note.end() && messages->is_array()) {
    std::size_t index = 0;
    for (Json& message : *messages) {
      any = true;
      if (!message.is_object() || !message.contains("content")) {
        return Error{Errc::malformed, "an entry of 'messages' has no 'content'"};
      }
      HIPPOCRYPT_TRY_VOID(
          visit_text(fmt::format("messages[{}].content", index++), message["content"], visit));
    }
  }
  if (!any) {
    return Error{Errc::malformed,
                 "no text: a note has 'text', 'prompt' and 'completion', or 'messages'"};
  }
  for (auto& [name, value] : note.items()) {
    if (is_one_of(chat_fields, name)) {
      HIPPOCRYPT_TRY_VOID(visit_parts(name, value, {}, visit));
    } else if (is_among(more_fields, name) || repeats_completion(note, name)) {
      HIPPOCRYPT_TRY_VOID(visit_other_strings(name, value, visit));
    }
  }
  return {};
}

std::string patient_of(const Json& note) {
  const auto id = note.find("patient_id");
  if (id == note.end()) return {};
  return id->is_number() ? id->dump() : id->is_string() ? id->get<std::string>() : std::string{};
}

/// Returns whether a field labels the note or divides a file, so that masking could destroy it.
bool is_annotation(std::string_view name) {
  static constexpr std::string_view others[] = {"links", "relations", "speciality", "hospital",
                                                "site"};
  return is_one_of(offset_fields, name) || is_one_of(others, name);
}

bool is_id_field(std::string_view name, const IdFieldTest& is_id) {
  return name == "patient_id" || name == "note_id" || (is_id && is_id(name));
}

/// Returns the IDs, labels and annotations that are not searched, and in which a name stands.
std::vector<std::string> fields_with_names(Json& note, std::span<const std::string> more_fields,
                                           const IdFieldTest& is_id) {
  std::vector<std::string> found;
  for (auto& [name, value] : note.items()) {
    if (!is_annotation(name) && !is_id_field(name, is_id)) continue;
    if (is_among(more_fields, name) || repeats_completion(note, name)) continue;
    bool has_name = false;
    const Status ignored = visit_other_strings(
        name, value, [&](const std::string&, Json& text, std::string_view) -> Status {
          HIPPOCRYPT_TRY(const Finding finding,
                         find_identifiers(text.get_ref<const std::string&>()));
          has_name = has_name ||
                     std::any_of(finding.spans.begin(), finding.spans.end(),
                                 [](const Span& span) { return span.category == Category::name; });
          return {};
        });
    if (has_name || !ignored) found.push_back(name);
  }
  return found;
}

/// Refuses an ID among the `named` fields, unless it is a code such as "st-anna-17".
Status check_ids(const Json& note, std::span<const std::string> named) {
  for (const std::string& field : named) {
    const std::string id = note.at(field).dump();
    if (is_annotation(field) || (std::ranges::any_of(id, is_digit) && !id.contains(' '))) continue;
    return Error{
        Errc::invalid_config,
        fmt::format(
            "{} holds a name, but IDs are not masked; put numbers in their place, or add {}",
            shown(field), field == "patient_id" ? "--patient none" : "--fields " + shown(field))};
  }
  return {};
}

/// Makes offsets into a cue and its text offsets into the text.
template <class Range>
void subtract_cue(std::vector<Range>& ranges, std::size_t cue_size) {
  std::erase_if(ranges, [cue_size](const Range& range) { return range.end <= cue_size; });
  for (Range& range : ranges) {
    range.begin -= std::min<decltype(range.begin)>(range.begin, cue_size);
    range.end -= cue_size;
  }
}

/// Holds the values of a line as texts. One with a cue is shown as "mrn: 448213", since the digits
/// alone are no identifier.
struct LineTexts {
  struct Place {
    std::string name;
    Json* value = nullptr;
    std::size_t cue_size = 0;
  };
  std::vector<Place> places;
  std::vector<NoteText> texts;  ///< one for each place

  /// Returns a visitor that adds values. This object must outlive it.
  Visit collector(bool is_searched, const TextPreparer& prepare) {
    return [=, this](const std::string& name, Json& value, std::string_view cue) -> Status {
      if (places.size() == most_line_values) {
        return Error{Errc::limit_exceeded,
                     fmt::format("a line of more than {} values; split it, or remove fields",
                                 most_line_values)};
      }
      std::string text = value.is_string() ? value.get<std::string>() : value.dump();
      if (prepare && value.is_string()) HIPPOCRYPT_TRY_VOID(prepare(text));
      std::string before{cue.substr(0, longest_cue)};
      std::ranges::replace_if(
          before, [](char c) { return !is_lower(c) && !is_upper(c) && !is_digit(c); }, ' ');
      if (is_searched) std::ranges::replace_if(before, is_digit, ' ');
      if (!cue.empty()) before += ": ";
      places.push_back({name.size() > longest_field_name ? shown(name, longest_field_name) : name,
                        &value, before.size()});
      texts.push_back({before + text, is_searched});
      return {};
    };
  }

  /// Stores a text in its place, and returns whether it has changed. A number that is replaced
  /// becomes a string.
  bool store(std::size_t index) {
    const Place& place = places[index];
    NoteText& one = texts[index];
    // An identifier that reaches into the cue may have taken the colon with it.
    const std::size_t colon = one.text.find(": ");
    if (place.cue_size > 0 && colon != std::string::npos) one.text.erase(0, colon + 2);
    subtract_cue(one.finding.spans, place.cue_size);
    subtract_cue(one.finding.residuals, place.cue_size);
    Json& value = *place.value;
    if (one.text == (value.is_string() ? value.get<std::string>() : value.dump())) return false;
    value = std::move(one.text);
    return true;
  }
};

/// Returns whether the completion only lists facts that quote the prompt, as in {"drug":["ASA"]}.
bool has_quoted_facts(const Json& note) {
  const auto prompt = note.find("prompt"), completion = note.find("completion");
  if (prompt == note.end() || completion == note.end() || !prompt->is_string() ||
      !completion->is_string())
    return false;
  const Json facts = parse_ordered_json(completion->get_ref<const std::string&>(), 2);
  const auto is_quoted = [text = lower(prompt->get_ref<const std::string&>())](const Json& value) {
    return value.is_string() &&
           text.find(lower(value.get_ref<const std::string&>())) != std::string::npos;
  };
  constexpr std::size_t most_looked_up = 1000;
  std::size_t values = 0;
  return facts.is_object() && std::all_of(facts.begin(), facts.end(), [&](const Json& list) {
           values += list.size();
           return list.is_array() && values <= most_looked_up &&
                  std::all_of(list.begin(), list.end(), is_quoted);
         });
}

void mark_quoted_facts(const Json& note, LineTexts& all) {
  const auto place = std::ranges::find(all.places, "completion", &LineTexts::Place::name);
  if (place != all.places.end() && has_quoted_facts(note))
    all.texts[static_cast<std::size_t>(place - all.places.begin())].is_quotation = true;
}

/// Visits the values that for_each_text leaves out, but for those that place the note.
Status for_each_other_value(Json& note, const LineTexts& searched, const IdFieldTest& is_id,
                            const Visit& visit) {
  std::set<const Json*> visited;
  for (const LineTexts::Place& place : searched.places) visited.insert(place.value);
  const Visit once = [&](const std::string& name, Json& value, std::string_view cue) {
    if (visited.contains(&value) || name.ends_with(".role")) return Status{};
    return visit(name, value, cue);
  };
  // The numbers of links are those of spans.
  const Visit texts_once = [&](const std::string& name, Json& value, std::string_view cue) {
    return value.is_number() ? Status{} : once(name, value, cue);
  };
  for (auto& [name, value] : note.items()) {
    if (name == "split" || name == notes::origin_field || is_id_field(name, is_id)) continue;
    HIPPOCRYPT_TRY_VOID(
        visit_parts(name, value, name, name == "links" || name == "relations" ? texts_once : once));
  }
  return {};
}

/// Lets other values be searched if the rules find an identifier in them that no code resembles.
Status search_personal_values(LineTexts& all) {
  using enum Category;
  static constexpr Category personal[] = {name, location, date, phone, fax, email, ssn};
  for (auto [place, text] : std::views::zip(all.places, all.texts)) {
    const auto field = std::string_view{place.name}.substr(0, place.name.find('.'));
    if (text.is_searched || !place.value->is_string() || is_annotation(field)) continue;
    HIPPOCRYPT_TRY(const Finding finding, find_identifiers(text.text));
    text.is_searched = std::ranges::any_of(finding.spans, [&place](const Span& span) {
      return span.end > place.cue_size && std::ranges::contains(personal, span.category);
    });
  }
  return {};
}

/// Returns whether the offsets of a line surely count the characters of its first text. Tools
/// disagree about those beyond 16 bits, and tokens would no longer be the text's.
bool marks_first_text(const Json& note, const LineTexts& all) {
  const bool is_text = note.contains("text");
  if (is_text == note.contains("prompt") || note.contains("tokens") || all.texts.empty())
    return false;
  const std::string& text = all.texts.front().text;
  const bool is_narrow = std::ranges::none_of(text, [](unsigned char c) { return c >= 0xF0; });
  return note.at(is_text ? "text" : "prompt") == text && (is_narrow || !is_text);
}

std::string print(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Json spans_json(const Finding& finding) {
  Json spans = Json::array();
  for (const Span& span : finding.spans) {
    spans.push_back({{"begin", span.begin},
                     {"end", span.end},
                     {"category", to_string(span.category)},
                     {"letter", std::string(1, row_of(span.category).letter)},
                     {"score", span.score},
                     {"rule", span.rule}});
  }
  Json residuals = Json::array();
  for (const Residual& residual : finding.residuals) {
    residuals.push_back({{"begin", residual.begin}, {"end", residual.end}});
  }
  return {{"spans", spans}, {"residuals", residuals}};
}

}  // namespace

Result<LineResult> deidentify_line(std::string_view line, std::uint64_t number,
                                   const TextVisitor& replace,
                                   std::span<const std::string> more_fields,
                                   const TextPreparer& prepare, const IdFieldTest& is_id) {
  HIPPOCRYPT_TRY(Json note, parse(line));
  LineTexts all;
  HIPPOCRYPT_TRY_VOID(for_each_text(note, more_fields, all.collector(true, prepare)));
  HIPPOCRYPT_TRY_VOID(for_each_other_value(note, all, is_id, all.collector(false, {})));
  HIPPOCRYPT_TRY_VOID(search_personal_values(all));
  mark_quoted_facts(note, all);
  const std::vector<std::string> with_offsets = fields_with_offsets(note);
  const Json before = with_offsets.empty() ? Json{} : note;
  const bool can_move = marks_first_text(before, all);
  const std::string text = can_move ? all.texts.front().text : "";
  HIPPOCRYPT_TRY_VOID(replace(patient_of(note), all.texts));
  const NoteText masked = can_move ? all.texts.front() : NoteText{};
  LineResult result;
  Json fields = Json::object();
  bool has_changed = false;  // the text that offsets refer to, or the answer made from them
  for (std::size_t i = 0; i < all.texts.size(); ++i) {
    const std::string& name = all.places[i].name;
    has_changed |= all.store(i) && is_one_of(text_fields, name.substr(0, name.find('.')));
    const Finding& finding = all.texts[i].finding;
    // Appending avoids comparing each new name with all before it.
    if (all.places[i].cue_size == 0 || !finding.spans.empty() || !finding.residuals.empty())
      fields.get_ref<Json::object_t&>().emplace_back(name, spans_json(finding));
  }
  for (const std::string& name : more_fields) {
    if (note.contains(name)) result.searched.push_back(name);
  }
  for (const std::string& name : with_offsets) {
    if (has_changed && !(can_move && move_spans(before, name, text, masked, note)))
      result.removed.push_back(name);
  }
  for (const std::string& name : result.removed) note.erase(name);
  result.named = fields_with_names(note, more_fields, is_id);
  HIPPOCRYPT_TRY_VOID(check_ids(note, result.named));
  result.line = print(note);
  result.report = print({{"line", number}, {"fields", fields}});
  return result;
}

Status learn_line(std::string_view line, const TextVisitor& learn,
                  std::span<const std::string> more_fields, const TextPreparer& prepare) {
  HIPPOCRYPT_TRY(Json note, parse(line));
  LineTexts all;
  HIPPOCRYPT_TRY_VOID(for_each_text(note, more_fields, all.collector(true, prepare)));
  mark_quoted_facts(note, all);
  return learn(patient_of(note), all.texts);
}

}  // namespace hippocrypt::privacy
