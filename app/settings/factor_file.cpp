#include "app/settings/factor_file.hpp"

#include <fmt/format.h>

#include <optional>

#include "app/settings/config_text.hpp"
#include "app/settings/toml_parser.hpp"
#include "base/characters.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "federation/common/settings/row.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::string_view factor_extension = ".factor";

/// Returns nothing for a text that sets no factor or is no TOML, which its reader will report.
std::optional<toml::table> settings_with_factor(const std::string& text) {
  if (text.find("frozen_factor") == std::string::npos) return std::nullopt;
  auto settings = parse_toml(text);
  if (!settings || !(*settings)["adapter"]["frozen_factor"]) return std::nullopt;
  return std::move(*settings);
}

std::size_t offset_of(std::string_view text, toml::source_position position) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  std::size_t line = text.starts_with(byte_order_mark) ? byte_order_mark.size() : 0;
  for (toml::source_index i = 1; i < position.line; ++i) line = text.find('\n', line) + 1;
  return line + CharacterIndex{text.substr(line)}.byte_of(position.column - 1);
}

std::string with_value(std::string text, const toml::node& node, const std::string& value) {
  const std::size_t begin = offset_of(text, node.source().begin);
  return text.replace(begin, offset_of(text, node.source().end) - begin, value);
}

Result<std::string> read_factor_file(const std::filesystem::path& config, const std::string& name) {
  const std::filesystem::path file{name};
  const auto lines =
      file == file.filename() && file.extension() == factor_extension
          ? read_config_text(config.parent_path() / file, max_config_bytes)
          : Error{Errc::invalid_config, "it must name a .factor file, without a folder"};
  if (!lines) {
    return Error{Errc::invalid_config,
                 fmt::format("{}: adapter.frozen_factor: {}; keep the file that was written with "
                             "the configuration beside it, or write both again",
                             config.string(), lines.error().detail)};
  }
  std::vector<std::string> entries;
  for (std::string_view rest = *lines; !rest.empty();) {
    const std::string entry{without_outer_spaces(cut_at(rest, '\n'))};
    if (!entry.empty()) entries.push_back(federation::settings::toml_string(entry));
  }
  return fmt::format("[{}]", fmt::join(entries, ", "));
}

}  // namespace

Result<std::string> read_config_with_factor(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(std::string text, read_config_text(path, max_config_bytes));
  const auto settings = settings_with_factor(text);
  const auto* name = settings ? (*settings)["adapter"]["frozen_factor"].as_string() : nullptr;
  if (name == nullptr) return text;
  HIPPOCRYPT_TRY(const std::string list, read_factor_file(path, name->get()));
  return with_value(std::move(text), *name, list);
}

Status write_config_text(const std::filesystem::path& path, const std::string& text) {
  const auto settings = settings_with_factor(text);
  const auto* list = settings ? (*settings)["adapter"]["frozen_factor"].as_array() : nullptr;
  if (list == nullptr || !list->is_homogeneous(toml::node_type::string))
    return write_file_atomically(path, as_bytes(text));
  std::string lines;
  for (const toml::node& entry : *list) lines += entry.value_or(std::string{}) + '\n';
  const std::string name =
      fmt::format("lora-{:.12}{}", to_hex(sha256(as_bytes(lines))), factor_extension);
  HIPPOCRYPT_TRY_VOID(write_file_atomically(path.parent_path() / name, as_bytes(lines)));
  return write_file_atomically(path, as_bytes(with_value(text, *list, '"' + name + '"')));
}

}  // namespace hippocrypt::app
