#include "task/answers/new_words.hpp"

#include <algorithm>
#include <set>

#include "task/answers/rouge.hpp"
#include "task/config/note_words.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

/// Two forms of a word begin with the same four bytes or more. The shorter one may then differ in
/// two, which tells "pneumonia" from "pneumothorax".
constexpr std::size_t least_root_bytes = 4, most_ending_bytes = 2;

bool has_form_of(const std::set<std::string>& known, const std::string& word) {
  if (word.size() < least_root_bytes) return known.contains(word);
  const std::string root = word.substr(0, least_root_bytes);
  for (auto other = known.lower_bound(root); other != known.end() && other->starts_with(root);
       ++other) {
    const std::size_t common = std::min(word.size(), other->size()) - most_ending_bytes;
    if (word.compare(0, common, *other, 0, common) == 0) return true;
  }
  return false;
}

bool is_stop_word(std::string_view word) {
  const NoteWords read = read_note_words(word);
  return read.words.size() == 1 && std::ranges::count(stop_words(), read.words.front()) > 0;
}

}  // namespace

std::vector<notes::TextPlace> new_word_places(std::string_view answer, const Messages& asked) {
  static const RE2 number{R"(^\pN)"};
  std::set<std::string> known;
  for (const model::ChatMessage& message : asked) {
    for (std::string& word : rouge_words(message.content)) known.insert(std::move(word));
  }
  const auto is_known = [&known](const std::string& word) { return has_form_of(known, word); };
  std::vector<notes::TextPlace> places = word_places(answer);
  std::erase_if(places, [&](notes::TextPlace place) {
    const std::string_view written = text_at(answer, place);
    return notes::has_match(written, number) || is_stop_word(written) ||
           std::ranges::all_of(rouge_words(written), is_known);
  });
  return places;
}

std::vector<std::string> new_words(std::string_view answer, const Messages& asked) {
  std::set<RougeWords> listed;
  std::vector<std::string> found;
  for (const notes::TextPlace place : new_word_places(answer, asked)) {
    const std::string_view written = text_at(answer, place);
    if (listed.insert(rouge_words(written)).second) found.emplace_back(written);
  }
  return found;
}

}  // namespace hippocrypt::task
