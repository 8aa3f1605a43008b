#include "model/tokenizer/folder_tokenizer.hpp"

#include <gtest/gtest.h>

#include "model/files/json.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/tokenizer/sentencepiece_builder.hpp"
#include "tests/model/tokenizer/tokenizer_fixture.hpp"

namespace hippocrypt::model {
namespace {

class FolderTokenizer : public testing::Test {
 protected:
  void write_config(const Json& config) {
    write_text(folder_ / "tokenizer_config.json", json_text(config));
  }
  Ids prefix() { return read_folder_tokenizer(folder_.path())->parts().prefix; }

  TemporaryFolder folder_;
};

TEST_F(FolderTokenizer, BeginsTextsAsTheFilesSay) {
  Tokenizer plain = trained_tokenizer(270);
  ASSERT_TRUE(write_tokenizer_json(plain, folder_ / "tokenizer.json"));
  EXPECT_EQ(prefix(), Ids{});
  write_config({{"bos_token", "<|bos|>"}});
  EXPECT_EQ(prefix(), Ids{}) << "a name for the token does not put it there";
  write_config({{"add_bos_token", true}, {"bos_token", "<|bos|>"}});
  EXPECT_EQ(prefix(), Ids{0});
  write_config({{"add_bos_token", true}, {"bos_token", {{"content", "<|eos|>"}}}});
  EXPECT_EQ(prefix(), Ids{1});
  write_config({{"add_bos_token", true}, {"bos_token", nullptr}});
  EXPECT_EQ(prefix(), Ids{});

  TokenizerParts parts = plain.parts();
  parts.prefix = {0};  // as the file's own template has it
  ASSERT_TRUE(write_tokenizer_json(Tokenizer::create(parts).value(), folder_ / "tokenizer.json"));
  write_config(Json::object());
  EXPECT_EQ(prefix(), Ids{0});
  write_config({{"add_bos_token", true}, {"bos_token", "<|bos|>"}});
  EXPECT_EQ(prefix(), Ids{0}) << "once";
  write_config({{"add_bos_token", false}, {"bos_token", "<|bos|>"}});
  EXPECT_EQ(prefix(), Ids{});
}

TEST_F(FolderTokenizer, ReadsSentencePiecesFileWithoutTokenizerJson) {
  write_text(folder_ / "tokenizer.model", sentencepiece_file());
  const auto alone = read_folder_tokenizer(folder_.path());
  ASSERT_TRUE(alone.has_value()) << to_string(alone.error());
  EXPECT_EQ(*alone->encode("a", {.add_special = true}), (Ids{1, 263}));
  const auto token = [](const char* content, bool strips) {
    return Json{{"content", content}, {"lstrip", strips}, {"rstrip", strips}, {"special", false}};
  };
  write_config({{"add_bos_token", false},
                {"bos_token", "<s>"},
                {"added_tokens_decoder",
                 {{"1", token("<s>", false)},
                  {"264", token("<|im_end|>", true)},
                  {"266", token("<tool>", false)}}}});
  const auto tokenizer = read_folder_tokenizer(folder_.path());
  ASSERT_TRUE(tokenizer.has_value()) << to_string(tokenizer.error());
  EXPECT_EQ(tokenizer->vocab_size(), 267u);
  EXPECT_EQ(*tokenizer->encode("a <|im_end|> <tool>", {.parse_special = true, .add_special = true}),
            (Ids{263, 264, 266}));
  write_config({{"added_tokens_decoder", {{"x", token("y", false)}}}});
  expect_error(read_folder_tokenizer(folder_.path()), Errc::malformed, "a token's id");
  write_config({{"added_tokens_decoder", {{"999999", token("y", false)}}}});
  expect_error(read_folder_tokenizer(folder_.path()), Errc::malformed, "an id below");
}

TEST_F(FolderTokenizer, SaysWhatIsMissing) {
  expect_error(read_folder_tokenizer(folder_.path()), Errc::not_found,
               "tokenizer.json: does not exist; download it");
  write_text(folder_ / "tokenizer.model", "version https://git-lfs.github.com/spec/v1\n");
  expect_error(read_folder_tokenizer(folder_.path()), Errc::malformed, "is a Git LFS pointer");
  write_text(folder_ / "tokenizer.json", "<!doctype html>");
  expect_error(read_folder_tokenizer(folder_.path()), Errc::malformed, "is a web page");
}

}  // namespace
}  // namespace hippocrypt::model
