// hippocrypt finish: ends a stopped run where it stands, and keeps its model.

#include <fmt/format.h>

#include "app/common/text_wrap.hpp"
#include "app/records/report/reported_view.hpp"
#include "app/records/runs/brief_summary.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/training/finish_run.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct FinishFlags {
  std::string run;
  std::string model;
  bool json = false;
};

Status finish_and_print(const FinishFlags& flags) {
  HIPPOCRYPT_TRY(const auto folder, app::find_run(flags.run));
  HIPPOCRYPT_TRY_VOID(app::finish_run(folder, flags.model, print_notice));
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  HIPPOCRYPT_TRY(const app::StoredResult result, app::read_result(folder));
  std::string text = brief_summary(result);
  if (app::has_no_ledgers(record)) {
    text += app::wrap_text(fmt::format(
        "To give the hospitals this model, start the aggregator with --resume {}, and let them "
        "join again.",
        folder.filename().string()));
  }
  print_either(flags.json, result_json(result), text);
  return {};
}

}  // namespace

void add_finish(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("finish", "End a stopped run where it stands, and keep its model");
  auto& flags = set_work<FinishFlags>(command, finish_and_print, exit_code);
  add_required(command, "run", flags.run, "Name or folder of the run");
  command.add_option("--model", flags.model, "Base model of the run, if it has moved");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Writes the model of the last completed round, or of an earlier one that the run has found\n"
      "better, with its card and privacy statement. It charges nothing, and needs no other party.\n"
      "Example:\n  hippocrypt finish three_hospitals");
}

}  // namespace hippocrypt::cli
