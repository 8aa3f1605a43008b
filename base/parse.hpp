#pragma once
// Reads a whole text as one value.

#include <algorithm>
#include <charconv>

#include "base/bytes.hpp"

namespace hippocrypt {

/// Returns nothing unless all of `text` is a number that fits the type. An integer may have a base.
template <class Number, class... Base>
std::optional<Number> parse_number(std::string_view text, Base... base) {
  Number number{};
  const auto [end, error] =
      std::from_chars(text.data(), text.data() + text.size(), number, base...);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// Returns decoded bytes as an array, such as a hash, or nothing if they have another size.
template <class Array>
std::optional<Array> exact_bytes(const std::optional<Bytes>& bytes) {
  Array array{};
  if (!bytes || bytes->size() != array.size()) return std::nullopt;
  std::ranges::copy(*bytes, array.begin());
  return array;
}

}  // namespace hippocrypt
