#include "base/percent_encoding.hpp"

#include "base/parse.hpp"

namespace hippocrypt {

Result<std::string> percent_decoded(std::string_view text, StrayPercent stray) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool may_escape = text[i] == '%' && text.size() - i > 2;
    const auto byte = parse_number<std::uint8_t>(text.substr(i + 1, may_escape ? 2 : 0), 16);
    if (text[i] == '%' && byte.value_or(0) == 0 && stray == StrayPercent::refuse) {
      return Error{Errc::malformed, "the address has a percent sign that does not name a byte"};
    }
    out += byte ? static_cast<char>(*byte) : text[i];
    if (byte) i += 2;
  }
  return out;
}

}  // namespace hippocrypt
