#include "clinical/annotations/offsets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/tokens.hpp"
#include "task/notes/limits.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding recounted_offsets{
    "recounted_offsets",
    "texts whose offsets count line breaks or characters in another way, and were converted"};
constexpr Finding moved_mentions{
    "moved_mentions",
    "mentions whose offsets do not fit, moved to the nearest place of their text"};
constexpr Finding lost_mentions{
    .key = "lost_mentions",
    .words =
        "mentions left out, as their text is not at or near their offsets (was the document "
        "edited after it was annotated?)",
    .is_loss = true,
    .changes_reading = true};

constexpr Finding inclusive_ends{
    "inclusive_ends",
    "texts whose spans were read with inclusive ends (--offsets inclusive reads all so)", true,
    true};
constexpr Finding token_offsets{
    "token_offsets",
    "texts whose spans were read as token offsets (--offsets says how all spans count)", true,
    true};
constexpr Finding word_parts{"word_parts", "mentions that are a part of a word"};

enum class OffsetUnit : std::uint8_t { characters, utf16, bytes };

struct Counting {
  OffsetUnit unit = OffsetUnit::characters;
  std::size_t line_break = 0;  // what LF and CRLF count; 0: as many as they have characters
  bool has_mark = false;       // a byte order mark stood before the text
  bool is_inclusive = false;
  const std::vector<Stretch>* tokens = nullptr;  // which the offsets count, if there are any
};

/// Knows the byte at which each offset of one way of counting lies.
class OffsetMap {
 public:
  OffsetMap(std::string_view text, const Counting& counting) : counting_{counting} {
    bytes_.reserve(text.size() + 1);
    if (counting.has_mark) bytes_.assign(counting.unit == OffsetUnit::bytes ? 3 : 1, inside);
    for (std::size_t at = 0; at < text.size();) {
      std::size_t size = std::max<std::size_t>(utf8_sequence_size(text.substr(at)), 1);
      std::size_t units = counting.unit == OffsetUnit::bytes ? size : 1;
      if (counting.unit == OffsetUnit::utf16 && size == 4) units = 2;
      if (counting.line_break > 0 && (text[at] == '\n' || text.substr(at, 2) == "\r\n")) {
        size = text[at] == '\n' ? 1 : 2;
        units = counting.line_break;
      }
      bytes_.push_back(static_cast<std::uint32_t>(at));
      if (units > 1) bytes_.insert(bytes_.end(), units - 1, inside);
      at += size;
    }
    bytes_.push_back(static_cast<std::uint32_t>(text.size()));
  }

  /// Returns no piece unless all lie between characters of the text.
  std::vector<Stretch> bytes_of(const Mark& mention) const {
    std::vector<Stretch> pieces;
    for (auto [begin, end] : mention.pieces) {
      if (counting_.is_inclusive) ++end;
      if (const auto* tokens = counting_.tokens) {
        if (begin >= end || end > tokens->size()) return {};
        pieces.push_back({(*tokens)[begin].begin, (*tokens)[end - 1].end});
        continue;
      }
      if (begin > end || end >= bytes_.size()) return {};
      if (bytes_[begin] == inside || bytes_[end] == inside) return {};
      pieces.push_back({bytes_[begin], bytes_[end]});
    }
    return pieces;
  }
  std::size_t byte_near(std::size_t offset) const {
    offset = std::min(offset, bytes_.size() - 1);
    while (bytes_[offset] == inside) ++offset;
    return bytes_[offset];
  }

 private:
  static constexpr std::uint32_t inside = std::numeric_limits<std::uint32_t>::max();
  Counting counting_;
  std::vector<std::uint32_t> bytes_;
};

/// White space does not count: brat writes a space for a line break, and Label Studio "\n".
bool marks_quote(std::string_view text, const std::vector<Stretch>& pieces,
                 std::string_view quote) {
  for (const auto& [begin, end] : pieces) {
    for (const char c : text.substr(begin, end - begin)) {
      quote = after_spaces(quote);
      if (c == '\n' && quote.starts_with("\\n")) quote.remove_prefix(2);
      if (is_space(c)) continue;
      if (!quote.starts_with(c)) return false;
      quote.remove_prefix(1);
    }
  }
  return after_spaces(quote).empty();
}

bool marks_whole_words(std::string_view text, const Stretch& piece) {
  const auto is_within = [text](std::size_t at) {
    return at > 0 && at < text.size() && is_alnum(text[at - 1]) && is_alnum(text[at]);
  };
  return piece.begin < piece.end && !is_space(text[piece.begin]) &&
         !is_space(text[piece.end - 1]) && !is_within(piece.begin) && !is_within(piece.end);
}

