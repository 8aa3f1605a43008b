#include "cli/commands/init_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "app/common/text_wrap.hpp"
#include "app/planning/adapter_kinds.hpp"
#include "app/planning/evaluation_forecast.hpp"
#include "app/planning/inherited_settings.hpp"
#include "app/planning/learning_advice.hpp"
#include "app/planning/model_advice.hpp"
#include "app/planning/placement/local_layers.hpp"
#include "app/planning/run_plan.hpp"
#include "app/settings/site_config.hpp"
#include "app/settings/suggest.hpp"
#include "app/training/account_limits.hpp"
#include "base/shell_word.hpp"
#include "base/text.hpp"
#include "cli/commands/draft_flags.hpp"
#include "cli/support/output.hpp"
#include "clinical/drafting/labels.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/training_size.hpp"
#include "privacy/statement/clauses.hpp"
#include "task/config/input_template.hpp"

namespace hippocrypt::cli {
namespace {

/// Prints the text, and adds it to the notices of `--json`.
void print_task_summary(const std::string& text) {
  if (text.empty()) return;
  record_notice(Notice::info("task_summary", text));
  std::cout << text << std::flush;
}

void warn_of_hopeless_run(const federation::FederationConfig& config) {
  federation::RunNotes notes{config};
  std::map<std::size_t, federation::BudgetForecast> forecasts;
  for (const std::size_t hospital : config.all_hospitals()) {
    auto forecast = federation::forecast_account(notes, hospital);
    if (!forecast) return;
    forecasts.emplace(hospital, std::move(*forecast));
  }
  if (const Status fits = check_budgets_reach_end(config, forecasts.size(), forecasts); !fits)
    print_notice(Notice::warning("run_refused", "a run will be refused: " + fits.error().detail));
}

/// Says which accounts are new, and warns if a run would be refused.
void report_accounts(const federation::FederationConfig& config) {
  const auto accounts = federation::check_accounts(config);
  if (!accounts) {
    print_notice(
        Notice::warning("run_refused", "a run will be refused: " + accounts.error().detail));
    return;
  }
  if (!accounts->empty() && std::ranges::none_of(*accounts, &federation::AccountCheck::is_new))
    warn_of_hopeless_run(config);
  for (const federation::AccountCheck& account : *accounts) {
    print_notices(account.of_patients);
    if (!account.is_new) continue;
    std::cerr << account.hospital << ": this account is new";
    if (!account.others.empty()) {
      std::cerr << "; the other accounts are " << word_list(account.others, "and");
    }
    std::cerr << '\n';
  }
}

/// Says who will see the task's kinds or labels, and how to change them.
std::string list_advice(const task::TaskConfig& task, bool is_shared) {
  if (task.kinds.empty() && task.labels.empty()) return {};
  const char* list = task.kinds.empty() ? "labels" : "kinds";
  const std::string sharing = fmt::format(
      "The {}{} will be shared as they are with every party and with whoever gets the adapter; the "
      "counts stay here.\n",
      list,
      !task.terms->empty()           ? " and the terms"
      : task.prompt_template.empty() ? ""
                                     : " and the template");
  const bool has_numbers = task.kinds.empty() && is_digit(label_name(task, 0).front());
  return fmt::format(
      "{}--{} gives another list{}.\n", is_shared ? sharing : "", list,
      has_numbers ? ", and --label-names gives words that the model learns more easily" : "");
}

/// Describes the task as the notes have it, with the warnings about their annotations.
void report_task(const federation::FederationConfig& config, const NotesSurvey& survey) {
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
    for (Notice& notice :
         survey.annotation_warnings(i, config.task, hospital.note_fields.annotated,
                                    !federation::Parts{config}.readout().generates)) {
      notice.text = hospital.name + ": " + notice.text;
      print_notice(notice);
    }
  }
  if (const auto unfilled = placeholder_warning(config.task)) print_notice(*unfilled);
  if (!survey.remark.empty()) print_task_summary(survey.remark + '\n');
  if (config.privacy.unit == federation::PrivacyUnit::note) {
    print_notice(Notice::warning("unit_is_note", privacy::clause("unit_is_note").text));
  }
}

/// Prints what `plan` forecasts for the blind server, and how to lower it.
void report_server_traffic(const federation::FederationConfig& config) {
  PlanInputs inputs;
  inputs.config = config;
  if (std::string lack = fit_local_layers(inputs.config); !lack.empty())
    print_notice(Notice::warning("few_local_layers", std::move(lack)));
  inputs.calibrate = false;
  if (auto site = load_remote_server(config)) inputs.server_site = std::move(*site);
  const auto plan = plan_run(std::move(inputs));
  if (!plan) return;  // `plan` says why.
  print_task_summary(wrap_text(traffic_sentence(*plan)));
  for (const Notice& warning : plan->hospitals.front().warnings) {
    if (warning.code == "features_padded" || warning.code == "steps_padded") print_notice(warning);
  }
}

void report_next_steps(const std::string& file, const federation::FederationConfig& config,
                       double quoted_share) {
  const char* command =
      config.hospitals.size() == 1 || config.privacy.is_internal ? "train" : "simulate";
  std::cout << "wrote " << file << '\n';
  if (const auto size = federation::TrainingSize::of(config))
    std::cout << "training: " << size->text() << '\n';
  print_notices(config.warnings);
  if (const auto advice = learning_advice(config)) std::cout << advice->text << '\n';
  print_task_summary(model_advice(config, quoted_share));
  // The rough times leave out the network, so only `plan` forecasts those with a server.
  const bool has_server = config.encryption.uses_server() &&
                          (!config.encryption.is_automatic() || !config.server.site.empty());
  if (has_server && !config.encryption.is_automatic()) report_server_traffic(config);
  const auto other = has_server ? std::nullopt : other_adapter_kind(config, file, {});
  std::cout << adapter_kind_offer(config, other ? kind_times_sentence(config, *other, 0) : "");
  std::cout << fmt::format("next: hippocrypt plan {0}, then hippocrypt {1} {0}\n", shell_word(file),
                           command);
}

}  // namespace

void report_draft(const Draft& draft, const NotesSurvey& survey) {
  const federation::FederationConfig& config = draft.config;
  print_task_summary(survey.partition);
  if (!config.adapter.start.empty()) print_notices(changes_from_start(draft.document, config));
  report_accounts(config);
  report_task(config, survey);
  report_labels(config, survey, terminal_dialogue());
  if (const auto hidden = EvaluationForecast::public_warning(config)) print_notice(*hidden);
  if (const auto matches = survey.matches.summary()) print_task_summary(*matches);
  report_next_steps(draft.document.path().string(), config, survey.quoted_share());
}

}  // namespace hippocrypt::cli
