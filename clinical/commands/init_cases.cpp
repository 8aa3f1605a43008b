#include "clinical/commands/init_cases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "base/text.hpp"
#include "cli/commands/init_party.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/terminal_user.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::cli {
namespace {

Result<std::string> ask_about_uncoded(const notes::CaseReport& cases) {
  const std::string question = fmt::format(
      "{} of {} cases have no label. Type unknown if they are not coded yet, which leaves them "
      "out, or none if no code applies to them.",
      cases.uncoded, cases.cases);
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, ask({"--uncoded", question.c_str()}));
    if (lower(answer) == "unknown" || lower(answer) == "none") return lower(answer);
  }
}

}  // namespace

Result<notes::NoteFile> read_and_show_cases(app::NotesSource& source) {
  HIPPOCRYPT_TRY(auto file, notes::read_notes(source.path, source.fields));
  const std::vector<Notice> warnings = notes::case_warnings(file.report, source.path);
  if (has_terminal_user() && std::ranges::count(warnings, "uncoded_cases", &Notice::code) > 0) {
    HIPPOCRYPT_TRY(source.fields.uncoded, ask_about_uncoded(std::exchange(file, {}).report.cases));
    return read_and_show_cases(source);
  }
  for (const std::string& line : notes::describe_join(file.report))
    std::cout << source.path << ": " << line << std::endl;
  print_notices(warnings);
  source.case_field = file.report.cases.case_field;
  return file;
}

}  // namespace hippocrypt::cli
