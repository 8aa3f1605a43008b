// Both phases of an encoder's training, for tags and for labels.

#include <cmath>
#include <numeric>

#include "tests/federation/training_fixture.hpp"
#include "tests/support/tiny_heads.hpp"

namespace hippocrypt::federation {
namespace {

class HeadTrainingTest : public testing::TestWithParam<bool> {
 protected:
  using Values = std::vector<float>;

  HeadTrainingTest() {
    test_support::use_encoder(tiny_, GetParam());
    config_.encryption.oracle = OracleKind::plain_fp32;
    config_.privacy.noise_multiplier = 0;
    config_.privacy.sampling_rate = 1;
    config_.privacy.expected_lot = 12;
  }

  /// Starts a new hospital, and returns its first values.
  Values start(std::size_t threads = 1) {
    HospitalOptions options = hospital_options(tiny_, 0, std::to_string(++started_), "test");
    options.threads = threads;
    hospital_ = Hospital::create(std::move(options), nullptr).value();
    EXPECT_TRUE(hospital_->prepare({}));
    return hospital_->site().start_values();
  }
  LocalTrainer& trainer() { return hospital_->site().trainer(); }

  Values after(Values values, std::uint64_t first, std::uint64_t count) {
    trainer().keep_updates([this](std::uint64_t, std::span<const float> update, double) {
      gradient_.assign(update.begin(), update.end());
      return Status{};
    });
    EXPECT_TRUE(trainer().take_steps({1, first, count}, values, never_stops,
                                     [this](const StepReport& report) { report_ = report; }));
    return values;
  }
  double heldout(const Values& values) {
    return hospital_->loss_of(values, WorkKind::training, 1).value();
  }
  Values part(const Values& values, bool of_head) {
    const auto head = values.end() - std::ssize(trainer().adapter_of(values).head().values());
    return of_head ? Values(head, values.end()) : Values(values.begin(), head);
  }
  static double dot(const Values& a, const Values& b) {
    return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
  }
  static void expect_close(const Values& a, const Values& b) {
    EXPECT_LT(dot(a, a) - 2 * dot(a, b) + dot(b, b), 1e-3 * dot(a, a));
  }

  TinyFederation tiny_{"heads"};
  FederationConfig& config_ = tiny_.config;
  std::unique_ptr<Hospital> hospital_;
  int started_ = 0;
  Values gradient_;
  StepReport report_;
};

TEST_P(HeadTrainingTest, TheHeadLearnsAlikeForEveryClipNormAndNeedsNoRoom) {
  config_.run = {.rounds = 1, .steps_per_round = 10};
  const Values first = start(), trained = after(first, 0, 10);
  EXPECT_LT(heldout(trained), heldout(first) / 2);
  config_.privacy.clip = 0.01;
  config_.encryption.train_tiles = 1;
  expect_close(trained, after(start(), 0, 10));
}

TEST_P(HeadTrainingTest, StoredFeaturesAndTheEncoderAgree) {
  Values values = after(start(), 0, 1);
  after(values, 1, 1);
  EXPECT_TRUE(report_.used_features);
  const Values stored = gradient_;
  const double loss = heldout(values);
  values.front() = 1e-20F;
  after(values, 1, 1);
  EXPECT_FALSE(report_.used_features);
  expect_close(stored, gradient_);
  EXPECT_NEAR(heldout(values), loss, 0.01 * loss);
}

TEST_P(HeadTrainingTest, TheGradientOfLoraAndHeadIsThatOfTheLoss) {
  config_.privacy.clip = 1000;
  config_.adapter.mode = AdapterMode::lora;
  const Values values = after(start(), 0, 3);
  after(values, 3, 1);
  for (const bool of_head : {false, true}) {
    const Values direction = part(gradient_, of_head);
    const auto length = static_cast<float>(std::sqrt(dot(direction, direction)));
    const auto loss_at = [&](float distance) {
      Values moved = values;
      const std::size_t first = of_head ? moved.size() - direction.size() : 0;
      for (std::size_t i = 0; i < direction.size(); ++i)
        moved[first + i] += distance * direction[i] / length;
      double sum = 0;
      for (const DataUnit& unit : trainer().units())
        sum += hospital_->site().model().sum_losses(moved, unit.sequences).value().loss;
      return sum / config_.privacy.expected_lot;
    };
    EXPECT_NEAR((loss_at(1e-3F) - loss_at(-1e-3F)) / 2e-3 / static_cast<double>(length), 1, 0.01);
  }
}

TEST_P(HeadTrainingTest, WithNoiseEachPhaseMovesOnlyItsOwnValues) {
  config_.privacy.noise_multiplier = 1;
  config_.run.rounds = 3;
  for (const auto mode :
       {AdapterMode::ffa, AdapterMode::lora, AdapterMode::rolora, AdapterMode::fed_sb}) {
    config_.adapter.mode = mode;
    const Values first = start(), middle = after(first, 0, 2), last = after(middle, 2, 3);
    EXPECT_EQ(part(first, false), part(middle, false));
    EXPECT_NE(part(first, true), part(middle, true));
    EXPECT_NE(part(middle, false), part(last, false));
    EXPECT_EQ(part(middle, true), part(last, true));
  }
}

TEST_P(HeadTrainingTest, ThreadsAndTheDiskChangeNoBit) {
  config_.privacy.clipping = Clipping::adaptive;
  const Values wanted = after(start(), 0, 4);
  EXPECT_EQ(after(start(3), 0, 4), wanted);
  config_.training.activation_mib = 0;
  EXPECT_EQ(after(start(), 0, 4), wanted);
}

INSTANTIATE_TEST_SUITE_P(TagsAndLabels, HeadTrainingTest, testing::Bool());

}  // namespace
}  // namespace hippocrypt::federation
