#include "task/notes/reading/markup/html_entities.hpp"

#include <gumbo.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <optional>

#include "base/text.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/notes/reading/markup/plain_text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t max_entity_bytes = 34;

/// Returns null for a node without children.
const GumboNode* last_gumbo_child(const GumboNode* node) {
  if (node == nullptr || node->type != GUMBO_NODE_ELEMENT) return nullptr;
  const GumboVector& children = node->v.element.children;
  return children.length == 0 ? nullptr
                              : static_cast<GumboNode*>(children.data[children.length - 1]);
}

/// Asks Gumbo, which has the 2,231 names of HTML5 but offers them only through its parser.
std::optional<std::string> look_up_entity(std::string_view reference) {
  const std::string html = "<body>[" + std::string{reference};
  GumboOutput* const page = gumbo_parse(html.c_str());
  const GumboNode* const node = last_gumbo_child(last_gumbo_child(page->root));
  std::string text = node != nullptr && node->type == GUMBO_NODE_TEXT ? node->v.text.text + 1 : "";
  gumbo_destroy_output(&kGumboDefaultOptions, page);
  // The parser also decodes the beginning of an unknown name, as in "&notes;".
  const bool has_rest = text.size() > 1 && text.back() == reference.back();
  if (text.empty() || has_rest) return {};
  return text;
}

std::optional<std::string> named_entity(std::string_view reference) {
  thread_local std::map<std::string, std::string, std::less<>> known;
  if (const auto found = known.find(reference); found != known.end()) return found->second;
  std::optional<std::string> text = look_up_entity(reference);
  if (text) known.emplace(reference, *text);
  return text;
}

/// Takes the digits after "&#".
std::optional<std::string> numbered_entity(std::string_view digits) {
  const bool is_hex = digits.starts_with('x') || digits.starts_with('X');
  if (is_hex) digits.remove_prefix(1);
  std::uint32_t code = 0xFFFD;  // This stays if the number is too large.
  const char* const end = digits.data() + digits.size();
  if (digits.empty() || std::from_chars(digits.data(), end, code, is_hex ? 16 : 10).ptr != end)
    return {};
  if (code < 0x80 || code >= 0xA0) return utf8_of(code);
  // Browsers read the numbers of these control characters as Windows-1252.
  const Result<std::string> text = to_utf8(std::string(1, static_cast<char>(code)), "CP1252");
  return text ? *text : "\uFFFD";
}

/// Returns whether a name is unlikely to follow an ampersand in a plain note.
bool is_unmistakable_entity(std::string_view name) {
  return name.size() > 3 || name.starts_with('#') ||
         has_word("lt gt le ge mu amp deg shy reg", name);
}

/// Decodes the reference at the beginning of `rest`, and takes it off if it is one.
std::optional<std::string> take_entity(std::string_view& rest, EntityContext context) {
  const bool is_number = rest.starts_with("&#");
  const bool is_decimal = is_number && rest.size() > 2 && is_digit(rest[2]);
  std::size_t end = is_number ? 2 : 1;
  while (end < std::min(rest.size(), max_entity_bytes) &&
         (is_digit(rest[end]) || (!is_decimal && (is_lower(rest[end]) || is_upper(rest[end]))))) {
    ++end;
  }
  if (rest.starts_with("&nbsp")) end = 5;  // Writers leave out its semicolon, even before a word.
  const std::string_view name = rest.substr(1, end - 1);
  const bool is_closed = rest.substr(end).starts_with(';');
  if (name.size() < 2) return {};
  if (context == EntityContext::plain_text && !(is_closed && is_unmistakable_entity(name)))
    return {};
  const std::string_view reference = rest.substr(0, is_closed ? end + 1 : end);
  std::optional<std::string> text =
      is_number ? numbered_entity(name.substr(1)) : named_entity(reference);
  if (text) rest.remove_prefix(reference.size());
  return text;
}

}  // namespace

std::string decode_entities(std::string_view text, EntityContext context) {
  std::string decoded;
  for (std::size_t at = text.find('&'); at != std::string_view::npos; at = text.find('&')) {
    decoded += text.substr(0, at);
    text.remove_prefix(at);
    if (const std::optional<std::string> character = take_entity(text, context)) {
      decoded += *character;
    } else {
      decoded.push_back('&');
      text.remove_prefix(1);
    }
  }
  return decoded.append(text);
}

}  // namespace hippocrypt::notes
