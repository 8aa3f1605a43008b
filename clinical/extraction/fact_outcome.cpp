#include "clinical/extraction/fact_outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text_table.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::task {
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
  TextTable table{{{without_controls(outcome.name)},
                   {"facts", Align::right},
                   {"found", Align::right},
                   {"precision", Align::right},
                   {"recall", Align::right},
                   {"strict F1 (95 %)"},
                   {"lenient F1 (95 %)"}}};
  const auto row = [&](const std::string& name, const notes::FactCounts& counts,
                       const std::string& kind) {
    const notes::FactScore score = notes::score_of(counts, Match::strict);
    table.add_row({without_controls(name), std::to_string(counts.there),
                   std::to_string(counts.found), percent(score.precision), percent(score.recall),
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
    table.add_row({without_controls(outcome.name), f1_text(outcome, counts, "", Match::strict),
                   f1_text(outcome, counts, "", Match::lenient), change});
  }
  return table.str();
}

bool is_listed_threshold(std::size_t step) {
  constexpr std::array listed{0.0, 0.001, 0.01, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9};
  return std::ranges::binary_search(listed, fact_thresholds[step]);
}

/// Returns the lowest step with the highest strict F1.
std::size_t best_threshold_step(const FactOutcome& outcome) {
  const auto f1 = [](const notes::FactCounts& counts) {
    return notes::score_of(counts, Match::strict).f1;
  };
  const auto& steps = outcome.by_threshold;
  return static_cast<std::size_t>(std::ranges::max_element(steps, {}, f1) - steps.begin());
}

Json threshold_json(const FactOutcome& outcome, std::size_t step) {
  const notes::FactScore score = notes::score_of(outcome.by_threshold[step], Match::strict);
  return {{"threshold", fact_thresholds[step]},
          {"found", outcome.by_threshold[step].found},
          {"precision", score.precision},
          {"recall", score.recall},
          {"f1", score.f1}};
}

std::string thresholds_text(const FactOutcome& outcome) {
  if (outcome.by_threshold.front() == outcome.by_threshold.back()) return {};
  TextTable table{{{"threshold"},
                   {"found", Align::right},
                   {"precision", Align::right},
                   {"recall", Align::right},
                   {"strict F1", Align::right}}};
  const std::size_t best = best_threshold_step(outcome);
  for (std::size_t step = 0; step < outcome.by_threshold.size(); ++step) {
    if (!is_listed_threshold(step) && step != best) continue;
    const notes::FactScore score = notes::score_of(outcome.by_threshold[step], Match::strict);
    table.add_row({fmt::format("{}{}", fact_thresholds[step], step == best ? " (best)" : ""),
                   std::to_string(outcome.by_threshold[step].found), percent(score.precision),
                   percent(score.recall), percent(score.f1)});
  }
  if (best == 0) return table.str() + "No threshold raises strict F1 on these notes.\n\n";
  return table.str() +
         fmt::format(
             "`extract --threshold {}` gives the best strict F1 on these notes. A threshold "
             "flatters the notes\nthat it was chosen on, so measure it on others.\n\n",
             fact_thresholds[best]);
}

Json mentions_json(const FactOutcome& outcome) {
  Json json{{"notes", outcome.mention_notes}};
  for (std::size_t scheme = 0; scheme < notes::mention_scheme_names.size(); ++scheme) {
    notes::MentionCounts all;
    for (const auto& patient : outcome.mentions) all += patient[scheme];
    std::vector<double> draws;
    notes::for_each_draw(outcome.mentions.size(), [&](const std::vector<std::size_t>& drawn) {
      notes::MentionCounts sum;
      for (const std::size_t patient : drawn) sum += outcome.mentions[patient][scheme];
      draws.push_back(sum.score().f1);
    });
    const notes::ScoreInterval interval = notes::interval_of(std::move(draws));
    const notes::FactScore score = all.score();
    json[notes::mention_scheme_names[scheme]] = {
        {"correct", all.correct},   {"incorrect", all.incorrect},
        {"partial", all.partial},   {"missed", all.missed},
        {"spurious", all.spurious}, {"precision", score.precision},
        {"recall", score.recall},   {"f1", score.f1},
        {"f1_low", interval.low},   {"f1_high", interval.high}};
  }
  return json;
}

std::string mentions_table(const FactOutcome& outcome) {
  TextTable table{{{fmt::format("mentions in {} notes", outcome.mention_notes)},
                   {"precision", Align::right},
                   {"recall", Align::right},
                   {"F1 (95 %)"}}};
  const Json json = mentions_json(outcome);
  for (const char* scheme : notes::mention_scheme_names) {
    const auto cell = [&](const char* key) { return percent(json[scheme][key].get<double>()); };
    table.add_row({scheme, cell("precision"), cell("recall"),
                   fmt::format("{} ({} to {})", cell("f1"), cell("f1_low"), cell("f1_high"))});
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
               {"cut_short", outcome.cut_short},
               {"found_of_other_kinds", outcome.outside},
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
    if (!outcome.mentions.empty()) model["mentions"] = mentions_json(outcome);
    for (std::size_t step = 0; step < outcome.by_threshold.size(); ++step) {
      if (is_listed_threshold(step)) model["thresholds"].push_back(threshold_json(outcome, step));
    }
    model["best_threshold"] = threshold_json(outcome, best_threshold_step(outcome));
    models.push_back(std::move(model));
  }
  return {{"version", report_version},
          {"notes", notes},
          {"patients", outcomes.front().patients.size()},
          {"models", std::move(models)}};
}

std::string outcomes_text(const std::vector<FactOutcome>& outcomes, std::size_t detailed,
                          bool is_brief) {
  std::string text;
  for (std::size_t i = is_brief ? detailed : 0; i <= detailed; ++i)
    text += kinds_table(outcomes[i]) + '\n';
  if (!is_brief && !outcomes[detailed].mentions.empty())
    text += mentions_table(outcomes[detailed]) + '\n';
  if (!is_brief) text += thresholds_text(outcomes[detailed]);
  if (outcomes.size() > 1) text += summary_table(outcomes) + '\n';
  return text;
}

}  // namespace hippocrypt::task
