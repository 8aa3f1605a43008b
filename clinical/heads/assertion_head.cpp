#include "clinical/heads/assertion_head.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "clinical/heads/assertion_pooling.hpp"
#include "task/config/assertion_outputs.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::task {
namespace {

// A word's targets say whether it continues a sentence, how many words the mention has that begins
// with it, and, by bit i, whether that mention has task.assertions[i]. The higher bits of the first
// target name the assertions that the notes are not annotated for.
constexpr std::size_t continues_target = 0, length_target = 1, asserted_target = 2;
constexpr std::size_t most_asserted_words = 255;

/// Beside the larger loss of whole mentions, assertions need this weight to share the clipping
/// norm.
constexpr float weight_beside_mentions = 4;

/// Says of each word whether it shares its sentence and its window with the word before it.
std::vector<bool> continued_words(HeadLayout layout, std::string_view document,
                                  const WordWindows& cut, std::span<const Word> words) {
  std::vector<bool> continues;
  for (const std::uint8_t marks : cut.row_marks())
    continues.push_back((marks & opens_window_mark) == 0);
  HIPPOCRYPT_CHECK(continues.size() == words.size());
  if (layout.scores_mentions()) return continues;
  for (const notes::TextPlace sentence : notes::find_sentences(document)) {
    const std::size_t first = touched_words(words, sentence).begin;
    if (first == 0 || first == words.size()) continue;
    // A line that ends like "Denies:" or "no fever," also speaks of the next.
    const char last = document[words[first - 1].place.end - 1];
    if (last != ':' && last != ',') continues[first] = false;
  }
  return continues;
}

/// Only the sentence of a mention's first word decides about it.
MentionRows rows_of_mention(const std::vector<bool>& continues, std::size_t begin,
                            std::size_t length) {
  MentionRows rows{begin, begin, begin + 1, begin + 1};
  while (rows.sentence_begin > 0 && continues[rows.sentence_begin]) --rows.sentence_begin;
  while (rows.sentence_end < continues.size() && continues[rows.sentence_end]) ++rows.sentence_end;
  rows.end = std::clamp(begin + std::min(length, most_asserted_words), rows.end, rows.sentence_end);
  return rows;
}

PooledLogit assertion_logit(HeadLayout layout, std::size_t assertion, MentionRows rows,
                            std::span<const std::uint8_t> marks, ConstMatrixView logits) {
  // A negation ends at a contrast, while "her mother" still holds behind it.
  for (std::size_t row = rows.sentence_begin; assertion == layout.negation && row < rows.begin;
       ++row) {
    if ((marks[row] & contrast_mark) != 0) rows.sentence_begin = row + 1;
  }
  for (std::size_t row = rows.end; assertion == layout.negation && row < rows.sentence_end; ++row) {
    if ((marks[row] & contrast_mark) != 0) rows.sentence_end = row;
  }
  const std::size_t zones = assertion_zones.size();
  const auto outputs = logits.columns(layout.first_assertion_output() + assertion * zones, zones);
  return layout.scores_mentions() ? pool_by_scope(outputs, rows) : pool_by_distance(outputs, rows);
}

/// Returns whether a check box or a sign denies the mention, if one decides about it.
std::optional<bool> denial_by_sign(const WordWindows& cut, notes::TextPlace mention) {
  const auto sign = std::ranges::partition_point(
      cut.signs, [&](const notes::SignedPlace& one) { return one.place.end < mention.end; });
  if (sign == cut.signs.end() || sign->place.begin >= mention.end) return {};
  return sign->is_denied;
}

AssertionSet listed_assertion(const TaskConfig& task, std::size_t index) {
  return assertion_set(std::span{task.assertions}.subspan(index, 1));
}

void join_equal_mentions(std::vector<notes::Mention>& facts) {
  std::map<std::tuple<std::size_t, std::size_t, std::string>, std::size_t> positions;
  for (notes::Mention& one : std::exchange(facts, {})) {
    std::size_t at = facts.size();
    if (one.place)
      at = positions.try_emplace({one.place->begin, one.place->end, one.kind}, at).first->second;
    if (at == facts.size()) {
      facts.push_back(std::move(one));
    } else {
      facts[at].confidence = std::max(facts[at].confidence, one.confidence);
    }
  }
}

}  // namespace

