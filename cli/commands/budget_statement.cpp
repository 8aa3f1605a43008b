// The privacy statement: what a data-protection officer signs, hospital by hospital.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "base/bytes.hpp"
#include "base/notice_texts.hpp"
#include "base/text_table.hpp"
#include "cli/commands/budget.hpp"
#include "cli/support/output.hpp"
#include "cli/support/version.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/accounting/amplification.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/statement/figures.hpp"
#include "privacy/statement/lay_summary.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;

std::string date_of(std::int64_t unix_time_s) {
  return utc_text(unix_time_s).substr(0, std::string_view{"YYYY-MM-DD hh:mm"}.size()) + " UTC";
}

std::map<privacy::SampledStep, std::uint64_t> steps_by_kind(const privacy::BudgetReport& report) {
  std::map<privacy::SampledStep, std::uint64_t> steps;
  for (const auto& row : report.rows) steps[row.event().step()] += row.steps;
  return steps;
}

/// Lists whom the account's first epsilon relies on, run by run.
ordered_json shared_runs_json(const privacy::BudgetReport& report) {
  ordered_json runs = ordered_json::array();
  for (const auto& row : report.rows) {
    if (!row.sharing.is_shared()) continue;
    ordered_json run{{"run", row.run}, {"roster", to_hex(row.roster)}};
    federation::write_sharing(run, row.sharing);
    if (std::find(runs.begin(), runs.end(), run) == runs.end()) runs.push_back(std::move(run));
  }
  return runs;
}

const privacy::Clauses& stated_assumptions(const privacy::Statement& model,
                                           const std::vector<HospitalBudget>& budgets) {
  return privacy::assumptions(model.has_shared_noise || worst_collusion(budgets).has_value());
}

std::string joined_names(const std::set<std::string>& names) {
  return fmt::format("{}", fmt::join(names, " and "));
}

/// Returns a source that is not the operating system's, if any row has one.
const std::string& weakest_source(const std::set<std::string>& sources) {
  const auto other = std::find_if(sources.begin(), sources.end(),
                                  [](const auto& name) { return name != "system_random"; });
  return other == sources.end() ? *sources.begin() : *other;
}

/// Returns what weakens the account's figure today, which may be more than when the run ended.
privacy::Clauses account_reservations(const federation::RunRecord& record,
                                      const HospitalBudget& budget) {
  const privacy::BudgetReport& report = budget.report;
  const std::filesystem::path ledger =
      std::ranges::find(record.hospitals, budget.name, &federation::HospitalRecord::name)->ledger;
  const auto overlaps =
      ledger.is_absolute() ? privacy::known_overlaps_of_ledger(ledger) : privacy::KnownOverlaps{};
  privacy::Clauses found;
  const auto add = [&found](const char* code, bool applies) {
    if (applies) found.push_back(privacy::clause(code));
  };
  add("account_without_noise", report.counts.without_noise > 0);
  add("seeded", report.counts.seeded > 0);
  add("unit_is_note", report.unit == privacy::PrivacyUnit::note);
  add("stopped_early", record.status == federation::RunStatus::finished &&
                           record.rounds < record.rounds_planned &&
                           !report.evaluation.rows.empty());
  add("own_ledger", !ledger.is_absolute());
  add("accounts_overlap", !overlaps.accounts.empty());
  add("overlap_shares_noise", !overlaps.accounts.empty() && report.collusion);
  add("notes_declared_public", !overlaps.public_runs.empty());
  if (report.epsilon_if_ids_changed) {
    found.push_back(privacy::clause("ids_in_doubt"));
    found.back().text +=
        "; " + privacy::all_cohorts_remark(*report.epsilon_if_ids_changed, report.delta);
  }
  return found;
}

/// Returns what a reader must know beyond the figures, of all rows of the account.
std::vector<Notice> statement_remarks(const federation::RunRecord& record,
                                      const HospitalBudget& budget) {
  const privacy::BudgetReport& report = budget.report;
  std::vector<Notice> lines;
  for (const auto& caveat : report.caveats()) lines.push_back(Notice::info("accounting", caveat));
  for (const auto& one : account_reservations(record, budget))
    lines.push_back(Notice::warning(one.code, one.text));
  for (auto& remark : privacy::remarks(report.spent, report.steps, report.delta)) {
    lines.push_back(Notice::info("accounting", std::move(remark)));
  }
  return lines;
}

