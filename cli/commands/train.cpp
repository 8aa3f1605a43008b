// hippocrypt train: one hospital by itself, from one TOML.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iostream>
#include <optional>

#include "app/common/interrupt.hpp"
#include "app/common/privacy_claim.hpp"
#include "app/common/quantities.hpp"
#include "app/common/run_lookup.hpp"
#include "app/common/stop_request.hpp"
#include "app/config/load_config.hpp"
#include "app/config/suggest.hpp"
#include "app/planning/placement/choice.hpp"
#include "app/runs/forward_accounts.hpp"
#include "app/runs/invocation.hpp"
#include "app/runs/run_summary.hpp"
#include "app/training/train_run.hpp"
#include "cli/commands/before_charging.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/training_display.hpp"
#include "cli/support/output.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::cli {
namespace {

struct TrainFlags {
  std::string config;
  std::vector<std::string> overrides;
  std::optional<std::string> oracle;
  std::optional<std::string> hospital;
  std::optional<std::string> resume;
  std::string runs = "runs";
  ChargingFlags charging;
  bool json = false;
};

/// The word as a shell takes it.
std::string quoted(const std::string& word) {
  const auto plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view{"-_./=:,+"}.find(c) != std::string_view::npos;
  };
  if (!word.empty() && std::all_of(word.begin(), word.end(), plain)) return word;
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? "'\\''" : std::string(1, c);
  return out + "'";
}

std::string resume_command(const TrainFlags& flags) {
  std::string command = "hippocrypt train " + quoted(flags.config);
  for (const auto& text : flags.overrides) command += " --set " + quoted(text);
  if (flags.oracle) command += " --oracle " + quoted(*flags.oracle);
  if (flags.hospital) command += " --hospital " + quoted(*flags.hospital);
  return command + " --resume";
}

/// Which hospital is meant. Errors: invalid_config.
Result<std::size_t> choose_hospital(const TrainFlags& flags,
                                    const std::vector<federation::HospitalConfig>& hospitals) {
  std::vector<std::string> names;
  for (const auto& hospital : hospitals) names.push_back(hospital.name);
  const std::string list = word_list(names, "or");
  if (!flags.hospital) {
    if (hospitals.size() == 1) return std::size_t{0};
    return Error{Errc::invalid_config, flags.config + " names " + std::to_string(hospitals.size()) +
                                           " hospitals; choose one with --hospital: " + list};
  }
  const auto found = std::find(names.begin(), names.end(), *flags.hospital);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  return Error{Errc::invalid_config,
               "--hospital " + *flags.hospital + ": no such hospital; choose " + list};
}

std::string interval_line(const TrainProgress& progress, bool is_private) {
  std::string line =
      fmt::format("step {}/{}: loss {}, learning rate {:.3g}, ", progress.step, progress.steps,
                  figure_text(progress.loss, 4), progress.learning_rate);
  if (is_private) line += fmt::format("epsilon {}, ", figure_text(progress.epsilon, 4));
  line += fmt::format("{:.0f} tokens/s", progress.tokens_per_second);
  if (progress.rejected > 0) {
    line += fmt::format(", {} gradients were NaN or infinite and were left out", progress.rejected);
  }
  return line;
}

nlohmann::ordered_json to_json(const TrainResult& result, federation::PrivacyUnit unit,
                               const std::vector<HospitalBudget>& budgets,
                               const std::vector<HospitalForward>& forward) {
  const auto& record = result.record;
  const auto& hospital = record.hospitals.front();
  return {{"run", result.run_folder.string()},
          {"oracle", record.oracle},
          {"hospital", hospital.name},
          {"steps", hospital.steps},
          {"loss_before", hospital.loss_before},
          {"loss_after", hospital.loss_after},
          {"epsilon", hospital.epsilon},
          {"delta", record.delta},
          {"delta_total", record.delta + hospital.delta_overflow},
          {"unit", to_string(unit)},
          {"relation", relation_of(budgets)},
          {"budget", hospital.budget},
          {"seconds", record.seconds},
          {"bytes_up", record.bytes_up},
          {"bytes_down", record.bytes_down},
          {"adapter", record.adapter},
          {"dp_forward", forward_json(forward)}};
}

/// The adapter's epsilon and what it means.
std::string claim_text(const federation::RunRecord& record, federation::PrivacyUnit unit) {
  if (!(record.noise_multiplier > 0)) return "the adapter has no differential privacy\n";
  const auto& hospital = record.hospitals.front();
  return fmt::format("epsilon {} at delta {:.6g}; budget {}\n", figure_text(hospital.epsilon, 4),
                     record.delta + hospital.delta_overflow, budget_text(hospital.budget)) +
         claim_line(to_string(unit));
}

