#include "model/tokenizer/tokenizer.hpp"

#include <algorithm>

#include "hippocrypt/check.hpp"
#include "model/tokenizer/encoder.hpp"
#include "model/tokenizer/tokenizer_tables.hpp"

namespace hippocrypt::model {
namespace {

Status check_text_size(std::string_view text) {
  if (text.size() <= max_text_bytes) return {};
  return Error{Errc::limit_exceeded, "tokenizer: a text of " + std::to_string(text.size()) +
                                         " bytes; the limit is " + std::to_string(max_text_bytes)};
}

}  // namespace

/// Finds what divides a text: added tokens, and special ones where they count.
class Tokenizer::Stretches {
 public:
  Stretches(const Tables& tables, std::string_view text, EncodeOptions options)
      : tables_{tables},
        tokens_{options.parse_special ? tables.added_or_special : tables.added},
        text_{text},
        plain_{options.plain_ranges},
        plain_added_{options.plain_added},
        is_framed_{options.add_special} {}

  Status feed(Encoder& encoder) {
    if (is_framed_) encoder.append_frame(tables_.parts.prefix);
    for (std::size_t at = 0; at < text_.size();) {
      const AddedTokens::Found found = next_token(at);
      HIPPOCRYPT_TRY_VOID(encoder.append_stretch(text_.substr(at, found.at - at), at));
      if (found.size > 0) encoder.append_added(found);
      at = found.at + found.size;
    }
    if (is_framed_) encoder.append_frame(tables_.parts.suffix);
    return {};
  }

 private:
  /// From `start` on, which never goes back; with the white space that belongs to it.
  AddedTokens::Found next_token(std::size_t start) {
    AddedTokens::Found found = tokens_.find(text_, start);
    while (found.size > 0 && is_control(found.id) && is_plain(found)) {
      found = tokens_.find(text_, found.at + 1);
    }
    return found.with_white_space(text_, start);
  }

  bool is_control(TokenId id) const {
    return tables_.is_special[id] || std::ranges::binary_search(plain_added_, id);
  }

  bool is_plain(const AddedTokens::Found& found) {
    while (!plain_.empty() && plain_.front().end <= found.at) plain_ = plain_.subspan(1);
    return !plain_.empty() && plain_.front().begin < found.at + found.size;
  }

  const Tables& tables_;
  const AddedTokens& tokens_;
  std::string_view text_;
  std::span<const ByteRange> plain_;  ///< those that are not behind us
  std::span<const TokenId> plain_added_;
  bool is_framed_;
};

const char* to_string(TokenizerKind kind) {
  constexpr std::array names{"byte-level BPE", "SentencePiece BPE", "WordPiece", "Unigram"};
  return names.at(static_cast<std::size_t>(kind));
}

Result<Tokenizer> Tokenizer::create(TokenizerParts parts) {
  HIPPOCRYPT_TRY(auto tables, Tables::create(std::move(parts)));
  return Tokenizer{std::move(tables)};
}

const TokenizerParts& Tokenizer::parts() const { return tables_->parts; }

Result<std::vector<TokenId>> Tokenizer::encode(std::string_view text, EncodeOptions options) const {
  HIPPOCRYPT_TRY_VOID(check_text_size(text));
  Encoder encoder{*tables_, text, false};
  HIPPOCRYPT_TRY_VOID(Stretches(*tables_, text, options).feed(encoder));
  return std::move(encoder).take_ids();
}

Result<std::vector<LocatedToken>> Tokenizer::locate(std::string_view text,
                                                    EncodeOptions options) const {
  HIPPOCRYPT_TRY_VOID(check_text_size(text));
  Encoder encoder{*tables_, text, true};
  HIPPOCRYPT_TRY_VOID(Stretches(*tables_, text, options).feed(encoder));
  return std::move(encoder).take_located();
}

Result<std::string> Tokenizer::decode(std::span<const TokenId> ids, DecodeOptions options) const {
  std::string out;
  for (const TokenId id : ids) {
    if (id >= vocab_size()) {
      return Error{Errc::out_of_range, "the token id " + std::to_string(id) +
                                           " is outside the vocabulary of " +
                                           std::to_string(vocab_size())};
    }
    std::string_view token = parts().tokens[id];
    if (options.keep_special && is_special(id)) token = tables_->special_name(id);
    if (is_bpe(parts().kind)) {
      out += token;
    } else {
      out += piece_text(parts(), token);
    }
  }
  const bool has_prefix = parts().kind != TokenizerKind::byte_level &&
                          parts().dummy_prefix != DummyPrefix::none && !options.continues;
  if (has_prefix && out.starts_with(' ')) out.erase(0, 1);
  return out;
}

std::optional<TokenId> Tokenizer::special(std::string_view content) const {
  for (const TokenizerParts::Special& special : parts().specials) {
    if (special.content == content) return special.id;
  }
  return {};
}

bool Tokenizer::is_special(TokenId id) const {
  return id < vocab_size() && tables_->is_special[id];
}

std::vector<TokenPair> Tokenizer::merges_in_order() const {
  if (parts().scores.empty()) return parts().merges;
  const auto ranked = tables_->merges_by_score();
  HIPPOCRYPT_CHECK(ranked.has_value(), "create has made them before");
  std::vector<TokenPair> out;
  for (const Tables::ScoredMerge& merge : ranked.value()) out.push_back(merge.pair);
  return out;
}

}  // namespace hippocrypt::model
