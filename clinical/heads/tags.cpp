#include "clinical/heads/tags.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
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
  const auto is_among = [](char letter, std::string_view letters) {
    return letters.find(letter) != letters.npos;
  };
  const auto tag = [&](char letter, std::string_view kind) {
    return Tag{std::string{kind}, is_among(letter, "BSUbsu"), is_among(letter, "ESLUeslu")};
  };
  constexpr std::string_view letters = "BIMESLUbimeslu";
  const std::size_t size = label.size();
  if (size == 1 && is_among(label[0], letters)) return tag(label[0], "entity");
  if (size > 2 && is_among(label[0], letters) && is_among(label[1], "-_"))
    return tag(label[0], label.substr(2));
  if (size > 2 && is_among(label.back(), letters) && is_among(label[size - 2], "-_"))
    return tag(label.back(), label.substr(0, size - 2));
  return {std::string{label}};
}

std::vector<Tag> tags_of_labels(std::span<const std::string> labels) {
  std::vector<Tag> tags;
  bool has_scheme = true;
  for (const std::string& label : labels)
    has_scheme &= tags.emplace_back(tag_of_label(label)).kind != label;
  for (std::size_t i = 0; !has_scheme && i < tags.size(); ++i) {
    const std::string& label = labels[i];
    const bool is_usual = label.ends_with(tags[i].kind) && is_upper(label.front());
    if (!tags[i].kind.empty() && !is_usual) tags[i] = {label};
  }
  return tags;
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

notes::Mention mention_at(std::string_view document, const std::string& kind,
                          notes::TextPlace place, double confidence) {
  place.end = behind_accents(document, place.end);
  return {kind, model::with_single_spaces(text_at(document, place)), place, confidence};
}

void divide_mentions(std::string_view document, notes::Opening at,
                     std::vector<notes::Mention>& mentions) {
  const auto has_lines = [document](const notes::Mention& one) {
    return text_at(document, one.span()).find_first_of("\r\n") != document.npos;
  };
  if (std::ranges::none_of(mentions, has_lines)) return;
  const std::vector<notes::Sentence> sentences =
      notes::find_structure(document, notes::StructureRules::first);
  for (notes::Mention& one : std::exchange(mentions, {})) {
    const auto parts = notes::divide_place(sentences, one.span(), at);
    if (!has_lines(one) || parts.size() < 2) {
      mentions.push_back(std::move(one));
      continue;
    }
    for (const notes::TextPlace part : parts)
      mentions.push_back(mention_at(document, one.kind, part, one.confidence));
  }
}

std::vector<notes::Mention> tagged_mentions(std::string_view document,
                                            std::span<const TaggedWord> words) {
  std::vector<notes::Mention> mentions;
  for (std::size_t begin = 0, end = 0; begin < words.size(); begin = end) {
    double sum = words[end++].probability;
    while (end < words.size() && continues_mention(words, end)) sum += words[end++].probability;
    const std::string& kind = words[begin].tag->kind;
    if (kind.empty()) continue;
    const notes::TextPlace place{words[begin].place.begin, words[end - 1].place.end};
    mentions.push_back(mention_at(document, kind, place, sum / static_cast<double>(end - begin)));
  }
  divide_mentions(document, notes::Opening::item, mentions);
  return mentions;
}

}  // namespace hippocrypt::task
