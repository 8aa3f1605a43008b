#include "records/runs/brief_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/replace_all.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"
#include "common/quantities.hpp"
#include "common/text_wrap.hpp"
#include "privacy/statement/wording.hpp"
#include "records/result/count_views.hpp"
#include "records/result/result_files.hpp"
#include "records/runs/model_examples.hpp"
#include "records/runs/run_summary.hpp"

namespace hippocrypt::app {
namespace {

std::string entry(const char* heading, const std::string& text) {
  return text.empty() ? text : wrap_text(without_controls(text), fmt::format("{:<9}", heading));
}

std::string outcome_entries(const federation::RunRecord& record) {
  std::string outcome = to_string(record.status);
  if (record.rounds_planned > 0)
    outcome += fmt::format(", {} of {} rounds", record.rounds, record.rounds_planned);
  outcome += " in " + duration_text(record.seconds);
  if (record.bytes_up > 0)
    outcome += "; " + bytes_text(static_cast<double>(record.bytes_up)) + " to the blind server";
  std::string text = entry("outcome:", outcome);
  for (const auto& hospital : record.hospitals) {
    if (!hospital.failure.empty())
      text += entry("failed:", hospital.name + ": " + hospital.failure);
  }
  return text;
}

std::string result_entries(const StoredResult& result) {
  const std::string local = result.verdict ? result.verdict->sentence : "";
  const std::string stopped = early_stop_lines(result.record, result.folder);
  if (!result.evaluation) return entry("result:", local) + stopped;
  const auto& shared = *result.evaluation;
  const std::string sharing = "         " + result_sharing_line(result.folder);
  if (shared.settings.counts_patients())
    return count_table(shared) + entry("result:", shared.verdict()) + sharing;
  return entry("result:", "Jointly, with noise: " + shared.verdict()) +
         entry("", local.empty() ? "" : "Locally, exactly: " + local) + sharing + stopped;
}

std::string privacy_entries(const StoredResult& result) {
  const auto share = [](const HospitalBudget& one) {
    return budget_share(one.report.spent.epsilon, one.report.budget);
  };
  const auto worst = std::ranges::max_element(result.budgets, {}, share);
  if (worst == result.budgets.end() || std::isinf(worst->report.spent.epsilon))
    return entry("privacy:", privacy::clause("no_noise").text);
  const auto& report = worst->report;
  std::string text =
      fmt::format("worst epsilon {} of {} at {}. {}", epsilon_text(report.spent.epsilon, 2),
                  std::isfinite(report.budget) ? fmt::format("{:g}", report.budget) : "no limit",
                  worst->name, privacy::claim_summary(delta_text(report.delta_total), result.unit));
  text = entry("privacy:", text);
  const std::string caveats = caveat_lines(result.budgets, false);
  for (std::string_view rest = caveats; !rest.empty();)
    text += entry("", std::string{cut_at(rest, '\n')});
  return text + forward_text(result.record, result.forward);
}

}  // namespace

std::string brief_summary(const StoredResult& result, const std::string& next, bool shows_a_note) {
  const std::string folder = shell_word(result.folder.string());
  std::string text = outcome_entries(result.record) + "run:     " + result.folder.string() + '\n' +
                     result_entries(result) + privacy_entries(result);
  const auto examples = load_examples(result.folder);
  if (shows_a_note && examples && *examples) text += example_text(**examples);
  std::string commands = next;
  if (next.empty() && result.verdict && !result.verdict->evaluation.empty())
    commands += fmt::format("hippocrypt eval {} --run {}\n", result.verdict->evaluation, folder);
  commands += "hippocrypt budget " + folder;
  return text + "next:    " + replace_all(commands, "\n", "\n         ") + '\n';
}

}  // namespace hippocrypt::app
