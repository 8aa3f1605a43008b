// Words, windows and tags, and an encoder behind a blind server.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <sstream>

#include "app/inference/session/model_session.hpp"
#include "clinical/heads/head_probabilities.hpp"
#include "clinical/heads/tags.hpp"
#include "clinical/heads/word_windows.hpp"
#include "federation/client/backend/shared_model.hpp"
#include "federation/plan/server_traffic.hpp"
#include "federation/server/served_models.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/transformer/decoder.hpp"
#include "tests/protocol/small_world.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::task {
namespace heads_test {

using testing::ElementsAre;

std::string tiny_encoder(const char* name) { return in_source("tests/terminal/encoders/") + name; }

/// Tags the document "abc…", in which each letter is a word.
class TagsTest : public testing::Test {
 protected:
  std::vector<TaggedWord> tagged(const std::string& labels, std::size_t at = 0) {
    std::vector<TaggedWord> words;
    std::istringstream in{labels};
    for (std::string label; in >> label; ++at)
      words.push_back({at, {at, at + 1}, &tags.emplace_back(tag_of_label(label)), 1});
    return words;
  }
  static std::string found(const std::vector<TaggedWord>& words) {
    std::string text;
    for (const notes::Mention& one : tagged_mentions("abcdefghijkl", words))
      text += one.kind + '=' + one.value + ' ';
    return text;
  }
  std::deque<Tag> tags;
};

TEST_F(TagsTest, EverySchemeGivesItsMentions) {
  EXPECT_EQ(found(tagged("B-X I-X B-X I-Y O I-X")), "X=ab X=c Y=d X=f ");
  EXPECT_EQ(found(tagged("S-X I-X E-X I-X U-X B-X L-X E-X")), "X=a X=bc X=d X=e X=fg X=h ");
  EXPECT_EQ(found(tagged("Body Body 0 X-ray")), "Body=ab X-ray=d ");
  EXPECT_EQ(found(tagged("B I B B_a-b I_a-b")), "entity=ab entity=c a-b=de ");
  EXPECT_EQ(found(tagged("b-x i-x Y-B Y-I Y-B")), "x=ab Y=cd Y=e ");
  const std::vector<std::string> labels{"O", "name", "e-mail", "Hepatitis-B", "B-X"};
  std::vector<std::string> kinds;
  for (const Tag& tag : tags_of_labels(labels)) kinds.push_back(tag.kind);
  EXPECT_THAT(kinds, ElementsAre("", "name", "e-mail", "Hepatitis-B", "X"));
}

TEST_F(TagsTest, AMentionKeepsItsCombiningAccent) {
  EXPECT_EQ(tagged_mentions("e\u0301.", tagged("B-X")).at(0).value, "e\u0301");
}

TEST_F(TagsTest, WindowsThatDisagreeAreJoinedOutsideTheirMentions) {
  auto words = tagged("O O O O B-X I-X O B-Edge");
  join_tagged_window(words, tagged("B-Edge O B-Y I-Y O O B-Z", 2));
  EXPECT_EQ(found(words), "Y=ef Z=i ");
}

TEST(WordWindowsTest, PunctuationIsNoPartOfAWordWithAnyTokenizer) {
  constexpr std::string_view text = "dry \u00a0 cough,\nödem.";
  for (const char* name : {"bert-tags", "xlm-roberta-tags", "modernbert-tags"}) {
    const auto tokenizer = model::open_model_text(tiny_encoder(name)).value().tokenizer;
    const WordWindows cut = cut_word_windows(tokenizer, text, 40).value();
    std::vector<std::string_view> words;
    for (const Word& word : cut.words) {
      if (!word.is_blank()) words.push_back(text_at(text, word.place));
    }
    EXPECT_THAT(words, ElementsAre("dry", "cough", ",", "ödem", ".")) << name;
    const WordWindows single = cut_word_windows(tokenizer, text, 1).value();
    for (std::size_t w = 0; w < single.windows.size(); ++w)
      EXPECT_EQ(single.tokens_of(w).size(), 1U);
  }
}

model::Batch sample_batch() {
  model::Batch batch;
  for (std::uint32_t i = 0; i < 32; ++i) model::append_sequence(batch, {0, 4 + i, 9, 2}, 0.0F);
  return batch;
}

TEST(FirstLayersTest, GiveTheStatesOfTheWholeModelAndHaveTheirOwnCacheEntry) {
  // ModernBERT would differ, since its first layers keep the final norm.
  const std::string spec = tiny_encoder("bert-tags");
  const auto states = [](const model::Model& own) {
    model::PlainFp32Oracle oracle{own.base};
    const model::Transformer transformer{own.config, own.client, oracle};
    const Matrix found = transformer.hidden(sample_batch(), nullptr, 1).value();
    return std::vector(found.values().begin(), found.values().end());
  };
  const model::Model whole = model::open_model(spec).value().model;
  const model::Model first = model::open_model(spec, 1).value().model;
  EXPECT_EQ(first.base.blocks.size(), 1U);
  EXPECT_EQ(states(first), states(whole));
  EXPECT_EQ(model::open_model(spec, 3).error().code, Errc::out_of_range);
  const test_support::TemporaryFolder cache;
  int packings = 0;
  for (const std::size_t layers : {1U, 0U, 1U, 0U}) {
    const auto count = [&](const Notice&) { ++packings; };
    EXPECT_TRUE(
        model::open_packed_weights(spec, layers == 0 ? whole.config : first.config,
                                   {.cache = cache.path(), .note = count, .layers = layers}));
  }
  EXPECT_EQ(packings, 2);
}

/// Has two labels, whose logits differ by a tenth of the token, or with finer weights by minus
/// that.
struct RoundedEncoder final : TaskModel {
  static Matrix states(const model::Batch& batch, float scale) {
    Matrix out{1, batch.tokens.size()};
    for (std::size_t t = 0; t < out.cols(); ++t)
      out(0, t) = scale * static_cast<float>(batch.tokens[t]);
    return out;
  }
  Result<Matrix> hidden_states(const model::Batch& batch) override { return states(batch, 0.1F); }
  Result<Matrix> finer_hidden_states(const model::Batch& batch) override {
    return states(batch, -0.1F);
  }
  const model::ClassifierHead* head() const override { return &own; }
  bool has_finer_weights() const override { return true; }
  bool has_server() const override { return false; }
  std::size_t parallel_batches() const override { return 1; }
  const model::ModelBundle& bundle() const override { std::abort(); }
  const TaskConfig& task() const override { std::abort(); }
  model::Decoder decoder(std::size_t) override { std::abort(); }
  TokenIds stop_tokens() const override { std::abort(); }
  Result<model::LossReport> losses(const model::Batch&) override { std::abort(); }

