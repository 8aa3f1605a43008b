// hippocrypt runs: what is in a folder of runs.

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iostream>
#include <optional>
#include <set>

#include "app/common/quantities.hpp"
#include "app/records/runs/run_budgets.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/records/runs/verdict.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/run_record.hpp"
#include "federation/report/metrics_reader.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;

struct RunsFlags {
  std::optional<std::string> run;
  std::string runs;
  bool json = false;
};

struct RunSummary {
  std::string name;
  std::filesystem::path folder;
  std::string damage;  ///< why there is no more to say, or empty
  federation::RunRecord record;
  std::string started;                      ///< UTC; empty where the metrics do not say
  std::string verdict;                      ///< empty: none
  std::optional<privacy::Statement> model;  ///< of a finished run
};

/// Returns the account that has spent the most, or null.
const federation::HospitalRecord* worst_of(const federation::RunRecord& record) {
  const federation::HospitalRecord* worst = nullptr;
  for (const auto& hospital : record.hospitals) {
    if (hospital.ledger.empty()) continue;  // an aggregator's record: the account is elsewhere
    if (worst == nullptr || hospital.epsilon > worst->epsilon) worst = &hospital;
  }
  return worst;
}

/// What a run that has not ended, or was killed, says at the end of its metrics.
void follow(RunSummary& run, const std::filesystem::path& metrics_file) {
  namespace metrics = federation::metrics;
  constexpr std::uint64_t enough_bytes = std::uint64_t{1} << 20;
  auto follower = metrics::MetricsFollower::near_end(metrics_file, enough_bytes);
  follower.news([&run](const metrics::Event& event) {
    if (const auto* round = std::get_if<metrics::Round>(&event); round && round->is_closed()) {
      run.record.rounds = std::max(run.record.rounds, round->round);
    }
    const auto* part = std::get_if<metrics::Hospital>(&event);
    if (part == nullptr || !std::isfinite(part->epsilon)) return;
    for (auto& hospital : run.record.hospitals) {
      if (hospital.name == part->hospital) {
        if (part->epsilon >= hospital.epsilon) hospital.collusion = federation::collusion_of(*part);
        hospital.epsilon = std::max(hospital.epsilon, part->epsilon);
      }
    }
  });
}

std::string time_text(std::int64_t unix_time_s) {
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.000Z", fmt::gmtime(unix_time_s));
}

/// What its ledgers say of a run whose metrics lack charges: one that was stopped within a round,
/// or is in its first.
void follow_ledgers(RunSummary& run, const std::filesystem::path& folder) {
  const auto budgets = read_budgets(folder, run.record);
  if (!budgets) return;  // `budget` says what is wrong
  auto& record = run.record;
  for (const HospitalBudget& budget : *budgets) {
    const auto hospital =
        std::find_if(record.hospitals.begin(), record.hospitals.end(),
                     [&](const auto& entry) { return entry.name == budget.name; });
    if (budget.report.after_run(record.run) == nullptr) continue;
    hospital->epsilon = budget.report.spent.epsilon;
    hospital->collusion = budget.report.collusion;
    std::uint64_t steps = 0;
    for (const auto& row : budget.report.rows) {
      if (row.run != record.run) continue;
      if (steps == 0 && run.started.empty()) run.started = time_text(row.unix_time_s);
      steps += row.steps;
    }
    if (record.hospitals.size() > 1 || record.steps_per_round == 0) continue;
    const auto rounds = static_cast<std::uint32_t>(steps / record.steps_per_round);
    record.rounds = std::max(record.rounds, std::min(rounds, record.rounds_planned));
  }
}

RunSummary read_run(const std::filesystem::path& folder) {
  RunSummary run;
  run.name = run_name_of(folder);
  run.folder = folder;
  auto record = federation::load_run_record(folder);
  if (!record) {
    run.damage = record.error().code == Errc::not_found ? "there is no run.json in it"
                                                        : to_string(record.error());
    return run;
  }
  run.record = std::move(*record);
  run.verdict = verdict_sentence(folder);
  const auto metrics = folder / "metrics.jsonl";
  run.started = federation::metrics::first_time(metrics);
  const auto status = run.record.status;
  const bool has_ended =
      status == federation::RunStatus::finished || status == federation::RunStatus::failed;
  if (status == federation::RunStatus::finished)
    run.model = federation::stored_statement(folder / "adapter");
  if (!has_ended) follow(run, metrics);
  const auto* worst = worst_of(run.record);
  if (!has_ended && worst && (worst->epsilon == 0 || !federation::is_claimed(folder)))
    follow_ledgers(run, folder);
  return run;
}

Status add_runs_in(const std::filesystem::path& folder, std::vector<RunSummary>& runs) {
  std::error_code error;
  std::vector<std::filesystem::path> folders;
  for (std::filesystem::directory_iterator entry{folder, error}, end; !error && entry != end;
       entry.increment(error)) {
    std::error_code ignored;
    // A hospital's folder also has the hints of its blind server.
    const bool is_run = entry->is_directory(ignored) && entry->path().filename() != "hints" &&
                        entry->path().filename() != federation::hidden_states_folder;
    if (is_run) folders.push_back(entry->path());
  }
  if (error) {
    return Error{Errc::not_found, folder.string() + ": cannot be listed (" + error.message() +
                                      "); name the folder of runs with --runs"};
  }
  std::sort(folders.begin(), folders.end());
  for (const auto& each : folders) runs.push_back(read_run(each));
  return {};
}

