#include "cli/support/note_flags.hpp"

#include <string>

#include "cli/support/flags.hpp"
#include "cli/support/help.hpp"
#include "task/notes/option_table.hpp"

namespace hippocrypt::cli {

void add_note_flags(CLI::App& command, notes::ReadOptions& options) {
  for (const notes::OptionRow& row : notes::option_rows()) {
    CLI::Option* const taken = command.get_option_no_throw("--" + row.flag());
    if (taken != nullptr && row.word == &notes::ReadOptions::encoding) {
      taken->each([&options](const std::string& name) { options.encoding = name; });
      taken->group(note_flags_heading);
      continue;
    }
    const std::string name = (taken != nullptr ? "--notes-" : "--") + row.flag();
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

void add_encoding_flag(CLI::App& command, std::string& encoding) {
  const auto row = std::ranges::find(notes::option_rows(), &notes::ReadOptions::encoding,
                                     &notes::OptionRow::word);
  command.add_option("--encoding", encoding, row->help)->type_name(row->value_name);
}

Error with_renamed_flag(Error error, std::string_view flag) {
  const std::string name = std::string{flag} + ' ';
  error.detail = CLI::detail::find_and_replace(error.detail, "--" + name, "--notes-" + name);
  return error;
}

}  // namespace hippocrypt::cli
