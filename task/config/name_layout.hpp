#pragma once
// The values that a head with name features has beside its linear ones, in this order:
// - for each label, a weight for each of its name features and a bias;
// - if it picks one of many, for each field, the weights of the neighbours of a best phrase;
// - for each input, a weight for each label. The inputs are:
//   - the labels' summed matches,
//   - and then the slots of selected words;
// - for each slot, 1 + the place of its bucket within its slice, or 0 if it is empty;
// - if it picks one of many, the rarity of each slot's word;
// - scratch, which is not stored: the table from which the words of a slice are selected.
// A gradient begins with the weights that all labels share, and those that a field shares. A step
// adds these to each label's own.

#include <optional>

#include "task/config/label_fields.hpp"

namespace hippocrypt::task {

/// A label has these features (docs/explanation/name-features.md), and a constant for its bias.
enum NameFeature : std::uint8_t {
  in_note,
  best_sentence,
  all_sentences,
  whole_name,
  affirmed_name,
  by_pattern,
  // The second version adds these.
  in_order,
  share_of_field,
  after_field_name,
  after_p,
  beside_code,
  after_letters,
  in_passing,
  // The third version adds these.
  best_phrase,
  whole_phrase,
  first_phrase,
  long_phrase,
  phrase_of_short_name,
  late_phrase,
  phrase_in_ending
};
inline constexpr std::size_t word_features = in_order, context_features = best_phrase;
inline constexpr std::size_t most_name_features = phrase_in_ending + 1;

inline std::size_t name_features(const TaskConfig& task) {
  if (task.reads_phrases()) return most_name_features;
  return task.reads_context() ? context_features : word_features;
}

/// Words are hashed into buckets. Bucket b is in the slice b % word_slices.
inline constexpr std::size_t word_buckets = 1 << 16, word_slices = 16;
inline constexpr std::size_t slice_buckets = word_buckets / word_slices, slice_slots = 64;
/// The neighbours of a phrase are its first word, and the two words on each side. Each of these
/// places hashes its word into buckets of its own.
inline constexpr std::size_t neighbour_places = 5, neighbour_buckets = 512;
inline constexpr std::size_t field_neighbours = neighbour_places * neighbour_buckets;
/// With more labels, the noise on a weight for each pair would outweigh what it learns.
inline constexpr std::size_t most_labels_with_inputs = 256;

/// Returns whether words are selected by their number of patients alone. Otherwise they are
/// selected by a table of words and labels, which noise drowns if the labels are many.
bool counts_words(const TaskConfig& task);
/// Returns whether the head counts words, and each field takes one value. On development splits,
/// neighbours and rarities pay only for such a task.
bool picks_one_of_many(const TaskConfig& task);
/// Returns false if the labels are too many for any selected words.
bool may_select_words(const TaskConfig& task);
/// Returns the rounds that select words.
std::uint32_t word_selection_rounds(const TaskConfig& task);

/// These factors of features in a gradient decide how fast each kind of weight learns.
struct NameScales {
  float shared = 0.3F, of_field = 0.8F, own = 0.8F, bias = 0.67F;
  float label_input = 0.6F, word_input = 1.9F, neighbour = 0.6F;
};

/// Returns the scales of a run with this learning rate.
NameScales name_scales(const TaskConfig& task, double rate);

/// All sizes are 0 for a task without name features.
struct NameLayout {
  explicit NameLayout(const TaskConfig& task);

  std::vector<LabelField> fields;
  std::size_t labels = 0, label_inputs = 0, slots = 0;
  /// A round fills a table with a row for each bucket of a slice. Its columns are the labels, or
  /// else several slices whose words it counts.
  std::size_t table_columns = 0;
  std::size_t features = 0, label_weights = 0;  ///< of each label; the last weight is its bias
  std::size_t neighbours = 0, rarities = 0;     ///< See picks_one_of_many.

  std::size_t first_neighbour_weight() const { return labels * label_weights; }
  std::size_t first_input_weight() const { return first_neighbour_weight() + neighbours; }
  std::size_t weights() const { return first_input_weight() + (label_inputs + slots) * labels; }
  std::size_t stored() const { return weights() + slots + rarities; }
  std::size_t shared_gradients() const {
    return labels > 0 ? (1 + fields.size()) * label_weights : 0;
  }
  std::size_t gradients() const { return shared_gradients() + weights(); }
  /// Without a table, it still makes the values as many as the gradients, for a share of the noise.
  std::size_t scratch() const {
    return slots > 0 ? slice_buckets * table_columns : shared_gradients();
  }

  /// Takes any values, also those of a dishonest party.
  std::optional<std::uint16_t> bucket_in(std::span<const float> values, std::size_t slot) const;
  /// Returns the factor of a slot's word among a case's words, which is finite for any values.
  float rarity_in(std::span<const float> values, std::size_t slot) const;
  /// Does nothing if the head has no rarities.
  void set_rarity(std::span<float> values, std::size_t slot, float rarity) const;
  std::span<float> neighbour_weights(std::span<float> values, std::size_t field) const {
    return values.subspan(first_neighbour_weight() + field * field_neighbours, field_neighbours);
  }
  std::span<float> slot_weights(std::span<float> values, std::size_t slot) const {
    return values.subspan(first_input_weight() + (label_inputs + slot) * labels, labels);
  }
  /// Adds a step, which has the form of a gradient, to the values.
  void move(std::span<const float> step, const NameScales& scales, std::span<float> values) const;
};

/// Writes the weights of an untrained head, which answers by the names alone.
void initialize_name_values(const TaskConfig& task, std::span<float> values);

/// Shrinks the weights of words and neighbours that hardly exceed their noise, and clears those of
/// empty slots, which are noise alone and tell its size. A head answers with these values. The
/// first two versions of the rules, and a second call, change nothing.
void remove_word_noise(const TaskConfig& task, std::span<float> values);

/// Copies what a start has learned about the labels that both tasks have. A head without rarities
/// gets them as factors of its words' weights, and has no place for the start's neighbours.
void take_over_name_values(const TaskConfig& of_start, std::span<const float> stored,
                           const TaskConfig& task, std::span<float> values);

}  // namespace hippocrypt::task
