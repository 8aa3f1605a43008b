#include "clinical/heads/head_mentions.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>

#include "base/text.hpp"
#include "clinical/heads/mention_loss.hpp"
#include "clinical/heads/tags.hpp"
#include "task/config/assertions.hpp"

namespace hippocrypt::task {
namespace {

// A linear head tells B from I poorly, and would break mentions up without these terms, which are
// added to log-probabilities. They and the temperature were chosen on development splits.
constexpr float mention_cost = 2, adjacent_mention_cost = 4, marked_word_gain = 0.7F;
constexpr float confidence_temperature = 1.5F;

TagProbabilities decoding_weights(std::span<const float> logits, std::size_t kind) {
  TagProbabilities scores = logits_of_kind(logits, kind);
  scores[begin_tag] += marked_word_gain - mention_cost;
  scores[inside_tag] += marked_word_gain;
  for (float& score : scores) score /= confidence_temperature;
  return tag_probabilities(scores, 0);
}

/// Takes a head that tags each word by itself.
std::vector<TaggedRun> runs_of_tags(ConstMatrixView logits, std::size_t kind) {
  std::vector<TagProbabilities> tags(logits.rows());
  for (std::size_t w = 0; w < tags.size(); ++w) tags[w] = decoding_weights(logits.row(w), kind);
  return likeliest_mentions(
      tags, static_cast<double>(std::exp(-adjacent_mention_cost / confidence_temperature)));
}

/// A head for whole mentions reports none of a lower probability.
constexpr double least_mention_probability = 0.05;

/// The percent sign is a unit, although Unicode counts it as punctuation.
bool is_only_punctuation(std::string_view text) {
  while (!text.empty()) {
    utf8proc_int32_t code = 0;
    const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                       std::ssize(text), &code);
    if (size <= 0 || code == '%' || (code != ' ' && *utf8proc_category_string(code) != 'P'))
      return false;
    text.remove_prefix(static_cast<std::size_t>(size));
  }
  return true;
}

// Under noise, a head's false alarms are single ordinary words. Its misses lie inside mentions,
// follow a label, or look like names. These terms are added to the log-odds of a word, and were
// chosen on a development split of identifiers.
constexpr double same_mention_gain = 3, lone_inside_cost = 1, neighbour_gain = 1;
constexpr double colon_gain = 1, shape_gain = 1, word_cost = 1.1;

/// Returns whether a word is a long number, or has a Western, Greek or Cyrillic capital first.
bool has_identifier_shape(std::string_view word) {
  const auto is_within = [word](std::string_view from, std::string_view to) {
    return from <= word && word < to;
  };
  return is_within("A", "[") || is_within("\u00c0", "\u00df") || is_within("\u0386", "\u03ac") ||
         is_within("\u0400", "\u0430") || (word.size() >= 4 && std::ranges::all_of(word, is_digit));
}

/// Returns the term for what is written at and around a word that does not begin its line.
double written_gain(std::string_view document, std::span<const Word> words, std::size_t w) {
  const auto text = [&](std::size_t at) { return text_at(document, words[at].place); };
  const bool is_label = w + 1 < words.size() && text(w + 1) == ":";
  return (text(w - 1) == ":" ? colon_gain : 0) +
         (!is_label && has_identifier_shape(text(w)) ? shape_gain : 0);
}

/// Holds a word's tags for each kind that is asked for; none where there is no word.
using KindTags = std::vector<std::array<double, 3>>;

KindTags kind_tags(std::span<const float> logits, std::span<const std::size_t> kinds) {
  KindTags tags(kinds.size());
  for (std::size_t k = 0; k < kinds.size(); ++k)
    std::ranges::copy(tag_probabilities(logits, kinds[k]), tags[k].begin());
  return tags;
}

double probability_of_any(const KindTags& word) {
  double none = 1;
  for (const auto& tags : word) none *= tags[outside_tag];
  return 1 - none;
}

/// Returns a word's odds for each kind, given its neighbours in the line.
std::vector<double> odds_between(const KindTags& left, const KindTags& word,
                                 const KindTags& right) {
  const double shared = neighbour_gain * (probability_of_any(left) + probability_of_any(right));
  std::vector<double> odds(word.size());
  for (std::size_t k = 0; k < word.size(); ++k) {
    const auto [outside, begin, inside] = word[k];
    const double opened =
        left.empty() ? 0 : same_mention_gain * (1 - left[k][outside_tag]) - lone_inside_cost;
    const double continued = right.empty() ? 0 : same_mention_gain * right[k][inside_tag];
    odds[k] = (begin + inside * std::exp(opened)) / outside * std::exp(shared + continued);
  }
  return odds;
}

double odds_of(double probability) { return probability / std::max(1 - probability, 1e-12); }

/// The names and numbers of an address stand together, also across commas and full stops, and
/// words such as "de" join them. Raises the odds of such words beside likely ones of their line.
void spread_to_neighbours(std::string_view document, std::vector<notes::Mention>& words) {
  constexpr double name_gain = 0.4, particle_gain = 2;
  std::vector<std::pair<notes::Mention*, double>> own;
  for (notes::Mention& word : words) {
    if (!is_only_punctuation(word.value)) own.emplace_back(&word, word.confidence);
  }
  const auto follows_in_line = [&](std::size_t w) {
    if (w == 0 || w == own.size()) return false;
    const auto since =
        text_at(document, {own[w - 1].first->span().begin, own[w].first->span().begin});
    return since.find_first_of("\r\n:") == since.npos;
  };
  for (std::size_t w = 0; w < own.size(); ++w) {
    notes::Mention& word = *own[w].first;
    const double left = follows_in_line(w) ? own[w - 1].second : 0;
    const double right = follows_in_line(w + 1) ? own[w + 1].second : 0;
    double gain = word.value.size() <= 3 ? particle_gain * std::min(left, right) : 0;
    if (has_identifier_shape(word.value) || is_digit(word.value.front()))
      gain = name_gain * (left + right);
    const double odds = odds_of(word.confidence) * std::exp(gain);
    word.confidence = odds / (1 + odds);
  }
}

}  // namespace

