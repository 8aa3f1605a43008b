#include "cli/console/statement_page.hpp"

#include <fmt/format.h>
#include <cmath>
#include <set>
#include "app/common/quantities.hpp"
#include "app/records/page/svg_text.hpp"
#include "app/records/report/html_parts.hpp"
#include "app/records/result/passage_formats.hpp"
#include "cli/support/app_names.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/accounting/cohort_limit.hpp"
#include "privacy/statement/lay_summary.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::cli {
namespace {

/// JSON holds an infinite figure as null.
double figure_in(const Json& account, const char* key) {
  const Json value = field_in(account, key);
  return value.is_number() ? value.get<double>() : HUGE_VAL;
}

privacy::PrivacyLoss loss_in(const Json& figures) {
  const double epsilon = figure_in(figures, "epsilon");
  if (std::isinf(epsilon)) return {};
  return {epsilon, figure_in(figures, "delta"), federation::read_collusion(figures)};
}

/// Returns a notice for each kind of reservation of the account or the model.
std::string reservation_notices(const Json& account, const Json& model) {
  std::set<std::string> shown;
  std::string notices;
  for (const Json* source : {&account, &model}) {
    for (const Json& one : field_in(*source, "reservations")) {
      const privacy::Clause clause{text_in(one, "code"), text_in(one, "text")};
      if (!shown.insert(clause.code).second) continue;
      notices += fmt::format("<p class=\"notice bad\">{}</p>\n", markup_text(clause.sentence()));
    }
  }
  return notices;
}

privacy::StatedAccount stated_account(const Json& account) {
  privacy::StatedAccount stated{loss_in(account), budget_text(figure_in(account, "budget")),
                                text_in(account, "cohort"), texts_in(account, "other_cohorts")};
  if (stated.cohort == privacy::first_cohort && stated.other_cohorts.empty()) stated.cohort.clear();
  return stated;
}

std::string steps_in_figures(const Json& account) {
  constexpr std::size_t most_listed = 6;
  const Json& kinds = account.at("steps");
  std::string text;
  for (std::size_t i = 0; i < std::min(kinds.size(), most_listed); ++i) {
    text += fmt::format("{}{:.0f} at q {:g}, sigma {:g}", i == 0 ? "" : "; ",
                        figure_in(kinds[i], "steps"), figure_in(kinds[i], "q"),
                        figure_in(kinds[i], "sigma"));
  }
  return kinds.size() > most_listed ? text + "; hippocrypt budget RUN --statement lists the rest"
                                    : text;
}

std::string evaluations_in_figures(const Json& evaluation) {
  if (evaluation.is_null()) return "";
  return fmt::format(
      "; {:.0f} of evaluation with {} in all, by {} composition", figure_in(evaluation, "count"),
      privacy::spent_text({figure_in(evaluation, "epsilon")}), text_in(evaluation, "composition"));
}

std::string statement_appendix(const Json& account, const Json& model) {
  const auto text = [&account](const char* key) { return text_in(account, key); };
  const auto epsilon = [&account](const char* key) {
    return field_in(account, key).is_number() ? epsilon_text(figure_in(account, key)) : "none";
  };
  const std::string steps = steps_in_figures(account);
  std::vector<std::vector<std::string>> rows{
      {"Privacy unit",
       privacy::unit_text(text("unit")) + "; neighbouring datasets: " + text("relation")},
      {"Cohort and its limit",
       text("cohort") + "; " +
           privacy::limit_text(figure_in(account, "budget"), figure_in(account, "budget_delta"))},
      {"Epsilon spent on the ledger",
       fmt::format(
           "{} (RDP accountant: {}; PLD accountant: {}; without amplification by sampling: {})",
           epsilon("epsilon"), epsilon("epsilon_rdp"), epsilon("epsilon_pld"),
           epsilon("epsilon_without_amplification")) +
           privacy::collusion_condition(loss_in(account).collusion)},
      {"Delta", fmt::format("{:g}, or {:g} with the chance that a batch exceeds a step",
                            figure_in(account, "delta"), figure_in(account, "delta_total"))},
      {"Mechanism",
       fmt::format("{} with {} clipping at {:g} and {} noise, in the last step", text("mechanism"),
                   text("clipping"), figure_in(account, "clip"), text("noise"))},
      {"Randomness",
       "Poisson sampling from " + text("sampler") + ", noise from " + text("noise_source")},
      {"Steps", (steps.empty() ? "none of training" : steps) +
                    evaluations_in_figures(field_in(account, "evaluation"))},
      {"Ledger hash", text("ledger_head")}};
  for (const Json& run : field_in(account, "shared_runs")) {
    rows.push_back({"Hash of the keys in run " + text_in(run, "run"), text_in(run, "roster")});
  }
  const std::vector<std::string> remarks = texts_in(account, "remarks");
  const std::vector<privacy::Passage> remark_passages{{.heading = "Remarks", .items = remarks}};
  return html_section("Appendix: technical terms",
                      html_paragraph(text_in(model, "headline")) +
                          html_paragraph(privacy::claim_sentence(text("unit"))) +
                          html_table({{"term"}, {"value", "text"}}, rows) +
                          (remarks.empty() ? "" : passages_html(remark_passages, 3)) +
                          passages_html({privacy::technical_assumptions()}, 3));
}

constexpr const char* signature_line =
    "<p class=\"signature\"><span>Name and role</span><span>Place and "
    "date</span><span>Signature</span></p>\n";

/// Returns the model's own answer, which the account never changes.
privacy::Passage release_in(const Json& model) {
  return {privacy::release_question, {text_in(model, "may_leave_text")}};
}

/// Shows no figure of the account, since none of it is this run's.
std::string uncharged_statement(const Json& model) {
  std::string body = passages_html({release_in(model)});
  if (loss_in(model).epsilon) body += html_paragraph(text_in(model, "headline"));
  return body + reservation_notices(Json::object(), model) + signature_line;
}

std::string charged_statement(const Json& account, const Json& model) {
  const privacy::StatedAccount stated = stated_account(account);
  std::string body = html_paragraph(
      fmt::format("This statement counts all training on {} up to {}.",
                  stated.cohort.empty() ? "the same record" : "its cohort " + stated.cohort,
                  text_in(account, "last_charge")));
  const bool is_private =
      text_in(model, "status") != to_string(privacy::StatementStatus::not_private);
  body += passages_html({release_in(model),
                         lay_passage(loss_in(model), stated, text_in(account, "unit")),
                         privacy::checks_passage(is_private)});
  if (!loss_in(model).epsilon) body += html_paragraph(text_in(model, "headline"));
  body += reservation_notices(account, model);
  if (loss_in(model).epsilon || loss_in(account).epsilon)
    body += passages_html(
        privacy::scope_passages(false, loss_in(model).collusion || loss_in(account).collusion));
  body += html_paragraph("The appendix and its further assumptions are a part of this statement.");
  return body + signature_line + "<div class=\"appendix\">" + statement_appendix(account, model) +
         "</div>";
}

}  // namespace

Result<std::string> statement_page(const Json& statement, const std::string& hospital) {
  for (const Json& account : field_in(statement, "hospitals")) {
    if (text_in(account, "name") != hospital) continue;
    const bool has_trained = is_set(account, "has_trained");
    const bool has_scored = is_set(account, "has_scored");
    const Json model = field_in(statement, "model");
    std::string body = "<article class=\"statement\">\n<h1>Privacy statement of the run " +
                       markup_text(text_in(statement, "run")) + "</h1>\n";
    body += html_paragraph(privacy::charge_sentence(hospital, has_trained, has_scored) + ' ' +
                           text_in(statement, "progress"));
    body +=
        has_trained || has_scored ? charged_statement(account, model) : uncharged_statement(model);
    return html_page("Privacy statement of " + hospital, body + "</article>\n",
                     text_in(statement, "software"));
  }
  return Error{Errc::not_found, "this run has no ledger of '" + hospital +
                                    "' on this machine, so there is nothing to state"};
}

}  // namespace hippocrypt::cli