void print_result(const TrainResult& result, federation::PrivacyUnit unit,
                  const std::vector<HospitalBudget>& budgets,
                  const std::vector<HospitalForward>& forward) {
  const auto& record = result.record;
  const auto& hospital = record.hospitals.front();
  std::cout << fmt::format("{}: held-out loss {} before, {} after {} steps ({:+.2f} %)\n",
                           hospital.name, figure_text(hospital.loss_before, 4),
                           figure_text(hospital.loss_after, 4), hospital.steps,
                           100 * (hospital.loss_after / hospital.loss_before - 1));
  std::cout << claim_text(record, unit);
  if (record.noise_multiplier > 0) std::cout << caveat_lines(budgets);
  std::cout << forward_text(record, forward);
  std::cout << fmt::format(
      "{:.1f} s, oracle {}; {:.1f} MB to the blind server, {:.1f} MB back\n"
      "adapter: {}\nrun:     {}\n",
      record.seconds, record.oracle, static_cast<double>(record.bytes_up) / 1e6,
      static_cast<double>(record.bytes_down) / 1e6, record.adapter, result.run_folder.string());
}

Status run_train(const TrainFlags& flags) {
  const auto overrides = with_oracle(flags.overrides, flags.oracle);
  TrainOptions options;
  HIPPOCRYPT_TRY(options.config, load_config(flags.config, overrides));
  options.config.privacy.is_first_use = flags.charging.first_use;
  HIPPOCRYPT_TRY_VOID(federation::check_ledger_place(options.config.privacy));
  HIPPOCRYPT_TRY(options.hospital, choose_hospital(flags, options.config.hospitals));
  if (flags.resume) {
    HIPPOCRYPT_TRY(options.resume, find_run_in(flags.runs, *flags.resume));
  }
  options.runs = flags.runs;
  std::optional<StopRequests> stop_requests;
  options.on_run_folder = [&](const std::filesystem::path& folder) -> Status {
    HIPPOCRYPT_TRY_VOID(keep_placement(options.config.encryption, folder));
    stop_requests.emplace(folder);
    return save_invocation(folder, {flags.config, overrides});
  };
  options.resume_command = resume_command(flags);
  options.stop = &install_interrupt_handler();
  const bool is_private = options.config.privacy.noise_multiplier > 0;
  Progress progress{std::cerr, Progress::for_stderr()};
  options.on_progress = [&progress, is_private](const TrainProgress& interval) {
    progress.note(interval_line(interval, is_private));
  };
  options.on_note = [&progress](const std::string& line) { progress.note(line); };
  const IntendedRun intended{options.config, {options.hospital}, options.resume};
  HIPPOCRYPT_TRY_VOID(check_overlap(intended, progress));
  HIPPOCRYPT_TRY_VOID(announce_run(intended, flags.charging.yes, progress, *options.stop));
  progress.show({"measuring this machine"});
  HIPPOCRYPT_TRY(const std::string placed, place_blocks(options.config, options.resume));
  progress.hide();
  if (!placed.empty()) options.on_note(placed);
  TrainingDisplay display{progress, 1, options.config.run.rounds};
  options.on_work = display.listener();
  HIPPOCRYPT_TRY(const auto result, train(options));
  progress.hide();
  HIPPOCRYPT_TRY(const auto forward, read_forward_accounts(result.run_folder, result.record));
  HIPPOCRYPT_TRY(const auto budgets, read_budgets(result.run_folder, result.record));
  if (flags.json) {
    print_json(std::cout, to_json(result, options.config.privacy.unit, budgets, forward));
  } else {
    print_result(result, options.config.privacy.unit, budgets, forward);
  }
  return {};
}

}  // namespace

void add_train(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "train", "Fine-tune an adapter at one hospital, without a federation; can be resumed");
  auto& flags = set_work<TrainFlags>(command, run_train, exit_code);
  add_required(command, "config", flags.config, "The hospital's TOML file");
  add_repeatable(command, "--set", flags.overrides,
                 "Override a setting of the file, such as run.rounds=3 or "
                 "training.learning_rate=1e-4; repeatable");
  add_oracle(command, flags.oracle);
  command.add_option("--hospital", flags.hospital, "Which hospital, if the file names several");
  command.add_option("--resume", flags.resume,
                     "Continue this run (its name or folder) from its newest checkpoint");
  add_defaulted(command, "--runs", flags.runs, "Where run folders go");
  add_charging_flags(command, flags.charging);
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Examples:\n  hippocrypt train configs/train_one_hospital.toml\n"
      "  hippocrypt train configs/train_one_hospital.toml --resume train_one_hospital");
}

}  // namespace hippocrypt::cli
