#include "federation/client/data/note_tagging.hpp"

#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace hippocrypt::federation {
namespace {

/// Two hospitals may well have a shorter text under the same id.
constexpr std::size_t least_certain_bytes = 32;

struct TaggedText {
  std::string_view patient;
  std::uint64_t text;
  bool is_short;

  std::uint64_t with_patient() const {
    return privacy::tag_of(Sha256{}.add_field(patient).add_u64(text).finish());
  }
};

TaggedText tagged(const notes::Note& note) {
  std::string text = notes::whole_text(note);
  std::erase_if(text, [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); });
  return {note.patient_id, privacy::tag_of(sha256(as_bytes(text))),
          text.size() < least_certain_bytes};
}

}  // namespace

privacy::NoteTags tags_of(std::span<const notes::Note> notes) {
  std::vector<TaggedText> texts;
  std::unordered_map<std::uint64_t, std::string_view> first_patient;
  std::unordered_set<std::uint64_t> boilerplate;
  for (const notes::Note& note : notes) {
    if (note.split != notes::Split::train) continue;
    const TaggedText& one = texts.emplace_back(tagged(note));
    if (first_patient.try_emplace(one.text, one.patient).first->second != one.patient) {
      boilerplate.insert(one.text);
    }
  }
  privacy::NoteTags tags;
  std::unordered_set<std::string_view> with_own_text;
  for (const TaggedText& one : texts) {
    if (boilerplate.contains(one.text)) continue;
    with_own_text.insert(one.patient);
    tags.likely.push_back(one.text);
    if (!one.is_short) tags.certain.push_back(one.with_patient());
  }
  for (const TaggedText& one : texts) {
    if (!with_own_text.contains(one.patient)) tags.likely.push_back(one.with_patient());
  }
  tags.settle();
  return tags;
}

}  // namespace hippocrypt::federation
