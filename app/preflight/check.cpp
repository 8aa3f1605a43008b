#include "app/preflight/check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "app/common/json_output.hpp"

namespace hippocrypt::app {
namespace {

const char* to_string(CheckState state) {
  return std::array{"PASSED", "WARNING", "FAILED", "SKIPPED"}.at(static_cast<std::size_t>(state));
}

/// Returns the name for people. Scripts know the older one from the JSON, where it stays.
std::string shown_name(const Check& check) {
  if (!check.title.empty()) return check.title;
  return check.name == "blocks" ? "backend" : check.name;
}

}  // namespace

Check passed(std::string name, std::string text) {
  return {std::move(name), CheckState::passed, std::move(text)};
}

Check warning(std::string name, std::string text) {
  return {std::move(name), CheckState::warning, std::move(text)};
}

Check failed(std::string name, std::string text) {
  return {std::move(name), CheckState::failed, std::move(text)};
}

Check skipped(std::string name, std::string text) {
  return {std::move(name), CheckState::skipped, std::move(text)};
}

bool all_passed(std::span<const Check> checks) {
  return std::none_of(checks.begin(), checks.end(),
                      [](const Check& check) { return check.state == CheckState::failed; });
}

Status first_failure(std::span<const Check> checks) {
  const auto check = std::ranges::find(checks, CheckState::failed, &Check::state);
  if (check == checks.end()) return {};
  return Error{Errc::invalid_config, shown_name(*check) + ": " + check->text};
}

std::string checks_text(std::span<const Check> checks) {
  std::size_t width = 0;
  for (const auto& check : checks) width = std::max(width, shown_name(check).size());
  std::string text;
  for (const auto& check : checks) {
    text += fmt::format("{:<7}  {:<{}}  {}\n", to_string(check.state), shown_name(check), width,
                        without_controls(check.text));
  }
  return text;
}

nlohmann::ordered_json checks_json(std::span<const Check> checks) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& check : checks) {
    list.push_back(
        {{"check", check.name}, {"state", to_string(check.state)}, {"text", check.text}});
  }
  return {{"passed", all_passed(checks)}, {"checks", std::move(list)}};
}

}  // namespace hippocrypt::app
