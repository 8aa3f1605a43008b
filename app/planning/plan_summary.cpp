// A plan on one screen.

#include <fmt/format.h>

#include <algorithm>

#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/planning/effort_table.hpp"
#include "app/planning/run_plan.hpp"
#include "base/text_table.hpp"
#include "federation/common/training_size.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

std::string plan_entry(const char* heading, const std::string& text) {
  return wrap_entry(heading, 10, text);
}

/// Describes the hospital whose budget allows the fewest rounds, or else the one that spends most.
std::string privacy_forecast(const RunPlan& plan) {
  const HospitalPlan& worst = *std::ranges::min_element(plan.hospitals, {}, [](const auto& one) {
    return std::pair{one.budget.rounds, -one.budget.after.epsilon};
  });
  const federation::BudgetForecast& budget = worst.budget;
  const bool is_practice = plan.config.privacy.ledger == federation::LedgerPlace::run;
  std::string practice = is_practice ? privacy::practice_headline(plan.statement) : "";
  std::ranges::replace(practice, '\n', ' ');
  std::string text =
      plan_entry("privacy:", practice.empty() ? planned_headline(plan.statement) : practice);
  if (!is_practice) text += plan_entry("", spending_sentence(worst.name, budget) + '.');
  if (budget.rounds >= plan.config.training_rounds()) return text;
  return text +
         plan_entry("", fmt::format("The budget of {} allows only {} of the {} rounds.", worst.name,
                                    budget.rounds, plan.config.training_rounds()));
}

/// Every refusal is shown, and only the first other warning with each code.
std::string first_warnings(const RunPlan& plan) {
  std::vector<std::string> codes;
  std::string text;
  std::size_t left_out = 0;
  for (const Notice& warning : hospital_warnings(plan, plan.config.warnings)) {
    if (warning.code != "run_refused" && std::ranges::count(codes, warning.code) > 0) {
      ++left_out;
      continue;
    }
    codes.push_back(warning.code);
    text += plan_entry(warning.is_warning ? "warning:" : "notes:", warning.text);
  }
  return left_out == 0
             ? text
             : text + plan_entry("", fmt::format("Further warnings of these kinds: {}.", left_out));
}

std::string first_paragraph(const LearningAdvice& advice) {
  return advice.summary.substr(0, advice.summary.find('\n'));
}

}  // namespace

std::string StartForecast::sentence() const {
  std::string text = fmt::format(
      "A public start first learns {} pairs in {} steps. It costs no privacy budget, and later "
      "runs reuse it.",
      pairs, steps);
  if (seconds)
    text += fmt::format(" It takes about {} of the time below.", duration_text(*seconds));
  return text + fmt::format(" It needs {} of memory.", bytes_text(peak_bytes));
}

std::string traffic_sentence(const RunPlan& plan) {
  const bool has_server = plan.config.encryption.uses_server();
  std::vector<std::string> parts;
  if (has_server) parts.push_back(bytes_text(plan.server_bytes()) + " with the blind server");
  if (!plan.is_alone()) {
    parts.push_back(bytes_text(plan.aggregator_total(plan.hospitals.front()).both()) +
                    " with the aggregator");
  }
  if (parts.empty()) return {};
  std::string text = "A hospital exchanges " + word_list(parts, "and") + '.';
  if (!has_server) return text;
  return text + fmt::format(" {:.0f} % of the server's tokens are padding.", 100 * plan.padding);
}

std::string training_sentence(const RunPlan& plan) {
  constexpr double nearly_all = 0.9;
  const auto size = federation::TrainingSize::of(plan.config);
  if (!size) return {};
  if (plan.text_per_epoch >= nearly_all) return size->text() + '.';
  return fmt::format(
      "{}. A step takes at most training.max_patient_tokens of a patient, so that is {} over all "
      "text.",
      size->text(), federation::epochs_text(size->epochs * plan.text_per_epoch));
}

std::string plan_summary(const RunPlan& plan) {
  std::string text = plan_heading(plan);
  for (const federation::Partition& partition : plan.partitions)
    text += plan_entry("patients:", partition.sentence());
  if (const std::string training = training_sentence(plan); !training.empty())
    text += plan_entry("training:", training);
  if (plan.advice) {
    text += plan_entry("outlook:", first_paragraph(*plan.advice));
    const auto found = advice_for_notes(plan);
    if (found && found->outlook != plan.advice->outlook)
      text += plan_entry("but:", first_paragraph(*found));
  }
  text += privacy_forecast(plan);
  if (plan.start) text += plan_entry("start:", plan.start->sentence());
  const auto seconds = plan.seconds_with_start();
  text += plan_entry("time:", seconds ? "About " + duration_text(*seconds) + " on this machine."
                                      : "It is unknown: " + plan.calibration_missing + '.');
  text += plan_entry(
      "memory:",
      bytes_text(plan.peak_bytes()) + " at the peak" +
          (plan.config.encryption.engine.is_external() ? ", without the PyTorch worker." : "."));
  text += plan_entry("disk:", bytes_text(plan.disk.total()) + " for a hospital.");
  if (const std::string traffic = traffic_sentence(plan); !traffic.empty())
    text += plan_entry("traffic:", traffic);
  return text + first_warnings(plan) +
         "\nNothing was charged. --verbose adds the derived settings, the alternatives and all "
         "details.\n";
}

}  // namespace hippocrypt::app
