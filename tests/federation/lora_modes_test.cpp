// What averaging does to the products of an adapter's factors, in every mode. RoLoRA trains B and A
// in turn, so that averaging adapters averages their products.

#include <gtest/gtest.h>

#include <algorithm>

#include "base/gemm/gemm.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/aggregator/aggregation_error.hpp"
#include "federation/aggregator/strategies/fed_avg.hpp"
#include "tests/federation/training_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::federation {
namespace {

class LoraModesTest : public TrainingTest {
 protected:
  LoraModesTest() {
    tiny_.config.privacy.sampling_rate = 0.5;
    tiny_.config.privacy.noise_multiplier = 0.5;
    tiny_.config.training.learning_rate = 0.01;
    tiny_.config.run.steps_per_round = 2;
  }

  /// A and B of an adapter with the trained `values`.
  static std::vector<float> factors(const TinySite& tiny, const std::vector<float>& values) {
    return gather_values(tiny.site->trainer().adapter_of(values), model::Trainable::both,
                         tiny.site->model_config());
  }
  static std::vector<LowRankShape> shapes(const TinySite& tiny) {
    const auto adapter = tiny.site->trainer().adapter_of(tiny.site->start_values());
    std::vector<LowRankShape> out;
    for (std::size_t block = 0; block < adapter.blocks(); ++block) {
      for (const auto& shape : adapter.shapes()) {
        out.push_back({adapter.config().rank(), shape.in, shape.out});
      }
    }
    return out;
  }
  static std::vector<double> products(const TinySite& tiny, const std::vector<float>& values) {
    const auto adapter = tiny.site->trainer().adapter_of(values);
    std::vector<double> out;
    for (std::size_t block = 0; block < adapter.blocks(); ++block) {
      for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
        const auto& pair = adapter.at(block, i);
        Matrix product{pair.b.rows(), pair.a.cols()};
        gemm<float>(Transpose::no, pair.b, Transpose::no, pair.a, product.view());
        out.insert(out.end(), product.values().begin(), product.values().end());
      }
    }
    return out;
  }

  struct Outcome {
    std::vector<std::vector<float>> updates;
    double error = 0;  ///< as the aggregator finds it, without products
    double dense = 0;  ///< largest difference of the products, relative to the largest of them
  };
  /// Two hospitals' round from `global`, which moves on.
  static Outcome hold_round(const std::vector<TinySite*>& sites,
                            const std::vector<std::uint32_t>& weights, std::uint32_t number,
                            std::vector<float>& global) {
    Contributions all{number, {"a", "b"}, false, {}, weights};
    const double total = weights[0] + weights[1];
    std::vector<std::vector<float>> moves;
    std::vector<double> mean;
    const auto before = factors(*sites[0], global);
    for (std::size_t i = 0; i < sites.size(); ++i) {
      all.updates.push_back(train_round(*sites[i], number, 2, global).value());
      const auto own = plus_update(global, all.updates[i]);
      moves.push_back(factors(*sites[0], own));
      for (std::size_t k = 0; k < before.size(); ++k) moves[i][k] -= before[k];
      const auto product = products(*sites[0], own);
      mean.resize(product.size());
      for (std::size_t k = 0; k < mean.size(); ++k) mean[k] += weights[i] / total * product[k];
    }
    Outcome outcome{all.updates};
    outcome.error = aggregation_error(before, moves, all.weights, shapes(*sites[0])).value();
    global = FedAvg{}.apply(global, all).value();
    const auto averaged = products(*sites[0], global);
    double largest = 0;
    for (std::size_t k = 0; k < mean.size(); ++k) {
      largest = std::max(largest, std::abs(mean[k]));
      EXPECT_TRUE(std::isfinite(mean[k] - averaged[k])) << k;
      outcome.dense = std::max(outcome.dense, std::abs(mean[k] - averaged[k]));
    }
    EXPECT_GT(largest, 0.0);
    outcome.dense /= largest;
    return outcome;
  }
};

