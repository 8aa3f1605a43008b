#include "model/tokenizer/pieces/normal_forms.hpp"

#include <utf8proc.h>

#include <array>
#include <optional>

#include "hippocrypt/check.hpp"
#include "model/tokenizer/pieces/character_tables.hpp"

namespace hippocrypt::model {
namespace {

constexpr char32_t first_combining_mark = 0x300;

bool is_normalizable(char32_t code) {
  return code >= normalizable_characters.front() && is_among(normalizable_characters, code);
}

int combining_class(char32_t code) {
  if (code < first_combining_mark || !is_normalizable(code)) return 0;
  return utf8proc_get_property(static_cast<utf8proc_int32_t>(code))->combining_class;
}

void append_decomposed(char32_t code, bool compatible, std::vector<Rewritten>& out) {
  std::array<utf8proc_int32_t, 18> parts{};  // U+FDFA has the most
  const auto options =
      static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | (compatible ? UTF8PROC_COMPAT : 0));
  const auto count = static_cast<std::size_t>(utf8proc_decompose_char(
      static_cast<utf8proc_int32_t>(code), parts.data(), std::ssize(parts), options, nullptr));
  HIPPOCRYPT_CHECK(count <= parts.size());
  for (std::size_t i = 0; i < count; ++i) {
    out.push_back({static_cast<char32_t>(parts[i]), i == 0 ? 1U : 0U});
  }
}

void sort_marks(std::vector<Rewritten>& text) {
  const auto class_of = [](const Rewritten& one) { return combining_class(one.code); };
  for (auto first = text.begin(); first != text.end();) {
    const auto last = std::find_if_not(first, text.end(), class_of);
    if (last - first > 1) std::ranges::stable_sort(first, last, {}, class_of);
    first = std::find_if(last, text.end(), class_of);
  }
}

std::optional<char32_t> composite_of(char32_t first, char32_t second) {
  // utf8proc 2.8 would drop U+11A7 after a Hangul syllable.
  if (second < first_combining_mark || second == 0x11A7) return {};
  if (std::max(first, second) >= first_stray_byte) return {};
  std::array pair{static_cast<utf8proc_int32_t>(first), static_cast<utf8proc_int32_t>(second)};
  const auto options = static_cast<utf8proc_option_t>(UTF8PROC_STABLE | UTF8PROC_COMPOSE);
  if (utf8proc_normalize_utf32(pair.data(), 2, options) != 1) return {};
  const auto composite = static_cast<char32_t>(pair[0]);
  return is_normalizable(composite) ? std::optional{composite} : std::nullopt;
}

void compose_marks(std::vector<Rewritten>& text) {
  Rewritten* starter = nullptr;
  int blocking_class = -1;  // of the last character between the starter and this one
  std::size_t kept = 0;
  for (const Rewritten one : text) {
    const int own_class = combining_class(one.code);
    if (starter != nullptr && blocking_class < own_class) {
      if (const auto composite = composite_of(starter->code, one.code)) {
        *starter = {*composite, starter->replaces + one.replaces};
        continue;
      }
    }
    if (own_class == 0) starter = &text[kept];
    blocking_class = own_class == 0 ? -1 : own_class;
    text[kept++] = one;
  }
  text.resize(kept);
}

}  // namespace

bool to_normal_form(NormalForm form, TracedText& text, std::size_t limit) {
  if (std::ranges::all_of(text, [](const auto& one) { return one.code < 0x80; })) return true;
  std::vector<Rewritten> out;
  out.reserve(text.size() + text.size() / 8);
  for (const TracedCharacter& one : text) {
    if (is_normalizable(one.code)) {
      append_decomposed(one.code, form.compatible, out);
    } else {
      out.push_back({one.code});
    }
    if (out.size() > limit) return false;
  }
  sort_marks(out);
  if (form.composed) compose_marks(out);
  text = retrace(text, out);
  return true;
}

}  // namespace hippocrypt::model
