#include "federation/common/settings/row.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace hippocrypt::federation::settings {
namespace {

struct ValueText {
  std::string operator()(const Whole& field) const { return fmt::format("{}", field.now); }
  std::string operator()(const Real& field) const { return fmt::format("{}", *field.value); }
  std::string operator()(const Flag& field) const { return *field.value ? "true" : "false"; }
  std::string operator()(const Choice& field) const {
    return field.now < field.words.size() ? field.words[field.now] : "";
  }
  std::string operator()(const Text& field) const { return *field.value; }
  std::string operator()(const Name& field) const { return *field.value; }
  std::string operator()(const Path& field) const { return field.value->string(); }
  std::string operator()(const Notes& field) const { return field.path->string(); }
  std::string operator()(const Words& field) const {
    return fmt::format("{}", fmt::join(*field.value, ","));
  }
  std::string operator()(const Values& field) const {
    std::vector<std::string> quoted;
    for (const std::string& value : *field.value) quoted.push_back(toml_string(value));
    return fmt::format("[{}]", fmt::join(quoted, ", "));
  }
  std::string operator()(const auto&) const { return {}; }
};

}  // namespace

std::string value_text(const Field& field) { return std::visit(ValueText{}, field); }

std::string toml_string(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '\n') {
      quoted += "\\n";
      continue;
    }
    if (byte < 0x20 || byte == 0x7F) {
      quoted += fmt::format("\\u{:04X}", unsigned{byte});
      continue;
    }
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

}  // namespace hippocrypt::federation::settings
