#include "model/tokenizer/white_space.hpp"

#include <algorithm>
#include <array>

#include "base/visible_ascii.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::array<std::string_view, 25> white_spaces{
    "\t",     "\n",     "\v",     "\f",     "\r",     " ",      "\u0085", "\u00a0", "\u1680",
    "\u2000", "\u2001", "\u2002", "\u2003", "\u2004", "\u2005", "\u2006", "\u2007", "\u2008",
    "\u2009", "\u200a", "\u2028", "\u2029", "\u202f", "\u205f", "\u3000"};

}  // namespace

std::size_t white_space_prefix(std::string_view text) {
  if (text.empty() || is_visible_ascii(text.front())) return 0;
  std::string_view rest = text;
  for (;;) {
    const auto* const space =
        std::find_if(white_spaces.begin(), white_spaces.end(),
                     [rest](std::string_view one) { return rest.starts_with(one); });
    if (space == white_spaces.end()) return text.size() - rest.size();
    rest.remove_prefix(space->size());
  }
}

std::size_t white_space_suffix(std::string_view text) {
  if (text.empty() || is_visible_ascii(text.back())) return 0;
  std::string_view rest = text;
  for (;;) {
    const auto* const space =
        std::find_if(white_spaces.begin(), white_spaces.end(),
                     [rest](std::string_view one) { return rest.ends_with(one); });
    if (space == white_spaces.end()) return text.size() - rest.size();
    rest.remove_suffix(space->size());
  }
}

}  // namespace hippocrypt::model
