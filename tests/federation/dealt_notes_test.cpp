#include "federation/client/data/dealt_notes.hpp"

#include <gtest/gtest.h>

#include <set>

#include "federation/client/data/run_notes.hpp"
#include "tests/federation/training_fixture.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::federation {
namespace {

Result<std::vector<std::optional<notes::NoteFile>>> dealt_of(const FederationConfig& config) {
  const auto read = [](const auto& path, const auto& options) {
    return notes::read_notes(path, options);
  };
  HIPPOCRYPT_TRY(DealtNotes dealt, deal_notes(config, read));
  return std::move(dealt.files);
}

/// 3 times 18 patients to train on, and 6 held out.
using DealtNotesTest = TrainingTest;

/// `count` hospitals that share the note files of the tiny federation's three.
FederationConfig shared(const TinyFederation& tiny, std::size_t count) {
  FederationConfig config = tiny.config;
  HospitalConfig each;
  for (const auto& hospital : config.hospitals) each.deal.pool.push_back(hospital.notes);
  each.notes = each.deal.pool.front();
  each.deal.group = "small";
  config.hospitals.assign(count, each);
  for (std::size_t i = 0; i < count; ++i) {
    config.hospitals[i].name = "small-" + std::to_string(i + 1);
  }
  return config;
}

std::set<std::string> patients_of(const notes::NoteFile& file) {
  std::set<std::string> ids;
  for (const auto& note : file.notes) ids.insert(note.patient_id);
  return ids;
}

TEST_F(DealtNotesTest, EverybodyGetsPatientsOfTheirOwn) {
  auto config = shared(tiny_, 10);
  for (auto& hospital : config.hospitals) hospital.deal.patients = 5;
  const auto dealt = dealt_of(config);
  ASSERT_TRUE(dealt) << to_string(dealt.error());
  std::set<std::string> seen;
  for (const auto& file : *dealt) {
    ASSERT_NE(file, std::nullopt);
    EXPECT_EQ(file->patients(notes::Split::train).size(), 5U);
    EXPECT_GE(file->patients(notes::Split::heldout).size(), 1U);
    for (const auto& id : patients_of(*file)) EXPECT_TRUE(seen.insert(id).second) << id;
  }
  const auto again = RunNotes{config}.read(3);
  ASSERT_TRUE(again);
  EXPECT_EQ(again->notes, (*dealt)[3]->notes);
}

TEST_F(DealtNotesTest, SharesAndWhatOthersLeave) {
  auto config = shared(tiny_, 4);
  const auto train = [&](const auto& dealt, std::size_t i) {
    return dealt[i]->patients(notes::Split::train).size();
  };
  const std::size_t all = [&] {
    auto one = shared(tiny_, 1);
    const auto dealt = dealt_of(one).value();
    return train(dealt, 0);
  }();
  config.hospitals[0].deal.share = 0.25;
  config.hospitals[1].deal.patients = 3;
  const auto dealt = dealt_of(config).value();
  EXPECT_EQ(train(dealt, 0), all / 4);
  EXPECT_EQ(train(dealt, 1), 3U);
  EXPECT_EQ(train(dealt, 2), (all - all / 4 - 3) / 2);
  EXPECT_EQ(train(dealt, 3), train(dealt, 2));
}

TEST_F(DealtNotesTest, ADifferentSeedDealsOthers) {
  auto config = shared(tiny_, 4);
  const auto first = dealt_of(config).value();
  config.run.seed = 2;
  EXPECT_NE(patients_of(*first[0]), patients_of(*dealt_of(config).value()[0]));
}

TEST_F(DealtNotesTest, HospitalsWithNotesOfTheirOwnAreLeftAlone) {
  const auto dealt = dealt_of(tiny_.config).value();
  ASSERT_EQ(dealt.size(), 3U);
  EXPECT_EQ(dealt[0], std::nullopt);
  EXPECT_FALSE(RunNotes{tiny_.config}.read(1)->notes.empty());
}

TEST_F(DealtNotesTest, TooFewPatientsNameGroupAndNumbers) {
  auto config = shared(tiny_, 4);
  for (auto& hospital : config.hospitals) hospital.deal.patients = 30;
  const auto train = dealt_of(config);
  ASSERT_TRUE(fails_with(train, Errc::out_of_range, "group small: 4 hospitals share"));
  EXPECT_NE(train.error().detail.find("120"), std::string::npos) << train.error().detail;
  const auto heldout = dealt_of(shared(tiny_, 40));
  ASSERT_FALSE(heldout);
  EXPECT_NE(heldout.error().detail.find("held-out patients and need one each"), std::string::npos)
      << heldout.error().detail;
}

TEST_F(DealtNotesTest, APatientInTwoFilesIsRefused) {
  std::filesystem::copy_file(tiny_.config.hospitals[0].notes, tiny_.folder() / "copy.jsonl");
  auto config = shared(tiny_, 2);
  for (auto& hospital : config.hospitals)
    hospital.deal.pool.push_back(tiny_.folder() / "copy.jsonl");
  EXPECT_TRUE(fails_with(dealt_of(config), Errc::mismatch));
}

TEST_F(DealtNotesTest, AMissingFileIsNamed) {
  auto config = shared(tiny_, 2);
  config.hospitals[0].deal.pool.front() = tiny_.folder() / "none.jsonl";
  EXPECT_TRUE(fails_with(dealt_of(config), Errc::not_found));
}

}  // namespace
}  // namespace hippocrypt::federation
