// One model whose blocks several servers hold.

#include "federation/protocol/core/block_range.hpp"

#include <gtest/gtest.h>

#include "federation/protocol/core/request_block.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace block_range_test {

std::shared_ptr<const ProductService> server_of(BlockRange blocks, std::uint8_t nonce = 0x5a,
                                                const SmallModel& m = world()) {
  return serve(m, {.nonce = nonce_of(nonce), .blocks = blocks}).value();
}

/// Sends a request to the server that the tests' two ranges say; counts what each was asked.
class TwoServers final : public ProductTransport {
 public:
  TwoServers(std::shared_ptr<const ProductService> low, std::shared_ptr<const ProductService> high)
      : servers_{std::move(low), std::move(high)} {}
  Result<SharedBytes> exchange(SharedBytes request) override {
    const std::uint32_t block = request_block(*request).value();
    ++asked[block == 0 ? 0 : 1];
    return servers_[block == 0 ? 0 : 1]->answer(*request);
  }
  std::array<int, 2> asked{};

 private:
  std::array<std::shared_ptr<const ProductService>, 2> servers_;
};

Matrix product(ProductTransport& transport, std::uint32_t block, LinearGroup group, bool forward,
               std::shared_ptr<HintKeeper> keeper = {}) {
  const auto setup = fetch_setup(transport, world(), std::move(keeper));
  SeededRandom random{4};
  EncryptedOracle oracle{setup, transport, random, {8, 8, 1}};
  const std::size_t rows =
      forward ? world().config.in_features(group) : world().config.out_features(group);
  const Matrix x = random_matrix(rows, 8, 3);
  return forward ? oracle.forward({block, group}, x).value()
                 : oracle.backward({block, group}, x).value();
}

SiteEntry first_site(const ProductService& service) {
  return envelope_of<SetupReply>(service.setup().frame().value()).sites.front();
}

TEST(BlockRangeTest, SaysWhatItHolds) {
  const BlockRange some{3, 5};
  EXPECT_FALSE(some.holds(2));
  EXPECT_TRUE(some.holds(3));
  EXPECT_TRUE(some.holds(5));
  EXPECT_FALSE(some.holds(6));
  EXPECT_EQ(some.count(), 3U);
  EXPECT_EQ(some.within(5), (BlockRange{3, 4}));
  EXPECT_EQ(some.within(3).count(), 0U);
  EXPECT_EQ(BlockRange{}.within(30), (BlockRange{0, 29}));
  EXPECT_EQ(describe(some), "layers 3 to 5");
  EXPECT_EQ(describe(BlockRange{3, 3}), "layer 3");
  EXPECT_EQ(describe(BlockRange{}), "all layers");
  EXPECT_EQ(describe(BlockRange{2}), "all layers from 2");
}

TEST(BlockRangeTest, AServerKeepsAndListsItsOwnBlocksOnly) {
  const auto whole = server_of({}), low = server_of({0, 0}), high = server_of({1, 1});
  EXPECT_EQ(test_support::weight_bytes(*low) + test_support::weight_bytes(*high),
            test_support::weight_bytes(*whole));
  EXPECT_LT(low->setup().frame().value()->size(), whole->setup().frame().value()->size());
  EXPECT_EQ(first_site(*low).block, 0U);
  EXPECT_EQ(first_site(*high).block, 1U);
  EXPECT_TRUE(same_bytes(*server_of({1})->setup().frame().value(), *high->setup().frame().value()));
}

TEST(BlockRangeTest, TwoServersGiveWhatOneGivesToTheLastBit) {
  TwoServers two{server_of({0, 0}), server_of({1, 1})};
  InProcessTransport one{server_of({})};
  for (const std::uint32_t block : {0U, 1U}) {
    for (const auto group : {LinearGroup::qkv, LinearGroup::down}) {
      for (const bool forward : {true, false}) {
        const Matrix split = product(two, block, group, forward);
        const Matrix whole = product(one, block, group, forward);
        ASSERT_TRUE(same_values(split, whole));
      }
    }
  }
  EXPECT_GT(two.asked[0], 0);
  EXPECT_EQ(two.asked[0], two.asked[1]);
}

