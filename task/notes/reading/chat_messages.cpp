#include "task/notes/reading/chat_messages.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::pair<std::string_view, std::optional<Role>> speakers[] = {
    {"system developer", Role::system},
    {"user human", Role::user},
    {"assistant gpt model chatgpt", Role::assistant}};

bool names_speaker(const std::string& key) { return key == "role" || key == "from"; }
bool names_words(const std::string& key) { return key == "content" || key == "value"; }
bool names_calls(const std::string& key) { return key == "tool_calls" || key == "function_call"; }

/// Returns whether a field gives its message or part the role or type of a tool's call or result.
bool marks_tool(const JsonField& field) {
  if (field.name != "type" && !names_speaker(field.name)) return false;
  if (field.name != "type" && has_word("tool function observation ipython", lower(field.value)))
    return true;
  static const RE2 kind{"(?i)(\\w+_)?(tool|function)[-_](use|call|result|response)(s|_output)?"};
  return RE2::FullMatch(field.value, kind);
}

Result<Role> read_speaker(const JsonField& field) {
  if (const auto role = look_up_word<speakers>(lower(field.value))) return *role;
  return Error{Errc::malformed, "the role of a message must be system, user or assistant"};
}

constexpr Finding unlearned_answers{
    "unlearned_answers", "answers that are not learned, as their weight is 0 or they are masked"};
constexpr Finding ignored_weights{
    "ignored_weights", "messages whose weight is ignored, as it is neither 0 nor 1", true};
constexpr Finding ignored_tool_calls{"ignored_tool_calls",
                                     "tool calls that are left out of their messages", true};
constexpr Finding tool_turns{.key = "tool_turns",
                             .words = "messages left out, as they call a tool or give its result",
                             .is_loss = true,
                             .differs_in_earlier_run = true};
constexpr Finding tool_conversations{
    "tool_conversations", "conversations that lose most of their text with the results of tools",
    true};
constexpr Finding ignored_reasoning{
    "ignored_reasoning", "messages whose reasoning_content or thinking is left out", true};
constexpr Finding ignored_parts{
    "ignored_message_fields",
    "further fields of messages that are left out, such as name or refusal", true};
constexpr Finding chat_markers{
    "chat_markers",
    "notes with the special tokens of a chat template, which are read as ordinary letters (give "
    "messages, or inputs and answers, without them)",
    true};

/// Returns whether the field says that its message is not to be learned, and counts what is
/// ignored.
bool read_further_field(const JsonField& field, NoteFileReport& report) {
  if (is_among({"weight", "loss_weight", "train", "training", "loss", "masked"}, field.name)) {
    const bool is_zero = is_among({"0", "0.0", "false"}, lower(field.value));
    const bool is_one = is_among({"1", "1.0", "true"}, lower(field.value));
    if (!is_zero && !is_one) report.count(ignored_weights);
    return field.name == "masked" ? is_one : is_zero;
  }
  const bool is_reasoning = has_word("reasoning_content reasoning thinking", field.name);
  report.count(is_reasoning ? ignored_reasoning : ignored_parts);
  return false;
}

bool has_chat_marker(std::string_view text) {
  return std::ranges::any_of(
      std::array{"<|im_start|>", "<|start_header_id|>", "<|user|>", "<start_of_turn>", "[/INST]",
                 "<|im_end|>", "<|eot_id|>", "<|assistant|>"},
      [text](const char* marker) { return text.find(marker) != std::string_view::npos; });
}

Result<std::string> read_words(JsonField field, NoteSource& source, bool& uses_tool) {
  if (field.type == JsonType::null) return std::string{};
  if (!field.is_nested()) return std::move(field.value);
  HIPPOCRYPT_TRY(std::optional<std::string> text, read_text_parts(field.value, source, uses_tool));
  if (!text) source.report.count(json_messages);
  return std::move(text).value_or(std::move(field.value));
}

struct ReadMessage {
  Turn turn;
  bool uses_tool = false;
};

