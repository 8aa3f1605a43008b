#include "federation/common/run_settings.hpp"

#include <gtest/gtest.h>

#include <functional>

#include "federation/common/site_messages.hpp"
#include "federation/common/stored_settings.hpp"

namespace hippocrypt::federation {
namespace run_settings_test {

FederationConfig sample() {
  FederationConfig config;
  config.hospitals = {{"st-anna", "a.jsonl"}, {"riverside", "b.jsonl"}};
  return config;
}

/// What a change says, "" where it may be made.
std::string complaint(const std::function<void(FederationConfig&)>& change, std::size_t index = 0) {
  FederationConfig config = sample();
  change(config);
  const Status status = check_same_settings(run_settings(sample(), 0), run_settings(config, index));
  if (status) return {};
  EXPECT_EQ(status.error().code, Errc::mismatch);
  return status.error().detail;
}

TEST(RunSettingsTest, NamesTheKeyThatChangedAndBothValues) {
  EXPECT_EQ(complaint([](auto&) {}), "");
  const auto rate = complaint([](auto& config) { config.training.learning_rate = 0.25; });
  EXPECT_EQ(rate.rfind("training.learning_rate is 0.25, but was 0.001 when the run began", 0), 0U)
      << rate;
  const auto names = [](const std::string& text, const char* key) {
    return text.rfind(std::string{key} + " is ", 0) == 0;
  };
  EXPECT_TRUE(names(complaint([](auto& c) { c.run.seed = 2; }), "run.seed"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.adapter.targets = {"q"}; }), "adapter.targets"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.privacy.clip = 2; }), "privacy.clip"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.privacy.clipping = Clipping::adaptive; }),
                    "privacy.clipping"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.privacy.final_noise_multiplier = 2; }),
                    "privacy.final_noise_multiplier"));
  EXPECT_TRUE(
      names(complaint([](auto& c) { c.encryption.train_tiles = 9; }), "encryption.train_tiles"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.encryption.exact_channels = 7; }),
                    "encryption.exact_channels"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.training.schedule = ScheduleKind::cosine; }),
                    "training.schedule"));
  EXPECT_TRUE(names(complaint([](auto& c) { c.dp_forward.emplace(); }), "privacy.dp_forward"));
  EXPECT_TRUE(names(complaint([](auto&) {}, 1), "hospital.name"));
}

TEST(RunSettingsTest, HoldsWhatDecidesDpForwardsNoise) {
  FederationConfig began = sample();
  began.dp_forward.emplace();
  const auto complaint_of = [&](auto&& change) {
    FederationConfig now = began;
    change(*now.dp_forward);
    const Status status = check_same_settings(run_settings(began, 0), run_settings(now, 0));
    return status ? std::string{} : status.error().detail.substr(0, 30);
  };
  EXPECT_EQ(complaint_of([](auto& f) { f.clip = 2; }), "privacy.dp_forward.clip is 2, ");
  EXPECT_EQ(complaint_of([](auto& f) { f.epsilon = 2; }), "privacy.dp_forward.epsilon is ");
  EXPECT_EQ(complaint_of([](auto& f) { f.tokens = 7; }), "privacy.dp_forward.tokens is 7");
  EXPECT_EQ(complaint_of([](auto& f) { f.budget = 2; }), "") << "it may grow";
}

TEST(RunSettingsTest, RefusalsHaveTheirReasons) {
  EXPECT_EQ(check_same_settings({{"run.rounds", "1"}}, {{"run.rounds", "2"}}).error().reason,
            ErrorReason::changed_setting);
  EXPECT_EQ(other_settings_error("run.rounds = 1", "2").reason, ErrorReason::other_settings);
}

TEST(RunSettingsTest, LeavesOutWhatDoesNotChangeTheResult) {
  EXPECT_EQ(complaint([](auto& config) {
              config.privacy.budget = 3;
              config.server.threads = 7;
              config.training.log_every = 1;
              config.training.checkpoint_every = 1;
              config.encryption.pad_mib = 5;
              config.run.name = "other";
            }),
            "");
}

TEST(RunSettingsTest, NamesTheTaskBeforeWhatIsDerivedFromIt) {
  const auto cause = complaint([](auto& config) {
    config.task.type = "text";
    config.training.max_note_tokens = 200;
  });
  EXPECT_EQ(cause.rfind("task.type is text, but was not set", 0), 0U) << cause;
}

TEST(RunSettingsTest, PartiesCompareAListThatIsLongerThanAMessagesText) {
  FederationConfig config = sample();
  config.task.type = "classification";
  for (int i = 0; i < 500; ++i) config.task.labels.push_back("label " + std::to_string(i));
  const Welcome welcome{"run", federation_settings(config), {}};
  for (const Setting& setting : welcome.settings) EXPECT_LE(setting.value.size(), max_text_bytes);
  EXPECT_TRUE(check_settings(welcome, config));
  config.task.labels.back() = "another";
  EXPECT_FALSE(check_settings(welcome, config));
}

