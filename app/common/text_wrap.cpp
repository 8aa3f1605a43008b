#include "app/common/text_wrap.hpp"

#include <fmt/format.h>

#include <sstream>

#include "base/text_table.hpp"

namespace hippocrypt::app {

std::string wrap_text(std::string_view text, const std::string& lead, std::size_t columns) {
  std::istringstream words{std::string{text}};
  std::string lines;
  std::string line = lead;
  for (std::string word; words >> word; line += word) {
    if (line.size() == lead.size()) continue;
    if (line.size() + 1 + word.size() <= columns) {
      line += ' ';
    } else {
      lines += line + '\n';
      line.assign(lead.size(), ' ');
    }
  }
  return lines + line + '\n';
}

std::string wrap_entry(std::string_view heading, std::size_t indent, std::string_view text) {
  return wrap_text(without_controls(text), fmt::format("{:<{}}", heading, indent));
}

}  // namespace hippocrypt::app
