// hippocrypt train: one hospital by itself, from one TOML.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <utility>

#include "app/common/interrupt.hpp"
#include "app/common/quantities.hpp"
#include "app/common/shipped_files.hpp"
#include "app/compare/own_model.hpp"
#include "app/pairing/hospital_pairing.hpp"
#include "app/records/runs/brief_summary.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/settings/document.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/run_terminal.hpp"
#include "cli/support/output.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

struct TrainFlags {
  RunFlags run;
  std::string hospital, site;
  bool is_public = false, is_internal = false;
};

/// Prints a line for each log interval in place of those for rounds.
class TrainTerminal final : public RunTerminal {
 public:
  explicit TrainTerminal(const RunFlags& flags)
      : RunTerminal{RunKind::train, flags, Progress::for_stderr()} {}

  Status prepare(const federation::FederationConfig& config) override {
    steps_ = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
    is_private_ = federation::is_private(config.privacy);
    return RunTerminal::prepare(config);
  }

 private:
  void print(const Event& event) override {
    if (const auto* interval = std::get_if<events::LogInterval>(&event)) {
      if (is_told(interval->step))
        progress().note(Notice::info("progress", interval_line(*interval)));
    } else if (const auto* evaluation = std::get_if<events::Evaluation>(&event)) {
      if (evaluation->step == 0 || evaluation->step == steps_) return;  // The result has these.
      progress().note(
          Notice::info("progress", fmt::format("step {}/{}: held-out loss {}", evaluation->step,
                                               steps_, figure_text(evaluation->heldout_loss, 4))));
    } else if (std::holds_alternative<events::Note>(event) ||
               std::holds_alternative<events::Warning>(event)) {
      RunTerminal::print(event);
    }
  }

  /// A brief log has a line for each third of the run, and a terminal has the bar instead.
  bool is_told(std::uint64_t step) {
    const Progress::Options& options = progress().options();
    const std::uint64_t third = 3 * step / std::max<std::uint64_t>(steps_, 1);
    const bool is_new = std::exchange(thirds_told_, third) != third;
    return !options.is_brief || (is_new && options.style != ProgressStyle::bar);
  }

  std::string interval_line(const events::LogInterval& interval) const {
    std::string line = fmt::format("step {}/{}: loss {}, learning rate {:.3g}, ", interval.step,
                                   steps_, figure_text(interval.loss, 4), interval.learning_rate);
    if (is_private_) line += spent_text(federation::spending_in(interval)) + cohort_words() + ", ";
    line += fmt::format("{:.0f} tokens/s", interval.tokens_per_second);
    if (interval.rejected_units == 0) return line;
    return line + fmt::format(", {} gradients were NaN or infinite and were left out",
                              interval.rejected_units);
  }

  std::uint64_t steps_ = 0, thirds_told_ = 0;
  bool is_private_ = false;
};

void print_training(const StoredResult& result, bool verbose) {
  if (!verbose) {
    std::cout << brief_summary(result);
    return;
  }
  const auto& record = result.record;
  const auto& hospital = record.hospitals.front();
  std::cout << fmt::format("{}: held-out loss {} before, {} after {} steps ({:+.2f} %)\n",
                           hospital.name, figure_text(hospital.loss_before, 4),
                           figure_text(hospital.loss_after, 4), hospital.steps,
                           100 * (hospital.loss_after / hospital.loss_before - 1));
  if (federation::is_private(record)) {
    const bool names_cohort =
        !result.budgets.empty() && result.budgets.front().report.names_cohort();
    std::cout << privacy::spent_text({hospital.epsilon, hospital.collusion, hospital.budget,
                                      names_cohort ? result.budgets.front().subject() : ""})
              << '\n'
              << privacy::claim_line(result.unit) << caveat_lines(result.budgets);
  }
  std::cout << rounds_entry(record, result.rounds) << headline_lines(result.statement);
  std::cout << forward_text(record, result.forward);
  std::cout << fmt::format(
      "{:.1f} s, backend {}; {:.1f} MB to the blind server, {:.1f} MB back\n"
      "adapter: {}\nrun:     {}\n",
      record.seconds, record.oracle, static_cast<double>(record.bytes_up) / 1e6,
      static_cast<double>(record.bytes_down) / 1e6, record.adapter, result.folder.string());
  std::cout << verdict_lines(result);
}

/// The server also becomes the backend, unless the command or a file for a server has chosen one.
Status use_server(const TrainFlags& flags, Config& config) {
  HIPPOCRYPT_TRY(const Document before, Document::load(config.file(), config.overrides()));
  const bool has_backend =
      before.find("server.site") != nullptr ||
      std::ranges::any_of(config.overrides(), [](const std::string& one) {
        return one.starts_with("encryption.oracle=") || one.starts_with("encryption.backend=");
      });
  HIPPOCRYPT_TRY(const auto site, site_of_server(flags.site, print_notice));
  HIPPOCRYPT_TRY_VOID(config.set("server.site", site.string()));
  return has_backend ? Status{} : config.set("encryption.oracle", "encrypted");
}

