#pragma once
// What a note or a case has of the labels' names, and its words. It is patient data.

#include <array>
#include <span>

#include "task/config/name_layout.hpp"

namespace hippocrypt::task {

struct NameMatches {
  /// Features are stored as multiples of this, because a case may have them for thousands of
  /// labels.
  static constexpr float unit = 1.0F / 64;

  struct OfLabel {
    std::uint32_t label = 0;
    std::array<std::uint8_t, most_name_features> features = {};
    /// If it has a phrase, these are the places of its neighbours among a field's weights.
    std::array<std::uint16_t, neighbour_places> neighbours = {};

    float operator[](std::size_t feature) const {
      return unit * static_cast<float>(features[feature]);
    }
  };

  std::vector<OfLabel> labels = {};         ///< ascending; all features of the others are 0
  std::vector<std::uint16_t> buckets = {};  ///< ascending; without stop words and numbers
  std::size_t name_words = 0;               ///< how many distinct words of any name it has

  OfLabel of(std::size_t label) const;
};

/// Holds the places of neighbouring words in a text.
struct WordRun {
  std::size_t last = 0, first = 0;

  auto operator<=>(const WordRun&) const = default;
};

/// Of two phrases, the one with the larger feature is greater, or else the later one.
struct FoundPhrase {
  std::uint8_t feature = 0;  ///< best_phrase, as it is stored
  WordRun words = {};

  auto operator<=>(const FoundPhrase&) const = default;
};

/// Holds what one sentence has of a label.
struct SentenceFeatures {
  std::size_t sentence = 0, label = 0;
  std::array<double, most_name_features> features = {};
  FoundPhrase phrase = {};  ///< the greatest
};

std::uint8_t stored_feature(double value);

/// Returns the feature all_sentences for a sum of squared shares.
double damped_sum(double squares);

/// Combines the notes of a case. Where each field has one value, a note with far fewer words of
/// names than another is taken as unrelated, and counts only with its best sentences.
NameMatches matches_of_case(const TaskConfig& task, std::span<const NameMatches* const> notes);

}  // namespace hippocrypt::task
