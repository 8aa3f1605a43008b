#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.hpp"
#include "task/answers/answer_items.hpp"
#include "task/answers/answer_score.hpp"
#include "task/task.hpp"

namespace hippocrypt::task {
namespace {

using ::testing::ElementsAre;

double item_f1(std::string_view reference, std::string_view answer) {
  return answer_score(AnswerKind::values, reference, answer);
}

TEST(AnswerItems, KeepTheirSignsDigitsAndCase) {
  for (const auto& [right, wrong] : {std::pair{"ER+", "ER-"},
                                     {"eGFR <15", "eGFR >15"},
                                     {"+", "-"},
                                     {"254837009", "254838004"},
                                     {"250.00", "250"},
                                     {"1,5 mg", "5,1 mg"},
                                     {"5 mM", "5 mm"},
                                     {"grade 2 stage 3", "grade 3 stage 2"},
                                     {"2. Grad", "3. Grad"},
                                     {"[]", ""}}) {
    EXPECT_EQ(item_f1(right, wrong), 0) << right;
    EXPECT_FALSE(is_exact_match(right, wrong)) << right;
  }
}

TEST(AnswerItems, AreFoundInAnyOrderAndLayout) {
  for (const char* list : {"I10, E11.9", "I10,E11.9.", "E11.9; I10", "I10|E11.9", "I10 E11.9",
                           "I10\nE11.9", "1. I10\n2. E11.9", "I10、E11.9", R"(["I10", "E11.9"])"})
    EXPECT_THAT(answer_items(list), ElementsAre("E11.9", "I10")) << list;
  EXPECT_THAT(answer_items("cut; knives, other"), ElementsAre("cut", "knives, other"));
  EXPECT_THAT(answer_items("1,000 IU, cut (left, deep)"),
              ElementsAre("1,000 IU", "cut (left, deep)"));
  for (const char* list : {"401.9,250.00", "401.9 250.00"})
    EXPECT_THAT(answer_items(list), ElementsAre("250.00", "401.9")) << list;
  EXPECT_THAT(answer_items("1 250 000"), ElementsAre("1 250 000"));
  EXPECT_EQ(item_f1("['a', 'b']", "['b', 'a']"), 1);
  EXPECT_EQ(item_f1("cut; toys, etc.", "toys, etc.; cut"), 1);
  EXPECT_EQ(item_f1("ER+ PR-.", "PR- ER+"), 1);
  EXPECT_EQ(item_f1("cut; arm; knives, other", "knives, other"), 0.5);
  EXPECT_DOUBLE_EQ(item_f1("a, b, c", "c, d, c"), 0.4);
}

TEST(AnswerItems, OfJsonAreValuesWithTheirKeys) {
  EXPECT_TRUE(is_exact_match(R"({"a":2.0,"b":["é"]})", R"({ "b": ["\u00e9"], "a": 2 })"));
  EXPECT_FALSE(is_exact_match(R"({"a":2})", R"({"a":"2"})"));
  EXPECT_FALSE(is_exact_match("[1,2]", "[2,1]"));
  EXPECT_EQ(item_f1(R"({"a":[1,2.0]})", R"({"a":[2,1]})"), 1);
  EXPECT_EQ(item_f1(R"({"er":"+","pr":"-"})", R"({"er":"-","pr":"+"})"), 0);
  EXPECT_EQ(item_f1(R"({"a":{"b":1,"c":2}})", R"({"a":{"b":1,"c":3}})"), 0.5);
  EXPECT_EQ(item_f1(R"([{"drug":"a","mg":1},{"drug":"b","mg":2}])",
                    R"([{"drug":"a","mg":2},{"drug":"b","mg":1}])"),
            0);
}

TEST(AnswerKinds, SentencesAndLongTextsAreProse) {
  for (const char* text : {"Normal chest.", "What causes gout?", "Chest clinic, with spirometry.",
                           "seen today for a cough that began last week", "患者因发热入院治疗。"})
    EXPECT_EQ(kind_of_reference(text), AnswerKind::prose) << text;
  for (const char* text : {"", "Yes.", "base excess -4", "I10, E11.9.", "aspirin, metformin.",
                           "cut; lower arm; stairs or steps", "高血压、糖尿病",
                           R"({"plan":"She is to rest at home for two more weeks."})"})
    EXPECT_EQ(kind_of_reference(text), AnswerKind::values) << text;
}

class ScoredValues : public ::testing::Test {
 protected:
  /// Gives each reference a patient.
  ScoredModel scored(const std::vector<std::string>& references,
                     const std::vector<std::string>& answers) {
    notes_.clear();
    for (const std::string& reference : references) {
      notes_.push_back({std::to_string(notes_.size()), "n", "", reference, notes::Split::heldout,
                        "The base excess is known."});
      notes_.back().has_blank_answer = reference.empty();
    }
    ScoredModel model{{config_}, task_.known_documents(notes_, config_).value()};
    for (const std::string& answer : answers) model.predictions.push_back({.answer = answer});
    return model;
  }