Result<StoredResult> train_with(const TrainFlags& flags) {
  HIPPOCRYPT_TRY(Config config, config_of(flags.run));
  if (flags.is_public) HIPPOCRYPT_TRY_VOID(config.set("privacy.public", true));
  if (flags.is_internal) HIPPOCRYPT_TRY_VOID(config.set("privacy.internal", true));
  if (!flags.site.empty()) HIPPOCRYPT_TRY_VOID(use_server(flags, config));
  TrainTerminal terminal{flags.run};
  RunOptions options = terminal.options();
  options.hospital = flags.hospital;
  HIPPOCRYPT_TRY(const Run run, hippocrypt::train(config, options));
  terminal.finish();
  return read_result(run.folder());
}

void print_own_model(const OwnModelComparison& comparison) {
  const privacy::Passage passage = comparison.passage();
  std::cout << fmt::format("\n{}:\n{}\n", passage.heading, table_of_figures(passage.table));
  for (const std::string& paragraph : passage.paragraphs) std::cout << paragraph << '\n';
  std::cout << "Our own models and this table must stay in the hospital, as the notes do.\n";
}

/// Trains the hospital's own model from a study's run, and for comparison without it.
Status train_on_study(TrainFlags flags, const std::filesystem::path& study) {
  HIPPOCRYPT_TRY(const auto files, compare::write_own_model_files(study, flags.hospital));
  flags.run.config = files.own.string();
  HIPPOCRYPT_TRY(const StoredResult own, train_with(flags));
  auto document = result_json(own);
  if (files.alone.empty()) {
    flags.run.json ? print_result(document) : print_training(own, flags.run.verbose);
    return {};
  }
  flags.run.config = files.alone.string();
  std::erase_if(flags.run.overrides,
                [](const std::string& one) { return one.starts_with("run.name="); });
  flags.run.events.reset();
  HIPPOCRYPT_TRY(const StoredResult alone, train_with(flags));
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto comparison,
                 compare::compare_own_model(study, alone.folder, own.folder, progress,
                                            install_interrupt_handler()));
  document["own_model"] = comparison.json();
  flags.run.json ? print_result(document) : print_own_model(comparison);
  return {};
}

Status run_train(const TrainFlags& flags) {
  if (flags.run.config.empty() && flags.run.resume.empty()) {
    throw CLI::ValidationError("train", "a config is required, unless --resume RUN is given");
  }
  std::error_code ignored;
  if (flags.is_internal && flags.run.resume.empty() &&
      !std::filesystem::is_regular_file(flags.run.config, ignored)) {
    const auto study = find_run_in(flags.run.runs, flags.run.config);
    if (study) return train_on_study(flags, *study);
    if (!is_there(own_or_example(flags.run.config))) {
      return Error{Errc::invalid_config,
                   study.error().detail + "; no such file or example configuration exists either"};
    }
  }
  TrainFlags of_file = flags;
  of_file.run.config = own_or_example(flags.run.config);
  HIPPOCRYPT_TRY(const StoredResult result, train_with(of_file));
  flags.run.json ? print_result(result_json(result)) : print_training(result, flags.run.verbose);
  return {};
}

}  // namespace

void add_train(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "train", "Fine-tune a LoRA adapter at one hospital, without a federation");
  auto& flags = set_work<TrainFlags>(command, run_train, exit_code);
  command.add_option("config", flags.run.config,
                     "TOML file of the run, or a shipped example such as train_one_hospital; with "
                     "--internal, also a study's finished run");
  add_repeatable(command, "--set", flags.run.overrides,
                 "Override a setting of the file, such as run.rounds=3 or "
                 "training.learning_rate=1e-4; repeatable");
  add_oracle(command, flags.run.oracle);
  add_engine(command, flags.run.overrides);
  command.add_option("--hospital", flags.hospital,
                     "Name of the hospital to train, if the file names several");
  command
      .add_option("--server", flags.site,
                  "Pairing file of a remote blind server, or a site file that names one; default: "
                  "the one that `init --server` has written into the file")
      ->type_name("FILE");
  command.add_flag("--public", flags.is_public,
                   "Declare the notes public or synthetic, and train without noise: an adapter for "
                   "adapter.start that costs no epsilon");
  command.add_flag("--internal", flags.is_internal,
                   "Train on real notes without noise, for use inside the hospital only; from a "
                   "study's run, also compare with its model and with training alone");
  command.add_option("--resume", flags.run.resume,
                     "Resume this stopped run (name or folder) from its newest checkpoint; the "
                     "config may then be left out");
  add_defaulted(command, "--runs", flags.run.runs, "Folder in which run folders are created");
  add_run_flags(command, flags.run);
  command.footer(
      "Examples:\n  hippocrypt train configs/train_one_hospital.toml\n"
      "  hippocrypt train --internal STUDY_RUN\n"
      "  hippocrypt train --resume train_one_hospital");
}

}  // namespace hippocrypt::cli
