#include "clinical/heads/names/name_matcher.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::task::name_matcher_test {

/// Returns a feature of the label C34.
float feature_of(std::string_view text, NameFeature feature) {
  TaskConfig task{.labels = {"C34", "C50"}};
  task.names.edit() = {"C34: carcinoma of the lung", "C34: /(?-i)SCLC/", "C50: breast carcinoma"};
  return NameMatches::unit *
         static_cast<float>(NameMatcher{task}.match(text).matches.features[feature]);
}

TEST(NameMatcherTest, AWholeNameLiesInOneSentenceInAnyOrderAndCase) {
  EXPECT_EQ(feature_of("LUNG CARCINOMAS", whole_name), 1);
  EXPECT_EQ(feature_of("Lung biopsy. Carcinoma.", whole_name), 0);
  EXPECT_EQ(feature_of("Lung biopsy. Carcinoma.", in_note), 1);
  EXPECT_GT(feature_of("Lung", in_note), feature_of("Carcinoma", in_note)) << "which C50 has too";
}

TEST(NameMatcherTest, ANegationEndsWithItsSentence) {
  EXPECT_EQ(feature_of("No lung carcinoma.", affirmed_name), 0);
  EXPECT_EQ(feature_of("No fever. Lung carcinoma.", affirmed_name), 1);
}

TEST(NameMatcherTest, APatternMayAskForItsCase) {
  EXPECT_EQ(feature_of("Known SCLC", by_pattern), 1);
  EXPECT_EQ(feature_of("Known sclc", by_pattern), 0);
}

}  // namespace hippocrypt::task::name_matcher_test
