// hippocrypt stop: ends a run cleanly, from wherever one is.

#include <iostream>

#include "app/common/stop_request.hpp"
#include "app/settings/run_lookup.hpp"
#include "cli/commands/commands.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::cli {
namespace {

Status stop(const std::string& run) {
  HIPPOCRYPT_TRY(const auto folder, app::find_run(run));
  HIPPOCRYPT_TRY_VOID(request_stop(folder));
  std::cout << folder.string() << " stops after the current step\n";
  return {};
}

}  // namespace

void add_stop(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "stop", "Stop a run in another process cleanly, so that it can be resumed");
  auto& run = set_work<std::string>(command, stop, exit_code);
  add_required(command, "run", run, "Name or folder of the run");
  command.footer("Example:\n  hippocrypt stop three_hospitals");
}

}  // namespace hippocrypt::cli
