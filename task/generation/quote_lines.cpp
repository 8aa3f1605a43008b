#include "task/generation/quote_lines.hpp"

#include <algorithm>
#include <numeric>

namespace hippocrypt::task {
namespace {

Result<QuoteLines> fit_quote_lines(const TextCodec& codec, std::span<const Quote> quotes,
                                   std::size_t tokens) {
  std::vector<std::size_t> ranked(quotes.size());
  std::iota(ranked.begin(), ranked.end(), std::size_t{0});
  std::ranges::stable_sort(ranked, std::greater{}, [&](std::size_t i) { return quotes[i].score; });
  std::vector<std::size_t> kept;
  for (const std::size_t i : ranked) {
    HIPPOCRYPT_TRY(const TokenIds line, codec.encode('\n' + quotes[i].text));
    if (line.size() > tokens) continue;
    tokens -= line.size();
    kept.push_back(i);
  }
  std::ranges::sort(kept);
  QuoteLines lines{"", kept.size() < quotes.size()};
  for (const std::size_t i : kept) lines.text += '\n' + quotes[i].text;
  return lines;
}

}  // namespace

Result<QuoteLines> quote_lines(const TextCodec& codec, const SelectedSentences& selected,
                               const Generation::Sequence& answer, std::size_t max_tokens) {
  const bool replaces = selected.should_replace(answer.text);
  const std::size_t room = replaces ? max_tokens : max_tokens - answer.tokens.size();
  HIPPOCRYPT_TRY(QuoteLines lines,
                 fit_quote_lines(codec, selected.missing_from(answer.text), room));
  lines.replaces_answer = replaces && !lines.text.empty();
  return lines;
}

}  // namespace hippocrypt::task
