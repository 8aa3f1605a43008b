#include "clinical/extraction/assertion_scores.hpp"

#include <tuple>

#include "base/text_table.hpp"
#include "clinical/extraction/assertion.hpp"
#include "clinical/extraction/marked_mentions.hpp"

namespace hippocrypt::task {
namespace {

std::vector<std::string> scored_assertions(AssertionSet assertions) {
  if (assertions == 0) return {std::string{present_assertion}};
  return names_of_assertions(assertions);
}

}  // namespace

void AssertionCounts::add(std::span<const notes::Mention> there,
                          std::span<const notes::Mention> found, double threshold) {
  // The key holds the bare kind, the end and the beginning.
  std::map<std::tuple<std::string_view, std::size_t, std::size_t>, AssertionSet> predicted;
  for (const notes::Mention& one : found) {
    if (!one.place || one.confidence < threshold) continue;
    predicted[{bare_kind(one.kind), one.place->end, one.place->begin}] =
        assertions_of_kind(one.kind);
  }
  marked += there.size();
  for (const notes::Mention& mention : there) {
    const std::string_view kind = bare_kind(mention.kind);
    const notes::TextPlace span = mention.span();
    auto match = predicted.find({kind, span.end, span.begin});
    if (match == predicted.end()) match = predicted.lower_bound({kind, span.begin + 1, 0});
    if (match == predicted.end() || std::get<0>(match->first) != kind ||
        std::get<2>(match->first) >= span.end) {
      continue;
    }
    ++compared;
    const auto right = scored_assertions(assertions_of_kind(mention.kind));
    for (const std::string& name : right) ++by_assertion[name].there;
    for (const std::string& name : scored_assertions(match->second)) {
      ++by_assertion[name].found;
      by_assertion[name].strict += static_cast<std::size_t>(std::ranges::count(right, name));
    }
  }
}

Report assertion_report(const ScoredModel& model) {
  std::map<std::string_view, AssertionCounts> by_patient;
  for (std::size_t i = 0; i < model.documents.size(); ++i) {
    const notes::Note& note = *model.documents[i].note;
    std::vector<notes::Mention> found = model.predictions[i].mentions;
    keep_annotated(note, found);
    by_patient[note.patient_id].add(marked_mentions(note, model.request.task), found,
                                    model.request.threshold.value_or(0));
  }
  AssertionCounts all;
  std::vector<notes::CountsByKind> patients;
  for (const auto& [patient, own] : by_patient) {
    all.marked += own.marked;
    all.compared += own.compared;
    for (const auto& [name, counts] : own.by_assertion) all.by_assertion[name] += counts;
    patients.push_back(own.by_assertion);
  }
  Report out{{{"model", model.name},
              {"marked_mentions", all.marked},
              {"compared_mentions", all.compared},
              {"assertions", nlohmann::ordered_json::object()}}};
  TextTable table{{{"assertion"},
                   {"marked", Align::right},
                   {"found", Align::right},
                   {"precision", Align::right},
                   {"recall", Align::right},
                   {"F1 (95 %)"}}};
  for (const auto& [name, counts] : all.by_assertion) {
    const auto [precision, recall, f1] = notes::score_of(counts, notes::Match::strict);
    const auto [low, high] = notes::f1_interval(patients, name, notes::Match::strict);
    out.json["assertions"][name] = {{"marked", counts.there},
                                    {"found", counts.found},
                                    {"precision", precision},
                                    {"recall", recall},
                                    {"f1", f1},
                                    {"f1_low", low},
                                    {"f1_high", high}};
    table.add_row({name, std::to_string(counts.there), std::to_string(counts.found),
                   fmt::format("{:.1f}", 100 * precision), fmt::format("{:.1f}", 100 * recall),
                   fmt::format("{:.1f} ({:.1f} to {:.1f})", 100 * f1, 100 * low, 100 * high)});
  }
  out.text = fmt::format("Assertions of {} of the {} marked mentions ({}):\n{}\n", all.compared,
                         all.marked, without_controls(model.name), table.str());
  return out;
}

}  // namespace hippocrypt::task
