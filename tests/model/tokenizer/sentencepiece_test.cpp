// SentencePiece vocabularies: characters, byte fallback, spaces.

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

#include "model/tokenizer/piece_spelling.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace sentencepiece_test {

const std::vector<std::string> words{"t",  "h",    "e",  "a",      "th", "the", " t",  " th",
                                     " a", " the", "  ", "\u00e9", "ea", "he",  "  th"};

/// Byte tokens, then "<s>", the space and `words`, by rank or by score.
TokenizerParts pieces(DummyPrefix prefix = DummyPrefix::every_stretch) {
  TokenizerParts parts;
  parts.kind = TokenizerKind::sentencepiece;
  parts.dummy_prefix = prefix;
  for (int byte = 0; byte < 256; ++byte) {
    parts.byte_fallback.push_back(static_cast<TokenId>(parts.tokens.size()));
    parts.tokens.emplace_back(1, static_cast<char>(byte));
  }
  parts.tokens.emplace_back();
  parts.specials = {{256, "<s>"}};
  parts.tokens.emplace_back(" ");
  parts.tokens.insert(parts.tokens.end(), words.begin(), words.end());
  for (std::size_t id = 0; id < parts.tokens.size(); ++id) {
    parts.scores.push_back(-static_cast<float>(id));
  }
  return parts;
}

Tokenizer made(TokenizerParts parts) { return Tokenizer::create(std::move(parts)).value(); }

/// The definition: of all adjacent pairs that make a token the one of highest score, the leftmost.
std::vector<std::string> naive(std::string_view text, const TokenizerParts& parts) {
  const auto score_of = [&](const std::string& token) {
    const auto at = std::find(parts.tokens.begin() + 256, parts.tokens.end(), token);
    if (token.empty() || at == parts.tokens.end()) return -std::numeric_limits<float>::infinity();
    return parts.scores[static_cast<std::size_t>(at - parts.tokens.begin())];
  };
  std::vector<std::string> symbols{" "};
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t size = text.substr(at).starts_with("\u00e9") ? 2 : 1;
    symbols.emplace_back(text.substr(at, size));
    at += size;
  }
  while (true) {
    std::size_t best = symbols.size();
    float best_score = -std::numeric_limits<float>::infinity();
    for (std::size_t i = 0; i + 1 < symbols.size(); ++i) {
      const float score = score_of(symbols[i] + symbols[i + 1]);
      if (score > best_score) {
        best_score = score;
        best = i;
      }
    }
    if (best == symbols.size()) return symbols;
    symbols[best] += symbols[best + 1];
    symbols.erase(symbols.begin() + static_cast<std::ptrdiff_t>(best) + 1);
  }
}

TEST(SentencePieceTest, AgreesWithTheDefinition) {
  SeededSequence random{59, "sentencepiece"};
  TokenizerParts shuffled = pieces();
  for (std::size_t id = 258; id < shuffled.scores.size(); ++id) {
    std::swap(shuffled.scores[id], shuffled.scores[258 + random.below(words.size())]);
  }
  for (const TokenizerParts& parts : {pieces(), shuffled}) {
    const Tokenizer tokenizer = made(parts);
    for (int round = 0; round < 500; ++round) {
      std::string text;
      for (std::size_t i = 1 + random.below(50); i > 0; --i) {
        const std::size_t pick = random.below(9);
        text += pick == 8 ? std::string{"\u00e9"} : std::string(1, "thea  x "[pick]);
      }
      ASSERT_EQ(tokens_of(tokenizer, text), naive(text, parts)) << text;
    }
  }
}

TEST(SentencePieceTest, MergesAcrossSpacesWhereTokensDo) {
  TokenizerParts parts = pieces();
  parts.tokens.insert(parts.tokens.end(), {"e ", "e a"});
  parts.scores.insert(parts.scores.end(), {100, 99});
  EXPECT_EQ(tokens_of(made(parts), "the a"), naive("the a", parts));
  EXPECT_EQ(tokens_of(made(parts), "the a").back(), "e a");
}

TEST(SentencePieceTest, BringsBackAnyBytes) {
  for (const auto prefix : {DummyPrefix::every_stretch, DummyPrefix::none}) {
    const Tokenizer tokenizer = made(pieces(prefix));
    SeededSequence random{61, "sentencepiece bytes"};
    for (int round = 0; round < 300; ++round) {
      std::string text;
      const std::uint64_t wild = 1 + random.below(100);
      for (std::size_t i = random.below(100); i > 0; --i) {
        text += random.below(100) < wild ? static_cast<char>(random.below(256)) : "the a  "[i % 7];
      }
      if (text.find(visible_space) != text.npos) continue;  // documented: becomes a space
      ASSERT_EQ(*tokenizer.decode(*tokenizer.encode(text)), text);
    }
  }
}

