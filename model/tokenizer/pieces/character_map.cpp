#include "model/tokenizer/pieces/character_map.hpp"

#include <utf8proc.h>

#include <cstring>

namespace hippocrypt::model {
namespace {

/// Returns the characters at the start that a reader sees as one (UAX #29).
TracedView first_grapheme(TracedView text) {
  if (text.size() == 1 || ((text[0].code | text[1].code) < 0x80 && text[0].code != '\r')) {
    return text.first(1);
  }
  const auto code = [text](std::size_t i) {
    return static_cast<utf8proc_int32_t>(text[i].code < first_stray_byte ? text[i].code : 0);
  };
  utf8proc_int32_t state = 0;
  std::size_t size = 1;
  while (size < text.size() &&
         !utf8proc_grapheme_break_stateful(code(size - 1), code(size), &state)) {
    ++size;
  }
  return text.first(size);
}

struct MappedText {
  std::vector<Rewritten> characters;
  std::size_t dropped = 0;  ///< old characters before the first new one

  void replace(std::size_t count, std::string_view replacement) {
    for (const TracedCharacter& one : trace_text(replacement)) {
      characters.push_back({one.code, count > 0 ? 1U : 0U});
      count -= characters.back().replaces;
    }
    if (characters.empty()) {
      dropped += count;
    } else {
      characters.back().replaces += static_cast<std::uint32_t>(count);
    }
  }
};

}  // namespace

std::optional<CharacterMap> CharacterMap::of(std::string_view compiled) {
  std::uint32_t size = 0;
  if (compiled.size() < sizeof size) return {};
  std::memcpy(&size, compiled.data(), sizeof size);
  compiled.remove_prefix(sizeof size);
  if (size > compiled.size() || size % sizeof size != 0) return {};
  CharacterMap map;
  map.trie_ = compiled.substr(0, size);
  map.replacements_ = compiled.substr(size);
  return map;
}

std::uint32_t CharacterMap::unit(std::size_t index) const {
  std::uint32_t value = 0;
  if (index < trie_.size() / sizeof value) {
    std::memcpy(&value, trie_.data() + index * sizeof value, sizeof value);
  }
  return value;
}

std::optional<std::string_view> CharacterMap::find(std::string_view key) const {
  // A unit holds a value, or else a label in its low byte and the distance to its children.
  constexpr std::uint32_t is_value = 1U << 31, ends_key = 1U << 8, is_far = 1U << 9;
  const auto distance = [](std::uint32_t bits) {
    return (bits >> 10) << ((bits & is_far) != 0 ? 8 : 0);
  };
  std::uint32_t children = distance(unit(0));
  for (const char c : key) {
    const std::uint32_t label = static_cast<std::uint8_t>(c);
    const std::uint32_t child = unit(children ^ label);
    if (label == 0 || (child & (is_value | 0xFFU)) != label) return {};
    children ^= label ^ distance(child);
    if ((child & ends_key) == 0) continue;
    const std::size_t begin = unit(children) & ~is_value;
    if (begin > replacements_.size()) return {};
    return replacements_.substr(begin, replacements_.find('\0', begin) - begin);
  }
  return {};
}

bool CharacterMap::apply(TracedText& text, std::size_t limit) const {
  // Hugging Face's tokenizers looks up short graphemes whole, and others by their characters.
  constexpr std::size_t longest_key = 5;
  MappedText out;
  out.characters.reserve(text.size());
  std::string key;
  const auto replaces = [&](TracedView part) {
    key.clear();
    for (const TracedCharacter& one : part) append_code(one.code, key);
    const auto replacement = key.size() <= longest_key ? find(key) : std::nullopt;
    if (replacement) out.replace(part.size(), *replacement);
    return replacement.has_value();
  };
  for (TracedView rest = text; !rest.empty();) {
    const TracedView grapheme = first_grapheme(rest);
    rest = rest.subspan(grapheme.size());
    const bool is_replaced = grapheme.size() > 1 && replaces(grapheme);
    for (const TracedCharacter& one : grapheme) {
      if (!is_replaced && !replaces({&one, 1})) out.characters.push_back({one.code});
      if (out.characters.size() > limit) return false;
    }
  }
  text = retrace(TracedView{text}.subspan(out.dropped), out.characters);
  return true;
}

}  // namespace hippocrypt::model
