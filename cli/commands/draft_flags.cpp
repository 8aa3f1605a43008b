#include "cli/commands/draft_flags.hpp"

#include <fmt/format.h>

#include <iostream>

#include "app/drafting/option_table.hpp"
#include "base/trim.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/terminal_user.hpp"
#include "federation/common/settings/tables.hpp"

namespace hippocrypt::cli {

void add_draft_flags(CLI::App& command, DraftOptions& options,
                     std::initializer_list<std::string_view> keys) {
  for (const DraftOption& row : option_rows(options)) {
    if (keys.size() > 0 && std::ranges::count(keys, row.key) == 0) continue;
    if (bool* const* flag = std::get_if<bool*>(&row.value)) {
      command.add_flag(row.flags, **flag, row.help);
      continue;
    }
    CLI::Option* option = std::visit(
        [&](auto* value) { return command.add_option(row.flags, *value, row.help); }, row.value);
    if (row.choices.empty()) {
      option->type_name(row.value_name);
    } else {
      option->check(CLI::IsMember(row.choices));
    }
    if (row.takes_one) option->allow_extra_args(false);
    if (row.splits_at_commas) option->delimiter(',');
    if (option->get_name() == "--hospitals")
      option->check(CLI::Range(2U, federation::most_hospitals));
  }
}

Result<std::string> ask(const Question& question) {
  std::cerr << question.text << "\n> " << std::flush;
  std::string answer;
  if (std::getline(std::cin, answer)) return std::string{without_outer_spaces(answer)};
  std::cerr << '\n';
  return Error{Errc::invalid_config,
               fmt::format("there is no answer to read; give {}", question.flag)};
}

Dialogue terminal_dialogue() {
  return {ask,
          has_terminal_user(),
          print_notice,
          [](const std::string& lines) { std::cout << lines << std::flush; },
          [](const std::string& lines) { std::cerr << lines; },
          std::make_shared<Progress>(std::cerr, Progress::for_stderr())};
}

}  // namespace hippocrypt::cli
