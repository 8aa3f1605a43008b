#include "task/heads/mention_loss.hpp"

#include <algorithm>
#include <cmath>

#include "task/config/mention_outputs.hpp"
#include "task/heads/unlisted_words.hpp"
#include "task/heads/word_windows.hpp"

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

/// Returns the loss of one kind, and replaces its logits by the gradient. A mention that a window
/// divides counts as two.
double chain_loss(std::span<const std::uint8_t> tags, std::size_t kind,
                  std::span<const std::uint8_t> marks, MatrixView logits) {
  std::vector<ChainWord> words = scored_words(logits, kind, marks);
  const auto continues = [&](std::size_t w) {
    return w > 0 && w < words.size() && tags[w] == inside_tag && !words[w].opens_window;
  };
  const auto is_marked = [&](std::size_t w) {
    return tags[w] == begin_tag || tags[w] == inside_tag;
  };
  const bool is_listed =
      std::ranges::any_of(tags, [](auto tag) { return tag >= unannotated_target; });
  for (std::size_t w = 0; w < words.size(); ++w) {
    ChainWord& word = words[w];
    word.inside = bounded_score(
        word.inside -
        (is_marked(w) ? (is_listed ? knob("MARGIN", marked_word_margin) : marked_word_margin) : 0));
    word.first = bounded_score(word.first);
    word.last = bounded_score(word.last);
  }
  const MentionChain chain{words};
  // A list's matches allow many sets of mentions, whose probabilities are the targets.
  std::vector<ChainWord> allowed = is_listed ? words : std::vector<ChainWord>{};
  add_list_evidence(tags, allowed);
  const MentionChain listed{allowed};
  const float weight = is_listed ? knob("WEIGHT", mention_loss_weight) : mention_loss_weight;
  // Errors below 1e-12 become zero, since subnormal numbers would slow the products down.
  const auto error = [weight](double probability, double wanted) {
    const double wrong = probability - wanted;
    return std::abs(wrong) < 1e-12 ? 0 : weight * static_cast<float>(wrong);
  };
  const std::size_t own = first_output_of(kind);
  double loss = chain.log_partition() - listed.log_partition();
  float last_before = 0;
  for (std::size_t w = 0; w < words.size(); ++w) {
    const bool is_inside = is_marked(w), is_first = is_inside && !continues(w),
               is_last = is_inside && !continues(w + 1);
    MentionChain::Marginals wanted{is_inside ? 1.0 : 0, is_first ? 1.0 : 0, is_last ? 1.0 : 0};
    if (is_listed) {
      wanted = listed[w];
      if (is_inside) loss += static_cast<double>(allowed[w].inside - words[w].inside);
    } else {
      loss -= static_cast<double>((is_inside ? words[w].inside : 0) +
                                  (is_first ? words[w].first : 0) + (is_last ? words[w].last : 0));
    }
    const float first = error(chain[w].first, wanted.first),
                last = error(chain[w].last, wanted.last);
    const float neighbour = w == 0 || words[w].opens_window ? 0 : neighbour_word_weight;
    logits(w, own + of_inside) = own_weight * error(chain[w].inside, wanted.inside);
    logits(w, own + of_first) = own_weight * first;
    logits(w, own + of_last) = own_weight * last;
    logits(w, own + of_previous) = 0;
    logits(w, own + of_next) = neighbour * last_before;
    if (w > 0) logits(w - 1, own + of_previous) = neighbour * first;
    last_before = last;
  }
  return static_cast<double>(weight) * loss;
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
    if (std::ranges::count(tags, unannotated_target) < std::ssize(tags)) {
      loss += chain_loss(tags, kind, marks, logits);
      continue;
    }
    for (std::size_t w = 0; w < tags.size(); ++w)
      std::ranges::fill(logits.row(w).subspan(first_output_of(kind), outputs_of_kind), 0.0F);
  }
  return loss;
}

}  // namespace hippocrypt::task
