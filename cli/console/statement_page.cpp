#include "cli/console/statement_page.hpp"

#include <fmt/format.h>
#include <cmath>
#include "app/common/privacy_claim.hpp"
#include "app/common/quantities.hpp"
#include "app/report/html_parts.hpp"
#include "app/report/svg_text.hpp"
#include "cli/support/app_names.hpp"

namespace hippocrypt::cli {
namespace {

/// JSON holds an infinite figure as null.
double figure_in(const Json& account, const char* key) {
  const Json value = field_in(account, key);
  return value.is_number() ? value.get<double>() : HUGE_VAL;
}

std::string statement_list(const std::vector<std::string>& items) {
  std::string list = "<ul>\n";
  for (const std::string& item : items) list += "<li>" + markup_text(item) + "</li>\n";
  return list + "</ul>\n";
}

/// Returns a notice for each fact that voids or narrows the guarantee.
std::string reservations(const Json& account) {
  std::string notices;
  const auto add = [&notices](const char* text) {
    notices += fmt::format("<p class=\"notice bad\">{}</p>\n", text);
  };
  if (std::isinf(figure_in(account, "epsilon"))) {
    add("There is no privacy guarantee, because some training used no noise. Treat the model like "
        "the notes themselves.");
    return notices;
  }
  if (text_in(account, "sampler") != "system_random" ||
      text_in(account, "noise_source") != "system_random") {
    add("The random choices can be repeated, as in a simulation. The guarantee does not hold "
        "against anyone who knows the settings.");
  }
  if (text_in(account, "unit") == "note") {
    add("The guarantee is for a single note. It does not protect a patient who has several.");
  }
  for (const Json& remark : field_in(account, "notices")) {
    if (text_in(remark, "code") == "stopped_early") {
      add("The run stopped early. If its scores decided that, the guarantee is the larger epsilon "
          "on the page of its result.");
    }
    if (text_in(remark, "code") != "own_ledger") continue;
    add("This practice run kept a record of its own. Other training on the same patients is not "
        "counted.");
  }
  return notices;
}

/// Rounds every figure towards the weaker claim.
std::string guarantee_in_words(const Json& account) {
  const double epsilon = figure_in(account, "epsilon"), factor = std::exp(epsilon);
  return html_paragraph(fmt::format(
             "The influence of each {} on the model was limited, and random noise was added before "
             "any update left the hospital. This method is called differential privacy. It "
             "measures the loss of privacy by a number, epsilon; lower is more private.",
             text_in(account, "unit"))) +
         fmt::format(
             "<p><strong>All training on record has used epsilon {:.2f}. The hospital's budget is "
             "{}.</strong> Deleting a model gives none of it back.</p>\n",
             std::ceil(100 * epsilon) / 100, budget_text(figure_in(account, "budget"))) +
         html_paragraph(fmt::format(
             "Whatever someone concludes from the model, that conclusion is at most {:.7g} times "
             "as likely as it would be if any one {} had been left out. This holds even if they "
             "know all other records. It may fail with a chance of at most 1 in {:.0f}. It is a "
             "limit for the worst case, and not an estimate of the actual risk.",
             factor < 100 ? std::ceil(10 * factor) / 10 : std::ceil(factor),
             text_in(account, "unit"), std::floor(1 / figure_in(account, "delta_total"))));
}

std::string scope_in_words() {
  const std::string covered = html_paragraph(
      "The guarantee covers the trained model, the updates and scores that were sent, and "
      "whatever is computed from them alone. It does not cover:");
  const std::vector<std::string> exceptions{
      "the notes, the internal reports, and tables that the model makes from notes;",
      "how long the training took, and whether the hospital has more patients than it declared;",
      "the names of labels and kinds of fact, which are public settings;",
      "what the model had learned in training that is not on this record;",
      "what the model learns about patients in general."};
  const std::vector<std::string> conditions{
      "Each patient has one ID, and all training on that patient is charged to the same account.",
      "The settings were not chosen by trying them on these patients, or from earlier results.",
      "The training machine is protected, so that its random choices stay secret.",
      "The further conditions in the appendix are met. The appendix is a part of this statement."};
  return html_section("What is covered", covered + statement_list(exceptions)) +
         html_section("What the hospital must ensure", statement_list(conditions));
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
  return fmt::format("; {:.0f} of evaluation at epsilon {:.4f} in all, by {} composition",
                     figure_in(evaluation, "count"), figure_in(evaluation, "epsilon"),
                     text_in(evaluation, "composition"));
}

std::string statement_appendix(const Json& account) {
  const auto text = [&account](const char* key) { return text_in(account, key); };
  const auto epsilon = [&account](const char* key) {
    return figure_text(figure_in(account, key), 4, "none");
  };
  const std::string steps = steps_in_figures(account);
  const std::vector<std::vector<std::string>> rows{
      {"Privacy unit", unit_text(text("unit")) + "; neighbouring datasets: " + text("relation")},
      {"Epsilon",
       fmt::format(
           "{} (RDP accountant: {}; PLD accountant: {}; without amplification by sampling: {})",
           epsilon("epsilon"), epsilon("epsilon_rdp"), epsilon("epsilon_pld"),
           epsilon("epsilon_without_amplification"))},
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
  const std::vector<std::string> remarks = texts_in(account, "remarks");
  return html_section("Appendix: technical terms",
                      html_paragraph(claim_sentence(text("unit"))) +
                          html_table({{"term"}, {"value", "text"}}, rows) +
                          (remarks.empty() ? "" : "<h3>Remarks</h3>\n" + statement_list(remarks)) +
                          claim_lists());
}

}  // namespace

Result<std::string> statement_page(const Json& statement, const std::string& hospital) {
  for (const Json& account : field_in(statement, "hospitals")) {
    if (text_in(account, "name") != hospital || !account.contains("ledger_head")) continue;
    std::string body = "<article class=\"statement\">\n<h1>Privacy statement</h1>\n";
    body += html_paragraph(fmt::format(
        "The hospital {} has used its clinical notes to train or evaluate a language model, in the "
        "run {}. This statement counts all training on the same record up to {}.",
        hospital, text_in(statement, "run"), text_in(account, "last_charge")));
    body += reservations(account);
    if (std::isfinite(figure_in(account, "epsilon"))) {
      body += html_section("How patients are protected", guarantee_in_words(account)) +
              scope_in_words();
    }
    body +=
        "<p class=\"signature\"><span>Name and role</span><span>Place and "
        "date</span><span>Signature</span></p>\n";
    body += "<div class=\"appendix\">" + statement_appendix(account) + "</div></article>\n";
    return html_page("Privacy statement of " + hospital, body, text_in(statement, "software"));
  }
  return Error{Errc::not_found, "no ledger of this run has a charge of '" + hospital +
                                    "', so there is nothing to state"};
}

}  // namespace hippocrypt::cli