  /// Returns the JSON of `eval` for answers that equal their references.
  nlohmann::ordered_json scores_of_right_answers(const std::vector<std::string>& references,
                                                 AnswerKind kind) {
    ScoredModel model = scored(references, references);
    model.request.answer_kind = kind;
    const ScoredNotes all{.notes = notes_, .keys = {}, .remarks = {}, .warnings = {}};
    ProgressListener silent;
    return task_.report({all, model.request, silent, {model}}).value().json.at("models").at(0);
  }

  TaskConfig config_{.type = "generation"};
  const Task& task_ = task_of(config_);
  std::vector<notes::Note> notes_;
};

TEST_F(ScoredValues, EveryTextScoresFullyAgainstItself) {
  const std::vector<std::string> pieces{"+",   "-", "[]",   "{}",   "[",   "\"",  ",",    ";",
                                        ".",   "<", "<b>",  "I10",  "2.0", "a b", "a\nb", "痛",
                                        "ألم", "é", "боль", "🙂", "नहीं", "\xFF"};
  std::vector<std::string> texts = pieces;
  texts.emplace_back();
  SeededSequence random{1, "equal texts"};
  while (texts.size() < 80) {
    std::string& text = texts.emplace_back();
    for (auto left = 2 + random.below(5); left > 0; --left)
      text += pieces[random.below(pieces.size())];
  }
  for (const std::string& text : texts) {
    for (const AnswerKind kind : {AnswerKind::prose, AnswerKind::values}) {
      const auto scores = scores_of_right_answers({text}, kind);
      EXPECT_EQ(scores.at("exact_matches"), 1) << text;
      const char* own = kind == AnswerKind::values ? "item_f1" : "rougeL";
      for (const char* key : {own, "rouge1", "rouge2", "rougeL", "content"})
        EXPECT_DOUBLE_EQ(scores.at(key).at("value").get<double>(), 1) << key << " of " << text;
    }
  }
}

TEST_F(ScoredValues, ShortAnswersDoNotOutvoteProse) {
  EXPECT_EQ(answer_kind_of(scored({"None", "", "None", "There is a small effusion."}, {})),
            AnswerKind::prose);
  EXPECT_EQ(answer_kind_of(scored({"I10, E11.9", "J45.909, N18.3", "Not coded."}, {})),
            AnswerKind::values);
}

TEST_F(ScoredValues, ContentComparesNumbersWhole) {
  const AnswerContent content =
      task_.content(scored({"The code is 254837009."}, {"The code is 254838004."}))
          .value_or(AnswerContent{});
  EXPECT_EQ(content.kind, AnswerKind::prose);
  EXPECT_DOUBLE_EQ(content.score.value, 0.75);
}

TEST_F(ScoredValues, InAPrivateEvaluationEachReferenceDecidesForItself) {
  const ScoredModel model = scored({"base excess -4", "a; b", "The base excess is low."},
                                   {"base excess +4", "b; a", "the base excess is low"});
  const auto counts_of = [&](std::size_t i) {
    std::vector<double> counts(4);
    task_.count({config_}, model.documents[i], model.predictions[i], counts);
    return counts;
  };
  EXPECT_THAT(counts_of(0), ElementsAre(0, 1, 0, 0));
  EXPECT_THAT(counts_of(1), ElementsAre(1, 0, 0, 0));
  EXPECT_THAT(counts_of(2), ElementsAre(1, 0, 0.25, 0));
}

TEST_F(ScoredValues, EveryWrongItemIsAMistakeAndAnotherOrderIsNone) {
  const ScoredModel model = scored({"cut; arm; stairs", "yes; no; no", "", "cut; arm", ""},
                                   {"burn; arm; stairs", "yes; yes; no", "zinc", "arm; cut", ""});
  std::vector<std::size_t> mistakes(model.documents.size());
  for (std::size_t i = 0; i < mistakes.size(); ++i)
    mistakes[i] = task_.mistakes(model.request, model.documents[i], model.predictions[i]).size();
  EXPECT_THAT(mistakes, ElementsAre(1, 1, 1, 0, 0));
}

}  // namespace
}  // namespace hippocrypt::task
