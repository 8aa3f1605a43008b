#include "privacy/deidentify/jsonl.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>

#include "base/json_nesting.hpp"

namespace hippocrypt::privacy {
namespace {

using Json = nlohmann::ordered_json;

Result<Json> parse(std::string_view line) {
  if (line.size() > max_deidentify_line_bytes) {
    return Error{Errc::limit_exceeded, fmt::format("a line of {} bytes; at most {} are read",
                                                   line.size(), max_deidentify_line_bytes)};
  }
  if (is_nested_deeper(line, max_json_depth)) {
    return Error{Errc::malformed, fmt::format("nested more than {} deep", max_json_depth)};
  }
  Json note = Json::parse(line, nullptr, false);
  if (!note.is_object()) return Error{Errc::malformed, "not a JSON object"};
  return note;
}

using Visit = std::function<Status(const std::string& field, Json& text)>;

Status visit_text(const std::string& name, Json& value, const Visit& visit) {
  if (!value.is_string()) {
    return Error{Errc::malformed, fmt::format("field '{}' must be a string", name)};
  }
  return visit(name, value);
}

/// Every string in `value`, however deep. Errors: those of `visit`.
Status visit_strings(const std::string& name, Json& value, const Visit& visit) {
  if (value.is_string()) return visit(name, value);
  if (!value.is_structured()) return {};
  for (auto& [key, entry] : value.items()) {
    HIPPOCRYPT_TRY_VOID(visit_strings(fmt::format("{}.{}", name, key), entry, visit));
  }
  return {};
}

constexpr std::string_view text_fields[] = {"text", "prompt", "completion"};

/// The strings of a field that are no texts of the note: of messages, all but role and content.
Status visit_other_strings(const std::string& name, Json& value, const Visit& visit) {
  if (is_one_of(text_fields, name)) return {};
  if (name != "messages" || !value.is_array()) return visit_strings(name, value, visit);
  for (auto& [index, message] : value.items()) {
    for (auto& [key, entry] : message.items()) {
      if (key == "role" || key == "content") continue;
      HIPPOCRYPT_TRY_VOID(visit_strings(fmt::format("messages[{}].{}", index, key), entry, visit));
    }
  }
  return {};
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
  for (const std::string& name : more_fields) {
    const auto field = note.find(name);
    if (field == note.end()) continue;
    HIPPOCRYPT_TRY_VOID(visit_other_strings(name, *field, visit));
  }
  return {};
}

std::string patient_of(const Json& note) {
  const auto id = note.find("patient_id");
  if (id == note.end()) return {};
  return id->is_number() ? id->dump() : id->is_string() ? id->get<std::string>() : std::string{};
}

/// The fields besides the texts and `more_fields` in which a name stands.
std::vector<std::string> fields_with_names(Json& note, std::span<const std::string> more_fields) {
  std::vector<std::string> found;
  for (auto& [name, value] : note.items()) {
    if (std::find(more_fields.begin(), more_fields.end(), name) != more_fields.end()) continue;
    bool has_name = false;
    const Status ignored =
        visit_other_strings(name, value, [&](const std::string&, Json& text) -> Status {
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
                                   std::span<const std::string> more_fields) {
  HIPPOCRYPT_TRY(Json note, parse(line));
  const std::string patient = patient_of(note);
  LineResult result;
  Json fields = Json::object();
  const auto replace_field = [&](const std::string& name, Json& text) -> Status {
    HIPPOCRYPT_TRY(const Finding finding, replace(patient, text.get_ref<std::string&>()));
    fields[name] = spans_json(finding);
    return {};
  };
  result.named = fields_with_names(note, more_fields);
  HIPPOCRYPT_TRY_VOID(for_each_text(note, more_fields, replace_field));
  for (const std::string& name : more_fields) {
    if (note.contains(name)) result.searched.push_back(name);
  }
  result.line = print(note);
  result.report = print({{"line", number}, {"fields", fields}});
  return result;
}

Status learn_line(std::string_view line, const TextVisitor& learn,
                  std::span<const std::string> more_fields) {
  HIPPOCRYPT_TRY(Json note, parse(line));
  const std::string patient = patient_of(note);
  return for_each_text(note, more_fields, [&](const std::string&, Json& text) -> Status {
    HIPPOCRYPT_TRY_VOID(learn(patient, text.get_ref<std::string&>()));
    return {};
  });
}

}  // namespace hippocrypt::privacy
