#include "model/tokenizer/pieces/traced_text.hpp"

#include "base/characters.hpp"
#include "base/utf8.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::model {

TracedText trace_text(std::string_view text, std::size_t offset) {
  TracedText out(text.size());
  std::size_t count = 0;
  for (std::size_t at = 0; at < text.size();) {
    char32_t code = static_cast<std::uint8_t>(text[at]);
    const std::size_t size = code < 0x80 ? 1 : utf8_sequence_size(text.substr(at));
    if (size == 0) code += first_stray_byte;
    if (size > 1) code &= 0x7FU >> size;
    for (std::size_t i = 1; i < size; ++i) {
      code = code << 6 | (static_cast<std::uint8_t>(text[at + i]) & 0x3FU);
    }
    const auto begin = static_cast<std::uint32_t>(offset + at);
    at += std::max<std::size_t>(size, 1);
    out[count++] = {code, begin, static_cast<std::uint32_t>(offset + at)};
  }
  out.resize(count);
  return out;
}

void append_code(char32_t code, std::string& out) {
  if (code < 0x80 || code >= first_stray_byte) {
    out.push_back(static_cast<char>(code & 0xFFU));
  } else {
    out += utf8_of(code);
  }
}

void SpelledText::assign(TracedView text) {
  bytes.clear();
  character.clear();
  for (std::size_t i = 0; i < text.size(); ++i) {
    append_code(text[i].code, bytes);
    while (character.size() < bytes.size()) character.push_back(static_cast<std::uint32_t>(i));
  }
  character.push_back(static_cast<std::uint32_t>(text.size()));
}

TracedText retrace(TracedView old, std::span<const Rewritten> rewritten) {
  TracedText out(rewritten.size());
  std::size_t at = 0;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const std::size_t origin = rewritten[i].replaces > 0 || at == 0 ? at : at - 1;
    HIPPOCRYPT_CHECK(origin < old.size());
    out[i] = {rewritten[i].code, old[origin].begin, old[origin].end};
    at += rewritten[i].replaces;
  }
  return out;
}

}  // namespace hippocrypt::model
