// Which strategies go with what, what may be asked of secure aggregation, and what the error says.

#include "federation/common/settings/tables.hpp"
#include "tests/app/config_fixture.hpp"

namespace hippocrypt::app {
namespace {

using federation::StrategyKind;

std::vector<std::string> with(const std::string& strategy, std::vector<std::string> more = {}) {
  more.insert(more.begin(), "aggregation.strategy=" + strategy);
  return more;
}

/// Three hospitals beside the two of the sound file.
const char* const three_more =
    "[[hospital]]\nname = \"c\"\nnotes = \"data/c.jsonl\"\n"
    "[[hospital]]\nname = \"d\"\nnotes = \"data/c.jsonl\"\n"
    "[[hospital]]\nname = \"e\"\nnotes = \"data/c.jsonl\"\n[secagg]\n";

class AggregationConfigTest : public ConfigTest {};

TEST_F(AggregationConfigTest, FedAvgIsTheDefault) {
  EXPECT_EQ(load()->aggregation.strategy, StrategyKind::fedavg);
}

TEST_F(AggregationConfigTest, SharedNoiseRefusesWhatWouldNotAddUp) {
  const std::string shared = "privacy.noise=shared";
  const auto config = succeeded(load(three_more, {shared}));
  EXPECT_EQ(config.noise_sharing(), (privacy::NoiseSharing{5, 1}));
  EXPECT_EQ(config.run.steps_per_round, 1U);
  EXPECT_EQ(load(three_more, {shared, "secagg.min_contributors=3"})->noise_sharing().honest(), 3U)
      << "the threshold is 4";
  for (const char* setting :
       {"secagg.enabled=false", "secagg.colluders=0", "run.steps_per_round=2",
        "privacy.clipping=adaptive", "privacy.noise_multiplier=0", "aggregation.strategy=fedprox"})
    expect_error(load(three_more, {shared, setting}), {setting, "shared noise"});
  expect_error(load("", {shared}), {"3 to 255 hospitals"});
  expect_error(load(three_more, {shared, "secagg.colluders=7"}), {"at most 3"});
}

TEST_F(AggregationConfigTest, StrategiesOnSumsGoWithSecureAggregation) {
  for (const char* strategy :
       {"fedavg", "fedprox", "fedavgm", "fedadam", "fedyogi", "fedadagrad"}) {
    const auto config = succeeded(load(three_more, with(strategy)));
    EXPECT_STREQ(to_string(config.aggregation.strategy), strategy);
    EXPECT_TRUE(config.secagg.enabled);
  }
}

TEST_F(AggregationConfigTest, TheServersRateFitsTheStrategyUnlessItIsGiven) {
  const auto rate = [&](const char* strategy, const char* key) {
    return load(three_more, with(strategy, {std::string{"aggregation."} + key}))
        ->aggregation.learning_rate;
  };
  EXPECT_DOUBLE_EQ(rate("fedavgm", "momentum=0.75"), 0.25);
  EXPECT_EQ(rate("fedavgm", "learning_rate=0.5"), 0.5);
  EXPECT_EQ(rate("fedyogi", "tau=0.01"), 0.01);
  EXPECT_EQ(rate("fedadagrad", "learning_rate=0.02"), 0.02);
  EXPECT_EQ(load()->aggregation.learning_rate, 1.0);
}

TEST_F(AggregationConfigTest, RobustRulesAndSecureAggregationExcludeEachOther) {
  for (const char* strategy :
       {"norm-bound", "median", "trimmed-mean", "krum", "geometric-median"}) {
    expect_error(load(three_more, with(strategy)),
                 {"aggregation.strategy", "needs every hospital's own update",
                  "set secagg.enabled to false", "fedavg, fedprox, fedavgm"});
    const auto config = load(three_more, with(strategy, {"secagg.enabled=false"}));
    EXPECT_TRUE(config.has_value()) << config.error().detail;
  }
}

TEST_F(AggregationConfigTest, RefusesNumbersThatTheStrategyDoesNotRead) {
  expect_error(load(three_more, {"aggregation.momentum=0.5"}),
               {"--set aggregation.momentum=0.5", "is not a setting of fedavg, which has none"});
  expect_error(load(three_more, with("fedadagrad", {"aggregation.beta2=0.5"})),
               {"is not a setting of fedadagrad, which has learning_rate and tau"});
  EXPECT_TRUE(load(three_more, with("fedavgm", {"aggregation.momentum=0.5"})).has_value());
}

TEST_F(AggregationConfigTest, KrumNeedsTwiceTheFaultyAndThree) {
  const std::vector<std::string> open{"secagg.enabled=false"};
  expect_error(load({}, with("krum", open)),
               {"krum needs 2·faulty + 3 = 5 hospitals for faulty = 1, but there are only 2"});
  EXPECT_TRUE(load(three_more, with("krum", open)).has_value());
  expect_error(load(three_more, with("krum", {"secagg.enabled=false", "aggregation.faulty=2"})),
               {"aggregation.faulty=2", "= 7 hospitals for faulty = 2"});
  expect_error(load(three_more, with("krum", {"secagg.enabled=false", "federation.quorum=4"})),
               {"federation.quorum", "a round with fewer contributors would be lost"});
}

TEST_F(AggregationConfigTest, ATrimThatCutsNobodyOffIsRefused) {
  expect_error(
      load(three_more, with("trimmed-mean", {"secagg.enabled=false", "aggregation.trim=0.1"})),
      {"aggregation.trim=0.1", "with 5 hospitals this share trims nobody"});
  expect_error(
      load(three_more, with("trimmed-mean", {"secagg.enabled=false", "aggregation.trim=0.5"})),
      {"must be a number of 0 or more and below 0.5"});
  EXPECT_TRUE(load(three_more, with("trimmed-mean", {"secagg.enabled=false"})).has_value());
}

TEST_F(AggregationConfigTest, ScaffoldIsRefusedWithItsReplacement) {
  expect_error(load(three_more, with("scaffold", {})), {"fedavg", "fedprox"});
}

constexpr const char* third = "[[hospital]]\nname = \"c\"\nnotes = \"data/c.jsonl\"\n";

std::string three_with(const std::string& secagg) {
  return std::string{third} + "[secagg]\n" + secagg;
}

TEST_F(ConfigTest, SecureAggregationIsOnForThreeHospitals) {
  const auto config = succeeded(load(three_with("")));
  EXPECT_TRUE(config.secagg.enabled);
}

TEST_F(ConfigTest, TwoHospitalsCannotHideFromEachOther) {
  expect_error(load("[secagg]\nvalue_bits = 20\n"),
               {"federation.toml:16: secagg.value_bits", "at least min_contributors = 3 hospitals",
                "turn [secagg] off and accept that the aggregator sees every update"});
  EXPECT_TRUE(load("[secagg]\nenabled = false\n").has_value());
  expect_error(load(three_with("min_contributors = 2\n")),
               {":19: secagg.min_contributors = 2: ", "each learns the other's update"});
}

TEST_F(ConfigTest, OneHospitalHasNobodyToHideAmong) {
  EXPECT_TRUE(load_text("[model]\npath = \"data/model\"\n[[hospital]]\nname = \"a\"\n"
                        "notes = \"data/a.jsonl\"\n[secagg]\n")
                  .has_value());
}

TEST_F(ConfigTest, SumsThatCouldOverflowAreRefused) {
  const std::string heavy = "weight = 1000\n" + three_with("value_bits = 24\n");
  expect_error(load(heavy), {"value_bits = 24 and weights that sum to 1002 need 34 bits",
                             "set value_bits to at most 22 or make the weights smaller"});
  EXPECT_TRUE(load("weight = 1000\n" + three_with("value_bits = 22\n")).has_value());
}

TEST_F(ConfigTest, TheLargestValueBitsThatTheTableStatesIsAccepted) {
  federation::SecAggConfig secagg;
  std::int64_t largest = 0;
  for (const auto& row : settings_of(secagg)) {
    if (std::string_view{row.key} != "value_bits") continue;
    largest = std::get<federation::settings::Whole>(row.field).rule.high;
  }
  const auto with = [&](std::int64_t bits) {
    return load(three_with(fmt::format("value_bits = {}\n", bits)));
  };
  EXPECT_EQ(succeeded(with(largest)).secagg.value_bits, 30U);
  expect_error(with(largest + 1), {"8 to 30"});
  expect_error(with(largest + 2), {"must be a whole number from 8 to 30"});
  EXPECT_TRUE(load("[secagg]\nenabled = false\nvalue_bits = 31\n").has_value());  // as released
}

TEST_F(ConfigTest, ThresholdsThatDoNotHoldAreRefused) {
  expect_error(load(three_with("threshold = 1\n")),
               {":19: secagg.threshold = 1: ", "threshold = 1 is too small", "at least 2"});
  expect_error(load(three_with("threshold = 4\n")), {"more than the 3 hospitals"});
  expect_error(load(three_with("colluders = 2\n")), {":19: secagg.colluders = 2: ", "at most 1"});
  EXPECT_TRUE(load(three_with("colluders = 1\nthreshold = 3\n")).has_value());
}

}  // namespace
}  // namespace hippocrypt::app
