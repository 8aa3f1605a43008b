#include "app/records/result/result_page.hpp"

#include <fmt/format.h>

#include "app/records/page/html_page.hpp"
#include "app/records/page/svg_text.hpp"
#include "app/records/plot/svg_chart.hpp"
#include "app/records/result/count_views.hpp"
#include "privacy/statement/lay_summary.hpp"
#include "privacy/statement/public_curve.hpp"

namespace hippocrypt::app {
namespace {

/// Returns nothing if this run has trained no round with noise, as one that only evaluates.
std::vector<privacy::RoundEpsilon> curve_of_result(const SharedResult& result) {
  const std::vector<privacy::StatedRun>& runs = result.history.runs;
  if (runs.empty() || runs.back().run != result.run || result.history.lacks_noise()) return {};
  return public_curve(runs.back(), result.rounds, result.steps_per_round);
}

std::string public_chart(const std::vector<privacy::RoundEpsilon>& curve,
                         const privacy::Statement& statement) {
  ChartSeries training{"training", {{0, 0}}};
  for (const auto& [round, epsilon] : curve)
    training.points.push_back({static_cast<double>(round), epsilon});
  LineChart chart{"Epsilon by round", "round", "epsilon", {std::move(training)}};
  chart.from_zero = true;
  chart.is_wide = true;
  chart.level_name = "the model's epsilon";
  if (statement.epsilon) chart.levels.push_back({*statement.epsilon, ""});
  return line_chart(chart);
}

std::string epsilon_section(const SharedResult& result) {
  const std::string claim = html_paragraph(headline(result.statement));
  const std::vector<privacy::RoundEpsilon> curve = curve_of_result(result);
  if (curve.empty()) {
    const char* reason = result.rounds == 0 ? "this run has held no round of training"
                                            : "this run's settings give no epsilon for its rounds";
    return html_section(
        "Epsilon", claim + html_paragraph(fmt::format("There is no chart, because {}.", reason)));
  }
  return html_section("Epsilon by round",
                      public_chart(curve, result.statement) + claim +
                          html_paragraph(curve_explanation(curve.back(), result.statement)));
}

std::string result_appendix(const SharedResult& result) {
  const std::string details = result.evaluation ? passages_html(detail_sections(result), 3) : "";
  return "<div class=\"appendix\">\n<h2>Appendix</h2>\n" + details +
         passages_html(privacy_sections(result), 3) + "</div>\n";
}

std::string result_body(const SharedResult& result) {
  if (result.statement.progress == privacy::RunProgress::untrained) return {};
  std::string body;
  if (result.evaluation && result.evaluation->settings.counts_patients())
    body += count_chart(*result.evaluation);
  body += epsilon_section(result) + passages_html(lay_summary(result.statement));
  if (result.evaluation) body += passages_html({model_section(result)});
  return body + result_appendix(result);
}

}  // namespace

std::string result_page(const SharedResult& result, const std::string& software) {
  const bool is_confidential = release_of(result.statement) == privacy::Release::no;
  const std::string title =
      (is_confidential ? "Confidential result of " : "Result of ") + result.run;
  const std::string header =
      fmt::format("<header>\n<h1>{}</h1>\n<p class=\"notice\"><strong>{}</strong></p>\n</header>\n",
                  markup_text(title), markup_text(result_sentences(result)));
  std::string footer = is_confidential ? "This page is as confidential as the notes."
                                       : "This page holds only settings and figures with noise.";
  footer += " It loads nothing from anywhere.";
  if (!software.empty()) footer += " It was made by " + software + '.';
  return html_page(title,
                   "<article class=\"result\">\n" + header + result_body(result) + "</article>\n",
                   footer);
}

}  // namespace hippocrypt::app
