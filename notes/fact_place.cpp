#include "notes/fact_place.hpp"

#include <vector>

#include "base/text.hpp"
#include "base/word_boundary.hpp"

namespace hippocrypt::notes {
namespace {

/// A text in which values can be found, and where its characters stand in the original.
struct Folded {
  std::string text;
  std::vector<std::size_t> origin;
};

Folded fold(std::string_view text) {
  Folded out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = is_space(text[i]) ? ' ' : to_lower(text[i]);
    if (c == ' ' && (out.text.empty() || out.text.back() == ' ')) continue;
    out.text.push_back(c);
    out.origin.push_back(i);
  }
  if (!out.text.empty() && out.text.back() == ' ') out.text.pop_back();
  return out;
}

}  // namespace

std::string same_value_key(std::string_view value) { return fold(value).text; }

std::optional<TextPlace> find_value(std::string_view text, std::string_view value) {
  const std::string wanted = same_value_key(value);
  if (wanted.empty()) return {};
  const Folded in = fold(text);
  for (std::size_t at = in.text.find(wanted); at != std::string::npos;
       at = in.text.find(wanted, at + 1)) {
    const std::size_t end = at + wanted.size();
    if (is_word_boundary(in.text, at) && is_word_boundary(in.text, end)) {
      return TextPlace{in.origin[at], in.origin[end - 1] + 1};
    }
  }
  return {};
}

}  // namespace hippocrypt::notes
