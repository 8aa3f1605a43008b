// hippocrypt study: a real federation, from the invitation to later runs.

#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/draft_flags.hpp"
#include "cli/study/study_commands.hpp"
#include "cli/support/terminal_user.hpp"

namespace hippocrypt::cli {

void add_study_folder(CLI::App& command, std::filesystem::path& folder) {
  command
      .add_option("--folder", folder,
                  "Folder with this party's files of the study; default: the current one")
      ->type_name("DIR");
}

Status ask_if_open(std::string& value, const char* flag, const std::string& question) {
  while (value.empty()) {
    HIPPOCRYPT_TRY(value, ask({flag, question.c_str()}));
  }
  return {};
}

Status confirm_step(const std::string& question, const std::string& flags) {
  if (!has_terminal_user()) {
    return Error{Errc::invalid_config,
                 "nothing was changed, because there is no terminal to confirm at; if you agree, "
                 "run this again with " +
                     flags};
  }
  const std::string text = question + " Type yes, or anything else to stop.";
  HIPPOCRYPT_TRY(const std::string answer, ask({"--yes", text.c_str()}));
  if (lower(answer) == "yes" || lower(answer) == "y") return {};
  return Error{Errc::cancelled, "stopped by the user; nothing was changed"};
}

void add_study(CLI::App& app, int& exit_code) {
  CLI::App& study =
      add_group(app, "study", "Set up a real federation by invitation, and see its state");
  for (const auto add : {add_study_create, add_study_accept, add_study_approve, add_study_status,
                         add_study_update, add_study_renew, add_study_revoke}) {
    add(study, exit_code);
  }
  study.footer(
      "Examples:\n"
      "  hippocrypt study create heart --aggregator sums.example.org\n"
      "  hippocrypt study accept heart.invitation --name st-anna --notes export.csv\n"
      "  hippocrypt study approve *.request\n"
      "  hippocrypt study status\n"
      "  hippocrypt study update --run second --set privacy.epsilon=4\n"
      "  hippocrypt study renew\n"
      "  hippocrypt study revoke st-anna");
}

}  // namespace hippocrypt::cli
