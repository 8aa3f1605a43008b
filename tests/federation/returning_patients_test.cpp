// Only an ID moves a patient, and equal texts raise a doubt only if chance does not explain them.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "federation/client/data/cohort_selection.hpp"
#include "privacy/registry/account_overlap.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "privacy/registry/registry_file.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::federation {
namespace {

using Notes = std::vector<notes::Note>;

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

/// Gives the first patients the texts of those from `earlier` on, with other white space.
Notes with_returned(Notes all, int earlier, int count) {
  const Notes returned = patients_from(earlier, count);
  for (std::size_t i = 0; i < returned.size(); ++i) all[i].text = ' ' + returned[i].text;
  return all;
}

/// Returns patients who each draw one of so many texts.
Notes templated(int first, int count, std::uint32_t texts, std::mt19937& random) {
  Notes all = patients_from(first, count);
  for (notes::Note& note : all)
    note.text = fmt::format("Sinus rhythm, QTc 410 ms, finding number {}.", random() % texts);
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

TEST_F(ReturningPatientsTest, AKnownIdMovesItsPatientAndAKnownTextNobody) {
  read_for("one", patients_from(1000));
  const Outcome second =
      read_for("two", with_text(with_returned(patients_from(2000), 1000, 1), {1050}, "New."));
  EXPECT_THAT(second.left_out, testing::ElementsAre("1050"));
  EXPECT_FALSE(second.is_in_doubt);
}

TEST_F(ReturningPatientsTest, ATenthOfKnownTextsStopsTheRun) {
  read_for("one", patients_from(1000, 200));
  const Outcome second = read_for("two", with_returned(patients_from(2000, 200), 1000, 20));
  EXPECT_THAT(second.left_out, testing::IsEmpty());
  EXPECT_TRUE(second.is_in_doubt && second.is_refused);
}

TEST_F(ReturningPatientsTest, TextsThatOnlyAnEarlierReleaseHasRecordedStillRaiseADoubt) {
  read_for("one", patients_from(1000));
  const auto home = folder_.path() / "home";
  privacy::NoteTags earlier;
  for (const notes::Note& note : patients_from(5000))
    earlier.likely.push_back(digest_note(note).whole.tag);
  const auto key = privacy::RegistryFile::open(home).value().key.for_note_tags();
  ASSERT_TRUE(privacy::add_tags(privacy::tags_file(home, "anna"), earlier.keyed(key)).has_value());
  EXPECT_TRUE(read_for("two", with_returned(patients_from(2000), 5000, 15)).is_in_doubt);
}

TEST_F(ReturningPatientsTest, TemplatesRaiseNoDoubtWhateverTheirNumberAndTheSizeOfTheYears) {
  std::mt19937 random{1};
  for (const std::uint32_t texts : {10U, 300U, 3000U, 30000U}) {
    for (const auto& [first, second] : {std::pair{500, 500}, {900, 60}, {60, 900}}) {
      const std::string home = fmt::format("{}-{}", texts, first);
      read_for("one", templated(1000, first, texts, random), home);
      EXPECT_FALSE(read_for("two", templated(2000, second, texts, random), home).is_in_doubt)
          << home;
    }
  }
}

TEST_F(ReturningPatientsTest, OnePatientWithManyKnownNotesMovesNobodyAndRaisesNoDoubt) {
  Notes with_copies = patients_from(2000);
  for (const notes::Note& old : patients_from(1000))
    with_copies = with_text(with_copies, {2000}, old.text);
  for (const bool is_first : {false, true}) {
    const std::string home = is_first ? "first" : "second";
    read_for("one", is_first ? with_copies : patients_from(1000), home);
    const Outcome outcome = read_for("two", is_first ? patients_from(1000) : with_copies, home);
    EXPECT_THAT(outcome.left_out, testing::IsEmpty());
    EXPECT_FALSE(outcome.is_refused || outcome.is_in_doubt);
  }
}

TEST_F(ReturningPatientsTest, ManyRecordsWithTheNotesOfTwoCohortsRaiseADoubt) {
  read_for("one", patients_from(1000));
  read_for("two", patients_from(2000));
  const Outcome merged = read_for("two", with_returned(patients_from(2000), 1000, 15));
  EXPECT_THAT(merged.left_out, testing::IsEmpty());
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