/// Unlike marks_whole_words, this allows outer spaces, "10|mg" and scripts without spaces.
bool cuts_no_word(std::string_view text, const Stretch& piece) {
  return piece.begin < piece.end && !is_inside_word(text, piece.begin) &&
         !is_inside_word(text, piece.end);
}

std::size_t count_fitting(std::string_view text, const std::vector<Mark>& mentions,
                          const OffsetMap& map, decltype(&cuts_no_word) fits = marks_whole_words) {
  return static_cast<std::size_t>(std::ranges::count_if(mentions, [&](const Mark& mention) {
    const std::vector<Stretch> pieces = map.bytes_of(mention);
    if (pieces.empty()) return false;
    return mention.quote.empty() ? fits(text, pieces.front())
                                 : marks_quote(text, pieces, mention.quote);
  }));
}

/// Returns the ways of counting that differ from characters in this text.
std::vector<Counting> other_countings(std::string_view text, bool has_quotes) {
  const bool is_ascii =
      std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  const bool has_lines = text.find('\n') != std::string_view::npos;
  std::vector<Counting> countings;
  for (const bool has_mark : {false, true}) {
    for (const OffsetUnit unit : {OffsetUnit::characters, OffsetUnit::utf16, OffsetUnit::bytes}) {
      // Only a quote is evidence enough for the rare ways.
      if (!has_quotes && (has_mark || unit == OffsetUnit::bytes)) continue;
      if (is_ascii && unit == OffsetUnit::utf16) continue;
      for (std::size_t line_break = 0; line_break <= (has_lines ? 2U : 0U); ++line_break) {
        countings.push_back({unit, line_break, has_mark});
      }
    }
  }
  countings.erase(countings.begin());
  return countings;
}

/// Another way of counting is taken only if most quotes fit it, since one may fit by chance.
/// Without quotes, it must make whole words of all mentions.
OffsetMap best_offset_map(std::string_view text, const std::vector<Mark>& mentions,
                          bool is_inclusive, NoteFileReport& report) {
  OffsetMap best{text, {.is_inclusive = is_inclusive}};
  std::size_t most = count_fitting(text, mentions, best);
  if (most == mentions.size()) return best;
  const bool has_quotes =
      std::ranges::any_of(mentions, [](const Mark& mention) { return !mention.quote.empty(); });
  most = has_quotes ? std::max(most, mentions.size() / 2) : mentions.size() - 1;
  const std::size_t to_beat = most;
  for (Counting counting : other_countings(text, has_quotes)) {
    counting.is_inclusive = is_inclusive;
    OffsetMap map{text, counting};
    const std::size_t fitting = count_fitting(text, mentions, map);
    if (fitting <= most) continue;
    most = fitting;
    best = std::move(map);
    if (most == mentions.size()) break;
  }
  if (most > to_beat) report.count(recounted_offsets);
  return best;
}

/// Takes inclusive ends or token offsets where only they fit all mentions. The document alone
/// decides, so that no patient changes how another is read.
void recognise_ends(std::string_view text, const Marks& marks, const std::vector<Stretch>& tokens,
                    OffsetMap& map, NoteFileReport& report) {
  const std::vector<Mark>& mentions = marks.mentions;
  const std::size_t fitting = count_fitting(text, mentions, map, cuts_no_word);
  const auto takes = [&](const Counting& counting, const Finding& finding) {
    OffsetMap other{text, counting};
    if (count_fitting(text, mentions, other) < mentions.size()) return false;
    map = std::move(other);
    report.count(finding);
    return true;
  };
  if (fitting == mentions.size() || takes({.is_inclusive = true}, inclusive_ends)) return;
  // Any small numbers make whole words of tokens, so that needs further evidence.
  const bool has_quotes = !mentions.front().quote.empty();
  if (!has_quotes && (marks.tokens.empty() || fitting > 0)) return;
  if (takes({.tokens = &tokens}, token_offsets) || !has_quotes) return;
  takes({.is_inclusive = true, .tokens = &tokens}, token_offsets);
}

/// Returns the place of the quote that is nearest to `near`; whole words go first.
std::optional<Stretch> find_quote(std::string_view text, std::string_view quote, std::size_t near) {
  constexpr std::size_t reach = 4096, longest = 1024;
  if (quote.size() > longest) return {};
  text = text.substr(0, near + reach + quote.size());
  std::optional<Stretch> best;
  std::size_t least = std::numeric_limits<std::size_t>::max();
  for (std::size_t at = text.find(quote, near - std::min(near, reach));
       at != std::string_view::npos; at = text.find(quote, at + 1)) {
    const Stretch place{at, at + quote.size()};
    const std::size_t distance =
        std::max(at, near) - std::min(at, near) + (marks_whole_words(text, place) ? 0 : 2 * reach);
    if (distance >= least) continue;
    least = distance;
    best = place;
  }
  return best;
}

