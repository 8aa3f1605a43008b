#include "clinical/heads/mention_loss.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "clinical/heads/word_windows.hpp"
#include "task/config/mention_outputs.hpp"

namespace hippocrypt::task {
namespace {

// These were chosen on development splits. Stored heads and python/adapter/mentions.py depend on
// them, so they never change. The priors say that mentions are rare, which then costs no budget.
constexpr float own_weight = 0.5F, neighbour_word_weight = 0.4F;
constexpr float inside_prior = -1.2F, first_prior = -2.8F;
/// Clipped gradients and the margin make a head overconfident, which these two undo.
constexpr float mention_temperature = 1.5F, predicted_word_cost = 0.3F;

/// In training, each word of a marked mention must win by this much.
constexpr float marked_word_margin = 0.7F;
/// With this factor, all gradients but those of nearly right answers reach the clipping norm.
constexpr float mention_loss_weight = 4;

/// A list of terms misses about every second mention, and long ones more often. These are the
/// negative logarithms of that chance, for a mention's unmatched end and for each unmatched word.
/// They were chosen on development splits. If fillers cost as little, mentions grow to sentences.
constexpr float unlisted_end_cost = 0.8F, unlisted_word_cost = 0.1F, unlisted_filler_cost = 3;
/// A list's matches mostly stay below the clipping norm, so that annotated notes count for more.
constexpr float listed_loss_weight = 0.5F;

enum MentionOutput : std::uint8_t { of_inside, of_first, of_last, of_previous, of_next };

std::size_t first_output_of(std::size_t kind) { return 1 + kind * outputs_of_kind; }

float bounded_score(float score) {
  return std::clamp(score, -MentionChain::largest_score, MentionChain::largest_score);
}

std::vector<ChainWord> scored_words(ConstMatrixView logits, std::size_t kind,
                                    std::span<const std::uint8_t> marks) {
  HIPPOCRYPT_CHECK(marks.size() == logits.rows());
  std::vector<ChainWord> words(marks.size());
  const std::size_t own = first_output_of(kind);
  const auto edge = [&](std::size_t w, MentionOutput at) {
    return logits(w, own + at) - edge_offset;
  };
  for (std::size_t w = 0; w < words.size(); ++w) {
    words[w].inside = own_weight * logits(w, own + of_inside) + inside_prior;
    words[w].first = own_weight * edge(w, of_first) + first_prior;
    words[w].last = own_weight * edge(w, of_last);
    words[w].opens_window = (marks[w] & (opens_window_mark | begins_cell_mark)) != 0;
    if (w == 0 || words[w].opens_window) continue;
    words[w].first += neighbour_word_weight * edge(w - 1, of_previous);
    words[w - 1].last += neighbour_word_weight * edge(w, of_next);
  }
  constexpr float never = -2 * MentionChain::largest_score;
  for (std::size_t w = 0; w < words.size(); ++w) {
    if ((marks[w] & context_mark) != 0) words[w] = {never, never, never, words[w].opens_window};
  }
  return words;
}

bool is_unmatched(std::uint8_t tag) { return tag == unlisted_tag || tag == unlisted_filler_tag; }

/// Holds what the tags allow: the probabilities of each word, and the logarithm of their weight.
struct WantedMentions {
  std::vector<MentionChain::Marginals> words = {};
  double score = 0;
};

/// Annotations allow one set of mentions. A mention that a window divides counts as two.
WantedMentions annotated_mentions(std::span<const std::uint8_t> tags,
                                  std::span<const ChainWord> words) {
  const auto continues = [&](std::size_t w) {
    return w > 0 && w < words.size() && tags[w] == inside_tag && !words[w].opens_window;
  };
  WantedMentions wanted{std::vector<MentionChain::Marginals>(words.size())};
  for (std::size_t w = 0; w < words.size(); ++w) {
    if (tags[w] == outside_tag) continue;
    const bool is_first = !continues(w), is_last = !continues(w + 1);
    wanted.words[w] = {1, is_first ? 1.0 : 0, is_last ? 1.0 : 0};
    wanted.score += static_cast<double>(words[w].inside + (is_first ? words[w].first : 0) +
                                        (is_last ? words[w].last : 0));
  }
  return wanted;
}

/// A list allows every set in which each match lies within a mention, at a cost for what it missed.
WantedMentions listed_mentions(std::span<const std::uint8_t> tags, std::vector<ChainWord> words) {
  constexpr float certain = MentionChain::largest_score;
  WantedMentions wanted;
  for (std::size_t w = 0; w < words.size(); ++w) {
    ChainWord& word = words[w];
    if (is_unmatched(tags[w])) {
      word.inside = bounded_score(
          word.inside - (tags[w] == unlisted_tag ? unlisted_word_cost : unlisted_filler_cost));
      word.last = bounded_score(word.last - unlisted_end_cost);
    } else {
      wanted.score += static_cast<double>(std::exchange(word.inside, certain) - certain);
      if (tags[w] == unlisted_tag + inside_tag && !word.opens_window) word.first = -certain;
    }
  }
  const MentionChain chain{words};
  for (std::size_t w = 0; w < words.size(); ++w) wanted.words.push_back(chain[w]);
  wanted.score += chain.log_partition();
  return wanted;
}

/// Returns the loss of one kind, and replaces its logits by the gradient. The tags are all from
/// annotations, or all from a list.
double chain_loss(std::span<const std::uint8_t> tags, std::size_t kind,
                  std::span<const std::uint8_t> marks, MatrixView logits) {
  std::vector<ChainWord> words = scored_words(logits, kind, marks);
  const bool is_listed = tags.front() >= unlisted_tag;
  for (std::size_t w = 0; w < words.size(); ++w) {
    ChainWord& word = words[w];
    const bool is_marked = tags[w] != outside_tag && !is_unmatched(tags[w]);
    word.inside = bounded_score(word.inside - (is_marked ? marked_word_margin : 0));
    word.first = bounded_score(word.first);
    word.last = bounded_score(word.last);
  }
  const MentionChain chain{words};
  const WantedMentions wanted =
      is_listed ? listed_mentions(tags, words) : annotated_mentions(tags, words);
  const float weight = is_listed ? listed_loss_weight : mention_loss_weight;
  const std::size_t own = first_output_of(kind);
  float last_before = 0;
  for (std::size_t w = 0; w < words.size(); ++w) {
    // Errors below 1e-12 become zero, since subnormal numbers would slow the products down.
    const auto error = [&](double MentionChain::Marginals::*part) {
      const double wrong = chain[w].*part - wanted.words[w].*part;
      return std::abs(wrong) < 1e-12 ? 0 : weight * static_cast<float>(wrong);
    };
    const float first = error(&MentionChain::Marginals::first),
                last = error(&MentionChain::Marginals::last);
    const float neighbour = w == 0 || words[w].opens_window ? 0 : neighbour_word_weight;
    logits(w, own + of_inside) = own_weight * error(&MentionChain::Marginals::inside);
    logits(w, own + of_first) = own_weight * first;
    logits(w, own + of_last) = own_weight * last;
    logits(w, own + of_previous) = 0;
    logits(w, own + of_next) = neighbour * last_before;
    if (w > 0) logits(w - 1, own + of_previous) = neighbour * first;
    last_before = last;
  }
  return static_cast<double>(weight) * (chain.log_partition() - wanted.score);
}

}  // namespace

MentionChain predicted_chain(ConstMatrixView logits, std::size_t kind,
                             std::span<const std::uint8_t> marks) {
  std::vector<ChainWord> words = scored_words(logits, kind, marks);
  for (ChainWord& word : words) {
    word.inside -= predicted_word_cost;
    for (float* score : {&word.inside, &word.first, &word.last})
      *score = bounded_score(*score / mention_temperature);
  }
  return MentionChain{words};
}

double mention_loss(HeadLayout layout, std::span<const std::uint8_t> targets, MatrixView logits) {
  const std::size_t width = layout.targets();
  std::vector<std::uint8_t> marks(logits.rows()), tags(marks.size());
  for (std::size_t w = 0; w < marks.size(); ++w) {
    marks[w] = targets[(w + 1) * width - 1];
    logits(w, 0) = 0;
  }
  double loss = 0;
  for (std::size_t kind = 0; kind < layout.values; ++kind) {
    for (std::size_t w = 0; w < tags.size(); ++w) tags[w] = targets[w * width + kind];
    // A patient may have annotated notes beside plain ones, which say nothing about some kinds.
    const auto source = [&](std::size_t w) {
      return std::clamp(tags[w], inside_tag, unlisted_tag);
    };
    for (std::size_t first = 0, end = 0; first < tags.size(); first = end) {
      while (end < tags.size() && source(end) == source(first)) ++end;
      if (tags[first] != unannotated_target) {
        loss += chain_loss(std::span{tags}.subspan(first, end - first), kind,
                           std::span{marks}.subspan(first, end - first),
                           logits.row_block(first, end - first));
        continue;
      }
      for (std::size_t w = first; w < end; ++w)
        std::ranges::fill(logits.row(w).subspan(first_output_of(kind), outputs_of_kind), 0.0F);
    }
  }
  return loss;
}

}  // namespace hippocrypt::task