TEST_F(LoraModesTest, OneTrainedFactorIsAveragedExactlyAndTwoAreNot) {
  for (const auto mode :
       {AdapterMode::ffa, AdapterMode::rolora, AdapterMode::fed_sb, AdapterMode::lora}) {
    SCOPED_TRACE(to_string(mode));
    tiny_.config.adapter.mode = mode;
    TinySite a{tiny_, std::string{"a"} + to_string(mode)};
    TinySite b{tiny_, std::string{"b"} + to_string(mode)};
    auto global = a.site->start_values();
    for (std::uint32_t number = 1; number <= 2; ++number) {
      const Outcome outcome = hold_round({&a, &b}, {3, 1}, number, global);
      if (mode == AdapterMode::lora) {
        EXPECT_GT(outcome.error, 1e-4);
        EXPECT_GT(outcome.dense, 1e-4);
      } else {
        EXPECT_LT(outcome.error, 1e-6);  // values are floats: their last bits differ
        EXPECT_LT(outcome.dense, 4e-6);
      }
    }
  }
}

TEST_F(LoraModesTest, ValuesComeBackFromAFilesFactors) {
  for (const auto mode : {AdapterMode::ffa, AdapterMode::lora, AdapterMode::fed_sb}) {
    tiny_.config.adapter.mode = mode;
    TinySite tiny{tiny_, std::string{"file"} + to_string(mode)};
    const auto& model = tiny.site->model_config();
    const auto start = make_initial_adapter(tiny_.config, model).value();
    auto values = tiny.site->start_values();
    for (std::size_t i = 0; i < values.size(); ++i) values[i] += 0.01F * static_cast<float>(i % 7);
    auto file = tiny.site->trainer().adapter_of(values);
    for (std::size_t block = 0; block < file.blocks(); ++block) {
      for (std::size_t i = 0; i < file.shapes().size(); ++i) file.at(block, i).core = {};
    }
    const auto found = values_of_file(file, start, mode, model).value();
    ASSERT_EQ(found.size(), values.size());
    for (std::size_t i = 0; i < values.size(); ++i) ASSERT_NEAR(found[i], values[i], 1e-6);
    tiny_.config.adapter.rank = 3;
    const auto other = make_initial_adapter(tiny_.config, model).value();
    EXPECT_EQ(values_of_file(file, other, mode, model).error().code, Errc::mismatch);
    tiny_.config.adapter.rank = 4;
  }
}

TEST_F(LoraModesTest, FedSbSendsTheFewestValues) {
  tiny_.config.adapter.mode = AdapterMode::fed_sb;
  TinySite tiny{tiny_, "ledger"};
  const std::size_t matrices = 2 * 7;  // blocks times targets
  EXPECT_EQ(tiny.site->start_values().size(), matrices * 4 * 4);
  for (const float value : tiny.site->start_values()) EXPECT_EQ(value, 0.0F);
}

TEST_F(LoraModesTest, FedSbRefusesARankAboveATargetsOutputs) {
  tiny_.config.adapter.mode = AdapterMode::fed_sb;
  tiny_.config.adapter.rank = 20;  // k and v have 16 outputs
  const auto model = model::open_model(tiny_.config.model.path.string()).value();
  EXPECT_TRUE(fails_with(make_initial_adapter(tiny_.config, model.model.config), Errc::out_of_range,
                         "k_proj"));
  tiny_.config.adapter.targets = {"o", "down"};
  EXPECT_TRUE(make_initial_adapter(tiny_.config, model.model.config).has_value());
}

TEST_F(LoraModesTest, FedSbsFingerprintCoversItsBasis) {
  tiny_.config.adapter.mode = AdapterMode::fed_sb;
  const auto config = model::open_model(tiny_.config.model.path.string()).value().model.config;
  const auto adapter = make_initial_adapter(tiny_.config, config).value();
  auto other = adapter;
  other.at(1, 2).basis(3, 0) += 1e-3F;
  EXPECT_NE(adapter_fingerprint(AdapterMode::fed_sb, adapter, config),
            adapter_fingerprint(AdapterMode::fed_sb, other, config));
}

class RoloraTest : public LoraModesTest {
 protected:
  RoloraTest() { tiny_.config.adapter.mode = AdapterMode::rolora; }