double without_amplification(const privacy::BudgetReport& report) {
  const auto epsilon = privacy::epsilon_without_amplification(report.events(), report.delta);
  return epsilon.has_value() ? std::max(*epsilon, report.evaluation.epsilon)
                             : std::numeric_limits<double>::infinity();
}

/// Says what this run, as opposed to earlier ones, has charged to an account.
struct OwnCharges {
  bool has_trained = false;
  bool has_scored = false;

  bool any() const { return has_trained || has_scored; }
};

OwnCharges own_charges(const federation::RunRecord& record, const HospitalBudget& budget) {
  const privacy::BudgetReport& report = budget.report;
  if (report.after_run(record.run) == nullptr) return {};
  const auto run = &privacy::BudgetReportRow::run;
  return {std::ranges::contains(report.rows, record.run, run),
          std::ranges::contains(report.evaluation.rows, record.run, run)};
}

/// The account of a run that has charged nothing is today's, with today's limit.
std::string uncharged_lines(const HospitalBudget& budget) {
  const privacy::BudgetReport& report = budget.report;
  std::string text = privacy::charge_sentence(budget.name, false, false) + '\n';
  if (!budget.last) return text;
  return fmt::format("{}Its other runs, as of today: {}.\n", text,
                     privacy::spent_text({report.spent.epsilon, report.collusion, report.budget,
                                          budget.subject()}));
}

std::string of_hospital(const federation::RunRecord& record, const HospitalBudget& budget) {
  const privacy::BudgetReport& report = budget.report;
  const OwnCharges own = own_charges(record, budget);
  if (!budget.last || !own.any()) return uncharged_lines(budget);
  const privacy::LedgerEntry& last = *budget.last;
  TextTable table{{{budget.name}, {"epsilon and what it means"}}};
  table.add_row({"unit", privacy::unit_text(to_string(report.unit))});
  if (report.names_cohort()) table.add_row({"cohort", report.cohort});
  if (!report.other_cohorts.empty())
    table.add_row({"not counted", "the cohort " + word_list(report.other_cohorts, "and")});
  const privacy::StepVariants& variants = report.variants;
  table.add_row({"neighbours", privacy::neighbours_text(to_string(report.unit),
                                                        to_string(report.counts.relation()))});
  table.add_row(
      {"mechanism", fmt::format("{}: clipping {}, noise {}", to_string(last.mechanism),
                                joined_names(variants.clippings), joined_names(variants.noises))});
  table.add_row({"sampler", fmt::format("Poisson, random words from {}; noise from {}",
                                        joined_names(variants.samplers),
                                        joined_names(variants.noise_sources))});
  for (const auto& [kind, steps] : steps_by_kind(report)) {
    table.add_row(
        {"", fmt::format("q {:g}, sigma {:g}, {} steps{}", kind.sampling_rate,
                         kind.noise_multiplier, steps, kind.replaces ? ", replace_one" : "")});
  }
  for (const ordered_json& run : shared_runs_json(report)) {
    table.add_row(
        {"shared noise",
         fmt::format("run {}: at least {} in a sum, at most {} colluding, hash of the keys {}",
                     run.value("run", ""), run.value("contributors", 0), run.value("colluders", 0),
                     run.value("roster", ""))});
  }
  table.add_row({"clip", fmt::format("{:g} (in the last row)", last.clip)});
  table.add_row({"epsilon spent",
                 fmt::format("{} at delta {:g}", epsilon_text(report.spent.epsilon), report.delta) +
                     privacy::collusion_condition(report.collusion)});
  table.add_row({"by RDP", fmt::format("{} (order {:g})", epsilon_text(report.spent.rdp.epsilon),
                                       report.spent.rdp.order)});
  table.add_row({"by PLD", report.spent.pld.has_value() ? epsilon_text(*report.spent.pld)
                                                        : "none: " + report.spent.pld_missing});
  table.add_row({"not amplified", epsilon_text(without_amplification(report)) +
                                      ", if each unit were used once in 1/q steps instead"});
  table.add_row({"total delta", privacy::delta_text(report.delta_total) +
                                    ", including the chance that a batch exceeds a step"});
  table.add_row(
      {"budget", fmt::format("{} at delta {:g}", epsilon_text(report.budget), report.delta)});
  table.add_row({"last charge", date_of(last.unix_time_s)});
  table.add_row({"ledger head", to_hex(budget.head)});
  std::string text =
      privacy::charge_sentence(budget.name, own.has_trained, own.has_scored) + '\n' + table.str();
  for (const auto& remark : statement_remarks(record, budget)) text += remark.text + '\n';
  return text;
}

