// Asks before anything from real notes becomes a setting.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "app/drafting/steps.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

void leave_shared_words_in_inputs(task::TaskConfig& task, const task::TaskConfig& given,
                                  const Dialogue& user) {
  if (!task.writes_answers() || user.has_person) return;
  if (task.instruction == given.instruction && task.prompt_template == given.prompt_template)
    return;
  task.instruction = given.instruction;
  task.prompt_template = given.prompt_template;
  user.note(Notice::warning(
      "shared_words",
      "all inputs share a system message or some lines, so new inputs must have them too; with "
      "--accept-found they become public, and the adapter adds them itself"));
}

}  // namespace

Status confirm_found_settings(task::TaskConfig& task, const task::TaskConfig& given,
                              const task::TaskConfig& of_start, const Dialogue& user) {
  leave_shared_words_in_inputs(task, given, user);
  std::vector<std::string> found, remedies;
  const auto add = [&](const char* key, const char* flag, auto member) {
    // What the start holds is no news, and the rule for dependencies checks where it came from.
    if (task.*member == given.*member ||
        (of_start.is_declared() && task.*member == of_start.*member))
      return;
    const std::string value =
        nlohmann::json(task.*member).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    found.push_back(fmt::format("{} = {}", key, shown(value, value.size())));
    remedies.emplace_back(flag);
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
  const std::string remedy = "name your own with " + word_list(remedies, "and");
  if (!user.has_person) {
    return Error{
        Errc::invalid_config,
        fmt::format("the {}; {}, or confirm with --accept-found that this identifies nobody",
                    effect, remedy),
        ErrorReason::unconfirmed_values};
  }
  const std::string question =
      fmt::format("The {}.\nType yes if this identifies nobody, or anything else to stop.", effect);
  HIPPOCRYPT_TRY(const std::string answer, user.ask({"--accept-found", question.c_str()}));
  if (lower(answer) == "yes" || lower(answer) == "y") return {};
  return Error{Errc::invalid_config,
               "the settings were not confirmed, so no file was written; " + remedy};
}

}  // namespace hippocrypt::app
