#include "app/inference/extraction/fact_outcome.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "app/common/text_table.hpp"
#include "app/report/report_data.hpp"

namespace hippocrypt::app {
namespace {

using Json = nlohmann::ordered_json;
using notes::Match;

constexpr std::array matches{std::pair{Match::strict, "strict"},
                             std::pair{Match::lenient, "lenient"}};

Json counts_json(const notes::FactCounts& counts, const FactOutcome& outcome,
                 const std::string& kind) {
  Json json{{"facts", counts.there}, {"found", counts.found}};
  for (const auto& [match, name] : matches) {
    const notes::FactScore score = notes::score_of(counts, match);
    const notes::ScoreInterval interval = notes::f1_interval(outcome.patients, kind, match);
    json[name] = {{"precision", score.precision},
                  {"recall", score.recall},
                  {"f1", score.f1},
                  {"f1_low", interval.low},
                  {"f1_high", interval.high}};
  }
  return json;
}

std::string percent(double share) { return fmt::format("{:.1f}", 100 * share); }

std::string f1_text(const FactOutcome& outcome, const notes::FactCounts& counts,
                    const std::string& kind, Match match) {
  const notes::ScoreInterval interval = notes::f1_interval(outcome.patients, kind, match);
  return fmt::format("{} ({} to {})", percent(notes::score_of(counts, match).f1),
                     percent(interval.low), percent(interval.high));
}

std::string kinds_table(const FactOutcome& outcome) {
  TextTable table{{{outcome.name},
                   {"facts", Align::right},
                   {"found", Align::right},
                   {"precision", Align::right},
                   {"recall", Align::right},
                   {"strict F1 (95 %)"},
                   {"lenient F1 (95 %)"}}};
  const auto row = [&](const std::string& name, const notes::FactCounts& counts,
                       const std::string& kind) {
    const notes::FactScore score = notes::score_of(counts, Match::strict);
    table.add_row({name, std::to_string(counts.there), std::to_string(counts.found),
                   percent(score.precision), percent(score.recall),
                   f1_text(outcome, counts, kind, Match::strict),
                   f1_text(outcome, counts, kind, Match::lenient)});
  };
  const notes::CountsByKind counts = outcome.counts();
  for (const auto& [kind, count] : counts) row(kind, count, kind);
  row("all", notes::sum_of(counts), "");
  return table.str();
}

std::string summary_table(const std::vector<FactOutcome>& outcomes) {
  TextTable table{
      {{"adapter"}, {"strict F1 (95 %)"}, {"lenient F1 (95 %)"}, {"change of strict F1 (95 %)"}}};
  for (const FactOutcome& outcome : outcomes) {
    const notes::FactCounts counts = notes::sum_of(outcome.counts());
    std::string change;
    if (&outcome != &outcomes.front()) {
      const auto interval =
          notes::f1_change_interval(outcomes.front().patients, outcome.patients, Match::strict);
      change = fmt::format("{:+.1f} to {:+.1f}", 100 * interval.low, 100 * interval.high);
    }
    table.add_row({outcome.name, f1_text(outcome, counts, "", Match::strict),
                   f1_text(outcome, counts, "", Match::lenient), change});
  }
  return table.str();
}

}  // namespace

notes::CountsByKind FactOutcome::counts() const {
  notes::CountsByKind sum;
  for (const notes::CountsByKind& patient : patients) {
    for (const auto& [kind, count] : patient) sum[kind] += count;
  }
  return sum;
}

Json outcomes_json(const std::vector<FactOutcome>& outcomes, std::size_t notes) {
  Json models = Json::array();
  for (const FactOutcome& outcome : outcomes) {
    const notes::CountsByKind counts = outcome.counts();
    Json model{{"model", outcome.name},
               {"unanswered", outcome.unanswered},
               {"all", counts_json(notes::sum_of(counts), outcome, "")},
               {"kinds", Json::object()}};
    for (const auto& [kind, count] : counts)
      model["kinds"][kind] = counts_json(count, outcome, kind);
    for (const auto& [match, name] : matches) {
      if (&outcome == &outcomes.front()) continue;
      const auto change =
          notes::f1_change_interval(outcomes.front().patients, outcome.patients, match);
      model["change"][name] = {{"low", change.low}, {"high", change.high}};
    }
    models.push_back(std::move(model));
  }
  return {{"version", fact_results_version},
          {"notes", notes},
          {"patients", outcomes.front().patients.size()},
          {"models", std::move(models)}};
}

std::string outcomes_text(const std::vector<FactOutcome>& outcomes, std::size_t notes) {
  std::string text;
  for (std::size_t i = 0; i < std::min<std::size_t>(outcomes.size(), 2); ++i) {
    text += kinds_table(outcomes[i]) + '\n';
  }
  if (outcomes.size() > 1) text += summary_table(outcomes) + '\n';
  text += fmt::format("{} notes of {} held-out patients; F1 in percent\n", notes,
                      outcomes.front().patients.size());
  if (outcomes.front().unanswered > 0) {
    text += fmt::format("{} of the notes have prompts that are too long for the model\n",
                        outcomes.front().unanswered);
  }
  return text;
}

}  // namespace hippocrypt::app
