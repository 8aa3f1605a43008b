#include "task/heads/tags.hpp"

#include <algorithm>

#include "model/inference/quotable_text.hpp"

namespace hippocrypt::task {
namespace {

/// Returns whether words[at] belongs to the same mention as the word before it.
bool continues_mention(std::span<const TaggedWord> words, std::size_t at) {
  const Tag &before = *words[at - 1].tag, &own = *words[at].tag;
  if (own.kind.empty() || own.kind != before.kind) return false;
  // One character can be several words, as "½" is after normalisation.
  return (!before.is_last && !own.is_first) || words[at].place.begin < words[at - 1].place.end;
}

/// A tokenizer that strips accents leaves a word's last combining ones outside its tokens.
std::size_t behind_accents(std::string_view document, std::size_t at) {
  const auto is_accent = [](std::string_view bytes) {
    return bytes.size() == 2 && bytes >= "\u0300" && bytes < "\u0370";
  };
  while (is_accent(document.substr(at, 2))) at += 2;
  return at;
}

}  // namespace

Tag tag_of_label(std::string_view label) {
  if (label.empty() || label == "O" || label == "o" || label == "0") return {};
  const auto is_among = [label](std::string_view letters) {
    return letters.find(label.front()) != letters.npos;
  };
  const bool has_prefix = label.size() > 2 && (label[1] == '-' || label[1] == '_');
  if (!is_among("BIMESLU") || (!has_prefix && label.size() > 1)) return {std::string{label}};
  return {std::string{has_prefix ? label.substr(2) : "entity"}, is_among("BSU"), is_among("ESLU")};
}

void join_tagged_window(std::vector<TaggedWord>& words, std::span<const TaggedWord> window) {
  HIPPOCRYPT_CHECK(!window.empty());
  const std::span shared{
      std::ranges::lower_bound(words, window.front().token, {}, &TaggedWord::token), words.end()};
  HIPPOCRYPT_CHECK(shared.size() <= window.size());
  const std::size_t middle = shared.size() / 2;
  std::size_t seam = middle, nearest = SIZE_MAX;
  for (std::size_t at = 1; at < shared.size(); ++at) {
    const std::size_t distance = std::max(at, middle) - std::min(at, middle);
    if (distance >= nearest || continues_mention(shared, at) || continues_mention(window, at))
      continue;
    seam = at;
    nearest = distance;
  }
  words.resize(words.size() - shared.size() + seam);
  const auto rest = window.subspan(seam);
  words.insert(words.end(), rest.begin(), rest.end());
}

std::vector<FoundFact> tagged_mentions(std::string_view document,
                                       std::span<const TaggedWord> words) {
  std::vector<FoundFact> mentions;
  for (std::size_t begin = 0, end = 0; begin < words.size(); begin = end) {
    double sum = words[end++].probability;
    while (end < words.size() && continues_mention(words, end)) sum += words[end++].probability;
    const std::string& kind = words[begin].tag->kind;
    if (kind.empty()) continue;
    const notes::TextPlace place{words[begin].place.begin,
                                 behind_accents(document, words[end - 1].place.end)};
    mentions.push_back({{kind, model::with_single_spaces(text_at(document, place))},
                        place,
                        sum / static_cast<double>(end - begin)});
  }
  return mentions;
}

}  // namespace hippocrypt::task
