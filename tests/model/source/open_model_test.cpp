#include "model/source/open_model.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <string_view>

#include "base/file.hpp"
#include "model/source/gguf_text.hpp"
#include "model/tokenizer/bpe_trainer.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"
#include "tests/model/gguf/gguf_builder.hpp"

namespace hippocrypt::model {
namespace {

class OpenModelTest : public testing::Test {
 protected:
  /// A model of two blocks with `vocab` rows, and a tokenizer of 258 tokens.
  void write(std::size_t vocab) {
    ModelLiteral shape = small_literal();
    shape.vocab = vocab;
    ASSERT_TRUE(save_model_folder(small_model(shape), folder_.path(), {.tokens = {0, 1}}));
    const std::vector<std::string> specials{"<|bos|>", "<|eos|>"};
    const auto tokenizer = train_bpe({}, 258, specials).value();
    ASSERT_TRUE(write_tokenizer_json(tokenizer, folder_.path() / "tokenizer.json"));
  }
  std::string spec() const { return folder_.path().string(); }

  TemporaryFolder folder_;
};

TEST_F(OpenModelTest, OpensAFolderWhole) {
  write(260);  // two rows of padding
  const auto bundle = open_model(spec()).value();
  EXPECT_EQ(bundle.name, spec());
  EXPECT_EQ(bundle.model.config->blocks, 2U);
  EXPECT_EQ(bundle.tokenizer.vocab_size(), 258U);
  EXPECT_EQ(bundle.special.bos, 0U);
  EXPECT_EQ(bundle.special.eos, 1U);
}

TEST_F(OpenModelTest, RefusesATokenizerOfAnotherModel) {
  write(200);
  expect_error(open_model(spec()), Errc::mismatch, "");
}

TEST_F(OpenModelTest, ThePaddingTokenNeedsNoRow) {
  write(258);
  const auto path = folder_.path() / "tokenizer.json";
  const auto add = [&](const char* content, bool special) {
    const auto tokenizer = read_tokenizer_json(path).value();
    TokenizerParts parts = tokenizer.parts();
    parts.tokens.emplace_back(special ? "" : content);
    (special ? parts.specials : parts.added).push_back({258, content});
    ASSERT_TRUE(write_tokenizer_json(Tokenizer::create(parts).value(), path));
  };
  const std::string before = read_text_file(path, 1 << 20).value();
  add("[PAD]", true);
  EXPECT_EQ(open_model(spec()).value().tokenizer.vocab_size(), 259U);
  ASSERT_TRUE(write_file_atomically(path, as_bytes(before)));
  add("[PAD]", false);
  EXPECT_EQ(open_model(spec()).value().tokenizer.vocab_size(), 259U);
}

TEST_F(OpenModelTest, FindsEveryTokenThatEndsATextInItsFiles) {
  write(258);
  const auto ends = [this] { return open_model(spec()).value().special.ends; };
  using Ids = std::vector<std::uint64_t>;
  EXPECT_EQ(ends(), Ids{1});
  const auto write_generation = [this](std::string_view text) {
    write_text(folder_ / "generation_config.json", text);
  };
  write_generation(R"({"eos_token_id": [5, 1, 7]})");
  EXPECT_EQ(ends(), (Ids{1, 5, 7}));
  EXPECT_EQ(open_model(spec()).value().special.eos, 1U);
  write_generation(R"({"eos_token_id": 9})");
  EXPECT_EQ(ends(), (Ids{1, 9}));
  write_generation(R"({"eos_token_id": -1})");
  EXPECT_EQ(ends(), Ids{1});
  write_generation(R"({"eos_token_id": "x"})");
  EXPECT_EQ(open_model(spec()).error().code, Errc::malformed);
}

TEST(GgufTextTest, MinusOneIsNoToken) {
  GgufBuilder file;
  file.text("tokenizer.ggml.model", "gpt2");
  file.u32("tokenizer.ggml.bos_token_id", 4294967295U);
  file.value("tokenizer.ggml.padding_token_id", 5, std::int32_t{-1});
  file.u32("tokenizer.ggml.eos_token_id", 7);
  file.u32("tokenizer.ggml.eot_token_id", 8);
  const auto vocabulary = read_gguf_vocabulary(file.parse().value()).value();
  EXPECT_FALSE(vocabulary.bos.has_value());
  EXPECT_FALSE(vocabulary.padding.has_value());
  EXPECT_EQ(special_tokens_of(vocabulary).ends, (std::vector<std::uint64_t>{7, 8}));
}

TEST_F(OpenModelTest, SaysThatThereIsNoModel) {
  expect_error(open_model((folder_.path() / "nowhere").string()), Errc::not_found, "");
}

TEST_F(OpenModelTest, ReadsTheChatTemplateBesideTheTokenizer) {
  write(260);
  EXPECT_EQ(open_model(spec()).value().chat_template, "");
  write_text(folder_ / "tokenizer_config.json", R"({"chat_template": "one"})");
  EXPECT_EQ(open_model(spec()).value().chat_template, "one");
  write_text(folder_ / "tokenizer_config.json",
             R"({"chat_template": [{"name": "tool_use", "template": "tools"},
                                   {"name": "default", "template": "two"}]})");
  EXPECT_EQ(open_model(spec()).value().chat_template, "two");
  write_text(folder_ / "tokenizer_config.json", R"({"chat_template": 3})");
  expect_error(open_model(spec()), Errc::malformed, "");
  write_text(folder_ / "chat_template.jinja", "three");
  EXPECT_EQ(open_model(spec()).value().chat_template, "three");
}

TEST(OpenModelReferenceTest, AGgufFileIsTheFolderItWasMadeOf) {
  const auto reference = reference_path("");
  HIPPOCRYPT_NEED_REFERENCE(reference);
  const auto folder = open_model((reference / "tiny_llama_hf").string()).value();
  const auto file = open_model((reference / "tiny_llama.gguf").string()).value();
  EXPECT_EQ(file.special.bos, folder.special.bos);
  EXPECT_EQ(file.special.eos, folder.special.eos);
  const std::string text = "Patient 042: BP 120/80\n\tnaïve — ok";
  EXPECT_EQ(file.tokenizer.encode(text, {.add_special = true}).value(),
            folder.tokenizer.encode(text, {.add_special = true}).value());
  expect_same(file.model.client.embedding, folder.model.client.embedding);
  expect_same(file.model.base.blocks[1][0], folder.model.base.blocks[1][0]);
}

}  // namespace
}  // namespace hippocrypt::model