void set_assertion_targets(const TaskConfig& task, AnnotatedValues annotated,
                           std::string_view document, const WordWindows& cut,
                           std::span<const notes::Mention> mentions,
                           std::span<std::uint8_t> targets) {
  if (task.assertions.empty()) return;
  const HeadLayout layout = head_layout(task);
  const auto of_word = [&](std::size_t w) {
    return targets.subspan(w * layout.targets() + layout.values);
  };
  const std::vector<Word> words = cut.visible_words();
  const std::vector<bool> continues = continued_words(layout, document, cut, words);
  unsigned unannotated = 0;
  for (std::size_t i = 0; i < layout.assertions; ++i)
    unannotated |= is_annotated(annotated, task, task.assertions[i]) ? 0 : 2U << i;
  for (std::size_t w = 0; w < words.size(); ++w)
    of_word(w)[continues_target] = static_cast<std::uint8_t>(unannotated | (continues[w] ? 1 : 0));
  for (const notes::Mention& mention : mentions) {
    const auto [begin, end] = touched_words(words, mention.span());
    if (begin == end || of_word(begin)[length_target] != 0) continue;
    unsigned asserted = 0;
    for (std::size_t i = 0; i < layout.assertions; ++i) {
      if ((assertions_of_kind(mention.kind) & listed_assertion(task, i)) != 0) asserted |= 1U << i;
    }
    of_word(begin)[length_target] =
        static_cast<std::uint8_t>(std::min(end - begin, most_asserted_words));
    of_word(begin)[asserted_target] = static_cast<std::uint8_t>(asserted);
  }
}

double assertion_loss(HeadLayout layout, std::span<const std::uint8_t> targets, MatrixView logits) {
  if (layout.assertions == 0) return 0;
  const std::size_t width = layout.targets(), first = layout.first_assertion_output();
  const auto target = [&](std::size_t row, std::size_t which) -> std::size_t {
    return targets[row * width + layout.values + which];
  };
  std::vector<bool> continues(logits.rows());
  std::vector<std::uint8_t> marks(logits.rows());
  for (std::size_t row = 0; row < logits.rows(); ++row) {
    continues[row] = (target(row, continues_target) & 1U) != 0;
    if (layout.scores_mentions()) marks[row] = targets[(row + 1) * width - 1];
  }
  Matrix gradient{logits.rows(), layout.assertions * assertion_zones.size()};
  const float weight = layout.scores_mentions() ? weight_beside_mentions : 1;
  double loss = 0;
  for (std::size_t row = 0; row < logits.rows(); ++row) {
    if (target(row, length_target) == 0) continue;
    const MentionRows rows = rows_of_mention(continues, row, target(row, length_target));
    for (std::size_t i = 0; i < layout.assertions; ++i) {
      if ((target(row, continues_target) & 2U << i) != 0) continue;
      const float sign = (target(row, asserted_target) >> i & 1U) != 0 ? -1 : 1;
      const PooledLogit pooled = assertion_logit(layout, i, rows, marks, logits);
      // The bound keeps subnormal numbers, which are slow, out of the gradients.
      const float wrong = std::max(sign * pooled.logit, -30.0F);
      loss += static_cast<double>(std::max(wrong, 0.0F) + std::log1p(std::exp(-std::abs(wrong))));
      const float slope = weight * sign / (1 + std::exp(-wrong));
      for (const OutputSlope& word : pooled.slopes)
        gradient(word.row, i * assertion_zones.size() + word.zone) += slope * word.slope;
    }
  }
  for (std::size_t row = 0; row < logits.rows(); ++row)
    std::ranges::copy(gradient.row(row), logits.row(row).subspan(first).begin());
  return static_cast<double>(weight) * loss;
}

void decide_assertions(const TaskConfig& task, std::string_view document, const WordWindows& cut,
                       ConstMatrixView logits, std::vector<notes::Mention>& facts) {
  if (task.assertions.empty()) return;
  const HeadLayout layout = head_layout(task);
  const std::vector<Word> words = cut.visible_words();
  const std::vector<bool> continues = continued_words(layout, document, cut, words);
  const std::vector<std::uint8_t> marks = cut.row_marks();
  for (notes::Mention& one : facts) {
    if (!one.place) continue;
    const auto [begin, end] = touched_words(words, *one.place);
    // A mention that this tokenizer drops is judged by the word beside it.
    const MentionRows rows =
        rows_of_mention(continues, std::min(begin, words.size() - 1), end - begin);
    AssertionSet decided = assertions_of_kind(one.kind) & ~assertion_set(task.assertions);
    double confidence = 1;
    for (std::size_t i = 0; i < layout.assertions; ++i) {
      if (const auto denied =
              i == layout.negation ? denial_by_sign(cut, *one.place) : std::nullopt) {
        if (*denied) decided |= listed_assertion(task, i);
        continue;
      }
      const float logit = assertion_logit(layout, i, rows, marks, logits).logit;
      if (logit > 0) decided |= listed_assertion(task, i);
      confidence /= 1 + std::exp(-std::abs(static_cast<double>(logit)));
    }
    one.assertion_confidence = confidence;
    one.kind = asserted_kind(one.kind, decided);
  }
  join_equal_mentions(facts);
}

}  // namespace hippocrypt::task
