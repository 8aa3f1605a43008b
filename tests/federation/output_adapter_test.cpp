// The three phases of an output adapter: what each learns, and what one patient can change.

#include <cmath>
#include <fstream>
#include <numeric>
#include <random>

#include "federation/client/training/gradient_source.hpp"
#include "federation/common/parts/output_part.hpp"
#include "federation/common/parts/second_moments.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/lora/unit_gradient.hpp"
#include "tests/federation/training_fixture.hpp"
#include "tests/support/accumulator_peer.hpp"

namespace hippocrypt::federation {
namespace {

class OutputAdapterTest : public testing::Test {
 protected:
  using Values = std::vector<float>;
  using Integers = std::vector<std::int64_t>;
  static constexpr std::uint32_t rounds = 16;

  OutputAdapterTest() {
    config_.run = {.rounds = rounds, .steps_per_round = 1};
    config_.head = {.rounds = rounds, .learning_rate = 20, .output_tokens = 48};
    config_.encryption.oracle = OracleKind::plain_int8;
    config_.privacy.noise_multiplier = 0;
    config_.privacy.sampling_rate = 1;
    config_.privacy.expected_lot = 18;
  }

  /// Starts a new hospital, and returns its values after so many steps.
  Values train(std::uint64_t steps, std::size_t threads = 1) {
    HospitalOptions options = hospital_options(tiny_, 0, std::to_string(++started_), "test");
    options.threads = threads;
    hospital_ = Hospital::create(std::move(options), nullptr).value();
    EXPECT_TRUE(hospital_->prepare({}));
    Values values = hospital_->site().start_values();
    if (steps > 0) {
      EXPECT_TRUE(trainer().take_steps({1, 0, steps}, values, never_stops, ignore_step));
    }
    return values;
  }
  LocalTrainer& trainer() { return hospital_->site().trainer(); }
  LocalModel& local() { return hospital_->site().model(); }
  double stored_loss(const Values& values) {
    return hospital_->loss_of(values, WorkKind::training, 1).value();
  }

  /// Returns the integers that these units add to the sum of a phase.
  Integers contribution(const Values& values, OutputPhase output, std::vector<std::size_t> units) {
    local().load(values);
    const Phase phase = local().phases.all().at(std::to_underlying(output));
    ClippedSum sum{phase.layers(local().adapter), local().params.rule(1, 1)};
    EXPECT_TRUE(gradient_source(local(), phase)->add({std::move(units)}, sum));
    EXPECT_EQ(sum.rejected(), 0U);
    return privacy::LotAccumulatorTestPeer::integers(sum);
  }
  std::size_t index_of(const std::vector<std::uint32_t>& tokens) {
    const auto& units = trainer().units();
    const auto has_tokens = [&](const DataUnit& unit) {
      return unit.sequences[0].tokens == tokens;
    };
    return static_cast<std::size_t>(std::ranges::find_if(units, has_tokens) - units.begin());
  }
  void add_patient(const std::string& text) {
    std::stringstream others;
    others << std::ifstream{config_.hospitals[0].notes}.rdbuf();
    std::ofstream{config_.hospitals[0].notes}
        << R"({"patient_id": "A", "split": "train", "text": ")" << text << "\"}\n"
        << others.str();
  }

