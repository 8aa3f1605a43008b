#include "base/plain_name.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "base/text.hpp"

namespace hippocrypt {
namespace {

bool is_name_punctuation(char c) { return c == '-' || c == '_' || c == '.'; }

/// Returns the bytes of the first character if a name may have it, and otherwise 0.
std::size_t name_character_size(std::string_view text) {
  if (is_name_punctuation(text.front())) return 1;
  utf8proc_int32_t code = 0;
  const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                     std::ssize(text), &code);
  if (size < 1 || utf8proc_get_property(code)->ignorable != 0) return 0;
  const char category = *utf8proc_category_string(code);
  return category == 'L' || category == 'M' || category == 'N' ? static_cast<std::size_t>(size) : 0;
}

std::size_t ascii_character_size(std::string_view text) {
  const char c = text.front();
  return is_upper(c) || is_lower(c) || is_digit(c) || is_name_punctuation(c) ? 1 : 0;
}

/// Keeps the characters for which `size_of_first` is not 0, and puts one '-' in place of others.
std::string with_hyphens(std::string_view text, std::size_t (*size_of_first)(std::string_view)) {
  std::string name;
  while (!text.empty()) {
    const std::size_t size = size_of_first(text);
    name += text.substr(0, size);
    if (size == 0 && !name.ends_with('-')) name += '-';
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return name.erase(0, name.find_first_not_of("-."));
}

std::string folded_name(std::string_view name) {
  std::string folded = unicode_folded(name);
  std::erase_if(folded, is_name_punctuation);
  return folded;
}

}  // namespace

bool is_plain_name(std::string_view name) {
  if (name.empty() || name.size() > max_plain_name_bytes || name.front() == '.') return false;
  while (!name.empty()) {
    const std::size_t size = name_character_size(name);
    if (size == 0) return false;
    name.remove_prefix(size);
  }
  return true;
}

std::string hyphenated(std::string_view text) {
  std::string name = with_hyphens(text, name_character_size);
  while (name.ends_with('-')) name.pop_back();
  return name;
}

std::string plain_name_of(std::string_view text) {
  const std::string name = with_hyphens(text, ascii_character_size);
  return name.empty() ? "hospital" : name.substr(0, max_plain_name_bytes / 2);
}

std::string unicode_folded(std::string_view text) {
  constexpr auto options = static_cast<utf8proc_option_t>(UTF8PROC_COMPOSE | UTF8PROC_COMPAT |
                                                          UTF8PROC_CASEFOLD | UTF8PROC_IGNORE);
  utf8proc_uint8_t* bytes = nullptr;
  const auto size = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                 std::ssize(text), &bytes, options);
  const std::unique_ptr<void, void (*)(void*)> owner{bytes, std::free};
  return size < 0 ? std::string{text} : std::string{bytes, bytes + size};
}

bool are_alike(std::string_view first, std::string_view second) {
  return folded_name(first) == folded_name(second);
}

}  // namespace hippocrypt
