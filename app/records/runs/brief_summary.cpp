#include "app/records/runs/brief_summary.hpp"

#include <fmt/format.h>

#include <set>
#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/records/result/count_views.hpp"
#include "app/records/result/result_files.hpp"
#include "app/records/runs/model_examples.hpp"
#include "app/records/runs/run_summary.hpp"
#include "base/replace_all.hpp"
#include "base/text.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

std::string entry(const char* heading, const std::string& text) {
  return text.empty() ? text : wrap_entry(heading, 9, text);
}

std::string outcome_entries(const federation::RunRecord& record) {
  std::string outcome = to_string(record.status);
  if (record.rounds_planned > 0)
    outcome += fmt::format(", {} of {} rounds", record.rounds, record.rounds_planned);
  if (record.seconds > 0) outcome += " in " + duration_text(record.seconds);
  if (record.bytes_up > 0)
    outcome += "; " + bytes_text(static_cast<double>(record.bytes_up)) + " to the blind server";
  std::string text = entry("outcome:", outcome);
  for (const auto& hospital : record.hospitals) {
    if (!hospital.failure.empty())
      text += entry("failed:", hospital.name + ": " + hospital.failure);
  }
  return text;
}

/// Names the round of a run that has ended early, or with an earlier adapter.
std::string delivered_round(const federation::RunRecord& record) {
  if (record.status != federation::RunStatus::finished) return {};
  if (record.kept_round > 0) {
    return fmt::format("The adapter is that of round {}, which had the lowest held-out loss.",
                       record.kept_round);
  }
  if (record.rounds == 0 || record.rounds == record.rounds_planned) return {};
  return fmt::format("The adapter is that of round {}, which was the last.", record.rounds);
}

std::string result_entries(const StoredResult& result) {
  if (!result.verdict && !result.evaluation)
    return entry("result:", delivered_round(result.record));
  const std::string local = result.verdict ? result.verdict->sentence : "";
  if (!result.evaluation) return entry("result:", local);
  const auto& shared = *result.evaluation;
  const std::string sharing = "         " + result_sharing_line(result.folder);
  if (shared.settings.counts_patients())
    return count_table(shared) + entry("result:", shared.verdict()) + sharing;
  return entry("result:", "Jointly, with noise: " + shared.verdict()) + sharing +
         entry("", local.empty() ? "" : "Locally, exactly, and not to be shared: " + local);
}

/// Names each kind of reservation once, since `budget` lists the runs and hospitals.
std::string reservation_lines(const StoredResult& result) {
  if (result.statement.status == privacy::StatementStatus::not_private) return {};
  std::set<std::string> codes;
  std::string text;
  for (const privacy::Clause& one : result.statement.reservations) {
    if (codes.insert(one.code).second) text += privacy::clause(one.code).sentence() + '\n';
  }
  for (const auto& [name, report, last, head] : result.budgets) {
    for (const std::string& caveat :
         privacy::step_caveats(report.counts.all, 0, 0, report.counts.replace_one))
      text += fmt::format("{}: {}\n", name, caveat);
  }
  return text;
}

std::string privacy_entries(const StoredResult& result) {
  const std::string spent = spending_line(result);
  const auto worst = std::ranges::max_element(
      result.budgets, {}, [](const HospitalBudget& one) { return one.report.spent.epsilon; });
  const std::string scope =
      worst != result.budgets.end() && worst->report.names_cohort() ? " on that cohort" : "";
  std::string lines = practice_lines(result.statement, result.record);
  if (lines.empty()) {
    lines = (spent.empty() ? "" : spent + ", over all its runs" + scope + ".\n") +
            headline_lines(result.statement) + reservation_lines(result);
  }
  std::string text;
  for (std::string_view rest = lines; !rest.empty();)
    text += entry(text.empty() ? "privacy:" : "", std::string{cut_at(rest, '\n')});
  return text + forward_text(result.record, result.forward);
}

}  // namespace

std::string brief_summary(const StoredResult& result, const std::string& next, bool shows_a_note) {
  const std::string folder = shell_word(result.folder.string());
  std::string text = outcome_entries(result.record) + rounds_entry(result.record, result.rounds) +
                     entry("trained:", result.training ? result.training->text() : "") +
                     "run:     " + result.folder.string() + '\n' + result_entries(result) +
                     entry("", result.verdict ? hospital_scores_text(*result.verdict) : "") +
                     privacy_entries(result);
  const auto examples = load_examples(result.folder);
  if (shows_a_note && examples && *examples) text += example_text(**examples);
  std::string commands = next;
  if (next.empty() && result.verdict && !result.verdict->evaluation.empty())
    commands += fmt::format("hippocrypt eval {} --run {}\n", result.verdict->evaluation, folder);
  commands += "hippocrypt budget " + folder;
  return text + "next:    " + replace_all(commands, "\n", "\n         ") + '\n';
}

}  // namespace hippocrypt::app
