#include "task/notes/note_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::notes {
namespace {

using Json = nlohmann::ordered_json;

Error malformed(std::string detail) { return Error{Errc::malformed, std::move(detail)}; }

Status check_note(const Note& note) {
  HIPPOCRYPT_TRY_VOID(check_names(note));
  if (note.note_id.empty() || note.speciality.empty()) {
    return malformed("a note needs note_id and speciality");
  }
  if (!note.turns.empty() && (!note.text.empty() || !note.prompt.empty())) {
    return malformed("a note has messages or a text, not both");
  }
  if (note.has_facts() || note.has_blank_answer || has_answer(note.turns) || !is_blank(note.text))
    return {};
  return malformed("the note has no text, and no message of the assistant; leave it out");
}

Json to_json(const std::vector<Turn>& turns) {
  Json messages = Json::array();
  for (const Turn& turn : turns) {
    messages.push_back({{"role", to_string(turn.role)}, {"content", turn.text}});
    if (!turn.is_learned) messages.back()["weight"] = 0;
  }
  return messages;
}

/// Offsets count characters, as readers in most languages do.
Json spans_to_json(const Note& note) {
  const CharacterIndex characters{note.text};
  Json spans = Json::array();
  for (const Mention& mention : note.known().mentions) {
    const auto [begin, end] = mention.span();
    spans.push_back({{"start", characters.characters_before(begin)},
                     {"end", characters.characters_before(end)},
                     {"kind", mention.kind}});
    if (!mention.quotes(note.text)) spans.back()["value"] = mention.value;
    if (mention.anchor.end > 0) spans.back()["id"] = spans.size();
  }
  return spans;
}

/// A span's ID is its number, counted from 1.
Json links_to_json(const std::vector<Mention>& mentions) {
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> ids;
  for (std::size_t m = 0; m < mentions.size(); ++m)
    ids.try_emplace({mentions[m].anchor.begin, mentions[m].anchor.end}, m + 1);
  Json links = Json::array();
  for (std::size_t m = 0; m < mentions.size(); ++m) {
    for (const Link& link : mentions[m].links) {
      const auto other = ids.find({link.other.begin, link.other.end});
      if (other != ids.end())
        links.push_back({{"name", link.name}, {"from", m + 1}, {"to", other->second}});
    }
  }
  return links;
}

}  // namespace

bool is_blank(std::string_view text) { return after_spaces(text).empty(); }

bool has_answer(const std::vector<Turn>& turns) {
  return std::any_of(turns.begin(), turns.end(), [](const Turn& turn) {
    return turn.role == Role::assistant && !is_blank(turn.text);
  });
}

bool is_fit_name(std::string_view name) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; };
  return name.size() <= max_name_bytes && std::ranges::none_of(name, is_control);
}

Status check_names(const Note& note) {
  const std::pair<std::string_view, std::string_view> names[] = {{"patient's id", note.patient_id},
                                                                 {"note's id", note.note_id},
                                                                 {"speciality", note.speciality}};
  for (const auto& [what, value] : names) {
    if (!is_fit_name(value)) {
      return malformed(
          fmt::format("the {} must have at most {} bytes and no line breaks or "
                      "other control characters",
                      what, max_name_bytes));
    }
  }
  return {};
}

Result<std::string> print_note_line(const Note& note) {
  HIPPOCRYPT_TRY_VOID(check_note(note));
  Json object;
  if (!note.patient_id.empty()) object["patient_id"] = note.patient_id;
  object["note_id"] = note.note_id;
  object["speciality"] = note.speciality;
  object["split"] = to_string(note.split);
  if (!note.turns.empty()) {
    object["messages"] = to_json(note.turns);
  } else if (note.is_plain()) {
    object["text"] = note.text;
  } else {
    PromptPair pair = prompt_pair(note);
    object["prompt"] = std::move(pair.prompt);
    object["completion"] = std::move(pair.completion);
  }
  if (note.known().has_valid_mentions(note.text)) {
    object["spans"] = spans_to_json(note);
    if (Json links = links_to_json(note.known().mentions); !links.empty())
      object["links"] = std::move(links);
  }
  if (!note.known().labels.empty()) object["labels"] = note.known().labels;
  try {
    return object.dump();
  } catch (const Json::type_error&) {
    return malformed("a field is not UTF-8; replace the bytes first");
  }
}

}  // namespace hippocrypt::notes
