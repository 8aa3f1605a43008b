#include "cli/commands/init_found.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "cli/commands/init_party.hpp"
#include "cli/support/output.hpp"
#include "cli/support/terminal_user.hpp"

namespace hippocrypt::cli {

Status confirm_found_settings(const task::TaskConfig& task, const task::TaskConfig& given,
                              const task::TaskConfig& of_start) {
  std::vector<std::string> found, flags;
  const auto add = [&](const char* key, const char* flag, auto member) {
    // What the start holds is no news, and the rule for dependencies checks where it came from.
    if (task.*member == given.*member ||
        (of_start.is_declared() && task.*member == of_start.*member))
      return;
    const std::string value =
        nlohmann::json(task.*member).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    found.push_back(fmt::format("{} = {}", key, shown(value, value.size())));
    flags.emplace_back(flag);
  };
  add("kinds", "--kinds", &task::TaskConfig::kinds);
  add("assertions", "--assertions", &task::TaskConfig::assertions);
  add("labels", "--labels", &task::TaskConfig::labels);
  add("multi_label", "--multi-label", &task::TaskConfig::multi_label);
  add("multi_label_fields", "--set task.multi_label_fields", &task::TaskConfig::multi_label_fields);
  add("template", "--template", &task::TaskConfig::prompt_template);
  add("instruction", "--instruction", &task::TaskConfig::instruction);
  if (found.empty()) return {};
  const std::string effect =
      fmt::format("notes give {}, which every party and whoever gets the adapter would see",
                  word_list(found, "and"));
  const std::string remedy = "name your own with " + word_list(flags, "and");
  if (!has_terminal_user()) {
    return Error{
        Errc::invalid_config,
        fmt::format("the {}; {}, or confirm with --accept-found that this identifies nobody",
                    effect, remedy),
        ErrorReason::unconfirmed_values};
  }
  const std::string question =
      fmt::format("The {}.\nType yes if this identifies nobody, or anything else to stop.", effect);
  HIPPOCRYPT_TRY(const std::string answer, ask({"--accept-found", question.c_str()}));
  if (lower(answer) == "yes" || lower(answer) == "y") return {};
  return Error{Errc::invalid_config,
               "the settings were not confirmed, so no file was written; " + remedy};
}

std::string list_advice(const task::TaskConfig& task, bool is_shared) {
  if (task.kinds.empty() && task.labels.empty()) return {};
  const char* list = task.kinds.empty() ? "labels" : "kinds";
  const std::string sharing = fmt::format(
      "The {}{} will be shared as they are with every party and with whoever gets the adapter; the "
      "counts stay here.\n",
      list,
      !task.terms->empty()           ? " and the terms"
      : task.prompt_template.empty() ? ""
                                     : " and the template");
  const bool has_numbers = task.kinds.empty() && is_digit(label_name(task, 0).front());
  return fmt::format(
      "{}--{} gives another list{}.\n", is_shared ? sharing : "", list,
      has_numbers ? ", and --label-names gives words that the model learns more easily" : "");
}

}  // namespace hippocrypt::cli
