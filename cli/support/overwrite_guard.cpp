#include "cli/support/overwrite_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <vector>

#include "cli/support/help.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::string_view output_flags[] = {
    "--output", "--report", "--png", "--svg", "--gguf", "--peft", "--record-request", "--errors"};
/// These flags and arguments name folders whose files are all read.
constexpr std::string_view folder_inputs[] = {"input",   "notes",     "--notes", "--data", "--text",
                                              "--model", "--adapter", "--codes", "--terms"};

struct NamedPath {
  std::string option;
  std::filesystem::path path;
  bool is_output = false;
};

std::vector<NamedPath> paths_of(const CLI::App& command) {
  std::vector<NamedPath> paths;
  for (const CLI::Option* option : all_options_of(command)) {
    const std::string name = option->get_name(), value = value_name(command, *option);
    const bool is_output = std::ranges::count(output_flags, name) > 0;
    const bool is_path =
        value == "FILE" || value == "DIR" || value.ends_with("PATH") || value == "MODEL";
    if (!is_output && !is_path && !option->get_positional()) continue;
    for (const std::string& text : option->results()) {
      if (text.empty() || (text == "-" && is_output)) continue;
      paths.push_back({name, text == "-" ? "/dev/stdin" : text, is_output});
      if (name == "--terms") paths.push_back({name, text.substr(text.find('=') + 1)});
    }
  }
  return paths;
}

/// Devices such as /dev/null lose nothing when they are written.
bool is_same_file(const std::filesystem::path& a, const std::filesystem::path& b) {
  std::error_code failure;
  return !std::filesystem::is_other(a, failure) && std::filesystem::equivalent(a, b, failure);
}

bool is_file_within(const std::filesystem::path& file, const std::filesystem::path& folder) {
  std::error_code failure;
  if (!std::filesystem::is_regular_file(file, failure)) return false;
  // The files of a downloaded model are links that lead out of its folder.
  auto above = std::filesystem::canonical(std::filesystem::absolute(file).parent_path(), failure);
  for (; above.has_relative_path(); above = above.parent_path()) {
    if (is_same_file(above, folder)) return true;
  }
  return false;
}

std::optional<std::string> conflict(const NamedPath& output, const NamedPath& other) {
  const char* what = nullptr;
  if (other.is_output) {
    const auto whole = [](const NamedPath& one) {
      return std::filesystem::absolute(one.path).lexically_normal();
    };
    std::error_code failure;
    if (whole(output) == whole(other) && !std::filesystem::is_other(output.path, failure)) {
      what = "is named for two outputs";
    }
  } else if (is_same_file(output.path, other.path)) {
    what = "is an input of this command and would be overwritten";
  } else if (std::ranges::count(folder_inputs, other.option) > 0 &&
             is_file_within(output.path, other.path)) {
    what = "is in a folder that this command reads and would be overwritten";
  }
  if (what == nullptr) return std::nullopt;
  return fmt::format("{} {}; write to another path with {}", output.path.string(), what,
                     output.option);
}

}  // namespace

std::optional<std::string> overwritten_input(const CLI::App& program, ImpliedInputs implied) {
  const CLI::App* command = &program;
  while (!command->get_subcommands().empty()) command = command->get_subcommands().front();
  std::vector<NamedPath> paths = paths_of(*command);
  if (implied != nullptr && std::ranges::any_of(paths, &NamedPath::is_output)) {
    for (const std::string& path : implied(*command)) paths.push_back({"--model", path});
  }
  for (const NamedPath& output : paths) {
    for (const NamedPath& other : paths) {
      if (!output.is_output || &other == &output) continue;
      if (auto cause = conflict(output, other)) return cause;
    }
  }
  return std::nullopt;
}

}  // namespace hippocrypt::cli