  /// Which values of A and of B an update moves.
  struct Moved {
    bool a = false, b = false;
  };
  static Moved moved(const TinySite& site, const std::vector<float>& update) {
    const auto adapter = site.site->trainer().adapter_of(update);
    Moved moved;
    for (std::size_t block = 0; block < adapter.blocks(); ++block) {
      for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
        const auto is_moved = [](float x) { return x != 0.0F; };
        const auto a = adapter.at(block, i).a.values();
        const auto b = adapter.at(block, i).b.values();
        moved.a |= std::any_of(a.begin(), a.end(), is_moved);
        moved.b |= std::any_of(b.begin(), b.end(), is_moved);
      }
    }
    return moved;
  }
};

TEST_F(RoloraTest, TrainsOneFactorARoundAndAveragesProductsExactly) {
  TinySite first{tiny_, "first.sqlite"};
  TinySite second{tiny_, "second.sqlite"};
  std::vector<float> global = first.site->start_values();
  for (std::uint32_t round = 1; round <= 4; ++round) {
    const Outcome outcome = hold_round({&first, &second}, {1, 1}, round, global);
    ASSERT_NE(outcome.updates[0], outcome.updates[1]);  // their noise differs
    for (const auto& values : outcome.updates) {
      EXPECT_EQ(moved(first, values).b, round % 2 == 1) << round;
      EXPECT_EQ(moved(first, values).a, round % 2 == 0) << round;
    }
    ASSERT_LE(outcome.dense, 2e-6) << round;
  }
}

TEST_F(RoloraTest, PlainLoraDoesNotAverageProducts) {
  tiny_.config.adapter.mode = AdapterMode::lora;
  TinySite first{tiny_, "a.sqlite"};
  TinySite second{tiny_, "b.sqlite"};
  std::vector<float> global = first.site->start_values();
  EXPECT_GT(hold_round({&first, &second}, {1, 1}, 1, global).dense, 1e-4);
}

TEST_F(RoloraTest, GoesOnFromACheckpointAsIfItHadNotStopped) {
  tiny_.config.privacy.noise_multiplier = 0;
  const auto run = [&](TinySite& tiny, std::vector<float>& values, std::uint64_t first,
                       std::uint64_t count) {
    EXPECT_TRUE(take_steps(tiny, {first / 2 + 1, first, count}, values));
  };
  TinySite whole{tiny_, "whole.sqlite"};
  auto expected = whole.site->start_values();
  run(whole, expected, 0, 7);
  for (const std::uint64_t stop : {1U, 2U, 3U, 4U}) {
    TinySite before{tiny_, "before" + std::to_string(stop)};
    auto values = before.site->start_values();
    run(before, values, 0, stop);
    TinySite after{tiny_, "after" + std::to_string(stop)};
    ASSERT_TRUE(after.site->trainer().restore(before.site->trainer().optimizer_state(), stop));
    run(after, values, stop, 7 - stop);
    EXPECT_EQ(values, expected) << stop;
  }
}

TEST_F(RoloraTest, EveryKindOfClippingTrains) {
  tiny_.config.privacy.noise_multiplier = 0;
  tiny_.config.privacy.sampling_rate = 1;
  tiny_.config.privacy.expected_lot = 18;
  tiny_.config.encryption.train_tiles = 8;
  for (const auto mode :
       {AdapterMode::ffa, AdapterMode::lora, AdapterMode::rolora, AdapterMode::fed_sb}) {
    tiny_.config.adapter.mode = mode;
    for (const auto clipping : {Clipping::flat, Clipping::per_layer, Clipping::adaptive}) {
      tiny_.config.privacy.clipping = clipping;
      TinySite tiny{tiny_, std::string{to_string(mode)} + to_string(clipping)};
      auto values = tiny.site->start_values();
      std::vector<StepReport> reports;
      ASSERT_TRUE(take_steps(tiny, {1, 0, 8}, values,
                             [&](const StepReport& report) { reports.push_back(report); }));
      EXPECT_LT(reports.back().loss, reports.front().loss - 1e-3)
          << to_string(mode) << ' ' << to_string(clipping);
      EXPECT_EQ(reports.back().rejected, 0U);
      EXPECT_EQ(reports.back().clip != 1.0, clipping == Clipping::adaptive);
    }
  }
}

}  // namespace
}  // namespace hippocrypt::federation