  model::ClassifierHead own{.output = {Matrix{2, 1}}};
};

TEST(HeadProbabilitiesTest, OnlyWindowsWithCloseCallsAreRepeated) {
  RoundedEncoder encoder;
  encoder.own.output.weight(0, 0) = 1;
  WindowBatch packed;
  for (const TokenIds& word : {TokenIds{9, 1}, TokenIds{1, 9}, TokenIds{3, 3}, TokenIds{1, 1}}) {
    const auto cut =
        std::make_shared<WordWindows>(WordWindows{word, {Word{{0, 1}, 0, 2}}, {{0, 1}}});
    packed.windows.push_back({0, 0, cut, packed.batch.tokens.size()});
    model::append_sequence(packed.batch, word, 0.0F);
  }
  const auto repeated = [&] {
    const auto rows = head_probabilities(encoder, packed).value();
    std::string marks;
    for (std::size_t i = 0; i < rows.rows(); ++i) marks += rows(i, 0) < 0.5 ? 'x' : '.';
    return marks;
  };
  EXPECT_EQ(repeated(), "..xx..xx");
  encoder.own.pooling = model::ClassifierHead::Pooling::first_token;
  EXPECT_EQ(repeated(), ".x.x");
  packed.windows.resize(1);
  packed.batch = {};
  model::append_sequence(packed.batch, TokenIds(129, 1), 0.0F);
  EXPECT_EQ(repeated(), "x");
  encoder.own.pooling = RoundedEncoder{}.own.pooling;
  EXPECT_EQ(repeated(), std::string(129, '.'));  // A long window is not repeated for a word.
}

TEST(BlindEncoderTest, TrafficIsAsForecastAndALieIsCaught) {
  const std::string spec = tiny_encoder("bert-tags");
  federation::FederationConfig config;
  const auto& encryption = config.encryption;
  bool lies = false;
  protocol::RecordingTransport link{
      federation::serve_models(config, std::array{federation::ModelToServe{spec, {}}})
          .value()
          .service,
      [&lies](std::size_t, const SharedBytes& truth) -> Result<SharedBytes> {
        Bytes reply{truth->begin(), truth->end()};
        if (lies) reply.back() ^= 0x40;
        return SharedBytes{std::move(reply)};
      }};
  auto bundle = model::open_model(spec).value();
  const auto parts = federation::take_oracle_parts(encryption, bundle, {&link}).value();
  const auto oracle = federation::HospitalOracle::create(encryption, parts, &link, 1);
  oracle->set_capacity(0);
  const model::Transformer transformer{bundle.model.config, bundle.model.client, oracle->get()};
  ASSERT_TRUE(transformer.hidden(sample_batch(), nullptr, 2));
  const auto forecast = federation::inference_traffic(config, bundle.model.config, {{128, 1}}, {});
  EXPECT_EQ(oracle->bytes_up(), forecast->products.up);
  EXPECT_EQ(oracle->bytes_down(), forecast->products.down);
  lies = true;
  EXPECT_EQ(transformer.hidden(sample_batch(), nullptr, 2).error().code, Errc::tampered);
}

}  // namespace heads_test
}  // namespace hippocrypt::task
