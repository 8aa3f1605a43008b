// hippocrypt rehearse: a configuration's verdict on public or synthetic notes, at no privacy cost.

#include <iostream>

#include "app/planning/rehearsal.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/simulate.hpp"
#include "cli/support/note_flags.hpp"

namespace hippocrypt::cli {
namespace {

struct RehearseFlags {
  RunFlags run;
  app::NotesSource notes;
};

Status run_rehearse(const RehearseFlags& flags) {
  HIPPOCRYPT_TRY(const app::Rehearsal rehearsal,
                 app::write_rehearsal(flags.run.config, flags.run.overrides, flags.notes));
  Progress progress{std::cerr, Progress::for_stderr()};
  for (const Notice& notice : rehearsal.notices) progress.note(notice);
  RunFlags simulation = flags.run;
  simulation.config = rehearsal.file.string();
  simulation.overrides.clear();  // The file has them.
  return simulate_config(simulation);
}

}  // namespace

void add_rehearse(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "rehearse", "Try a configuration on public or synthetic notes, at no privacy cost");
  auto& flags = set_work<RehearseFlags>(command, run_rehearse, exit_code);
  command
      .add_option("config", flags.run.config,
                  "TOML file of the real run, or a study's federation.toml")
      ->required();
  command
      .add_option("--notes", flags.notes.path,
                  "Public or synthetic notes like the real ones, which the hospitals divide")
      ->required();
  add_repeatable(command, "--set", flags.run.overrides,
                 "Override a setting of the file, such as training.effort=standard; repeatable");
  add_engine(command, flags.run.overrides);
  add_defaulted(command, "--runs", flags.run.runs, "Folder in which run folders are created");
  add_verbose(command, flags.run.verbose, "Print every round, and all figures of the result");
  command.add_flag("--json", flags.run.json, "Print the result as JSON");
  add_note_flags(command, flags.notes.fields);
  command.footer(
      "The rehearsal has the real run's hospitals, steps and noise, and ends with the same kind\n"
      "of verdict. It never reads the real notes.\n"
      "Examples:\n"
      "  hippocrypt rehearse study.toml --notes synthetic.csv\n"
      "  hippocrypt rehearse study.toml --notes public.csv --text findings --answer impression");
}

}  // namespace hippocrypt::cli
