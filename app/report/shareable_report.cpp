#include "app/report/shareable_report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/common/privacy_claim.hpp"
#include "app/report/html_parts.hpp"
#include "app/report/svg_text.hpp"
#include "federation/adapter/statement_summary.hpp"

namespace hippocrypt::app {
namespace {

std::string stated_epsilon(const std::optional<double>& epsilon) {
  return epsilon ? figure_text(*epsilon) : "none";
}

std::string verdict_paragraphs(const federation::StatementSummary& summary) {
  std::string text =
      "<p class=\"notice warn\"><strong>The guarantee is not confirmed.</strong></p>\n";
  if (summary.status == "not_private") {
    text = "<p class=\"notice bad\"><strong>The adapter is not private.</strong></p>\n";
  } else if (summary.status == "private") {
    text = fmt::format(
        "<p class=\"notice good\"><strong>Epsilon {} at delta {:.6g} for each {}.</strong></p>\n",
        stated_epsilon(summary.epsilon), summary.delta, markup_text(summary.unit));
  }
  for (const std::string& warning : summary.warnings) {
    text += html_paragraph("Warning: " + warning + '.');
  }
  return text;
}

std::string totals_table(const federation::StatementSummary& summary) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& total : summary.hospitals) {
    rows.push_back({total.hospital, stated_epsilon(total.epsilon),
                    total.epsilon ? fmt::format("{:.6g}", total.delta) : "none"});
  }
  return html_long_table(
      "hospitals", {{"hospital", "name"}, {"epsilon", "number"}, {"total delta", "number"}}, rows);
}

std::string stated_run_section(const federation::StatedRun& run) {
  std::string body =
      html_paragraph(fmt::format("The settings are sampling rate {:g} and noise multiplier {:g}.",
                                 run.sampling_rate, run.noise_multiplier));
  if (run.planned_epsilon) {
    body += html_paragraph(fmt::format(
        "For this run alone, these settings give epsilon {} at delta {:g} for adding or removing "
        "one {}.",
        figure_text(*run.planned_epsilon), run.delta, run.unit));
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& hospital : run.hospitals) {
    const bool is_known = hospital.epsilon || hospital.no_noise;
    std::string relation = hospital.relation == "replace_one" ? "replace one" : "add or remove one";
    if (hospital.relation.empty()) relation = "-";
    rows.push_back({hospital.name, is_known ? std::to_string(hospital.steps) : "-",
                    stated_epsilon(hospital.epsilon), relation});
  }
  body += html_long_table("hospitals",
                          {{"hospital", "name"},
                           {"steps", "number"},
                           {"epsilon of its ledger", "number"},
                           {"neighbouring datasets", "text"}},
                          rows);
  const auto is_cut = [](const auto& hospital) { return hospital.relation == "replace_one"; };
  if (std::any_of(run.hospitals.begin(), run.hospitals.end(), is_cut)) {
    body += html_paragraph(
        "\"Replace one\" shows that a hospital had more patients than privacy.patients, and it may "
        "have raised its noise for that. Epsilon does not cover this one fact.");
  }
  return html_section("Run " + run.run, body);
}

}  // namespace

std::string shareable_report(const federation::AdapterStatement& statement,
                             const std::string& software) {
  const auto summary = federation::summarize(statement);
  const std::string title = "Shareable report of run " + statement.runs.back().run;
  std::string body =
      "<header>\n<h1>" + markup_text(title) + "</h1>\n" +
      html_paragraph(
          "This page may leave the hospital. It holds public settings and the privacy figures "
          "that are derived from them, and no loss, count of patients or time.") +
      verdict_paragraphs(summary) + "</header>\n" +
      html_section("Total over all runs that trained this adapter", totals_table(summary));
  for (const auto& run : statement.runs) body += stated_run_section(run);
  if (summary.status != "not_private" && !summary.unit.empty()) {
    body += html_section("What epsilon means",
                         html_paragraph(claim_sentence(summary.unit)) + claim_lists());
  }
  return html_page(title, body, software + ". This page loads nothing from anywhere.");
}

}  // namespace hippocrypt::app