std::vector<notes::Mention> head_mentions(const TaskConfig& task, std::string_view document,
                                          const WordWindows& cut, ConstMatrixView logits) {
  const std::vector<Word> words = cut.visible_words();
  HIPPOCRYPT_CHECK(logits.rows() == words.size());
  const bool is_whole = task.tagging == Tagging::mentions;
  const std::vector<std::uint8_t> marks = cut.row_marks();
  std::vector<notes::Mention> candidates, mentions;
  for (std::size_t kind = 0; kind < task.kinds.size(); ++kind) {
    const std::vector<TaggedRun> runs =
        is_whole ? predicted_chain(logits, kind, marks).likely_mentions(least_mention_probability)
                 : runs_of_tags(logits, kind);
    for (const TaggedRun& run : runs) {
      const notes::TextPlace place{words[run.begin].place.begin, words[run.end - 1].place.end};
      candidates.push_back(mention_at(document, task.kinds[kind], place, run.probability));
      if (is_whole && is_only_punctuation(candidates.back().value)) candidates.pop_back();
    }
  }
  if (!is_whole) divide_mentions(document, notes::Opening::paragraph, candidates);
  // Of mentions that overlap, the more confident stays. A finding is not both present and absent.
  std::ranges::stable_sort(candidates, std::greater{}, &notes::Mention::confidence);
  std::map<std::string_view, std::map<std::size_t, std::size_t>> begins_by_end;
  for (const notes::Mention& candidate : candidates) {
    const notes::TextPlace place = candidate.span();
    auto& taken = begins_by_end[bare_kind(candidate.kind)];
    const auto next = taken.upper_bound(place.begin);
    if (next != taken.end() && next->second < place.end) continue;
    taken.emplace(place.end, place.begin);
    mentions.push_back(candidate);
  }
  std::ranges::sort(mentions, {}, [](const notes::Mention& one) {
    return std::pair{one.span().begin, std::string_view{one.kind}};
  });
  return mentions;
}

std::vector<notes::Mention> head_words(const TaskConfig& task, std::string_view document,
                                       const WordWindows& cut, std::span<const std::string> asked,
                                       ConstMatrixView logits) {
  const std::vector<Word> words = cut.visible_words();
  const std::vector<std::string>& kinds = task.kinds;
  const std::vector<std::uint8_t> marks = cut.row_marks();
  std::vector<std::size_t> chosen;
  std::vector<MentionChain> chains;
  for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
    if (std::ranges::count(asked, kinds[kind]) == 0) continue;
    chosen.push_back(kind);
    if (task.tagging == Tagging::mentions) chains.push_back(predicted_chain(logits, kind, marks));
  }
  const auto tags_at = [&](std::size_t w) { return kind_tags(logits.row(w), chosen); };
  const auto continues_line = [&](std::size_t w) {
    if (w == 0 || w == words.size()) return false;
    if (!chains.empty())
      return (marks[w] & opens_window_mark) == 0 && (marks[w - 1] & context_mark) == 0;
    const auto since = text_at(document, {words[w - 1].place.begin, words[w].place.begin});
    return since.find_first_of("\r\n") == since.npos;
  };
  const auto odds_at = [&](std::size_t w) {
    if (chains.empty()) {
      return odds_between(continues_line(w) ? tags_at(w - 1) : KindTags{}, tags_at(w),
                          continues_line(w + 1) ? tags_at(w + 1) : KindTags{});
    }
    std::vector<double> odds(chains.size());
    for (std::size_t k = 0; k < odds.size(); ++k) odds[k] = odds_of(chains[k][w].inside);
    return odds;
  };
  const double cost = chains.empty() ? word_cost : 0;
  std::vector<notes::Mention> marked;
  for (std::size_t w = 0; w < words.size() && !chosen.empty(); ++w) {
    if (words[w].role == WordRole::context) continue;
    const std::vector<double> odds = odds_at(w);
    const double gain = continues_line(w) ? written_gain(document, words, w) : 0;
    const double any = std::reduce(odds.begin(), odds.end()) * std::exp(gain - cost);
    const auto best = static_cast<std::size_t>(std::ranges::max_element(odds) - odds.begin());
    marked.push_back(mention_at(document, kinds[chosen[best]], words[w].place, any / (1 + any)));
  }
  if (task.structure > 1) spread_to_neighbours(document, marked);
  return marked;
}

}  // namespace hippocrypt::task