/// Each mention's text is compared and copied, so their sum must stay in proportion.
bool covers_too_much(std::string_view text, const std::vector<Mark>& mentions) {
  std::size_t covered = 0;
  for (const Mark& mention : mentions) {
    for (const auto& [begin, end] : mention.pieces) covered += std::min(end - begin, text.size());
  }
  return covered > std::min(32 * text.size() + 4096, 4 * max_note_line_bytes);
}

/// A kind that stands in the text at its span is the span's quotation, which shows where it ends.
void quote_repeated_kinds(std::string_view text, std::vector<Mark>& mentions) {
  std::optional<CharacterIndex> characters;
  for (Mark& mark : mentions) {
    if (mark.other_kind.empty() || mark.kind.empty() || !mark.quote.empty()) continue;
    if (!characters) characters.emplace(text);
    const auto [begin, end] = mark.pieces.front();
    if (begin < characters->size() && end + 1 == begin + count_characters(mark.kind) &&
        text.substr(characters->byte_of(begin)).starts_with(mark.kind))
      mark.quote = mark.kind;
  }
}

}  // namespace

Status locate_mentions(std::string_view text, Marks& marks, const ReadOptions& options,
                       NoteFileReport& report) {
  std::vector<Mark>& mentions = marks.mentions;
  Error too_much{
      Errc::limit_exceeded,
      "the annotations cover the text more than 32 times or 16 MiB of it; check their offsets"};
  if (covers_too_much(text, mentions)) return too_much;
  quote_repeated_kinds(text, mentions);
  const std::string& way = options.offsets.empty() ? marks.offsets : options.offsets;
  const std::vector<Stretch> tokens = place_tokens(text, marks.tokens);
  const bool is_inclusive = way.ends_with("inclusive"), is_first = options.has_first_rules();
  OffsetMap map = way.starts_with("tokens")
                      ? OffsetMap{text, {.is_inclusive = is_inclusive, .tokens = &tokens}}
                      : best_offset_map(text, mentions, is_inclusive, report);
  if (way.empty() && !is_first) recognise_ends(text, marks, tokens, map, report);
  std::size_t searches_left = 1000;
  for (Mark& mention : mentions) {
    const Stretch given = mention.pieces.front();
    mention.pieces = map.bytes_of(mention);
    if (mention.quote.empty() && mention.pieces.empty()) {
      return Error{Errc::malformed,
                   fmt::format("a span from {} to {} does not lie in the text; export the texts as "
                               "they were annotated, say how spans count with --offsets, or read "
                               "them without annotations with {}",
                               given.begin, given.end, how_to_set("label", "none"))};
    }
    if (mention.quote.empty()) continue;
    if (!mention.pieces.empty() && marks_quote(text, mention.pieces, mention.quote)) continue;
    mention.pieces.clear();
    if (searches_left == 0) continue;
    --searches_left;
    if (const auto place = find_quote(text, mention.quote, map.byte_near(given.begin))) {
      mention.pieces = {*place};
      report.count(moved_mentions);
    }
  }
  report.count(lost_mentions,
               std::erase_if(mentions, [](const Mark& mention) { return mention.pieces.empty(); }));
  for (const Mark& mention : mentions) {
    const Stretch& piece = mention.pieces.front();
    if (is_first || piece.begin == piece.end || cuts_no_word(text, piece)) continue;
    report.count(mention.quote.empty() && way != "exact" ? cut_words : word_parts);
  }
  return !is_first && covers_too_much(text, mentions) ? Status{too_much} : Status{};
}

bool locate_characters(std::string_view text, std::vector<Mark>& mentions) {
  if (covers_too_much(text, mentions)) return false;
  const OffsetMap map{text, {}};
  for (Mark& mention : mentions) {
    mention.pieces = map.bytes_of(mention);
    if (mention.pieces.empty()) return false;
  }
  return true;
}

void clean_document(std::string& text, std::vector<Mark>& mentions, bool is_cell) {
  const std::string_view own = is_cell ? without_outer_spaces(text) : text;
  const std::size_t first = text.find(own);
  text.resize(first + own.size());
  std::vector<std::size_t> removed;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (i < first || (text[i] == '\r' && i + 1 < text.size() && text[i + 1] == '\n')) {
      removed.push_back(i);
    } else {
      text[kept++] = text[i];
    }
  }
  text.resize(kept);
  text.erase(text.find_last_not_of("\r\n") + 1);
  const auto moved = [&](std::size_t at) {
    const auto before = std::ranges::lower_bound(removed, at) - removed.begin();
    return std::min(at - static_cast<std::size_t>(before), text.size());
  };
  for (Mark& mention : mentions) {
    for (Stretch& piece : mention.pieces) piece = {moved(piece.begin), moved(piece.end)};
  }
}

}  // namespace hippocrypt::notes