std::string hospitals_text(const federation::RunRecord& record,
                           const std::vector<HospitalBudget>& budgets) {
  std::string text;
  const auto is_charged = [&record](const auto& one) { return own_charges(record, one).any(); };
  if (std::ranges::any_of(budgets, is_charged)) {
    text = wrap_text(
               "Each account is shown as it was at this run's last charge, with the budget of that "
               "time. Earlier runs count too, unless they used other cohorts. `hippocrypt budget "
               "--accounts` shows today's figures.") +
           '\n';
  }
  for (const HospitalBudget& budget : budgets) text += of_hospital(record, budget) + '\n';
  return text;
}

std::string clause_lines(const char* heading, const privacy::Clauses& clauses) {
  std::string text = clauses.empty() ? "" : fmt::format("{}:\n", heading);
  for (const auto& one : clauses) text += fmt::format("- {}\n", without_controls(one.text));
  return text;
}

/// Returns a sentence for each kind of reservation that an account has and the model has not. They
/// concern the hospital's figures, so they do not change whether the model may leave.
std::vector<std::string> account_checks(const privacy::Statement& model,
                                        const federation::RunRecord& record,
                                        const std::vector<HospitalBudget>& budgets) {
  std::set<std::string> said{"own_ledger", "unit_is_note"};  // The answer accounts for these two.
  for (const privacy::Clause& one : model.reservations) said.insert(one.code);
  std::vector<std::string> sentences;
  for (const HospitalBudget& budget : budgets) {
    if (!own_charges(record, budget).any()) continue;
    for (const privacy::Clause& one : account_reservations(record, budget)) {
      if (said.insert(one.code).second) sentences.push_back(without_controls(one.sentence()));
    }
  }
  return sentences;
}

/// Says what a reader would not expect: that the run has no model, or has charged nothing.
std::string opening_text(const privacy::Statement& model, const federation::RunRecord& record,
                         const std::vector<HospitalBudget>& budgets) {
  std::vector<std::string> sentences;
  if (model.progress != privacy::RunProgress::finished)
    sentences.emplace_back(progress_sentence(model.progress));
  const auto is_charged = [&record](const auto& one) { return own_charges(record, one).any(); };
  if (!budgets.empty() && std::ranges::none_of(budgets, is_charged))
    sentences.emplace_back("This run has charged nothing on this machine.");
  if (budgets.empty() && model.progress == privacy::RunProgress::untrained) {
    sentences.emplace_back(
        "No round was held. Only a hospital's own statement shows whether it had already paid for "
        "the first.");
  }
  return sentences.empty() ? "" : wrap_text(fmt::format("{}", fmt::join(sentences, " "))) + '\n';
}

std::string summary_text(const privacy::Statement& model, const federation::RunRecord& record,
                         const std::vector<HospitalBudget>& budgets) {
  std::vector<privacy::Passage> passages = lay_summary(model);
  if (model.epsilon) passages.back().items.append_range(account_checks(model, record, budgets));
  std::string text = opening_text(model, record, budgets);
  for (const privacy::Passage& passage : passages) {
    text += passage.heading + '\n';
    for (const std::string& paragraph : passage.paragraphs) {
      if (!paragraph.empty()) text += wrap_text(without_controls(paragraph), "  ");
    }
    for (const std::string& item : passage.items) text += wrap_text(item, "  - ");
    text += '\n';
  }
  return text;
}

}  // namespace

