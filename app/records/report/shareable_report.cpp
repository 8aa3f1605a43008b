#include "app/records/report/shareable_report.hpp"

#include <fmt/format.h>

#include "app/records/page/html_page.hpp"
#include "app/records/page/svg_text.hpp"
#include "app/records/result/passage_formats.hpp"

namespace hippocrypt::app {
namespace {

Passage stated_runs_passage(const privacy::ModelHistory& history) {
  Passage passage{"Runs"};
  for (const privacy::StatedRun& run : history.runs) {
    std::vector<std::string> names;
    for (const auto& hospital : run.hospitals) names.push_back(hospital.name);
    passage.items.push_back(
        fmt::format("{} trained at {}, with sampling rate {:g} and noise multiplier {:g}.", run.run,
                    fmt::join(names, ", "), run.sampling_rate, run.noise_multiplier));
  }
  return passage;
}

}  // namespace

std::string shareable_report(const std::string& run, const privacy::ModelHistory& history,
                             const std::string& software) {
  const privacy::Statement statement = state_model(history);
  const std::string title =
      (history.lacks_noise() ? "Confidential report of run " : "Shareable report of run ") + run;
  std::string body = "<header>\n<h1>" + markup_text(title) + "</h1>\n" +
                     html_paragraph(sharing_sentence(statement)) + "</header>\n" +
                     passages_html({model_passage(statement, history)});
  if (!history.runs.empty()) body += passages_html({stated_runs_passage(history)});
  if (!history.lacks_noise())
    body += passages_html(privacy::scope_passages(true, history.has_shared_noise()));
  return html_page(title, body, software + ". This page loads nothing from anywhere.");
}

}  // namespace hippocrypt::app