TEST(SentencePieceTest, PutsTheDummyPrefixWhereTheRuleSays) {
  const auto spelled = [](DummyPrefix prefix, std::string_view text) {
    const Tokenizer tokenizer = made(pieces(prefix));
    const auto ids = tokenizer.encode(text, {.parse_special = true});
    return *tokenizer.decode(*ids, {.keep_special = true, .continues = true});
  };
  EXPECT_EQ(spelled(DummyPrefix::none, "a<s>a"), "a<s>a");
  EXPECT_EQ(spelled(DummyPrefix::every_stretch, "a<s>a"), " a<s> a");
  EXPECT_EQ(spelled(DummyPrefix::every_stretch, " a<s> a"), "  a<s>  a");
  EXPECT_EQ(spelled(DummyPrefix::every_stretch_without, " a<s>a"), " a<s> a");
  EXPECT_EQ(spelled(DummyPrefix::every_stretch_without, "a<s> a"), " a<s> a");
  EXPECT_EQ(spelled(DummyPrefix::start_without, "a<s>a"), " a<s>a");
  EXPECT_EQ(spelled(DummyPrefix::start_without, "<s>a"), "<s>a");
  EXPECT_EQ(spelled(DummyPrefix::start_without, " a"), " a");
  EXPECT_EQ(spelled(DummyPrefix::every_stretch, ""), "");
}

TEST(SentencePieceTest, TakesTheDummyPrefixOffTheStartOnly) {
  const Tokenizer tokenizer = made(pieces());
  const auto ids = tokenizer.encode("the a");
  EXPECT_EQ(*tokenizer.decode(*ids), "the a");
  EXPECT_EQ(*tokenizer.decode(*ids, {.continues = true}), " the a");
  EXPECT_EQ(*tokenizer.decode(*tokenizer.encode("a\u2581a")), "a a");
}

TEST(SentencePieceTest, RefusesVocabulariesThatCannotBe) {
  const auto with = [](auto change) {
    TokenizerParts parts = pieces();
    change(parts);
    return Tokenizer::create(std::move(parts));
  };
  expect_error(with([](auto& p) { p.byte_fallback.pop_back(); }), Errc::malformed, "255 tokens");
  expect_error(with([](auto& p) { p.byte_fallback[5] = 6; }), Errc::malformed, "byte value 5");
  expect_error(with([](auto& p) { p.byte_fallback[5] = 999; }), Errc::malformed, "byte value 5");
  expect_error(with([](auto& p) { p.tokens[257] = "x"; }), Errc::malformed, "for a space");
  expect_error(with([](auto& p) { p.tokens[260] = "<s>"; }), Errc::malformed, "token of text");
  expect_error(with([](auto& p) { p.scores.pop_back(); }), Errc::malformed, "scores");
  expect_error(with([](auto& p) { p.scores[9] = std::numeric_limits<float>::infinity(); }),
               Errc::malformed, "not a finite number");
  expect_error(with([](auto& p) {
                 p.merges = {{258, 259}};
               }),
               Errc::malformed, "both scores and merges");
  expect_error(with([](auto& p) { p.prefix = {5000}; }), Errc::malformed, "5000");
  expect_error(with([](auto& p) { p.bos = 5000; }), Errc::malformed, "5000");
  expect_error(with([](auto& p) { p.unused = {258}; }), Errc::malformed, "unused, but has text");
  TokenizerParts bytes = byte_parts();
  bytes.byte_fallback = {1};
  expect_error(Tokenizer::create(bytes), Errc::malformed, "byte-level BPE none");
  bytes = byte_parts();
  bytes.scores.assign(256, 0);
  expect_error(Tokenizer::create(bytes), Errc::malformed, "both scores and merges");
}

TEST(PieceSpellingTest, SpellsSpacesAndBytesAndBack) {
  EXPECT_EQ(spell_spaces(" a  b"), "\u2581a\u2581\u2581b");
  EXPECT_EQ(unspell_spaces("\u2581a\u2581\u2581b"), " a  b");
  for (int byte = 0; byte < 256; ++byte) {
    EXPECT_EQ(byte_of_piece(spell_byte(static_cast<std::uint8_t>(byte))), byte);
  }
  EXPECT_EQ(spell_byte(10), "<0x0A>");
  for (const char* other : {"", "<0x0A", "<0xGG>", "<0x0G>", "<0xA>>", "<0x-1>", "a0x0A>"}) {
    EXPECT_FALSE(byte_of_piece(other).has_value()) << other;
  }
}

}  // namespace sentencepiece_test
}  // namespace hippocrypt::model
