#include "model/files/converted_model.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include <fstream>
#include "base/folder_entries.hpp"
#include "model/core/model_fingerprint.hpp"
#include "model/files/hf_model.hpp"
#include "model/linear/composed_weights.hpp"
#include "model/training/pretrain.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::model {
namespace converted_model_test {

class ConvertedModelTest : public testing::Test {
 protected:
  Model saved(const ModelLiteral& shape) {
    Model whole = initial_model(ModelConfig::create(shape).value(), 3, 0.1);
    EXPECT_TRUE(save_model_folder(whole, place));
    return whole;
  }

  test_support::TemporaryFolder folder;
  std::string place = (folder.path() / "model").string();
  ConversionOptions options{.exact_channels = 2, .cache = folder.path() / "cache"};
};

TEST_F(ConvertedModelTest, ItHasWhatTheModelInFloat32Gives) {
  Model whole = saved({.vocab = 41,
                       .hidden = 32,
                       .blocks = 3,
                       .heads = 2,
                       .kv_heads = 1,
                       .ffn = 49,
                       .max_context = 32,
                       .tied_head = false});
  options.offered = {true};
  ClientWeights client;
  const auto made = open_converted_model(place, whole.config, options, {}, client).value();
  EXPECT_EQ(made.part.weights, model_fingerprint(whole, false));
  EXPECT_EQ(made.part.weights_with_head, model_fingerprint(whole, true));
  EXPECT_EQ(made.frozen.fingerprint, made.part.weights);
  EXPECT_EQ(made.identity, model_identity(made.part.weights, whole.client));
  EXPECT_EQ(identity_with_tables(made.part.weights, client), made.identity);
  const ChannelResiduals residuals = find_channel_residuals(whole, 2, 1).value();
  EXPECT_EQ(made.part.residuals[2][3].channels, residuals[2][3].channels);
  EXPECT_TRUE(std::ranges::equal(made.part.residuals[2][3].values.values(),
                                 residuals[2][3].values.values()));
  ASSERT_TRUE(offer_composed(whole, 1));
  for (const LinearSite site : linear_sites(0, 3, options.offered)) {
    const QuantizedMatrix wanted = quantize_rows(whole.base.at(site)).value();
    const QuantizedView found = made.frozen.read(site).value();
    EXPECT_TRUE(std::ranges::equal(found.values, wanted.values))
        << site.block << ' ' << to_string(site.group);
    EXPECT_TRUE(std::ranges::equal(found.row_scale, wanted.row_scale));
  }
  EXPECT_FALSE(std::filesystem::exists(options.cache)) << "a small model stays in memory";
}

TEST_F(ConvertedModelTest, ALargeModelIsConvertedOnceAndCanBeStopped) {
  const Model whole = saved({.vocab = 40,
                             .hidden = 512,
                             .blocks = 2,
                             .heads = 2,
                             .kv_heads = 2,
                             .ffn = 4800,
                             .max_context = 2});
  int conversions = 0;
  bool stops = true;
  options.observer = {[&](const Notice& notice) { conversions += notice.code == "packing_model"; },
                      [&stops] { return stops; }};
  EXPECT_TRUE(fails_with(open_frozen_weights(place, whole.config, options), Errc::cancelled));
  stops = false;
  const FrozenWeights server = open_frozen_weights(place, whole.config, options).value();
  for (int start = 0; start < 2; ++start) {
    conversions = 0;
    ClientWeights client;
    const auto made = open_converted_model(place, whole.config, options, {}, client).value();
    EXPECT_EQ(conversions, start == 0 ? 1 : 0) << "the server's form is shared";
    EXPECT_EQ(made.frozen.fingerprint, server.fingerprint);
    EXPECT_EQ(client.embedding_table()(39, 5), whole.client.embedding(39, 5));
  }
  constexpr LinearSite last{1, LinearGroup::down};
  const QuantizedMatrix wanted = quantize_rows(whole.base.at(last)).value();
  EXPECT_TRUE(std::ranges::equal(server.read(last)->values, wanted.values));

  std::fstream file{folder_entries(options.cache / "server").front()};
  file.seekp(-1'000'000, std::ios::end) << std::string(4096, '\0') << std::flush;
  int warnings = 0;
  options.observer = {[&](const Notice& notice) { warnings += notice.code == "cache_damaged"; }};
  const FrozenWeights mended = open_frozen_weights(place, whole.config, options).value();
  EXPECT_EQ(warnings, 1);
  EXPECT_TRUE(std::ranges::equal(mended.read(last)->values, wanted.values));

  // A server reads its weights again for new hints, and must not serve changed ones under their
  // name.
  ASSERT_TRUE(save_model_folder(initial_model(whole.config, 4, 0.1), place));
  EXPECT_NE(open_frozen_weights(place, whole.config, options)->fingerprint, mended.fingerprint);
  EXPECT_TRUE(std::ranges::equal(mended.read(last)->values, wanted.values));
}

}  // namespace converted_model_test
}  // namespace hippocrypt::model