TEST(BlockRangeTest, EveryServerMayHaveMasksOfItsOwn) {
  TwoServers two{server_of({0, 0}, 1), server_of({1, 1}, 2)};
  const auto setup = fetch_setup(two);
  EXPECT_EQ(setup->mask_nonce({0, LinearGroup::qkv}), nonce_of(1));
  EXPECT_EQ(setup->mask_nonce({1, LinearGroup::down}), nonce_of(2));
  InProcessTransport one{server_of({})};
  const Matrix split = product(two, 1, LinearGroup::gate_up, true);
  const Matrix whole = product(one, 1, LinearGroup::gate_up, true);
  for (std::size_t i = 0; i < whole.size(); ++i) {
    EXPECT_NEAR(split.values()[i], whole.values()[i], 0.05) << i;
  }
}

TEST(BlockRangeTest, EveryServerStreamsTheHintsOfItsOwnMasks) {
  TwoServers two{server_of({0, 0}, 1), server_of({1, 1}, 2)};
  for (const std::uint32_t block : {0U, 1U}) {
    const Matrix want = product(two, block, LinearGroup::down, false);
    const Matrix got = product(two, block, LinearGroup::down, false, std::make_shared<NoHints>());
    EXPECT_TRUE(same_values(got, want));
  }
}

TEST(BlockRangeTest, SetupsThatDoNotMakeAModelAreRefused) {
  const auto low = server_of({0, 0}), high = server_of({1, 1});
  const auto verdict = [](std::vector<SharedBytes> frames) {
    const auto setup = setup_from(std::move(frames), world().params, world().config);
    EXPECT_FALSE(setup);
    return setup ? std::string{} : to_string(setup.error());
  };
  EXPECT_NE(verdict({high->setup().frame().value()}).find("mismatch"), std::string::npos);
  EXPECT_NE(verdict({high->setup().frame().value(), low->setup().frame().value()}).find("mismatch"),
            std::string::npos);
  EXPECT_NE(verdict({low->setup().frame().value(), low->setup().frame().value()}).find("mismatch"),
            std::string::npos);
  SmallModel other = world();
  other.fingerprint = {};
  const auto others = server_of({1, 1}, 1, other);
  EXPECT_EQ(verdict({low->setup().frame().value(), others->setup().frame().value()}),
            "mismatch: the servers of layer 0 and of layer 1 have weights of different models; "
            "start them with the same model");
}

TEST(BlockRangeTest, RequestsForBlocksOfOthersAreRefused) {
  const auto low = server_of({0, 0});
  const SetupRequest setup{world().params.fingerprint(), world().config.fingerprint(), {}, 1};
  EXPECT_EQ(refusal_of(*low, encode(setup)).code, Errc::not_found);
  const Error error =
      refusal_of(*low, with_zero_body({ids_of(world(), {1, LinearGroup::qkv}), 48, 3}));
  EXPECT_EQ(error.code, Errc::not_found);
  EXPECT_NE(error.detail.find("this server holds layer 0 only, not layer 1"), std::string::npos)
      << error.detail;
}

TEST(BlockRangeTest, BlocksThatTheModelDoesNotHaveCannotBeServed) {
  for (const BlockRange blocks : {BlockRange{2}, BlockRange{1, 2}, BlockRange{1, 0}}) {
    EXPECT_EQ(errc_of(serve(world(), {.blocks = blocks})), Errc::out_of_range);
  }
}

TEST(BlockRangeTest, EveryRangeHasItsOwnCachedHints) {
  const TemporaryFolder folder;
  for (const BlockRange blocks : {BlockRange{}, BlockRange{0, 0}, BlockRange{1, 1}}) {
    EXPECT_EQ(deploy(world(), 1000, folder.path(), blocks).value()->prepared().found, 0U);
    const auto again = deploy(world(), 1000, folder.path(), blocks).value();
    EXPECT_EQ(again->prepared().computed, 0U);
    EXPECT_EQ(first_site(*again->service()).block, blocks.first);
  }
}

}  // namespace block_range_test
}  // namespace hippocrypt::protocol
