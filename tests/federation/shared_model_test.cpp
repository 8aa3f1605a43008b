// A hospital does the same work with the process's model as with one of its own.

#include "federation/client/backend/shared_model.hpp"

#include <gtest/gtest.h>

#include "federation/protocol/in_process_transport.hpp"
#include "federation/server/product_server.hpp"
#include "federation/server/served_models.hpp"
#include "tests/federation/training_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::federation {
namespace {

class CountingTransport final : public protocol::ProductTransport {
 public:
  explicit CountingTransport(std::shared_ptr<const protocol::FrameService> service)
      : server_{std::move(service)} {}
  Result<SharedBytes> exchange(SharedBytes request) override {
    ++exchanges;
    return server_.exchange(std::move(request));
  }
  int exchanges = 0;

 private:
  protocol::InProcessTransport server_;
};

std::shared_ptr<const SharedModel> share(const FederationConfig& config,
                                         protocol::ProductTransport* server = nullptr) {
  auto bundle = model::open_model(config.model.path.string()).value();
  return SharedModel::create(config.encryption, std::move(bundle), {server}).value();
}

TEST_F(TrainingTest, AModelThatIsReadByLayersHasTheNameOfItsHiddenStates) {
  EncryptionConfig& encryption = tiny_.config.encryption;
  encryption.oracle = OracleKind::plain_int8;
  for (const std::uint32_t channels : {0U, 1U, 32U}) {
    encryption.exact_channels = channels;
    Sha256 whole, by_layers;
    HospitalOracle::create(encryption, share(tiny_.config)->oracle, nullptr, 1)->identify(whole);
    ASSERT_TRUE(identify_unpacked(encryption, tiny_.config.model.path.string(), by_layers));
    EXPECT_EQ(by_layers.finish(), whole.finish()) << channels;
  }
}

/// What a hospital says in one round, without noise.
std::vector<float> one_round(HospitalOptions options) {
  const auto hospital = Hospital::create(std::move(options), nullptr).value();
  EXPECT_TRUE(hospital->measure_start());
  RoundStart start{1, 1, std::vector<float>(hospital->adapter_size())};
  return hospital->train(start, never_stops, ignore_step).values;
}

TEST(SharedModelTest, UpdatesAreThoseOfAModelOfItsOwn) {
  TinyFederation tiny{"shared_model"};
  tiny.config.privacy.noise_multiplier = 0;
  for (const auto oracle : {OracleKind::plain_fp32, OracleKind::plain_int8}) {
    tiny.config.encryption.oracle = oracle;
    const auto shared = share(tiny.config);
    for (std::size_t index = 0; index < 2; ++index) {
      const auto own = one_round(hospital_options(tiny, index, "own", "test"));
      auto options = hospital_options(tiny, index, "shared", "test");
      options.model = shared;
      EXPECT_FALSE(own.empty());
      EXPECT_EQ(own, one_round(std::move(options))) << to_string(oracle) << ' ' << index;
      std::filesystem::remove_all(tiny.folder() / "own");
      std::filesystem::remove_all(tiny.folder() / "shared");
    }
  }
}

TEST(SharedModelTest, HintsAreFetchedOnce) {
  TinyFederation tiny{"shared_hints"};
  auto bundle = model::open_model(tiny.config.model.path.string()).value();
  auto server = start_product_server(
                    tiny.config.encryption, tiny.config.server, bundle.model.config,
                    model::FrozenWeights::of(bundle.model.config, std::move(bundle.model.base)))
                    .value();
  CountingTransport transport{server.service};
  const auto shared = share(tiny.config, &transport);
  EXPECT_EQ(transport.exchanges, 1);
  for (std::size_t index = 0; index < 2; ++index) {
    auto options = hospital_options(tiny, index, index == 0 ? "0" : "1", "test");
    options.model = shared;
    EXPECT_TRUE(Hospital::create(std::move(options), &transport));
  }
  EXPECT_EQ(transport.exchanges, 1);
}

TEST(SharedModelTest, TheServersWeightsAreTheModels) {
  TinyFederation tiny{"shared_weights"};
  const auto open = [&] { return model::open_model(tiny.config.model.path.string()).value(); };
  auto other = open().model;
  other.base.blocks[1][2](0, 0) += 1;
  ASSERT_TRUE(model::save_model_folder(other, tiny.folder() / "other"));
  const std::string own = tiny.config.model.path.string(), foreign = tiny.folder() / "other";
  const auto served = [&](const std::vector<ModelToServe>& models) {
    return serve_models(tiny.config, models).value().service;
  };
  const auto shared = [&](std::shared_ptr<const protocol::FrameService> service) {
    protocol::InProcessTransport transport{std::move(service)};
    return SharedModel::create(tiny.config.encryption, open(), {&transport});
  };
  EXPECT_TRUE(shared(served({{foreign, {}}, {own, {}}}))) << "of one shape, told apart";
  EXPECT_TRUE(fails_with(shared(served({{foreign, {}}})), Errc::mismatch,
                         "has the same shape but different weights"));
}

TEST(SharedModelTest, AnEncryptedOracleNeedsAServer) {
  TinyFederation tiny{"shared_no_server"};
  auto bundle = model::open_model(tiny.config.model.path.string()).value();
  EXPECT_TRUE(fails_with(SharedModel::create(tiny.config.encryption, std::move(bundle)),
                         Errc::unavailable));
}

}  // namespace
}  // namespace hippocrypt::federation
