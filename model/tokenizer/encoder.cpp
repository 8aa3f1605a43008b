#include "model/tokenizer/encoder.hpp"

#include <algorithm>
#include <utility>

#include "base/characters.hpp"
#include "base/utf8.hpp"
#include "model/tokenizer/normalize.hpp"
#include "model/tokenizer/piece_spelling.hpp"
#include "model/tokenizer/pieces/normal_forms.hpp"
#include "model/tokenizer/pieces/piece_encoder.hpp"

namespace hippocrypt::model {
namespace {

/// Bytes of the space at `at`, written as such or as U+2581; 0 when there is none.
std::size_t space_size(std::string_view text, std::size_t at) {
  if (text[at] == ' ') return 1;
  return text.substr(at).starts_with(visible_space) ? visible_space.size() : 0;
}

/// The first word: its spaces and what follows up to the next ones.
std::size_t first_spaced_word(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t size = space_size(text, at);
    if (size == 0) break;
    at += size;
  }
  while (at < text.size() && space_size(text, at) == 0) ++at;
  return at;
}

LocatedToken token_at(TokenId id, std::size_t begin, std::size_t end, std::uint32_t word) {
  return {id, static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end), word};
}

/// Returns the character that byte `at` belongs to, or that byte if it is not UTF-8.
ByteRange character_around(std::string_view text, std::size_t at) {
  if (static_cast<std::uint8_t>(text[at]) < 0x80) return {at, at + 1};
  std::size_t begin = at;
  while (begin > 0 && at - begin < 3 && is_utf8_continuation(text[begin])) --begin;
  const std::size_t end = begin + utf8_sequence_size(text.substr(begin));
  return end > at ? ByteRange{begin, end} : ByteRange{at, at + 1};
}

}  // namespace

Tokenizer::Encoder::Encoder(const Tables& tables, std::string_view text, bool locates)
    : tables_{tables},
      text_{text},
      locates_{locates || tables.pieces.has_value()},
      cache_{tables.pieces ? 0 : text.size()} {
  ids_.reserve(text.size() / 3 + 8);
  if (locates_) located_.reserve(ids_.capacity());
}

void Tokenizer::Encoder::append_frame(std::span<const TokenId> ids) {
  append(ids);
  if (!locates_) return;
  for (const TokenId id : ids) located_.push_back({id});
}

void Tokenizer::Encoder::append_added(const AddedTokens::Found& token) {
  ids_.push_back(token.id);
  if (!locates_) return;
  located_.push_back(token_at(token.id, token.at, token.at + token.size, next_word(located_)));
}

Status Tokenizer::Encoder::append_stretch(std::string_view text, std::size_t offset) {
  if (text.empty()) return {};
  const TokenizerParts& parts = tables_.parts;
  if (tables_.pieces) {
    return PieceEncoder{parts, *tables_.pieces, located_}.append_stretch(text, offset);
  }
  if (parts.kind == TokenizerKind::sentencepiece) {
    append_sentencepiece(text, offset);
    return {};
  }
  const bool may_differ = parts.adds_prefix_space || (parts.normalize_nfc && nfc_may_change(text));
  return may_differ ? append_rewritten(text, offset) : append_byte_level(text, offset);
}

std::vector<TokenId> Tokenizer::Encoder::take_ids() && {
  if (locates_) ids_.clear();
  for (const LocatedToken& token : located_) ids_.push_back(token.id);
  return std::move(ids_);
}

std::vector<LocatedToken> Tokenizer::Encoder::take_located() && {
  if (tables_.pieces) return std::move(located_);
  for (LocatedToken& token : located_) {
    if (token.begin == token.end) continue;
    token = token_at(token.id, character_around(text_, token.begin).begin,
                     character_around(text_, token.end - 1).end, token.word);
    if (tables_.parts.trim != OffsetTrim::none) trim_spaces(token);
  }
  return std::move(located_);
}

void Tokenizer::Encoder::trim_spaces(LocatedToken& token) const {
  const bool keeps_space = tables_.parts.trim == OffsetTrim::all_but_first && token.begin == 0 &&
                           !text_.substr(0, token.end).starts_with("  ");
  while (!keeps_space && token.begin < token.end && text_[token.begin] == ' ') ++token.begin;
  while (token.begin < token.end && text_[token.end - 1] == ' ') --token.end;
  // A prefix space has the place of the character after it.
  if (tables_.parts.tokens[token.id] == " ") token.end = token.begin;
}

