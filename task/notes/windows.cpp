#include "task/notes/windows.hpp"

#include <algorithm>
#include <span>

#include "base/characters.hpp"
#include "base/replace_all.hpp"
#include "base/trim.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// A sentence, or a part of one that is too long.
struct WindowPiece {
  TextPlace place;
  std::size_t tokens = 0;
  std::size_t line_breaks = 0;  // behind it
};

TextPlace trimmed_place(std::string_view text, TextPlace place) {
  const std::string_view core = without_outer_spaces(text_at(text, place));
  const auto begin = static_cast<std::size_t>(core.data() - text.data());
  return {begin, begin + core.size()};
}

std::size_t line_breaks_in(std::string_view gap) {
  return static_cast<std::size_t>(
      std::max(std::count(gap.begin(), gap.end(), '\n'), std::count(gap.begin(), gap.end(), '\r')));
}

/// Returns whether a full stop behind `word` is part of it: an initial, a title, a list's number.
bool is_abbreviated(std::string_view word, bool is_first_word) {
  if (word.size() > 4) return false;
  if (word.size() == 1 && is_upper(word.front())) return true;
  if (is_first_word && std::all_of(word.begin(), word.end(), is_digit)) return true;
  return has_word("dr mr mrs ms prof st vs fig e.g i.e al", lower(word));
}

/// Returns whether a sentence ends with `word`, which the white space `gap` and `next` follow.
bool ends_sentence(std::string_view word, bool is_first_word, std::string_view gap, char next) {
  const std::size_t breaks = line_breaks_in(gap);
  if (breaks > 1) return true;
  while (word.size() > 1 && std::string_view{")]\"'"}.find(word.back()) != std::string_view::npos) {
    word.remove_suffix(1);
  }
  const char last = word.back();
  if (breaks == 1) return !is_lower(next) || last == '.' || last == '!' || last == '?';
  if (is_lower(next)) return false;
  if (last == '.') return !is_abbreviated(word.substr(0, word.size() - 1), is_first_word);
  return last == '!' || last == '?';
}

/// Returns where to divide a sentence: near its middle, behind a clause, a word or a character.
/// The result is 0 for a single character.
std::size_t dividing_point(std::string_view text) {
  const std::size_t quarter = text.size() / 4;
  const std::string_view inner = text.substr(quarter, text.size() - 2 * quarter);
  for (const std::string_view end : {"\n", "。", ". ", "; ", ": ", ", ", "，", " ", "\t"}) {
    std::size_t at = inner.find(end, inner.size() / 2);
    if (at == std::string_view::npos) at = inner.rfind(end);
    if (at != std::string_view::npos && quarter + at + end.size() < text.size()) {
      return quarter + at + end.size();
    }
  }
  std::size_t middle = (text.size() + 1) / 2;
  while (middle < text.size() && is_utf8_continuation(text[middle])) ++middle;
  return middle < text.size() ? middle : character_start(text, text.size() / 2);
}

/// Appends a sentence in pieces of at most `limit` tokens.
Status add_pieces(std::string_view text, TextPlace sentence, std::size_t limit,
                  const TokenCounter& count, std::vector<WindowPiece>& pieces) {
  const TextPlace place = trimmed_place(text, sentence);
  if (place.begin == place.end) return {};
  HIPPOCRYPT_TRY(const std::size_t tokens, count(with_line_feeds(text_at(text, place))));
  const std::size_t middle = tokens > limit ? dividing_point(text_at(text, place)) : 0;
  if (middle == 0) {
    pieces.push_back({place, tokens});
    return {};
  }
  HIPPOCRYPT_TRY_VOID(add_pieces(text, {place.begin, place.begin + middle}, limit, count, pieces));
  return add_pieces(text, {place.begin + middle, place.end}, limit, count, pieces);
}

std::size_t tokens_in(std::span<const WindowPiece> pieces) {
  std::size_t sum = 0;
  for (const WindowPiece& piece : pieces) sum += piece.tokens;
  return sum;
}