std::string statement_text(const privacy::Statement& model, const federation::RunRecord& record,
                           const std::vector<HospitalBudget>& budgets) {
  std::string text = fmt::format("Privacy statement: run {}, {}\n\n{}", record.run, version_line(),
                                 summary_text(model, record, budgets));
  if (model.progress == privacy::RunProgress::untrained)
    return text + hospitals_text(record, budgets);
  text += fmt::format("Details\n{}\n", without_controls(headline(model)));
  if (!model.unit.empty() && model.status != privacy::StatementStatus::not_private)
    text += privacy::claim_sentence(model.unit) + '\n';
  text += clause_lines("reservations", model.reservations) + '\n' + hospitals_text(record, budgets);
  text += clause_lines("assumed for this model", model.further_assumptions);
  return text + clause_lines("covered", privacy::covered()) +
         clause_lines("not covered", privacy::not_covered()) +
         clause_lines("assumed", stated_assumptions(model, budgets));
}

ordered_json statement_json(const privacy::Statement& model, const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets) {
  ordered_json hospitals = ordered_json::array();
  for (const HospitalBudget& budget : budgets) {
    const privacy::BudgetReport& report = budget.report;
    ordered_json one{{"name", budget.name},     {"epsilon", report.spent.epsilon},
                     {"delta", report.delta},   {"delta_total", report.delta_total},
                     {"budget", report.budget}, {"unit", to_string(report.unit)}};
    const OwnCharges own = own_charges(record, budget);
    one["has_trained"] = own.has_trained;
    one["has_scored"] = own.has_scored;
    one["cohort"] = report.cohort;
    one["other_cohorts"] = report.other_cohorts;
    one["budget_delta"] = report.delta;
    if (budget.last.has_value()) {
      const privacy::LedgerEntry& last = *budget.last;
      ordered_json mechanisms = ordered_json::array();
      for (const auto& [kind, steps] : steps_by_kind(report)) {
        mechanisms.push_back({{"q", kind.sampling_rate},
                              {"sigma", kind.noise_multiplier},
                              {"steps", steps},
                              {"relation", kind.replaces ? "replace_one" : "add_remove"}});
      }
      const std::vector<Notice> remarks = statement_remarks(record, budget);
      one.update({{"relation", to_string(report.counts.relation())},
                  {"mechanism", to_string(last.mechanism)},
                  {"clipping", to_string(last.clipping)},
                  {"clip", last.clip},
                  {"noise", to_string(last.noise)},
                  {"noise_source", weakest_source(report.variants.noise_sources)},
                  {"sampler", weakest_source(report.variants.samplers)},
                  {"seeded_steps", report.counts.seeded},
                  {"steps", std::move(mechanisms)},
                  {"evaluation", app::to_json(report.evaluation)},
                  {"epsilon_rdp", report.spent.rdp.epsilon},
                  {"rdp_order", report.spent.rdp.order},
                  {"epsilon_pld", or_null(report.spent.pld)},
                  {"epsilon_without_amplification", without_amplification(report)},
                  {"last_charge", date_of(last.unix_time_s)},
                  {"ledger_head", to_hex(budget.head)},
                  {"reservations", federation::clauses_json(account_reservations(record, budget))},
                  {"remarks", texts_of(remarks)},
                  {"notices", notices_json(remarks)}});
    }
    federation::write_collusion(one, report.collusion);
    if (report.collusion) one["shared_runs"] = shared_runs_json(report);
    hospitals.push_back(std::move(one));
  }
  std::vector<std::string> scope = clause_texts(privacy::covered());
  for (const auto& one : privacy::not_covered()) scope.push_back("not covered: " + one.text);
  return {{"run", record.run},
          {"progress", progress_sentence(model.progress)},
          {"model", federation::statement_json(model)},
          {"software", version_line()},
          {"hospitals", std::move(hospitals)},
          {"covered", scope},
          {"assumed", clause_texts(stated_assumptions(model, budgets))}};
}

}  // namespace hippocrypt::cli
