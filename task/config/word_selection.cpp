#include "task/config/word_selection.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/matrix.hpp"
#include "task/config/name_list.hpp"
#include "task/config/note_words.hpp"

namespace hippocrypt::task {
namespace {

/// Besides the noise, a cell varies with the patients, by about these terms of a variance.
constexpr double variance_per_count = 0.3, least_variance = 0.05;
/// A cell counts from so many standard deviations above what is expected.
constexpr double least_deviations = 1.5;
/// A word of a name is likelier to matter than others.
constexpr double name_word_bonus = 2;
/// A counted word needs more than one patient, and more than noise gives to nearly any bucket.
constexpr double least_count = 1, least_count_deviations = 3.7;
/// A word's rarity is log(1 + the first share / its share of the count). It is 1 at the second.
constexpr double common_count_share = 1.0 / 6, usual_count_share = 1.0 / 80;

/// Estimates the labels' frequencies, as a vector of length 1, from the words that stand out.
std::vector<double> label_profile(const MatrixT<double>& sums, double deviation) {
  std::vector<double> profile(sums.cols());
  const double floor = 2 * deviation * std::sqrt(static_cast<double>(sums.cols()));
  for (std::size_t row = 0; row < sums.rows(); ++row) {
    const auto cells = sums.row(row);
    const double weight = std::max(0.0, std::accumulate(cells.begin(), cells.end(), -floor));
    for (std::size_t label = 0; label < cells.size(); ++label)
      profile[label] += weight * cells[label];
  }
  for (double& share : profile) share = std::max(0.0, share) + 1e-6;
  const double length =
      std::sqrt(std::inner_product(profile.begin(), profile.end(), profile.begin(), 0.0));
  for (double& share : profile) share /= length;
  return profile;
}

/// Measures how much more often some labels have the word than its frequency explains.
double word_score(std::span<const double> cells, std::span<const double> profile,
                  double deviation) {
  const double frequency =
      std::max(0.0, std::inner_product(cells.begin(), cells.end(), profile.begin(), 0.0));
  double squares = 0;
  for (std::size_t label = 0; label < cells.size(); ++label) {
    const double expected = frequency * profile[label];
    const double variance = deviation * deviation + variance_per_count * expected + least_variance;
    const double excess =
        std::max(0.0, (cells[label] - expected) / std::sqrt(variance) - least_deviations);
    squares += excess * excess;
  }
  return std::sqrt(squares);
}

/// Gives the best words that have no slot yet the slice's first empty ones, and returns those.
std::vector<std::size_t> fill_slots(const NameLayout& layout, std::size_t slice,
                                    std::vector<double> scores, std::size_t most_words,
                                    std::span<float> values) {
  std::vector<std::size_t> empty, filled;
  for (std::size_t slot = 0; slot < layout.slots; ++slot) {
    if (slot / slice_slots % word_slices != slice) continue;
    if (const auto bucket = layout.bucket_in(values, slot)) {
      scores[*bucket / word_slices] = 0;
    } else if (empty.size() < most_words) {
      empty.push_back(slot);
    }
  }
  for (const std::size_t slot : empty) {
    const auto best = std::ranges::max_element(scores);
    if (!(*best > 0)) break;
    *best = 0;
    values[layout.weights() + slot] = static_cast<float>(1 + (best - scores.begin()));
    // While the slot was empty, its weights got only noise.
    std::ranges::fill(layout.slot_weights(values, slot), 0.0F);
    filled.push_back(slot);
  }
  return filled;
}

/// Weighs a word like an inverse document frequency, so that common words leave the clipping norm
/// to those that tell labels apart.
float rarity_of(double count, double patients) {
  return static_cast<float>(std::log1p(common_count_share * patients / count) /
                            std::log1p(common_count_share / usual_count_share));
}

/// Scores the words of the slice in a column by how far their count exceeds the noise.
std::vector<double> scores_by_count(const MatrixT<double>& sums, std::size_t column,
                                    double deviation) {
  std::vector<double> scores(slice_buckets);
  for (std::size_t row = 0; row < slice_buckets; ++row)
    scores[row] = sums(row, column) - std::max(least_count, least_count_deviations * deviation);
  return scores;
}

std::vector<double> scores_by_labels(const TaskConfig& task, std::size_t slice,
                                     const MatrixT<double>& sums, double deviation) {
  std::vector<double> scores(slice_buckets);
  for (const LabelName& name : names_of_labels(task)) {
    for (const WordHash word :
         words_of_name(name.is_pattern ? "" : name.text, task.reads_context())) {
      if (bucket_of(word) % word_slices == slice && !is_number_word(word))
        scores[bucket_of(word) / word_slices] = name_word_bonus;
    }
  }
  const std::vector<double> profile = label_profile(sums, deviation);
  for (std::size_t row = 0; row < slice_buckets; ++row) {
    scores[row] += word_score(sums.row(row), profile, deviation);
    // The profile of a slice with very few words is their own, from which they cannot differ.
    if (task.reads_context() && std::ranges::max(sums.row(row)) > 2 + 5 * deviation)
      scores[row] = std::max(scores[row], 1.0);
  }
  return scores;
}

}  // namespace

void select_words(const TaskConfig& task, std::size_t round, TableNoise noise,
                  std::span<float> values) {
  const NameLayout layout{task};
  const std::span<float> table = values.subspan(layout.stored(), layout.scratch());
  MatrixT<double> sums{slice_buckets, layout.table_columns};
  std::ranges::transform(table, sums.data(), [&](double mean) { return mean * noise.patients; });
  std::ranges::fill(table, 0.0F);
  if (!counts_words(task)) {
    fill_slots(layout, round, scores_by_labels(task, round, sums, noise.deviation), slice_slots,
               values);
    return;
  }
  // Without noise, rare words are learned too. The last slot stays empty, to measure later noise.
  const std::size_t most_words = noise.deviation > 0 ? slice_slots : layout.slots / word_slices - 1;
  for (std::size_t column = 0; column < sums.cols(); ++column) {
    const std::size_t slice = round * sums.cols() + column;
    const std::vector<double> scores = scores_by_count(sums, column, noise.deviation);
    for (const std::size_t slot : fill_slots(layout, slice, scores, most_words, values)) {
      const double count = sums(layout.bucket_in(values, slot).value_or(0) / word_slices, column);
      layout.set_rarity(values, slot, rarity_of(count, noise.patients));
    }
  }
}

}  // namespace hippocrypt::task