/// Gives a tool's own message no words, and the user's role unless it is a call.
Result<ReadMessage> read_message(const JsonField& entry, NoteSource& source) {
  if (entry.type != JsonType::object) {
    return Error{
        Errc::malformed,
        fmt::format("an entry of the messages is {}; it must be an object", to_string(entry.type))};
  }
  HIPPOCRYPT_TRY(std::vector<JsonField> fields, split_json(entry.value));
  if (const auto tool = std::ranges::find_if(fields, marks_tool); tool != fields.end())
    return ReadMessage{{tool->value.ends_with("call") ? Role::assistant : Role::user, ""}, true};
  bool is_masked = false, uses_tool = false;
  std::optional<Role> speaker;
  std::optional<std::string> words;
  for (JsonField& field : fields) {
    if (names_speaker(field.name)) {
      HIPPOCRYPT_TRY(speaker, read_speaker(field));
    } else if (names_words(field.name)) {
      HIPPOCRYPT_TRY(words, read_words(std::move(field), source, uses_tool));
    } else if (!is_among({"", "null", "[]", "{}"}, field.value)) {
      uses_tool |= names_calls(field.name);
      is_masked |= !names_calls(field.name) && read_further_field(field, source.report);
    }
  }
  const bool is_learned = !is_masked || speaker != Role::assistant;
  if (!is_learned) source.report.count(unlearned_answers);
  if (speaker && (words || uses_tool))
    return ReadMessage{{*speaker, std::move(words).value_or(""), is_learned}, uses_tool};
  return Error{Errc::malformed,
               fmt::format("a message has no '{}'; it needs role and content, or from and value",
                           speaker ? "content" : "role")};
}

Status refuse_media_part(const std::string& type) {
  if (!is_among({"image", "image_url", "input_image", "audio", "input_audio", "video", "file",
                 "input_file"},
                type))
    return {};
  return Error{Errc::malformed, fmt::format("a message has a part of the type '{}'; only text can "
                                            "be learned, so remove the part or the record",
                                            type)};
}

/// Returns the words of one part of a message, and nothing if it is no text.
std::optional<std::string> words_of_part(const std::vector<JsonField>& fields,
                                         const std::string& type, bool has_second_rules) {
  const bool is_bare = has_second_rules && fields.size() == 1 && fields.front().name == "text";
  if (!is_bare && !is_among({"text", "input_text", "output_text"}, type)) return {};
  for (const JsonField& field : fields) {
    if (field.name != "text" && !(has_second_rules && names_words(field.name))) continue;
    if (field.type == JsonType::string) return field.value;
    if (field.type != JsonType::object || !has_second_rules) continue;
    // OpenAI's threads have {"type": "text", "text": {"value": "..."}}.
    const auto inner = split_json(field.value, names_words);
    if (inner && inner->size() == 1 && inner->front().type == JsonType::string)
      return inner->front().value;
  }
  return {};
}

}  // namespace

bool begins_with_message(std::string_view json, const ReadOptions& options) {
  if (!after_spaces(json).starts_with('[')) return false;
  const auto entries = split_json(json);
  if (!entries || entries->empty() || entries->front().type != JsonType::object) return false;
  const auto fields = split_json(entries->front().value);
  if (!fields) return false;
  const auto is_speaker = [](const JsonField& field) {
    return names_speaker(field.name) && read_speaker(field).has_value();
  };
  const auto is_content = [&options](const JsonField& field) {
    return names_words(field.name) || (names_calls(field.name) && !options.is_of_earlier_run);
  };
  return std::ranges::any_of(*fields, is_speaker) && std::ranges::any_of(*fields, is_content);
}

