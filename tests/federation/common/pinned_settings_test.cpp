// The settings that checkpoints hold and that parties compare, position by position: other versions
// of the program must find the same keys, values and order.

#include <gtest/gtest.h>

#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {
namespace {

FederationConfig with_every_setting() {
  FederationConfig config;
  config.run = {"trial", 12345678901234, 31, 7};
  config.model.path = "model";
  config.adapter = {AdapterMode::fed_sb, 5, 2.5, {"q", "down"}};
  config.training = {OptimizerKind::sgd,
                     0.3,
                     ScheduleKind::cosine,
                     11,
                     0.25,
                     0.8,
                     0.95,
                     1e-7,
                     0.5,
                     1e-6,
                     LossTokens::completion,
                     Backprop::top_gradient,
                     3,
                     99,
                     199,
                     0,
                     13,
                     17,
                     19};
  config.privacy = {PrivacyUnit::note,
                    0,
                    0,
                    1.1,
                    0.7,
                    0.02,
                    12,
                    1e-5,
                    8,
                    LedgerPlace::run,
                    "home",
                    Clipping::adaptive,
                    0.6,
                    0.1,
                    21,
                    StepScheduleKind::step,
                    0.9,
                    StepScheduleKind::exponential,
                    0.35,
                    6,
                    true};
  config.dp_forward = DpForwardConfig{4, 0.125, 1e-6, 1e30, 128, 50};
  config.encryption = {
      OracleKind::encrypted_lwe, "rlwe1024", 4, 3, 64, 20, 12, 5, 33, 9, true, true};
  config.server = {ServerDevice::automatic, 8, "cache"};
  config.rounds = {4, 1800, 60, 5, 1024, 7};
  config.secagg = {false, 5, 2, 4, 0, 20, 1.5};
  config.aggregation = {StrategyKind::trimmed_mean, 0.01, 0.85, 0.91, 0.98, 1e-4, 0.02, 3, 0.3, 2};
  config.simulation = {3, 10};
  config.hospitals = {{"st-anna", "a.jsonl", 4, 3}, {"riverside", "b.jsonl"}};
  return config;
}

std::string lines_of(const std::vector<Setting>& settings) {
  std::string text;
  for (const Setting& setting : settings) text += setting.key + " = " + setting.value + '\n';
  return text;
}

const std::string training = R"(run.seed = 12345678901234
run.rounds = 31
run.steps_per_round = 7
adapter.mode = fed-sb
adapter.rank = 5
adapter.alpha = 2.5
adapter.targets = q,down
training.optimizer = sgd
training.learning_rate = 0.3
training.schedule = cosine
training.warmup_steps = 11
training.final_learning_rate = 0.25
training.beta1 = 0.8
training.beta2 = 0.95
training.epsilon = 1e-07
training.momentum = 0.5
training.weight_decay = 1e-06
training.loss = completion
training.backprop = top_gradient
training.accumulate = 3
training.max_note_tokens = 99
training.max_patient_tokens = 199
privacy.unit = note
privacy.noise_multiplier = 1.1
privacy.clip = 0.7
privacy.sampling_rate = 0.02
privacy.expected_lot = 12
privacy.delta = 1e-05
privacy.clipping = adaptive
privacy.clip_quantile = 0.6
privacy.clip_learning_rate = 0.1
privacy.clip_count_noise = 21
privacy.noise_schedule = step
privacy.final_noise_multiplier = 0.9
privacy.clip_schedule = exponential
privacy.final_clip = 0.35
privacy.schedule_stages = 6
privacy.dp_forward = used
privacy.dp_forward.epsilon = 4
privacy.dp_forward.noise_multiplier = 0.125
privacy.dp_forward.delta = 1e-06
privacy.dp_forward.clip = 1e+30
privacy.dp_forward.tokens = 128
encryption.oracle = encrypted-lwe
encryption.train_tiles = 4
encryption.eval_tiles = 3
encryption.tile_tokens = 64
encryption.exact_channels = 33
encryption.blind_head = false
)";

TEST(PinnedSettingsTest, ACheckpointHoldsTheseInThisOrder) {
  EXPECT_EQ(lines_of(run_settings(with_every_setting(), 1)),
            training + "hospital.name = riverside\n");
}

TEST(PinnedSettingsTest, PartiesCompareTheseInThisOrder) {
  EXPECT_EQ(lines_of(federation_settings(with_every_setting())),
            training + R"(secagg.enabled = false
secagg.threshold = 5
secagg.colluders = 2
secagg.min_contributors = 4
secagg.value_bits = 20
secagg.range = 1.5
aggregation.strategy = trimmed-mean
aggregation.learning_rate = 0.01
aggregation.momentum = 0.85
aggregation.beta1 = 0.91
aggregation.beta2 = 0.98
aggregation.tau = 0.0001
aggregation.proximal = 0.02
aggregation.norm_bound = 3
aggregation.trim = 0.3
aggregation.faulty = 2
hospital.name = st-anna
hospital.weight = 3
hospital.name = riverside
hospital.weight = 1
)");
}

}  // namespace
}  // namespace hippocrypt::federation