Result<std::vector<RunSummary>> read_runs(const RunsFlags& flags) {
  if (flags.run) {
    HIPPOCRYPT_TRY(const auto folder, find_run_in(flags.runs, *flags.run));
    return std::vector{read_run(folder)};
  }
  auto places = flags.runs.empty() ? run_places() : std::vector<std::filesystem::path>{flags.runs};
  if (places.empty()) places.emplace_back("runs");
  std::vector<RunSummary> runs;
  for (const auto& place : places) HIPPOCRYPT_TRY_VOID(add_runs_in(place, runs));
  std::set<std::string> names;  // A name means the run in the first place that has it.
  std::erase_if(runs, [&names](const RunSummary& run) { return !names.insert(run.name).second; });
  std::stable_sort(runs.begin(), runs.end(),
                   [](const auto& a, const auto& b) { return a.started < b.started; });
  return runs;
}

ordered_json to_json(const RunSummary& run) {
  if (!run.damage.empty()) {
    return {{"run", run.name},
            {"status", "damaged"},
            {"damage", run.damage},
            {"folder", run.folder.string()}};
  }
  const auto& record = run.record;
  ordered_json worst = nullptr;
  if (const auto* found = worst_of(record)) {
    worst = {{"hospital", found->name}, {"epsilon", found->epsilon}, {"budget", found->budget}};
    federation::write_collusion(worst, found->collusion);
  }
  return {{"run", run.name},
          {"status", to_string(record.status)},
          {"rounds", record.rounds},
          {"rounds_planned", record.rounds_planned},
          {"hospitals", record.hospitals.size()},
          {"oracle", record.oracle},
          {"worst_account", std::move(worst)},
          {"privacy", run.model ? federation::headline_json(*run.model) : nullptr},
          {"started", run.started},
          {"seconds", record.seconds},
          {"verdict", run.verdict},
          {"release", record.release},
          {"folder", run.folder.string()}};
}

std::string table_of(const std::vector<RunSummary>& runs) {
  TextTable table{{{"run"},
                   {"status"},
                   {"rounds", Align::right},
                   {"hospitals", Align::right},
                   {"backend"},
                   {"epsilon spent", Align::right},
                   {"budget", Align::right},
                   {"started (UTC)"},
                   {"took", Align::right},
                   {"release"},
                   {"model"}}};
  for (const auto& run : runs) {
    if (!run.damage.empty()) {
      table.add_row({run.name, "damaged", "-", "-", "-", "-", "-", "-", "-", "-", "-"});
      continue;
    }
    const auto& record = run.record;
    const auto* worst = worst_of(record);
    std::string started = run.started.substr(0, 16);
    std::replace(started.begin(), started.end(), 'T', ' ');
    table.add_row(
        {run.name, to_string(record.status),
         fmt::format("{}/{}", record.rounds, record.rounds_planned),
         std::to_string(record.hospitals.size()), record.oracle,
         worst ? privacy::spent_cell({worst->epsilon, worst->collusion}) : std::string{"-"},
         worst ? budget_text(worst->budget) : std::string{"-"}, started.empty() ? "-" : started,
         record.seconds > 0 ? duration_text(record.seconds) : std::string{"-"},
         record.release.empty() ? "-" : record.release,
         run.model ? short_headline(*run.model) : "-"});
  }
  std::string text = table.str();
  for (const auto& run : runs) {
    if (!run.damage.empty()) text += run.name + ": " + run.damage + '\n';
    if (!run.record.cohorts.empty())
      text += run.name + ": its epsilon is that of the cohort " +
              word_list(run.record.cohorts, "or") + '\n';
    if (!run.verdict.empty()) text += run.name + ": " + run.verdict + '\n';
  }
  return text;
}

Status list_runs(const RunsFlags& flags) {
  HIPPOCRYPT_TRY(const auto runs, read_runs(flags));
  if (flags.json) {
    ordered_json list = ordered_json::array();
    for (const auto& run : runs) list.push_back(to_json(run));
    print_result({{"runs", std::move(list)}});
  } else if (runs.empty()) {
    std::cout << "no runs in " << (flags.runs.empty() ? "this folder" : flags.runs) << '\n';
  } else {
    std::cout << table_of(runs);
  }
  return {};
}

}  // namespace

void add_runs(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("runs", "List training runs with their status, rounds and epsilon");
  auto& flags = set_work<RunsFlags>(command, list_runs, exit_code);
  command.add_option("run", flags.run, "Name or folder of the only run to show");
  command.add_option("--runs", flags.runs,
                     "Folder that holds the run folders; default: runs, and those of a study here");
  command.add_flag("--json", flags.json, "Print the list as JSON");
  command.footer(
      "Oldest first. A run that was killed is shown as interrupted, a damaged folder as damaged.\n"
      "Example:\n  hippocrypt runs");
}

}  // namespace hippocrypt::cli