Result<bool> convert_python_messages(std::string& value, NoteSource& source) {
  static const RE2 printed{R"((?is)^\s*[\[(]?\s*\{(.*\s)?['"](role|from)['"]: ?)"
                           R"(['"](system|user|human|assistant|gpt)['"])"};
  if (source.options().is_of_earlier_run || !RE2::PartialMatch(value, printed) || split_json(value))
    return false;
  std::string json = json_of_python(value);
  if (json.starts_with('{')) json = '[' + json + ']';
  if (!split_json(json)) {
    return Error{Errc::malformed,
                 "a list of messages is cut short or damaged; export the table as JSON Lines"};
  }
  source.report.count(message_lists);
  value = std::move(json);
  return true;
}

Result<std::vector<Turn>> read_messages(std::string_view list, NoteSource& source) {
  HIPPOCRYPT_TRY(const std::vector<JsonField> entries, split_json(list));
  const bool drops_turns = !source.options().is_of_earlier_run;
  std::vector<Turn> turns;
  std::size_t result_bytes = 0;
  bool follows_tool = false;
  for (const JsonField& entry : entries) {
    HIPPOCRYPT_TRY(ReadMessage message, read_message(entry, source));
    const bool is_answer = message.turn.role == Role::assistant;
    const bool is_empty = is_blank(message.turn.text);
    if (drops_turns && message.uses_tool && is_empty) {
      source.report.count(tool_turns);
      if (!is_answer) result_bytes += entry.value.size();
    } else {
      // If an answer follows the use of a tool, the words before it have only announced that.
      if (drops_turns && follows_tool && is_answer && !is_empty && !turns.empty() &&
          turns.back().role == Role::assistant) {
        source.report.count(tool_turns);
        turns.pop_back();
      }
      if (message.uses_tool) source.report.count(ignored_tool_calls);
      turns.push_back(std::move(message.turn));
    }
    follows_tool = message.uses_tool;
  }
  if (2 * result_bytes > list.size()) source.report.count(tool_conversations);
  return turns;
}

Result<std::optional<std::string>> read_text_parts(std::string_view json, NoteSource& source,
                                                   bool& uses_tool) {
  const bool has_second_rules = source.options().pairs.has_second_rules;
  std::optional<std::string> joined;
  std::vector<JsonField> parts;
  const bool is_list = json.starts_with("[{");
  if (is_list) {
    HIPPOCRYPT_TRY(parts, split_json(json));
  } else if (has_second_rules && json.starts_with('{')) {
    parts.push_back({{}, JsonType::object, std::string{json}});
  }
  std::size_t thoughts = 0;
  for (const JsonField& part : parts) {
    if (part.type != JsonType::object) return std::optional<std::string>{};
    HIPPOCRYPT_TRY(const std::vector<JsonField> fields, split_json(part.value));
    const auto found = std::ranges::find(fields, "type", &JsonField::name);
    const std::string type = found == fields.end() ? "" : found->value;
    // A single object is more often a structured answer, so it must have just a type and a text.
    if (!is_list && (type != "text" || fields.size() != 2)) return joined;
    HIPPOCRYPT_TRY_VOID(refuse_media_part(type));
    if (found != fields.end() && marks_tool(*found)) {
      uses_tool = true;
      continue;
    }
    if (has_second_rules && is_among({"thinking", "redacted_thinking", "reasoning"}, type)) {
      ++thoughts;
      continue;
    }
    const auto words = words_of_part(fields, type, has_second_rules);
    if (!words) return std::optional<std::string>{};
    joined = joined ? std::move(*joined) + '\n' + *words : *words;
  }
  if (!joined && (uses_tool || thoughts > 0) && !source.options().is_of_earlier_run)
    joined.emplace();
  if (joined && thoughts > 0) source.report.count(ignored_reasoning);
  return joined;
}

Result<std::vector<Turn>> read_history(std::string_view list, NoteSource& source) {
  HIPPOCRYPT_TRY(std::vector<JsonField> entries, split_json(list));
  if (!entries.empty() && entries.front().type == JsonType::object)
    return read_messages(list, source);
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

void count_chat_markers(const Note& note, NoteFileReport& report) {
  if (has_chat_marker(note.text) || has_chat_marker(note.prompt) ||
      std::ranges::any_of(note.turns, has_chat_marker, &Turn::text))
    report.count(chat_markers);
}

}  // namespace hippocrypt::notes
