// Tests offsets and words, WordPiece and Unigram. tests/torch compares them with Hugging Face's.

#include <gtest/gtest.h>

#include "model/tokenizer/folder_tokenizer.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace located_tokens_test {

/// Returns the tokens' parts of the text, with "|" between words and "+" within them.
std::string cut(const Tokenizer& tokenizer, std::string_view text) {
  const auto tokens = tokenizer.locate(text).value();
  std::string out;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    if (i > 0) out += tokens[i].word == tokens[i - 1].word ? '+' : '|';
    out += text.substr(tokens[i].begin, tokens[i].end - tokens[i].begin);
  }
  return out;
}

constexpr const char* bert_words = "[UNK]\n[CLS]\n[SEP]\ncafe\n##s\n[\n]\nsep\n\n,\r\n,\nCaf\u00e9";

Result<Tokenizer> bert(const char* config = nullptr, std::string_view words = bert_words) {
  const TemporaryFolder folder;
  write_text(folder / "vocab.txt", words);
  if (config != nullptr) write_text(folder / "tokenizer_config.json", config);
  return read_folder_tokenizer(folder.path());
}

Result<Tokenizer> unigram(const char* changes = "{}") {
  Json file =
      Json::parse(R"({"normalizer": {"type": "NFKC"}, "pre_tokenizer": {"type": "Metaspace"},
    "post_processor": {"type": "BertProcessing", "cls": ["<s>", 1], "sep": ["<s>", 1]},
    "model": {"unk_id": 0, "vocab": [["<unk>", 0], ["<s>", 0], ["\u2581", -2], ["\u2581f", -2],
                                     ["\u2581fi", -3], ["it", -2], ["t", -3], ["s", -3]]}})");
  file.merge_patch(Json::parse(changes));
  return parse_tokenizer_json(json_text(file), "test");
}

Tokenizer sentencepiece() {
  TokenizerParts parts = byte_parts();
  parts.kind = TokenizerKind::sentencepiece;
  for (TokenId id = 0; id < 256; ++id) parts.byte_fallback.push_back(id);
  for (const char* token : {" ", "a", " a"}) parts.tokens.emplace_back(token);
  parts.merges = {{256, 257}};
  return Tokenizer::create(parts).value();
}

Tokenizer roberta_without_bell() {
  TokenizerParts parts = byte_parts();
  parts.tokens['\a'] = " a";
  parts.merges = {{' ', 'a'}};
  parts.normalize_nfc = parts.adds_prefix_space = true;
  parts.trim = OffsetTrim::all;
  return Tokenizer::create(parts).value();
}

TEST(LocatedTokens, WordPieceKeepsItsPlacesWhenAccentsAreStripped) {
  const Tokenizer tokenizer = bert().value();
  const std::string text = "\a CAF\u00c9S,\u00a0cafex";
  EXPECT_EQ(cut(tokenizer, text), "CAF\u00c9+S|,|cafex");
  EXPECT_EQ(*tokenizer.encode(text, {.add_special = true}), (Ids{1, 3, 4, 10, 0, 2}));
  EXPECT_EQ(*tokenizer.decode(Ids{1, 3, 4, 3}), "cafes cafe");
  EXPECT_EQ(*bert(R"({"do_lower_case": false})")->encode("Caf\u00e9"), Ids{11});
}

TEST(LocatedTokens, UnigramTakesTheMostProbableCutAndJoinsUnknownCharacters) {
  EXPECT_EQ(cut(*unigram(), "\uFB01t f??s"), "\uFB01+\uFB01t| f+??+s");
  EXPECT_EQ(*unigram()->decode(Ids{3, 5, 3}), "fit f");
}

TEST(LocatedTokens, SpecialTokensInANoteStayText) {
  EXPECT_EQ(*bert()->encode("[SEP]"), (Ids{5, 7, 6}));
  EXPECT_EQ(*bert()->encode("[SEP]", {.parse_special = true}), Ids{2});
  EXPECT_EQ(*unigram()->encode("<s>"), (Ids{2, 0, 7, 0}));
}

TEST(LocatedTokens, TheBytesOfACharacterShareItsPlace) {
  EXPECT_EQ(cut(sentencepiece(), "a\u00e9\u2581a"), "a+\u00e9+\u00e9|\u2581a");
  EXPECT_EQ(cut(roberta_without_bell(), "a\u00e9 a\a!"), "a+\u00e9+\u00e9|a|!");
}

TEST(LocatedTokens, AnyBytesGiveOrderedPlacesAndTheIdsOfEncode) {
  const std::vector<std::string> bits{"a",      " ",      "\a",     "\xE2",   "\x96", "\x81",
                                      "\u0301", "\u0323", "\u2581", "\uFDFA", "cafe", "\xFF"};
  SeededSequence random{3, "bytes"};
  for (const Tokenizer& tokenizer :
       {*bert(), *unigram(), sentencepiece(), roberta_without_bell()}) {
    for (int i = 0; i < 500; ++i) {
      std::string text;
      for (int count = i % 12; count > 0; --count) text += bits[random.below(bits.size())];
      const auto tokens = tokenizer.locate(text).value();
      Ids ids;
      LocatedToken last{.word = 0};
      for (const LocatedToken& token : tokens) {
        ASSERT_TRUE(last.begin <= token.begin && token.begin <= token.end &&
                    token.end <= text.size() && token.word - last.word <= 1)
            << text;
        ids.push_back((last = token).id);
      }
      ASSERT_EQ(ids, *tokenizer.encode(text));
    }
  }
}

TEST(LocatedTokens, VersionTwoOfTheFileIsRead) {
  const auto tokenizer = unigram(R"({
    "piece_normalizer": {"type": "Metaspace", "whitespace_match": "any_unicode"},
    "pre_tokenizer": {"type": "Split", "behavior": "MergedWithNext",
                      "pattern": {"String": "\u2581"}}})");
  EXPECT_EQ(cut(*tokenizer, "f \n f\u2581f"), "f|f|\u2581f");
}

TEST(LocatedTokens, DamagedAndForeignFilesAreRefused) {
  expect_error(bert(nullptr, "[UNK]\n[CLS]\n"), Errc::malformed, "[SEP] is missing");
  expect_error(bert(nullptr, "[CLS]\n[SEP]\n"), Errc::malformed, "[UNK]");
  expect_error(bert(nullptr, "caf\xE9"), Errc::malformed, "not UTF-8");
  expect_error(bert(R"({"tokenizer_class": "BertJapaneseTokenizer"})"), Errc::not_found,
               "tokenizer.json");
  expect_error(unigram(R"({"model": {"unk_id": 8}})"), Errc::malformed, "unk_id");
  expect_error(unigram(R"({"model": {"vocab": [["a"], [1]]}})"), Errc::malformed, "vocab");
  expect_error(unigram(R"({"normalizer": {"type": "Nmt"}})"), Errc::unsupported, "Nmt");
  expect_error(
      unigram(R"({"normalizer": {"type": "Precompiled", "precompiled_charsmap": "AAABAAAA"}})"),
      Errc::malformed, "charsmap");
  const auto growing = unigram(R"({"normalizer":
    {"type": "Replace", "pattern": {"String": "a"}, "content": "aaaaaaaaa"}})");
  expect_error(growing->encode("a"), Errc::limit_exceeded, "normalizer");
}

}  // namespace located_tokens_test
}  // namespace hippocrypt::model
