// What follows from privacy.epsilon and privacy.patients.

#include "privacy/accounting/budget_accountant.hpp"
#include "tests/app/config_fixture.hpp"

namespace hippocrypt::app {
namespace {

std::string reason_of(const federation::FederationConfig& config, const std::string& key) {
  for (const auto& setting : config.derived) {
    if (setting.key == key) return setting.reason;
  }
  return {};
}

TEST_F(ConfigTest, NothingFollowsWhereNeitherIsGiven) {
  const auto config = succeeded(load());
  EXPECT_TRUE(config.derived.empty());
  EXPECT_EQ(config.privacy.noise_multiplier, 1.0);
  EXPECT_EQ(config.privacy.expected_lot, 32.0);
}

TEST_F(ConfigTest, EpsilonGivesTheNoiseOfTheRoundsAsked) {
  const auto config = succeeded(load("[privacy]\nepsilon = 8\n"));
  const auto& privacy = config.privacy;
  EXPECT_EQ(privacy.budget, 8.0);
  EXPECT_EQ(privacy.final_noise_multiplier, privacy.noise_multiplier);
  const auto epsilon_at = [&](double sigma) {
    privacy::BudgetAccountant account;
    account.add({privacy.sampling_rate, sigma, 8 * 4 + 2});  // two lots may be lost in crashes
    return account.spent(privacy.delta).epsilon;
  };
  EXPECT_LE(epsilon_at(privacy.noise_multiplier), 8.0);
  EXPECT_GT(epsilon_at(privacy.noise_multiplier - 2e-4), 8.0) << "no more noise than needed";
  EXPECT_THAT(reason_of(config, "privacy.noise_multiplier"), HasSubstr("32 steps"));
}

TEST_F(ConfigTest, PatientsGiveTheLotAndTheRoomOfAStep) {
  const auto config = succeeded(load("[privacy]\nepsilon = 8\npatients = 1000\n"));
  EXPECT_DOUBLE_EQ(config.privacy.expected_lot, 50.0);
  EXPECT_EQ(config.privacy.delta, 1e-5);
  EXPECT_EQ(config.encryption.train_tiles, 4U);
  const std::uint64_t pass = 4 * 2048;
  const std::uint64_t room = pass + (config.training.accumulate - 1) * (pass - 255);
  EXPECT_GT(room, 80 * 256U) << "a lot of 80 patients is not rare enough";
  EXPECT_LT(room, 130 * 256U);
  EXPECT_THAT(reason_of(config, "training.accumulate"), HasSubstr("less likely"));
}

TEST_F(ConfigTest, ManyPatientsNeedASmallerDelta) {
  const auto config = succeeded(load("[privacy]\npatients = 100000\nsampling_rate = 0.001\n"));
  EXPECT_DOUBLE_EQ(config.privacy.delta, 1e-6);
}

TEST_F(ConfigTest, WhatIsSetByHandWins) {
  const auto config = succeeded(
      load("[training]\naccumulate = 3\n"
           "[privacy]\nepsilon = 8\npatients = 1000\nnoise_multiplier = 2\nexpected_lot = 7\n"
           "delta = 1e-4\nbudget = 5\n"
           "[encryption]\ntrain_tiles = 9\n"));
  EXPECT_TRUE(config.derived.empty());
  EXPECT_EQ(config.privacy.noise_multiplier, 2.0);
  EXPECT_EQ(config.privacy.expected_lot, 7.0);
  EXPECT_EQ(config.privacy.delta, 1e-4);
  EXPECT_EQ(config.privacy.budget, 5.0);
  EXPECT_EQ(config.training.accumulate, 3U);
  EXPECT_EQ(config.encryption.train_tiles, 9U);
}

TEST_F(ConfigTest, TilesFollowFromPassesSetByHand) {
  const auto config = succeeded(load("[training]\naccumulate = 2\n[privacy]\npatients = 1000\n"));
  const std::uint64_t pass = std::uint64_t{config.encryption.train_tiles} * 2048;
  EXPECT_GT(2 * pass - 255, 80 * 256U);
  EXPECT_EQ(config.training.accumulate, 2U);
}

TEST_F(ConfigTest, LongNotesFindRoom) {
  const auto config = succeeded(load("[training]\nmax_note_tokens = 5000\n"));
  EXPECT_EQ(config.training.max_patient_tokens, 10'000U);
  EXPECT_EQ(config.encryption.train_tiles, 5U);
  EXPECT_EQ(config.encryption.eval_tiles, 3U);
}

TEST_F(ConfigTest, RefusesWhatCannotFollow) {
  expect_error(load("[privacy]\nepsilon = 0\n"), {"privacy.epsilon", "above 0"});
  expect_error(load("[privacy]\nunit = \"note\"\npatients = 100\n"),
               {":17: privacy.patients = 100", "unit = \"patient\""});
  expect_error(load("[privacy]\nepsilon = 8\nnoise_schedule = \"linear\"\n"
                    "final_noise_multiplier = 2\n"),
               {"privacy.epsilon", "constant schedules only"});
  expect_error(load("[privacy]\npatients = 1000000000\n"), {"lower privacy.sampling_rate"});
}

TEST_F(ConfigTest, NotesMayNameTheirFields) {
  const std::string text =
      "[model]\npath = \"data/model\"\n[[hospital]]\nname = \"a\"\ntitle = \"Köln-Süd\"\n"
      "notes = {path = \"data/a.jsonl\", text = \"BEFUND\", patient = \"PATNR\"}\n";
  const auto config = succeeded(load_text(text));
  EXPECT_EQ(config.hospitals[0].title, "Köln-Süd");
  EXPECT_EQ(config.hospitals[0].notes, folder() / "data" / "a.jsonl");
  EXPECT_EQ(config.hospitals[0].note_fields.text, "BEFUND");
  EXPECT_EQ(config.hospitals[0].note_fields.patient, "PATNR");
  std::string wrong = text;
  wrong.replace(wrong.find("patient ="), 9, "pateint =");
  expect_error(load_text(wrong), {"hospital.0.notes.pateint", "did you mean 'patient'?"});
}

}  // namespace
}  // namespace hippocrypt::app