  TinyFederation tiny_{"output_adapter"};
  FederationConfig& config_ = tiny_.config;
  std::unique_ptr<Hospital> hospital_;
  int started_ = 0;
};

TEST_F(OutputAdapterTest, TheLossFromStoredStatesFallsAndIsThatOfTheWholeModel) {
  const double before = stored_loss(train(0));
  const Values trained = train(rounds);
  EXPECT_LT(stored_loss(trained), before - 0.2);
  const LossSum whole = local().sum_losses(trained, hospital_->site().heldout()).value();
  EXPECT_NEAR(stored_loss(trained), whole.mean(), 0.02);
}

TEST_F(OutputAdapterTest, ThreadsAndTheDiskChangeNoBit) {
  const Values wanted = train(rounds);
  EXPECT_EQ(train(rounds, 3), wanted);
  config_.training.activation_mib = 0;
  EXPECT_EQ(train(rounds), wanted);
}

TEST_F(OutputAdapterTest, APatientAddsTheSameBitsWhoeverElseIsThere) {
  constexpr std::array phases{OutputPhase::token_counts, OutputPhase::second_moments,
                              OutputPhase::rows};
  const Values values = train(rounds - 4);
  const std::vector<std::uint32_t> tokens = trainer().units()[3].sequences[0].tokens;
  std::vector<Integers> alone;
  for (const OutputPhase phase : phases) alone.push_back(contribution(values, phase, {3}));

  add_patient("A newcomer moves every token to another place.");
  train(0, 2);
  std::vector<std::size_t> all(trainer().units().size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  std::vector<std::size_t> others = all;
  ASSERT_EQ(std::erase(others, index_of(tokens)), 1U);
  for (std::size_t i = 0; i < phases.size(); ++i) {
    Integers added = contribution(values, phases.at(i), all);
    std::ranges::transform(added, contribution(values, phases.at(i), others), added.begin(),
                           std::minus{});
    EXPECT_EQ(added, alone[i]);
    EXPECT_NE(added, Integers(added.size()));
  }
}

TEST_F(OutputAdapterTest, TheFileHoldsTheTokensAndRowsButNotTheWhitening) {
  const Values values = train(rounds);
  const model::LoraAdapter trained = trainer().adapter_of(values);
  ASSERT_TRUE(model::save_lora_adapter(trained, "base", tiny_.folder() / "adapter"));
  const auto loaded = model::load_lora_adapter(tiny_.folder() / "adapter", local().shape).value();
  const model::OutputRows wanted = output_rows_of(&trained), found = output_rows_of(&loaded);
  EXPECT_EQ(wanted.tokens.size(), 48U);
  EXPECT_EQ(found.tokens, wanted.tokens);
  EXPECT_TRUE(std::ranges::equal(found.rows.values(), wanted.rows.values()));
  EXPECT_FALSE(loaded.config().output().is_trained);
}

TEST(OutputLayoutTest, SlotsFromAnAggregatorEndAtTheFirstThatIsNoNewToken) {
  const model::OutputLayout layout{.slots = 4, .hidden = 2, .vocab = 10};
  for (const float hostile : {0.0F, -1.0F, 11.0F, 3.0F, NAN, HUGE_VALF}) {
    std::vector<float> values{10, 3, hostile, 5};
    values.resize(layout.size());
    EXPECT_EQ(layout.tokens_in(values), (std::vector<std::uint32_t>{9, 2})) << hostile;
  }
}

/// Returns in how many of 4,000 runs token 0 is selected. It has this count, and each count has
/// noise of the deviation 1.
int runs_that_select(float count) {
  const model::OutputLayout layout{.slots = 8, .hidden = 2, .vocab = 64, .is_trained = true};
  std::mt19937 random{1};  // NOLINT(cert-msc32-c,cert-msc51-cpp): the test must be repeatable.
  std::normal_distribution<float> noise;
  int selected = 0;
  for (int run = 0; run < 4000; ++run) {
    std::vector<float> values(layout.size());
    const std::span<float> counts = layout.counts_in(std::span{values});
    std::ranges::generate(counts, [&] { return noise(random); });
    counts[0] += count;
    finish_output_round({1, 1, 8}, 0, layout, values);
    selected += static_cast<int>(std::ranges::count(layout.tokens_in(values), 0U));
  }
  return selected;
}

TEST(TokenSelectionTest, ATokenOfOnePatientIsNoLikelierThanEpsilonAllows) {
  // A noise multiplier of 2 has epsilon 2 at delta 1e-5.
  const int without = runs_that_select(0), with_patient = runs_that_select(0.5);
  EXPECT_GT(without, 0);
  EXPECT_LT(with_patient, std::exp(2) * without);
  EXPECT_LT(with_patient, 60);
  EXPECT_GT(runs_that_select(6), 3950);
}

TEST(SecondMomentsTest, TheWhiteningShrinksTheDirectionThatAllStatesShare) {
  constexpr std::size_t hidden = 4, cells = hidden * (hidden + 1) / 2 + 2;
  SeededSequence random{1, "states"};
  std::vector<float> sum(cells), own(cells);
  Matrix square{hidden, hidden}, states{3, hidden}, whitening{hidden, hidden};
  for (int patient = 0; patient < 200; ++patient) {
    for (float& value : states.values()) value = static_cast<float>(2 * random.uniform() - 1);
    for (std::size_t t = 0; t < states.rows(); ++t) states(t, 0) += 3;
    write_second_moments(states, 2, square, own);
    ASSERT_NEAR(model::square_of_layer(own), 4, 1e-4);
    std::ranges::transform(sum, own, sum.begin(), std::plus{});
  }
  for (std::size_t i = 0; i < hidden; ++i) whitening(i, i) = 1;
  refine_whitening(sum, 0.01, whitening.view());
  std::array<float, hidden> gains{};
  for (std::size_t i = 0; i < whitening.size(); ++i)
    gains.at(i % hidden) += whitening.data()[i] * whitening.data()[i];
  EXPECT_LT(5 * gains[0], gains[1]);
  EXPECT_NEAR(9 * gains[0] + std::accumulate(gains.begin(), gains.end(), 0.0F) / 3, 1, 0.2);
}

}  // namespace
}  // namespace hippocrypt::federation
