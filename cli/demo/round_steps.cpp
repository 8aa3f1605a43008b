// The steps that run shipped examples: a first round with its ledgers, and a head on the encoder.

#include <fmt/format.h>

#include <iostream>

#include "app/common/quantities.hpp"
#include "app/common/scratch_folder.hpp"
#include "app/common/shipped_files.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/run_summary.hpp"
#include "cli/demo/steps.hpp"
#include "cli/support/interrupt_token.hpp"
#include "cli/support/progress.hpp"
#include "hippocrypt/run.hpp"
#include "privacy/statement/figures.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli::demo {
namespace {

Result<StoredResult> simulate_example(const char* name, std::vector<std::string> changes) {
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("demo"));
  changes.emplace_back("privacy.ledger=run");
  HIPPOCRYPT_TRY(const auto config, Config::load(shipped_folder() / "configs" / name, changes));
  const bool has_bar = progress_style_of_stderr() == ProgressStyle::bar;
  Progress progress{std::cerr,
                    {has_bar ? ProgressStyle::bar : ProgressStyle::quiet, terminal_columns()}};
  const InterruptToken interrupt;
  RunOptions options{.runs = scratch->next(), .stop = interrupt.token()};
  options.on_event = [&progress](const Event& event) {
    if (const auto* start = std::get_if<events::RunStart>(&event)) {
      progress.begin("   training",
                     start->budgets.size() * start->rounds_planned * start->steps_per_round);
    } else if (const auto* step = std::get_if<events::Step>(&event)) {
      progress.advance(1, step->hospital);
    }
  };
  HIPPOCRYPT_TRY(const auto run, hippocrypt::simulate(config, options));
  return read_result(run.folder());
}

Result<StoredResult> round_of(Tour& tour) {
  if (tour.round) return *tour.round;
  HIPPOCRYPT_TRY(tour.round, simulate_example("three_hospitals.toml",
                                              {"run.rounds=1", "encryption.eval_tiles=1"}));
  return *tour.round;
}

}  // namespace

Result<Shown> show_round(Tour& tour) {
  HIPPOCRYPT_TRY(const StoredResult held, round_of(tour));
  const federation::RunRecord& record = held.record;
  Shown shown{
      fmt::format(
          "Each takes {} DP-SGD steps on its own synthetic notes, through the blind server.\n"
          "The aggregator sees only the sum of their updates.\n",
          record.steps_per_round),
      {{"seconds", record.seconds},
       {"bytes_up", record.bytes_up},
       {"bytes_down", record.bytes_down}}};
  for (const auto& hospital : record.hospitals) {
    shown.text += fmt::format("  {:10} loss on held-out notes: {:.2f} before, {:.2f} after\n",
                              hospital.name, hospital.loss_before, hospital.loss_after);
    shown.figures["hospitals"].push_back({{"name", hospital.name},
                                          {"loss_before", hospital.loss_before},
                                          {"loss_after", hospital.loss_after}});
  }
  shown.text +=
      fmt::format("The round took {} and moved {} of ciphertexts.\n", duration_text(record.seconds),
                  bytes_text(static_cast<double>(record.bytes_up + record.bytes_down)));
  return shown;
}

Result<Shown> show_budget(Tour& tour) {
  HIPPOCRYPT_TRY(const StoredResult held, round_of(tour));
  Shown shown{
      "Epsilon measures how much of its patients' privacy a hospital has spent.\n"
      "A hospital writes each step into its ledger first, and stops at its budget.\n",
      to_json(held.record, held.budgets)};
  shown.figures["unit"] = to_string(held.budgets.front().report.unit);
  shown.figures["relation"] = relation_of(held.budgets);
  for (const HospitalBudget& budget : held.budgets) {
    shown.text +=
        fmt::format("  {:10} {}; {} more rounds fit\n", budget.name,
                    privacy::spent_text({budget.report.spent.epsilon, {}, budget.report.budget}, 2),
                    budget.report.rounds_that_fit);
  }
  shown.text +=
      fmt::format("The first round costs the most. The figures are\n{}.\n",
                  privacy::claim_terms(privacy::delta_text(held.record.delta), "patient"));
  return shown;
}

Result<Shown> show_extraction(Tour&) {
  HIPPOCRYPT_TRY(const StoredResult run, simulate_example("encoder.toml", {}));
  if (!run.verdict) {
    return Error{Errc::unavailable,
                 "the example was not scored; `hippocrypt simulate encoder` shows why"};
  }
  const Verdict& verdict = *run.verdict;
  return Shown{fmt::format("Each passes its notes through a tiny frozen encoder once. Together "
                           "they train a head on\n"
                           "its output with DP-SGD, which marks diagnoses, drugs and findings.\n"
                           "  {} on {} held-out notes: {:.2f} before, {:.2f} after\n"
                           "The whole run took {}.\n",
                           verdict.measure, verdict.notes, verdict.before, verdict.after,
                           duration_text(run.record.seconds)),
               {{"measure", verdict.measure},
                {"before", verdict.before},
                {"after", verdict.after},
                {"seconds", run.record.seconds}}};
}

}  // namespace hippocrypt::cli::demo
