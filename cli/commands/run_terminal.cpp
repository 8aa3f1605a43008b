#include "cli/commands/run_terminal.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <iostream>

#include "app/common/interrupt.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/training/account_limits.hpp"
#include "base/resident_memory.hpp"
#include "cli/support/line_reader.hpp"
#include "cli/support/terminal_user.hpp"

namespace hippocrypt::cli {

void add_run_flags(CLI::App& command, RunFlags& flags) {
  command.add_option("--events", flags.events,
                     "Also write the run's events to this file or pipe, as in metrics.jsonl");
  command.add_flag("--first-use", flags.first_use,
                   "State that these patients were never trained on: `join` needs it once, when "
                   "the hospital has no privacy account yet");
  command.add_flag("--allow-overlap", flags.allow_overlap,
                   "Begin although another account or cohort may have the same patients, of which "
                   "later statements warn. It also confirms that the notes hold no withdrawn "
                   "patient, where their IDs or the ledger home cannot show that");
  if (command.get_name() != "join") {
    command.add_flag("--allow-not-private", flags.allow_not_private,
                     "Run although the base, the start or a model that touched the notes was "
                     "trained without noise; the result is then not private");
  }
  command.add_flag("--allow-infinite-account", flags.allow_infinite_account,
                   "Charge a run without noise to the privacy account, whose epsilon is then "
                   "infinite for good");
  command.add_flag(
      "--yes", flags.yes,
      "Do not ask before a privacy account is charged for training a shipped toy model");
  add_verbose(command, flags.verbose, "Also print every round, the ledgers and other details");
  command.add_flag("--json", flags.json, "Print the result as JSON");
}

Result<Config> config_of(const RunFlags& flags) {
  auto overrides = with_oracle(flags.overrides, flags.oracle);
  if (!flags.config.empty()) return Config::load(flags.config, std::move(overrides));
  HIPPOCRYPT_TRY(const auto folder, find_run_in(flags.runs, flags.resume));
  HIPPOCRYPT_TRY(const Run run, Run::open(folder));
  HIPPOCRYPT_TRY(const Config saved, run.config());
  overrides.insert(overrides.begin(), saved.overrides().begin(), saved.overrides().end());
  return Config::load(saved.file(), std::move(overrides));
}

RunTerminal::RunTerminal(RunKind kind, const RunFlags& flags, Progress::Options style)
    : kind_{kind}, flags_{flags}, progress_{std::cerr, briefly_unless(flags.verbose, style)} {}

RunOptions RunTerminal::options() {
  RunOptions options;
  options.runs = flags_.runs;
  options.resume = flags_.resume;
  options.first_use = flags_.first_use;
  options.allow_overlap = flags_.allow_overlap;
  options.allow_not_private = flags_.allow_not_private;
  options.allow_infinite_account = flags_.allow_infinite_account;
  options.stop = interrupt_.token();
  options.monitor = this;
  options.on_event = [this](const Event& event) {
    print(event);
    page_->add(event);
    if (events_) events_->write(event);
  };
  if (!flags_.yes && has_terminal_user()) {
    options.confirm = [this](const std::string& question) { return ask(question); };
  }
  return options;
}

Status RunTerminal::prepare(const federation::FederationConfig& config) {
  display_.emplace(progress_, kind_ == RunKind::simulate ? config.hospitals.size() : 1,
                   config.training_rounds(), steady_seconds, LoraPhase::of(config));
  console_.name_cohorts(app::cohorts_to_name(config));
  page_.emplace(config.run.name);
  if (flags_.events) events_.emplace(*flags_.events, config.run.name);
  const auto text = [this] { return metrics_page(); };
  HIPPOCRYPT_TRY(server_, serve_metrics(flags_.metrics_port, text, progress_));
  return {};
}

void RunTerminal::finish() {
  progress_.hide();
  if (events_ && !events_->status())
    progress_.note(Notice::warning("not_saved", events_->status().error().detail));
}

bool RunTerminal::ask(const std::string& question) {
  progress_.hide();
  std::cerr << question << " Type yes to train, anything else to stop.\n> " << std::flush;
  const auto line = LineReader{STDIN_FILENO, interrupt_flag()}.next();
  if (!line) std::cerr << '\n';
  const std::string answer = CLI::detail::to_lower(CLI::detail::trim_copy(line.value_or("")));
  return answer == "yes" || answer == "y";
}

std::string RunTerminal::metrics_page() const {
  std::string text = page_->text(resident_bytes());
  if (kind_ != RunKind::join) return text;
  return text + fmt::format(
                    "# HELP hippocrypt_connected 1 while there is a session with the aggregator.\n"
                    "# TYPE hippocrypt_connected gauge\nhippocrypt_connected {}\n",
                    *connected ? 1 : 0);
}

}  // namespace hippocrypt::cli