/// Returns whether a run that has stored `value` for `key` resumes with `config`.
bool resumes_after(const FederationConfig& config, const std::string& key,
                   const std::string& value) {
  const auto now = run_settings(config, 0);
  auto began = now;
  std::ranges::find(began, key, &Setting::key)->value = value;
  const bool resumes = check_same_settings(began, now).has_value();
  EXPECT_EQ(first_difference(began, now).has_value(), !resumes) << value;
  return resumes;
}

TEST(RunSettingsTest, ComparesValuesByTheirMeaning) {
  FederationConfig config = sample();
  config.adapter.targets = {"q", "v"};
  config.privacy.delta = 1e-5;
  config.hospitals[0].name = "7";
  EXPECT_TRUE(resumes_after(config, "adapter.targets", "v,q"));
  EXPECT_TRUE(resumes_after(config, "adapter.targets", "q_proj,self_attn.v_proj"));
  EXPECT_FALSE(resumes_after(config, "adapter.targets", "q,k"));
  EXPECT_FALSE(resumes_after(config, "adapter.targets", "q"));
  EXPECT_TRUE(resumes_after(config, "privacy.delta", "0.00001"));
  EXPECT_FALSE(resumes_after(config, "privacy.delta", "0.000010000001"));
  EXPECT_FALSE(resumes_after(config, "hospital.name", "7.0"));
}

TEST(RunSettingsTest, AStoredListGivesBackEveryKindOfValue) {
  FederationConfig began = sample();
  began.run.rounds = 7;
  began.privacy.noise_multiplier = 1.0 / 3;
  began.adapter.mode = AdapterMode::lora;
  began.adapter.targets = {"q", "v"};
  began.task.type = "generation";
  began.task.instruction = "Say \"why\".";
  began.task.example_inputs = {"a,\n\"b\"", "\\"};
  began.secagg.enabled = false;
  began.dp_forward.emplace().clip = 2;
  began.evaluation.noise_multiplier = 4;
  FederationConfig now = sample();
  now.head.output_tokens = 768;  // The list leaves out a default.
  now.task.reading = 2;
  restore_settings(agreed_settings(began), now);
  EXPECT_EQ(agreed_settings(now), agreed_settings(began));
}

TEST(RunSettingsTest, AnInvalidOrShortenedValueIsNotRestored) {
  FederationConfig began = sample(), now = sample();
  began.run.rounds = 0;
  began.task.instruction.assign(2 * max_text_bytes, 'a');
  restore_settings(federation_settings(began), now);
  EXPECT_EQ(federation_settings(now), federation_settings(sample()));
}

TEST(RunSettingsTest, ARetiredKeyOfAStoredListIsPassedOver) {
  auto began = federation_settings(sample());
  began.push_back({"aggregation.variant", "flower"});
  EXPECT_TRUE(check_same_settings(began, federation_settings(sample())));
}

TEST(RunSettingsTest, PartiesCompareTheNoiseOfTheirEvaluation) {
  FederationConfig config = sample();
  config.evaluation.noise_multiplier = 4;
  const Welcome welcome{"run", agreed_settings(config), {}};
  EXPECT_TRUE(check_settings(welcome, config));
  config.evaluation.noise_multiplier = 3;
  EXPECT_FALSE(check_settings(welcome, config));
}

TEST(RunSettingsTest, ListsOfOtherVersionsAreNoMatch) {
  const auto now = run_settings(sample(), 0);
  EXPECT_EQ(check_same_settings({}, now).error().code, Errc::mismatch);
  auto renamed = now;
  renamed[1].key = "run.something";
  EXPECT_EQ(check_same_settings(renamed, now).error().code, Errc::mismatch);
}

TEST(RunSettingsTest, NamesTheFirstDifferenceAndBothValues) {
  const std::vector<Setting> mine{{"a", "1"}, {"b", "2"}};
  EXPECT_FALSE(first_difference(mine, mine));
  const auto expect = [&](const std::vector<Setting>& other, const std::string& wanted) {
    const auto found = first_difference(mine, other);
    ASSERT_TRUE(found) << wanted;
    EXPECT_EQ(found->key + ' ' + found->first + ' ' + found->second, wanted);
  };
  expect({{"a", "1"}, {"b", "3"}}, "b 2 3");
  expect({{"a", "1"}, {"c", "2"}}, "b 2 not set");
  expect({{"a", "1"}}, "b 2 not set");
  expect({{"a", "1"}, {"b", "2"}, {"c", "3"}}, "c not set 3");
}

}  // namespace run_settings_test
TEST(RunSettingsTest, AStoredRunKeepsRoloraButCannotResume) {
  FederationConfig then, restored;
  then.hospitals.resize(1);
  then.adapter.mode = AdapterMode::rolora;
  const std::vector<Setting> stored = run_settings(then, 0);
  restore_settings(stored, restored);
  EXPECT_EQ(restored.adapter.mode, AdapterMode::rolora);
  const Status resumed = check_same_settings(stored, stored);
  ASSERT_FALSE(resumed);
  EXPECT_TRUE(resumed.error().detail.contains("hippocrypt finish"));
}

}  // namespace hippocrypt::federation
