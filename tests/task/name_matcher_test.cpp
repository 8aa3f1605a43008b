#include "clinical/heads/names/name_matcher.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::task::name_matcher_test {

/// Returns a feature of the label C34.
float feature_of(std::string_view text, NameFeature feature) {
  TaskConfig task{.labels = {"C34", "C50"}};
  task.names.edit() = {"C34: carcinoma of the lung", "C34: /(?-i)SCLC/", "C50: breast carcinoma"};
  return NameMatcher{task}.match(text).matches.of(0)[feature];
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

/// Returns a feature of the first of two products.
float phrase_feature(std::string_view text, NameFeature feature) {
  const TaskConfig task{.labels = {"basketballs, seesaws or other toys (activity, appar", "stairs"},
                        .matching = newest_matching};
  return NameMatcher{task}.match(text).matches.of(0)[feature];
}

TEST(NameMatcherTest, APhraseIsFoundAcrossSpacesAndEndings) {
  EXPECT_EQ(phrase_feature("Hit by a BASKET BALL.", whole_phrase), 1);
  EXPECT_EQ(phrase_feature("Hit by a BASKET BALL.", first_phrase), 1);
  EXPECT_EQ(phrase_feature("Fell while seesawing.", whole_phrase), 1);
  EXPECT_EQ(phrase_feature("Fell while seesawing.", first_phrase), 0);
  EXPECT_EQ(phrase_feature("Fell on a toy.", whole_phrase), 1);
  EXPECT_EQ(phrase_feature("Other activity, apparently.", best_phrase), 0);
  EXPECT_EQ(phrase_feature("In a basket. Ball lost.", whole_phrase), 0);
}

TEST(NameMatcherTest, APhraseKnowsItsPlaceInTheNote) {
  const char *early = "Toy hit her arm while she ran home",
             *late = "She ran home and fell on a toy";
  EXPECT_EQ(phrase_feature(early, phrase_in_ending), 0);
  EXPECT_EQ(phrase_feature(late, phrase_in_ending), 1);
  EXPECT_EQ(phrase_feature(early, late_phrase), 0.125F);
  EXPECT_EQ(phrase_feature(late, late_phrase), 1);
}

}  // namespace hippocrypt::task::name_matcher_test