/// Appends the pieces as windows of similar length, so that the last is no short remainder.
void add_even_windows(std::span<const WindowPiece> pieces, std::size_t limit,
                      std::vector<TextPlace>& windows) {
  std::size_t left = tokens_in(pieces), used = 0, target = 0;
  bool is_open = false;
  for (const WindowPiece& piece : pieces) {
    const bool is_needed = used + left <= limit || used + piece.tokens / 2 <= target;
    if (is_open && is_needed && used + piece.tokens <= limit) {
      windows.back().end = piece.place.end;
    } else {
      windows.push_back(piece.place);
      target = left / std::max<std::size_t>((left + limit - 1) / limit, 1);
      used = 0;
      is_open = true;
    }
    used += piece.tokens;
    left -= piece.tokens;
  }
}

/// Appends windows that keep a group of pieces whole if it fits. A group ends at `breaks` line
/// breaks: 2 for paragraphs, 1 for lines. A group that does not fit goes to `divide`.
template <class Divide>
void add_groups(std::span<const WindowPiece> pieces, std::size_t breaks, std::size_t limit,
                std::vector<TextPlace>& windows, const Divide& divide) {
  std::size_t waiting = 0, group = 0;  // the first piece in no window, and that of the group
  const auto close = [&](std::size_t end) {
    if (end > waiting) windows.push_back({pieces[waiting].place.begin, pieces[end - 1].place.end});
    waiting = end;
  };
  for (std::size_t end = 1; end <= pieces.size(); ++end) {
    if (end < pieces.size() && pieces[end - 1].line_breaks < breaks) continue;
    const std::size_t before = tokens_in(pieces.subspan(waiting, group - waiting));
    const std::size_t own = tokens_in(pieces.subspan(group, end - group));
    // A heading stays with the long text behind it.
    if (before + own > limit && (own <= limit || before > limit / 4)) close(group);
    if (own > limit) {
      divide(pieces.subspan(waiting, end - waiting));
      waiting = end;
    }
    group = end;
  }
  close(pieces.size());
}

}  // namespace

std::string with_line_feeds(std::string_view text) {
  return replace_all(replace_all(text, "\r\n", "\n"), "\r", "\n");
}

std::vector<TextPlace> find_sentences(std::string_view text) {
  const auto skip = [text](std::size_t at, bool spaces) {
    while (at < text.size() && is_space(text[at]) == spaces) ++at;
    return at;
  };
  std::vector<TextPlace> sentences;
  std::size_t begin = skip(0, true);
  for (std::size_t word = begin; word < text.size();) {
    const std::size_t end = skip(word, false);
    const std::size_t next = skip(end, true);
    if (next == text.size() || ends_sentence(text_at(text, {word, end}), word == begin,
                                             text_at(text, {end, next}), text[next])) {
      sentences.push_back({begin, end});
      begin = next;
    }
    word = next;
  }
  return sentences;
}

Result<std::vector<TextPlace>> cut_windows(std::string_view text, std::size_t limit,
                                           const TokenCounter& count) {
  limit = std::max<std::size_t>(limit, 1);
  std::vector<WindowPiece> pieces;
  for (const TextPlace sentence : find_sentences(text)) {
    if (!pieces.empty()) {
      const TextPlace gap{pieces.back().place.end, sentence.begin};
      pieces.back().line_breaks = line_breaks_in(text_at(text, gap));
    }
    HIPPOCRYPT_TRY_VOID(add_pieces(text, sentence, limit, count, pieces));
  }
  std::vector<TextPlace> windows;
  add_groups(pieces, 2, limit, windows, [&](std::span<const WindowPiece> paragraph) {
    add_groups(paragraph, 1, limit, windows,
               [&](std::span<const WindowPiece> line) { add_even_windows(line, limit, windows); });
  });
  return windows;
}

}  // namespace hippocrypt::notes
