// Teaches a decoder to write the facts of each window.

#include <set>
#include "clinical/extraction/fact_task.hpp"
#include "task/generation/answer_text.hpp"
#include "task/generation/tasks.hpp"

namespace hippocrypt::task {
namespace {

/// Holds the first byte and the index of spans, or of facts where the note has no spans.
using PlacedFacts = std::vector<std::pair<std::size_t, std::size_t>>;

PlacedFacts facts_in_window(const NoteFacts& known, std::string_view document,
                            notes::TextPlace window, bool is_masked) {
  const auto is_blank = [document](std::size_t begin, std::size_t end) {
    return begin >= end || is_blank_at(document, {begin, end});
  };
  PlacedFacts placed;
  const std::vector<notes::Mention>& spans = known.spans;
  for (std::size_t i = 0; i < spans.size() && spans[i].span().begin < window.end; ++i) {
    const auto [begin, end] = spans[i].span();
    if (end > window.begin && is_blank(begin, window.begin) && is_blank(window.end, end))
      placed.emplace_back(begin, i);
  }
  if (!spans.empty()) return placed;
  // A value that is no quotation can only be learned from a whole note. After masking, it may be
  // an identifier that the note no longer has.
  const bool keeps_all =
      !is_masked && is_blank(0, window.begin) && is_blank(window.end, document.size());
  for (std::size_t i = 0; i < known.facts.size(); ++i) {
    const auto place = notes::find_value(text_at(document, window), known.facts[i].value);
    if (place || keeps_all) placed.emplace_back(place ? place->begin : SIZE_MAX, i);
  }
  std::sort(placed.begin(), placed.end());
  return placed;
}

class GeneratedFacts final : public FactTask {
  Result<Sequences> sequences(const notes::Note& note,
                              const SequenceBuilder& builder) const override {
    const TaskConfig& config = builder.codec.task;
    const std::optional<NoteFacts> annotations = facts_of(note, config);
    if (!annotations) return builder.unannotated();
    const NoteFacts& known = *annotations;
    const std::string_view document = document_of(note, config);
    const std::vector<notes::Mention>& stated = known.spans.empty() ? known.facts : known.spans;
    std::set<std::size_t> taught;
    const auto write = [&](notes::TextPlace window, TokenSequence& sequence) -> Status {
      const PlacedFacts placed = facts_in_window(known, document, window, builder.codec.deidentify);
      std::vector<notes::Mention> facts;
      for (const auto& [place, index] : placed) facts.push_back(stated[index]);
      HIPPOCRYPT_TRY_VOID(builder.add_text(sequence, print_answer(facts, config.answer), true));
      builder.add_end(sequence);
      if (!builder.fits(sequence)) return {};
      for (const auto& [place, index] : placed) taught.insert(index);
      return {};
    };
    auto all = builder.windows(note, write);
    builder.report.outside_values += known.outside;
    builder.report.unplaced_facts += stated.size() - taught.size();
    return all;
  }

  Result<std::unique_ptr<Predictor>> finder(TaskModel& model,
                                            const Request& request) const override {
    return make_fact_finder(model, request);
  }

  Result<std::size_t> longest_window(const TaskModel& model,
                                     const TaskConfig& config) const override {
    HIPPOCRYPT_TRY(const TokenIds frame, model.codec(config).prompt(""));
    const std::size_t prompt = std::max(longest_fact_prompt(model), frame.size() + 1);
    return std::max<std::size_t>(prompt - frame.size(), config.window);
  }
};

}  // namespace

const Task& generated_facts() {
  static const GeneratedFacts task;
  return task;
}

}  // namespace hippocrypt::task
