#include "federation/client/backend/layer_pass.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include "base/folder_entries.hpp"
#include "model/training/pretrain.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/support/recording_backend.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::federation {
namespace layer_pass_test {

class LayerPassTest : public testing::Test {
 protected:
  Result<HiddenStates> compute(const HiddenStates::Sequences& notes,
                               std::size_t most_products = SIZE_MAX) {
    FederationConfig config;
    config.training.max_hospital_tokens = 13;
    config.encryption.tile_tokens = 4;
    backend.seen.clear();
    backend.most_products = most_products;
    return compute_by_layer({folder.path() / "a.states", {}, 3, 8, notes, examples.size()},
                            {config, shape, tiny.client, backend, examples}, {});
  }

  const model::ModelConfig shape = model::ModelConfig::create({.vocab = 16,
                                                               .hidden = 8,
                                                               .blocks = 4,
                                                               .heads = 2,
                                                               .kv_heads = 1,
                                                               .head_dim = 4,
                                                               .ffn = 12,
                                                               .max_context = 16,
                                                               .post_norms = true,
                                                               .embedding_scale = 2})
                                       .value();
  const model::Model tiny = model::initial_model(shape, 1, 0.2);
  test_support::RecordingBackend backend{tiny.base};
  test_support::TemporaryFolder folder;
  const std::vector<std::uint32_t> examples{7, 8};
  const TokenSequence first{{1, 2, 3}, {}}, second{{4, 5, 6, 7, 8, 9}, {}};
};

TEST_F(LayerPassTest, TheProductsDoNotDependOnTheNotes) {
  ASSERT_TRUE(compute({&first}));
  const auto seen = backend.seen;
  ASSERT_TRUE(compute({&second, &first, &second}));
  EXPECT_EQ(backend.seen, seen);
  EXPECT_TRUE(std::ranges::is_sorted(seen, {}, [](const auto& one) { return one.first; }));
}

TEST_F(LayerPassTest, AnInterruptionAtAnyProductLosesOnlyItsLayer) {
  model::Batch batch;
  model::append_sequence(batch, {7, 8, 4, 5, 6, 7, 8, 9}, 0);
  const Matrix want =
      model::Transformer{shape, tiny.client, backend}.hidden(batch, nullptr, 3).value();
  ASSERT_TRUE(compute({&first, &second}));
  const auto whole = backend.seen;
  for (std::size_t done = 0; done < whole.size(); ++done) {
    ASSERT_FALSE(compute({&first, &second}, done));
    const HiddenStates states = compute({&first, &second}).value();
    EXPECT_EQ(backend.seen.front().first, whole[done].first);
    EXPECT_NEAR(states.sequence(1, 6).value()(3, 5), want(3, 7), 1e-3);
    EXPECT_NEAR(states.prefix().value()(3, 1), want(3, 1), 1e-3);
    EXPECT_EQ(folder_entries(folder.path()).size(), 1U);
  }
  ASSERT_FALSE(compute({&first, &second}, whole.size() - 1));
  ASSERT_TRUE(compute({&second, &first}));
  EXPECT_EQ(backend.seen, whole) << "other notes begin at the first layer";
}

}  // namespace layer_pass_test
}  // namespace hippocrypt::federation
