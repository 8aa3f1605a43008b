// Which notes keep a patient in their cohort, and what one further patient cannot change.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "federation/client/data/cohort_selection.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::federation {
namespace {

using Notes = std::vector<notes::Note>;

constexpr const char* distinctive = "The jar 4711 holds a tumour of the left lung, of 30 mm.";
constexpr const char* wordy =
    "The keeper of the lighthouse has had a purple tongue ever since the last regatta.";

/// Returns patients with IDs from `first` on, each with a note that nobody else has.
Notes patients_from(int first, int count = 100) {
  Notes all;
  for (int i = first; i < first + count; ++i)
    all.push_back(
        {std::to_string(i), "1", "", fmt::format("Visitor number {} came and went home well.", i)});
  return all;
}

Notes with_text(Notes all, std::initializer_list<int> patients, const std::string& text) {
  for (const int id : patients) all.push_back({std::to_string(id), text, "", text});
  return all;
}

class ReturningPatientsTest : public testing::Test {
 protected:
  struct Outcome {
    std::set<std::string> left_out;
    bool is_in_doubt = false, is_refused = false;
  };

  /// Reads the notes for the cohort, and enrols their patients as a run does.
  Outcome read_for(const std::string& cohort, const Notes& all, const std::string& home = "home") {
    FederationConfig config;
    config.privacy.ledger_home = folder_.path() / home;
    config.privacy.cohorts = {cohort};
    config.hospitals = {{.name = "anna", .notes = {}}};
    notes::NoteFile file{all, {}};
    file.report.has_patients = true;
    const SelectedPatients selected = select_cohorts(config, 0, file).value();
    Outcome outcome{{}, selected.patients.are_ids_in_doubt, !selected.check.changed_ids.empty()};
    for (const notes::Note& note : all) outcome.left_out.insert(note.patient_id);
    for (const notes::Note& note : file.notes) outcome.left_out.erase(note.patient_id);
    if (outcome.is_refused) return outcome;
    EXPECT_TRUE(record_reading(config.privacy.ledger_home,
                               {"anna", cohort, folder_.path() / cohort}, *selected.check.reading)
                    .has_value());
    privacy::AccountPlace place{config.privacy.ledger_home, "anna", {}, true};
    place.identity.patients = selected.patients;
    place.cohorts = {cohort};
    EXPECT_TRUE(privacy::HospitalAccount::open(std::move(place)).has_value());
    return outcome;
  }

  test_support::TemporaryFolder folder_;
};

TEST_F(ReturningPatientsTest, ADistinctiveNoteKeepsItsPatientInTheirCohortForGood) {
  read_for("one", with_text(patients_from(1000), {1000}, distinctive));
  const std::string spaced = std::string{" "} + distinctive + '\n';
  const Outcome second = read_for("two", with_text(patients_from(2000), {2000}, spaced));
  EXPECT_THAT(second.left_out, testing::ElementsAre("2000"));
  EXPECT_FALSE(second.is_in_doubt);
  const Outcome third = read_for("three", with_text(patients_from(3000), {2000}, "A later note."));
  EXPECT_THAT(third.left_out, testing::ElementsAre("2000"));
}

TEST_F(ReturningPatientsTest, AStockPhraseOfEitherYearIdentifiesNobody) {
  const std::string other = std::string{distinctive} + " Signed.";
  read_for("one", with_text(with_text(patients_from(1000), {1000, 1001, 1002}, distinctive), {1003},
                            other));
  const Outcome second = read_for(
      "two",
      with_text(with_text(patients_from(2000), {2000}, distinctive), {2001, 2002, 2003}, other));
  EXPECT_THAT(second.left_out, testing::IsEmpty());
  EXPECT_FALSE(second.is_in_doubt);
}

TEST_F(ReturningPatientsTest, AFurtherPatientWithACopyOfANoteMovesNobody) {
  read_for("one", with_text(patients_from(1000), {1000, 1500}, distinctive));
  EXPECT_THAT(read_for("two", with_text(patients_from(2000), {2000, 2500}, distinctive)).left_out,
              testing::ElementsAre("2000", "2500"));
}

TEST_F(ReturningPatientsTest, OnePatientWithManyKnownNotesNeitherStopsTheRunNorRaisesADoubt) {
  read_for("one", patients_from(1000));
  Notes second = patients_from(2000, 20);
  for (const notes::Note& old : patients_from(1000)) second = with_text(second, {2000}, old.text);
  const Outcome outcome = read_for("two", second);
  EXPECT_THAT(outcome.left_out, testing::ElementsAre("2000"));
  EXPECT_FALSE(outcome.is_refused || outcome.is_in_doubt);
}

TEST_F(ReturningPatientsTest, ANoteThatMayBeATemplateRaisesADoubtUnlessSuchNotesRepeat) {
  read_for("one", with_text(patients_from(1000), {1000}, wordy));
  const Outcome rare = read_for("two", with_text(patients_from(2000), {2000}, wordy));
  EXPECT_THAT(rare.left_out, testing::IsEmpty());
  EXPECT_TRUE(rare.is_in_doubt);
  read_for("one",
           with_text(with_text(patients_from(1000), {1000}, wordy), {1001, 1002}, "No change."),
           "other");
  EXPECT_FALSE(read_for("two", with_text(patients_from(2000), {2000}, wordy), "other").is_in_doubt);
}

TEST_F(ReturningPatientsTest, ARecordWithTheNotesOfTwoCohortsIsLeftOutAndRaisesADoubt) {
  read_for("one", with_text(patients_from(1000), {1000}, distinctive));
  read_for("two", patients_from(2000));
  const Outcome merged = read_for("two", with_text(patients_from(2000), {2000}, distinctive));
  EXPECT_THAT(merged.left_out, testing::ElementsAre("2000"));
  EXPECT_TRUE(merged.is_in_doubt);
}

TEST_F(ReturningPatientsTest, GrowingNumbersAreNoNewFormButLongerOnesAre) {
  read_for("one", patients_from(1));
  EXPECT_FALSE(
      read_for("two", with_text(patients_from(1000), {999999999}, "An odd ID.")).is_refused);
  EXPECT_TRUE(
      read_for("three", with_text(patients_from(100000000), {1500}, "An old form.")).is_refused);
}

}  // namespace
}  // namespace hippocrypt::federation
