#include "task/notes/partition.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

namespace hippocrypt::notes {
namespace partition_test {

/// Every tenth patient of a label is held out.
std::vector<DealtPatient> patients_with(std::size_t labels, std::size_t each) {
  std::vector<DealtPatient> all;
  for (std::size_t i = 0; i < labels * each; ++i)
    all.push_back({0, std::to_string(i % labels), i / labels % 10 == 0});
  return all;
}

void expect_each_once(const std::vector<DealtPatient>& patients, const std::vector<Hand>& hands) {
  std::vector<int> seen(patients.size());
  for (const Hand& hand : hands) {
    for (const std::size_t i : hand.train) seen.at(i) += patients[i].is_heldout ? 2 : 1;
    for (const std::size_t i : hand.heldout) seen.at(i) += patients[i].is_heldout ? 1 : 2;
  }
  EXPECT_EQ(std::ranges::count(seen, 1), std::ssize(seen));
}

TEST(PartitionTest, ALabelStaysAtOneHospital) {
  const auto patients = patients_with(7, 20);
  const auto hands = partition_by_labels(patients, 3).value();
  expect_each_once(patients, hands);
  std::size_t labels = 0;
  for (const Hand& hand : hands) {
    std::set<std::string> own;
    for (const auto* split : {&hand.train, &hand.heldout}) {
      for (const std::size_t i : *split) own.insert(patients[i].label);
    }
    EXPECT_GE(own.size(), 2U);
    labels += own.size();
  }
  EXPECT_EQ(labels, 7U);
  EXPECT_FALSE(partition_by_labels(patients, 8));
}

TEST(PartitionTest, ALabelsSharesHaveTheVarianceOfTheDirichletDistribution) {
  constexpr std::size_t labels = 200, each = 200, hospitals = 5;
  const auto patients = patients_with(labels, each);
  for (const double alpha : {0.1, 1.0, 10.0}) {
    const auto hands = partition_by_dirichlet(patients, hospitals, alpha, 1).value();
    expect_each_once(patients, hands);
    double squares = 0;
    for (const Hand& hand : hands) {
      std::map<std::string, double> shares;
      for (const std::size_t i : hand.train) shares[patients[i].label] += 1 / (0.9 * each);
      for (const auto& [label, share] : shares) squares += share * share;
    }
    const double mean = 1.0 / hospitals, expected = mean * (1 - mean) / (hospitals * alpha + 1);
    EXPECT_NEAR((squares / (labels * hospitals) - mean * mean) / expected, 1, 0.15) << alpha;
  }
}

TEST(PartitionTest, NoHospitalIsLeftWithoutPatients) {
  EXPECT_FALSE(partition_by_dirichlet(patients_with(1, 100), 10, 0.001, 1));
}

TEST(LabelSpellingsTest, GivesAllSpellingsOfALabelTheFirst) {
  LabelSpellings spellings;
  for (const char* same : {" Zürich Nord", "ZÜRICH NORD", "zürich\u00A0 nord "})
    EXPECT_EQ(spellings.first_spelling(same), "Zürich Nord");
  for (const char* same : {"7", "7.0", "07", "07.00"})
    EXPECT_EQ(spellings.first_spelling(same), "7");
  for (const char* own : {"7.1", "7.10", "70", "東京", "大阪", ""})
    EXPECT_EQ(spellings.first_spelling(own), own);
}

}  // namespace partition_test
}  // namespace hippocrypt::notes
