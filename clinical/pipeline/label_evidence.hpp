#pragma once
// Finds the likeliest labels of a field, and places their evidence in the user's text.

#include <numeric>

#include "base/ascii_prefix.hpp"
#include "task/config/label_fields.hpp"
#include "task/notes/verbatim.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::app {

struct PlacedEvidence {
  const notes::Note* note = nullptr;
  std::string_view text = {};
  /// These are empty if the sentence lies outside the cell or file that holds the document.
  notes::TextPlace bytes = {}, characters = {};
};

/// Returns nothing if no sentence stands out for the label at this place of task.labels.
inline std::optional<PlacedEvidence> find_evidence(const task::Prediction& prediction,
                                                   std::size_t label, std::size_t kept_fields = 0) {
  const auto found = std::ranges::find(prediction.evidence, label, &task::Evidence::label);
  if (found == prediction.evidence.end()) return {};
  PlacedEvidence placed{found->note, found->text};
  const std::string_view text = notes::own_text_of(*found->note, kept_fields);
  if (placed.text.begin() < text.begin() || placed.text.end() > text.end()) return placed;
  const auto begin = static_cast<std::size_t>(placed.text.begin() - text.begin());
  placed.bytes = {begin, begin + placed.text.size()};
  const auto characters = [](std::string_view part) {
    const std::size_t ascii = ascii_prefix(part);
    return ascii + count_characters(part.substr(ascii));
  };
  placed.characters.begin = characters(text.substr(0, begin));
  placed.characters.end = placed.characters.begin + characters(placed.text);
  return placed;
}

/// Returns places in the field, the likeliest first: three, or with multi_label the chosen ones and
/// five more.
inline std::vector<std::size_t> likeliest_labels(const task::Prediction& answer,
                                                 const task::LabelField& field) {
  const auto probabilities = field.of(answer.probabilities);
  std::vector<std::size_t> places(probabilities.size());
  std::iota(places.begin(), places.end(), 0);
  const auto chosen = std::ranges::count_if(
      probabilities, [&answer](double p) { return p > answer.label_threshold; });
  const auto end =
      places.begin() + std::min(field.multi_label ? chosen + 5 : 3, std::ssize(places));
  std::ranges::partial_sort(places, end, {}, [&](auto i) {
    return std::pair{-probabilities[i], i};
  });
  return {places.begin(), end};
}

}  // namespace hippocrypt::app
