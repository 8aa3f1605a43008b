#include "cli/support/note_flags.hpp"

#include <string>

#include "cli/support/flags.hpp"
#include "cli/support/help.hpp"
#include "task/notes/option_table.hpp"

namespace hippocrypt::cli {

void add_note_flags(CLI::App& command, notes::ReadOptions& options) {
  for (const notes::OptionRow& row : notes::option_rows()) {
    const bool is_taken = command.get_option_no_throw("--" + row.flag()) != nullptr;
    const std::string name = (is_taken ? "--notes-" : "--") + row.flag();
    const std::string help = std::string{row.help} +
                             (row.list != nullptr || row.joins_with_commas ? "; repeatable" : "");
    CLI::Option* option =
        row.list != nullptr ? add_repeatable(command, name.c_str(), options.*row.list, help.c_str())
                            : command.add_option(name, options.*row.word, help);
    if (row.splits_at_commas) option->delimiter(',');
    if (row.joins_with_commas) option->join(',');
    option->group(note_flags_heading);
    if (row.choices.empty()) {
      option->type_name(row.value_name);
    } else {
      option->check(CLI::IsMember(row.choices));
    }
  }
}

Error with_renamed_flag(Error error, std::string_view flag) {
  const std::string name = std::string{flag} + ' ';
  error.detail = CLI::detail::find_and_replace(error.detail, "--" + name, "--notes-" + name);
  return error;
}

}  // namespace hippocrypt::cli
