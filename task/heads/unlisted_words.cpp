#include "task/heads/unlisted_words.hpp"

#include <mutex>
#include <set>

#include "base/text.hpp"
#include "notes/words.hpp"
#include "task/codes/term_stems.hpp"
#include "task/codes/text_tokens.hpp"
#include "task/heads/head_loss.hpp"

namespace hippocrypt::task {

float knob(const char* name, float value) {
  thread_local std::map<const char*, float> known;
  auto [at, is_new] = known.emplace(name, value);
  if (is_new && std::getenv(name) != nullptr) at->second = std::strtof(std::getenv(name), nullptr);
  return at->second;
}

void mark_unlisted_words(const TaskConfig& task, std::string_view document,
                         std::span<const Word> words, std::span<std::uint8_t> targets) {
  static const auto counts = [&] {
    std::map<std::uint64_t, int> all;
    for (const std::string& entry : *task.terms)
      for (const TextToken& token :
           text_tokens(std::string_view{entry}.substr(entry.find('=') + 1)))
        ++all[token.key];
    return all;
  }();
  const std::size_t width = head_layout(task).targets();
  for (std::size_t w = 0; w < words.size(); ++w) {
    const std::string_view word = text_at(document, words[w].place);
    const auto known = counts.find(key_of_letters(word));
    int tag = unlisted_tag;
    if (known != counts.end() && static_cast<float>(known->second) >= knob("VOCAB", 2)) tag = 5;
    if (is_filler(lower(word)) ||
        (word.size() <= 1 && word != "-" && (word.empty() || !is_alnum(word[0]))))
      tag = 6;
    for (std::uint8_t& target : targets.subspan(w * width, task.kinds.size()))
      if (target == outside_tag) target = static_cast<std::uint8_t>(tag);
  }
}

void add_list_evidence(std::span<const std::uint8_t> tags, std::span<ChainWord> words) {
  constexpr float most = MentionChain::largest_score;
  const float costs[] = {knob("L4", 2), knob("L5", 1), knob("L6", 10)}, first = knob("MF", 0),
              last = knob("ML", 0);
  for (std::size_t w = 0; w < words.size(); ++w) {
    ChainWord& word = words[w];
    if (tags[w] == outside_tag) {
      word.inside = -most;
    } else if (tags[w] >= unlisted_tag) {
      word.inside = std::max(word.inside - costs[tags[w] - unlisted_tag], -most);
      word.first = std::max(word.first - first, -most);
      word.last = std::max(word.last - last, -most);
    } else if (tags[w] != unannotated_target) {
      word.inside = most;
      if (tags[w] == inside_tag && !word.opens_window) word.first = -most;
    }
  }
}

}  // namespace hippocrypt::task
