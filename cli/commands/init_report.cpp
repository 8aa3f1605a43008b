#include "cli/commands/init_report.hpp"

#include <fmt/format.h>

#include <iostream>

#include "app/planning/adapter_kind_times.hpp"
#include "app/planning/adapter_kinds.hpp"
#include "app/planning/learning_advice.hpp"
#include "app/planning/model_advice.hpp"
#include "app/planning/prompt_format.hpp"
#include "cli/commands/init_pairs.hpp"
#include "cli/support/output.hpp"
#include "clinical/commands/init_labels.hpp"
#include "privacy/statement/clauses.hpp"

namespace hippocrypt::cli {

void print_task_summary(const std::string& text) {
  if (text.empty()) return;
  record_notice(Notice::info("task_summary", text));
  std::cout << text << std::flush;
}

void report_task(const federation::FederationConfig& config, const task::TaskSurvey& survey,
                 const std::string& remark) {
  if (config.task.is_declared()) {
    const task::TaskSummary summary = survey.summary(config.task);
    const bool is_shared = !config.privacy.is_internal;
    print_task_summary(summary.text + list_advice(config.task, is_shared));
    if (is_shared && !summary.warning.empty())
      print_notice(Notice::warning("rare_values", summary.warning));
  }
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    const federation::HospitalConfig& hospital = config.hospitals[i];
    if (!hospital.deal.pool.empty()) break;  // The survey knows the table, and not its parts.
    for (Notice& notice : survey.annotation_warnings(i, config.task, hospital.note_fields.annotated,
                                                     config.has_head())) {
      notice.text = hospital.name + ": " + notice.text;
      print_notice(notice);
    }
  }
  if (const auto unfilled = placeholder_warning(config.task)) print_notice(*unfilled);
  if (!remark.empty()) print_task_summary(remark + '\n');
  if (config.privacy.unit == federation::PrivacyUnit::note) {
    print_notice(Notice::warning("unit_is_note", privacy::clause("unit_is_note").text));
  }
}

void report_next_steps(const app::StudyAnswers& flags, const federation::FederationConfig& config,
                       double quoted_share) {
  const char* command = config.hospitals.size() == 1 || flags.is_internal ? "train" : "simulate";
  std::cout << "wrote " << flags.output << '\n';
  if (const auto advice = learning_advice(config)) std::cout << advice->text << '\n';
  print_task_summary(model_advice(config, quoted_share));
  const auto other = other_adapter_kind(config, flags.output, {});
  std::cout << adapter_kind_offer(config, other ? kind_times_sentence(config, *other, 0) : "");
  std::cout << fmt::format("next: hippocrypt plan {0}, then hippocrypt {1} {0}\n", flags.output,
                           command);
}

}  // namespace hippocrypt::cli