Status Tokenizer::Encoder::append_rewritten(std::string_view text, std::size_t offset) {
  TracedText traced = trace_text(text, offset);
  if (tables_.parts.normalize_nfc) to_normal_form({.composed = true}, traced, SIZE_MAX);
  if (tables_.parts.adds_prefix_space && text.front() != ' ') {
    traced.insert(traced.begin(), {' ', traced.front().begin, traced.front().end});
  }
  SpelledText spelled;
  spelled.assign(traced);
  normalized_.push_back(std::move(spelled.bytes));
  const std::size_t first = located_.size();
  HIPPOCRYPT_TRY_VOID(append_byte_level(normalized_.back(), 0));
  for (LocatedToken& token : std::span{located_}.subspan(first)) {
    token.begin = traced[spelled.character[token.begin]].begin;
    token.end = traced[spelled.character[token.end - 1]].end;
  }
  return {};
}

void Tokenizer::Encoder::locate_bytes(std::string_view text, std::size_t offset) {
  const std::uint32_t word = next_word(located_);
  std::size_t at = 0;
  for (const TokenId id : std::span{ids_}.subspan(located_.size())) {
    // The search passes over bytes that the vocabulary lacks.
    const std::string& token = tables_.parts.tokens[id];
    const std::size_t begin = text.find(token.front(), at);
    for (const char byte : token) {
      while (text[at] != byte) ++at;
      ++at;
    }
    located_.push_back(token_at(id, offset + begin, offset + at, word));
  }
}

void Tokenizer::Encoder::locate_spaced(std::string_view text, std::size_t offset, bool has_prefix) {
  std::uint32_t word = next_word(located_);
  std::size_t at = 0;
  bool follows_space = true;
  for (const TokenId id : std::span{ids_}.subspan(located_.size())) {
    const std::string_view token = tables_.parts.tokens[id];
    if (token.front() == ' ' && !follows_space) ++word;
    follows_space = token.back() == ' ';
    const std::size_t begin = at;
    for (const char byte : token.substr(std::exchange(has_prefix, false) ? 1 : 0)) {
      at += byte == ' ' ? space_size(text, at) : 1;
    }
    // The prefix alone has the place of the character after it.
    located_.push_back(token_at(id, offset + begin, offset + std::max(at, begin + 1), word));
  }
}

void Tokenizer::Encoder::append_word(std::string_view word) {
  WordCache::Entry& entry = cache_.at(word);
  if (entry.holds(word)) {
    const std::size_t size = ids_.size();
    ids_.resize(size + entry.count);
    std::copy_n(ids_.data() + entry.first, entry.count, ids_.data() + size);
    return;
  }
  const std::size_t first = ids_.size();
  if (const auto whole = tables_.find_whole(word)) {
    ids_.push_back(*whole);
  } else {
    symbols_.clear();
    append_symbols_and(word);
  }
  entry = {word.data(), static_cast<std::uint32_t>(word.size()), static_cast<std::uint32_t>(first),
           static_cast<std::uint32_t>(ids_.size() - first)};
}

void Tokenizer::Encoder::append_symbols_and(std::string_view word) {
  tables_.push_symbols(word, symbols_);
  tables_.merges.apply(symbols_);
  append(symbols_);
}

Status Tokenizer::Encoder::append_byte_level(std::string_view text, std::size_t offset) {
  const auto take = [&](std::string_view word) {
    append_word(word);
    if (locates_) locate_bytes(word, offset + static_cast<std::size_t>(word.data() - text.data()));
  };
  return tables_.splitter->split(text, take);
}

void Tokenizer::Encoder::append_sentencepiece(std::string_view text, std::size_t offset) {
  const DummyPrefix rule = tables_.parts.dummy_prefix;
  const bool may_prefix = rule == DummyPrefix::every_stretch || space_size(text, 0) == 0;
  const bool here =
      rule != DummyPrefix::none && (rule != DummyPrefix::start_without || offset == 0);
  bool with_prefix = may_prefix && here;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t size = tables_.spaces_divide ? first_spaced_word(rest) : rest.size();
    const std::string_view word = rest.substr(0, size);
    rest.remove_prefix(size);
    if (with_prefix) {
      // Not remembered: the memory knows words by their bytes, and the prefix has none.
      symbols_.assign(1, tables_.space);
      append_symbols_and(word);
      with_prefix = false;
    } else {
      append_word(word);
    }
  }
  if (locates_) locate_spaced(text, offset, may_prefix && here);
}

}  // namespace hippocrypt::model
