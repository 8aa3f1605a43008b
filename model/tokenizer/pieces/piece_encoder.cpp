#include "model/tokenizer/pieces/piece_encoder.hpp"

#include "model/tokenizer/pieces/character_tables.hpp"
#include "model/tokenizer/pieces/normalizer.hpp"

namespace hippocrypt::model {

Status PieceEncoder::append_stretch(std::string_view text, std::size_t offset) {
  HIPPOCRYPT_TRY(const TracedText traced, normalize_text(parts_.pieces.normalizer, text, offset));
  if (parts_.added.empty()) {
    divide_into_words(traced);
  } else {
    divide_at_added_tokens(traced);
  }
  return {};
}

void PieceEncoder::divide_at_added_tokens(TracedView text) {
  SpelledText whole;
  whole.assign(text);
  const auto part = [&](std::size_t begin, std::size_t end) {
    return text.subspan(whole.character[begin], whole.character[end] - whole.character[begin]);
  };
  for (std::size_t at = 0; at < whole.bytes.size();) {
    const auto found =
        vocabulary_.normalized_added.find(whole.bytes, at).with_white_space(whole.bytes, at);
    divide_into_words(part(at, found.at));
    at = found.at + found.size;
    if (const TracedView token = part(found.at, at); !token.empty()) {
      out_.push_back({found.id, token.front().begin, token.back().end, next_word(out_)});
    }
  }
}

void PieceEncoder::divide_into_words(TracedView text) {
  const PieceSettings& settings = parts_.pieces;
  std::size_t first = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char32_t code = text[at].code;
    if (code >= 'a' && code <= 'z') continue;
    const bool is_gap = settings.splits_at_white_space && is_white_space(code);
    if (is_gap || (settings.isolates_punctuation && is_among(punctuation_characters, code))) {
      append_with_metaspace(text.subspan(first, at - first));
      if (!is_gap) append_with_metaspace(text.subspan(at, 1));
      first = at + 1;
    }
  }
  append_with_metaspace(text.subspan(first));
}

void PieceEncoder::append_with_metaspace(TracedView text) {
  if (text.empty()) return;
  const std::optional<Metaspace>& metaspace = parts_.pieces.metaspace;
  if (!metaspace) return append_word(text);
  constexpr char32_t mark = 0x2581;
  const TracedCharacter& first = text.front();
  const bool prepends = metaspace->prepend == Metaspace::Prepend::always ||
                        (metaspace->prepend == Metaspace::Prepend::first && first.begin == 0);
  spaced_.clear();
  if (prepends && first.code != ' ' && first.code != mark) {
    spaced_.push_back({mark, first.begin, first.end});
  }
  for (TracedCharacter one : text) {
    if (one.code == ' ') one.code = mark;
    if (one.code == mark && metaspace->splits && !spaced_.empty()) {
      append_word(spaced_);
      spaced_.clear();
    }
    spaced_.push_back(one);
  }
  append_word(spaced_);
}

void PieceEncoder::append_word(TracedView word) {
  word_ = next_word(out_);
  spelled_.assign(word);
  if (parts_.kind == TokenizerKind::wordpiece) {
    cut_longest_first(word);
  } else {
    cut_most_probably(word);
  }
}

void PieceEncoder::append_piece(TracedView word, TokenId id, ByteRange bytes) {
  out_.push_back({id, word[spelled_.character[bytes.begin]].begin,
                  word[spelled_.character[bytes.end - 1]].end, word_});
}

void PieceEncoder::cut_longest_first(TracedView word) {
  const std::string_view bytes = spelled_.bytes;
  const std::size_t before = out_.size();
  for (std::size_t at = 0; at < bytes.size();) {
    std::size_t longest = 0;
    TokenId token = 0;
    vocabulary_.trie.walk(at == 0 ? PieceTrie::root : vocabulary_.continuation, bytes.substr(at),
                          [&](std::size_t size, TokenId id) {
                            longest = size;
                            token = id;
                          });
    if (longest == 0 || word.size() > parts_.pieces.max_word_characters) {
      out_.resize(before);
      return append_piece(word, vocabulary_.unknown, {0, bytes.size()});
    }
    append_piece(word, token, {at, at + longest});
    at += longest;
  }
}

void PieceEncoder::find_best_cuts() {
  const std::string_view bytes = spelled_.bytes;
  cuts_.assign(bytes.size() + 1, Cut{});
  for (std::size_t at = 0, next = 0; at < bytes.size(); at = next) {
    while (spelled_.character[next] == spelled_.character[at]) ++next;
    const auto offer = [&](std::size_t end, TokenId id, double score) {
      const Cut cut{cuts_[at].score + score, static_cast<std::uint32_t>(at), id};
      if (cuts_[end].id == PieceTrie::none || cut.score > cuts_[end].score) cuts_[end] = cut;
    };
    vocabulary_.trie.walk(PieceTrie::root, bytes.substr(at), [&](std::size_t size, TokenId id) {
      offer(at + size, id, vocabulary_.scores[id]);
    });
    // This loses against the character's own token, if it has one.
    offer(next, vocabulary_.unknown, vocabulary_.unknown_score);
  }
}

void PieceEncoder::cut_most_probably(TracedView word) {
  find_best_cuts();
  const auto before = std::ssize(out_);
  for (std::size_t end = spelled_.bytes.size(); end > 0;) {
    const TokenId id = cuts_[end].id;
    std::size_t begin = cuts_[end].begin;
    // Unknown characters in a row make one token.
    while (id == vocabulary_.unknown && cuts_[begin].id == id) begin = cuts_[begin].begin;
    append_piece(word, id, {begin, end});
    end = begin;
  }
  std::reverse(out_.begin() + before, out_.end());
}

}  // namespace hippocrypt::model
