#include "notes/reading/chat_messages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "notes/reading/json_fields.hpp"
#include "notes/words.hpp"

namespace hippocrypt::notes {
namespace {

struct Speaker {
  std::string_view name;
  Role role;
};
constexpr Speaker speakers[] = {{"system", Role::system},       {"developer", Role::system},
                                {"user", Role::user},           {"human", Role::user},
                                {"assistant", Role::assistant}, {"gpt", Role::assistant},
                                {"model", Role::assistant},     {"chatgpt", Role::assistant}};

bool names_speaker(const std::string& key) { return key == "role" || key == "from"; }
bool names_words(const std::string& key) { return key == "content" || key == "value"; }

Result<std::vector<JsonField>> split_message(std::string_view object) {
  return split_json(object,
                    [](const std::string& key) { return names_speaker(key) || names_words(key); });
}

Error not_a_string(std::string_view part, JsonType type) {
  return Error{Errc::malformed, fmt::format("the {} of a message is {}; it must be a string", part,
                                            to_string(type))};
}

Result<Role> read_speaker(const JsonField& field) {
  if (field.type != JsonType::string) return not_a_string("role", field.type);
  const auto found = std::ranges::find(speakers, lower(field.value), &Speaker::name);
  if (found != std::end(speakers)) return found->role;
  return Error{Errc::malformed, "the role of a message must be system, user or assistant"};
}

Result<std::string> read_words(JsonField field) {
  if (field.type == JsonType::string) return std::move(field.value);
  if (!field.is_nested()) return not_a_string("text", field.type);
  HIPPOCRYPT_TRY(std::optional<std::string> text, read_text_parts(field.value));
  return std::move(text).value_or(std::move(field.value));
}

Result<Turn> read_message(const JsonField& entry) {
  if (entry.type != JsonType::object) {
    return Error{
        Errc::malformed,
        fmt::format("an entry of the messages is {}; it must be an object", to_string(entry.type))};
  }
  HIPPOCRYPT_TRY(std::vector<JsonField> fields, split_message(entry.value));
  std::optional<Role> speaker;
  std::optional<std::string> words;
  for (JsonField& field : fields) {
    if (names_speaker(field.name)) {
      HIPPOCRYPT_TRY(speaker, read_speaker(field));
    } else {
      HIPPOCRYPT_TRY(words, read_words(std::move(field)));
    }
  }
  if (speaker && words) return Turn{*speaker, std::move(*words)};
  return Error{Errc::malformed,
               fmt::format("a message has no '{}'; it needs role and content, or from and value",
                           speaker ? "content" : "role")};
}

}  // namespace

bool begins_with_message(std::string_view json) {
  if (!after_spaces(json).starts_with('[')) return false;
  const auto entries = split_json(json);
  if (!entries || entries->empty() || entries->front().type != JsonType::object) return false;
  const auto fields = split_message(entries->front().value);
  if (!fields) return false;
  const auto is_speaker = [](const JsonField& field) {
    return names_speaker(field.name) && read_speaker(field).has_value();
  };
  return std::ranges::any_of(*fields, is_speaker) &&
         std::ranges::any_of(*fields, names_words, &JsonField::name);
}

Result<std::vector<Turn>> read_messages(std::string_view list) {
  HIPPOCRYPT_TRY(const std::vector<JsonField> entries, split_json(list));
  std::vector<Turn> turns;
  turns.reserve(entries.size());
  for (const JsonField& entry : entries) {
    HIPPOCRYPT_TRY(Turn turn, read_message(entry));
    turns.push_back(std::move(turn));
  }
  return turns;
}

Result<std::optional<std::string>> read_text_parts(std::string_view json) {
  std::optional<std::string> joined;
  if (!json.starts_with("[{")) return joined;
  HIPPOCRYPT_TRY(const std::vector<JsonField> parts, split_json(json));
  for (const JsonField& part : parts) {
    if (part.type != JsonType::object) return std::optional<std::string>{};
    HIPPOCRYPT_TRY(const std::vector<JsonField> fields, split_json(part.value));
    const auto type = std::ranges::find(fields, "type", &JsonField::name);
    const auto text = std::ranges::find(fields, "text", &JsonField::name);
    if (type == fields.end()) return std::optional<std::string>{};
    if (is_among({"image", "image_url", "input_image", "audio", "input_audio", "video", "file",
                  "input_file", "tool_use", "tool_result"},
                 type->value)) {
      return Error{
          Errc::malformed,
          fmt::format("a message has a part of the type '{}'; only text can be learned, so "
                      "remove the part or the record",
                      type->value)};
    }
    if (!is_among({"text", "input_text", "output_text"}, type->value) || text == fields.end() ||
        text->type != JsonType::string) {
      return std::optional<std::string>{};
    }
    joined = joined ? std::move(*joined) + '\n' + text->value : text->value;
  }
  return joined;
}

Result<std::vector<Turn>> read_history(std::string_view list) {
  HIPPOCRYPT_TRY(std::vector<JsonField> entries, split_json(list));
  if (!entries.empty() && entries.front().type == JsonType::object) return read_messages(list);
  Error unreadable{Errc::malformed,
                   "the history must be a list of pairs of a question and its answer, or of "
                   "messages; rename the field if it is no conversation"};
  std::vector<Turn> turns;
  for (JsonField& entry : entries) {
    std::vector<JsonField> texts;
    if (entry.type == JsonType::array) {
      HIPPOCRYPT_TRY(texts, split_json(entry.value));
      if (texts.size() != 2) return unreadable;
    } else {
      texts.push_back(std::move(entry));
    }
    for (JsonField& text : texts) {
      if (text.type != JsonType::string) return unreadable;
      turns.push_back(
          {turns.size() % 2 == 0 ? Role::user : Role::assistant, std::move(text.value)});
    }
  }
  if (turns.size() % 2 != 0) return unreadable;
  return turns;
}

}  // namespace hippocrypt::notes
