#include "task/answers/quotes.hpp"

#include <gtest/gtest.h>

#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::task::quotes_test {

using Texts = std::vector<std::string>;
using Labels = std::vector<bool>;

constexpr const char* report = "The lungs are clear. There is a small hiatal hernia.";

Labels labels_of(std::string_view input, std::string_view reference) {
  Labels labels;
  for (const auto& sentence : label_input(input, reference).sentences)
    labels.push_back(sentence.is_repeated);
  return labels;
}

std::vector<float> trained_on(std::string_view reference) {
  std::vector<float> weights(model::SentenceSelector::size);
  const auto input = label_input(report, reference);
  for (int step = 0; step < 20; ++step) {
    std::vector<float> gradient(weights.size());
    model::SentenceSelector{weights}.add_gradient(input, gradient);
    for (std::size_t i = 0; i < weights.size(); ++i) weights[i] -= 0.02F * gradient[i];
  }
  return weights;
}

SelectedSentences selected_in(std::string_view input, double threshold = 0.3) {
  const std::vector<float> weights = trained_on("Small hiatal hernia.");
  return {model::SentenceSelector{weights}, input, threshold};
}

Texts quoted(std::string_view input, std::string_view answer, double threshold = 0.3) {
  Texts texts;
  for (const Quote& quote : selected_in(input, threshold).missing_from(answer))
    texts.push_back(quote.text);
  return texts;
}

TEST(Quotes, OnlyStatementsOfAReferenceRepeatASentence) {
  EXPECT_EQ(labels_of(report, "1. Nothing acute.\n2. HIATAL HERNIAS."), (Labels{false, true}));
  for (const char* other : {"Nothing acute.", "hiatal hernia", "What is a hiatal hernia?",
                            R"({"text": "Small hiatal hernia. Nothing else."})"})
    EXPECT_EQ(labels_of(report, other), (Labels{false, false})) << other;
  EXPECT_EQ(labels_of("两肺清晰。\n\n心影增大。", "心影稍增大。"), (Labels{false, true}));
}

TEST(Quotes, OnePairGivesABoundedNumberOfSentences) {
  std::string input;
  for (int i = 0; i < 400; ++i) input += "Lesion " + std::to_string(i) + " is stable. ";
  EXPECT_EQ(labels_of(input, "Stable.").size(), 256U);
  EXPECT_EQ(labels_of("There is a small hiatal hernia.", "Small hiatal hernia."), Labels{});
}

TEST(Quotes, AnAnswerGetsTheSelectedSentencesThatItLacks) {
  EXPECT_EQ(quoted(report, "Nothing acute."), Texts{"There is a small hiatal hernia."});
  EXPECT_EQ(quoted(report, "Hiatal hernia."), Texts{});
  EXPECT_EQ(quoted(report, "Nothing acute.", 1), Texts{});
  for (const char* other : {"Is it acute?", R"({"acute": false})", "<p>Fine.</p>"})
    EXPECT_EQ(quoted(report, other), Texts{}) << other;
}

TEST(Quotes, AQuoteIsOneLineWithItsHeading) {
  EXPECT_EQ(
      quoted("Denies:\n- chest pain\n- night   sweats\n- chest pain\n\nAny fever?", "Well.", 0),
      (Texts{"Denies: chest pain", "Denies: night sweats"}));
}

TEST(Quotes, NothingIsQuotedWhereAnswersRepeatNothing) {
  const std::vector<float> weights = trained_on("Nothing acute.");
  for (const auto selector : {model::SentenceSelector{weights}, model::SentenceSelector{}})
    EXPECT_TRUE(SelectedSentences(selector, report, 0).missing_from("Well.").empty());
}

TEST(Quotes, NothingIsQuotedWhereAnswersRewordWhatTheyRepeat) {
  const char* reworded = "He has had a hernia of the hiatal type for ten years or so.";
  EXPECT_EQ(labels_of(report, reworded), (Labels{false, true}));
  const std::vector<float> weights = trained_on(reworded);
  EXPECT_FALSE(model::SentenceSelector{weights}.is_active());
}

TEST(Quotes, AGradientLeavesAQuarterOfTheSquaredNormToLora) {
  std::vector<float> gradient(model::SentenceSelector::size, 50);
  model::SentenceSelector::fit_to_clip(gradient, 2);
  EXPECT_NEAR(model::square_of_layer(gradient), 3, 1e-4);
}

TEST(Quotes, SeveralSelectedSentencesReplaceAnAnswerAboutSomethingElse) {
  const auto two = selected_in(std::string{report} + " There is a small ventral hernia.");
  EXPECT_TRUE(two.should_replace("Nothing acute."));
  for (const char* other :
       {"Hernias.", "Nothing acute apart from a hiatal hernia.", "Is it acute?"})
    EXPECT_FALSE(two.should_replace(other)) << other;
  EXPECT_FALSE(selected_in(report).should_replace("Nothing acute."));
}

TEST(Quotes, TheHashOfStoredSelectorsStaysTheSame) {
  EXPECT_EQ(model::SentenceSelector::feature_of("a"), 3 + 0xe40c292cU % 2045);
}

}  // namespace hippocrypt::task::quotes_test
