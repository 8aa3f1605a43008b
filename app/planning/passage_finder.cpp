#include "app/planning/passage_finder.hpp"

#include <algorithm>

#include "privacy/registry/text_index.hpp"

namespace hippocrypt::app {

bool PassageFinder::WordOrder::operator()(std::span<const std::string> a,
                                          std::span<const std::string> b) const {
  return std::ranges::lexicographical_compare(a, b);
}

void PassageFinder::add_passages(std::size_t text, const task::RougeWords& words) {
  // In scripts without spaces, an entry is less than a word.
  const std::vector<double> lengths = task::lengths_in_words(words);
  for (std::size_t first = 0; first < words.size(); ++first) {
    task::RougeWords passage;
    double length = 0;
    for (std::size_t i = first; i < words.size() && length < passage_words; ++i) {
      passage.push_back(words[i]);
      length += lengths[i];
    }
    if (length >= passage_words) add_whole(text, passage);
  }
}

void PassageFinder::add_whole(std::size_t text, const task::RougeWords& words) {
  passages_[words].texts.insert(text);
  lengths_.insert(words.size());
  first_words_.insert(words.front());
}

void PassageFinder::search(const task::RougeWords& note, std::uint64_t patient,
                           const std::string& place) {
  for (std::size_t first = 0; first < note.size(); ++first) {
    if (!first_words_.contains(note[first])) continue;
    for (const std::size_t length : lengths_) {
      if (first + length > note.size()) break;
      const auto found = passages_.find(std::span{note}.subspan(first, length));
      if (found == passages_.end()) continue;
      Passage& passage = found->second;
      if (passage.patients.empty()) passage.first_place = place;
      if (passage.patients.size() < privacy::stock_phrase_patients)
        passage.patients.insert(patient);
    }
  }
}

std::vector<PassageFinder::Passage> PassageFinder::found() const {
  std::vector<Passage> all;
  for (const auto& [words, passage] : passages_) {
    if (!passage.patients.empty()) all.push_back(passage);
  }
  return all;
}

}  // namespace hippocrypt::app
