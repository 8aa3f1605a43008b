#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <cmath>

#include "base/random.hpp"
#include "base/utf8.hpp"
#include "clinical/terms/answer_findings.hpp"
#include "clinical/terms/term_list.hpp"
#include "model/source/open_model.hpp"
#include "task/answers/answer_content.hpp"
#include "task/answers/answer_variety.hpp"
#include "task/answers/new_numbers.hpp"
#include "task/answers/new_words.hpp"
#include "task/answers/rouge.hpp"
#include "task/generation/answer_prompt.hpp"
#include "task/generation/answer_text.hpp"
#include "task/generation/example_texts.hpp"
#include "task/scoring/judgement.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::task {
namespace {

using ::testing::ElementsAre;

TEST(Rouge, CountsClippedNgramsAndTheLongestSubsequence) {
  const auto reference = rouge_words("The cat sat on the mat."),
             answer = rouge_words("the the the CAT, on mat");
  EXPECT_DOUBLE_EQ(rouge_n(reference, answer, 1), 5.0 / 6);
  EXPECT_DOUBLE_EQ(rouge_n(reference, answer, 2), 1.0 / 5);
  EXPECT_DOUBLE_EQ(rouge_l(reference, answer), 4.0 / 6);
  EXPECT_EQ(rouge_l({}, {}), 0);
  EXPECT_EQ(rouge_n({"one"}, {"one"}, 2), 0);
}

TEST(Rouge, ReadsEveryScript) {
  EXPECT_THAT(rouge_words("x_ray 2.5mg don't"), ElementsAre("x", "ray", "2", "5mg", "don", "t"));
  EXPECT_EQ(rouge_words("FIE\u0300VRE, Größe, БОЛЬ"), rouge_words("fièvre grösse боль"));
  EXPECT_THAT(rouge_words("胸部CT正常。"), ElementsAre("胸", "部", "ct", "正", "常"));
  EXPECT_THAT(rouge_words("बुखार नहीं ألم"), ElementsAre("बुखार", "नहीं", "ألم"));
  EXPECT_THAT(rouge_words("A\xFFz"), ElementsAre("a", "z"));
}

TEST(NewNumbers, AreComparedByValue) {
  const Messages asked{{"user", "On 03.04.2021: 2.50 mg, .5 ml, 1,000 IU, BP 120/80, ٤٢ years."}};
  EXPECT_THAT(new_numbers("2,5 mg and 0.5 ml, 1000 IU; 80; 42; 3/4/2021.", asked), ElementsAre());
  EXPECT_THAT(new_numbers("25 mg, 5 ml, 12, 100 and 25 again", asked),
              ElementsAre("25", "5", "12", "100"));
}

TEST(NewNumbers, AreNoListMarks) {
  const Messages asked{{"user", "1. Cough\n2. Fever"}};
  for (const char* answer : {"1. Rest.\n2. Fluids.\n3) Review.", "1. Rest. 2. Fluids. 3. Review.",
                             "Plan: 1. Rest. 2. Fluids.", "**1.** Rest\n  (2) Fluids"})
    EXPECT_THAT(new_numbers(answer, asked), ElementsAre()) << answer;
  EXPECT_THAT(new_numbers("1. Take 2 pills.\n2. Stage: 3. Rest.\n7. Go", asked),
              ElementsAre("2", "3", "7"));
  EXPECT_THAT(new_numbers("Grade: 1. Clear margins.", asked), ElementsAre("1"));
}

TEST(NewWords, AreThoseOfWhichTheInputHasNoForm) {
  const Messages asked{{"user", "Enlarged HEART. An opacity, or pneumonia. Fièvre. 胸部"}};
  EXPECT_THAT(new_words("1. Enlargement of the heart, opacities, FIÈVRE, 5mg.", asked),
              ElementsAre());
  EXPECT_THAT(new_words("No Pneumothorax; no pneumothorax. 腹部", asked),
              ElementsAre("No", "Pneumothorax", "腹"));
  EXPECT_THAT(
      new_word_places("Edema, heart, EDEMA 胸腹", asked),
      ElementsAre(notes::TextPlace{0, 5}, notes::TextPlace{14, 19}, notes::TextPlace{23, 26}));
}

TEST(CopiedPhrases, IgnoreAStockAnswerAndAreBounded) {
  const Exchange exchange{{{"user", "No acute fracture. A small left pleural effusion is seen."}},
                          "Small left effusion. No acute disease."};
  const auto counts = [](const Exchange& asked, std::string_view answer) {
    std::vector<double> own(2);
    count_copied_phrases(asked, answer, own);
    return own;
  };
  EXPECT_THAT(counts(exchange, "No acute disease."), ElementsAre(0, 0.125));
  EXPECT_THAT(counts(exchange, "Small left pleural fluid."), ElementsAre(0.25, 0.125));
  std::string text;
  for (int word = 1000; word < 1100; ++word) text += std::to_string(word) + ' ';
  EXPECT_THAT(counts({{{"user", text}}, text}, text), ElementsAre(1, 0));
}

class WrittenAnswers : public ::testing::Test {
 protected:
  static notes::Note pair(const std::string& input, const std::string& answer) {
    return {"p", "n", "", answer, notes::Split::train, input};
  }

  /// Returns each sequence's text, with its learned tokens in braces.
  std::vector<std::string> taught(const notes::Note& note, std::size_t most = 128) {
    const Sequences sequences =
        task_of(codec_.task).sequences(note, {codec_, false, most, report_}).value();
    std::vector<std::string> texts;
    for (const TokenSequence& one : sequences) {
      EXPECT_LE(one.size(), most);
      std::string& text = texts.emplace_back();
      for (std::size_t t = 1; t < one.size(); ++t) {
        if (one.learned[t] != one.learned[t - 1]) text += one.learned[t] ? '{' : '}';
        const TokenIds token{one.tokens[t]};
        text += token[0] == codec_.special.eos ? "$" : text_.tokenizer.decode(token).value();
      }
      text += '}';
    }
    return texts;
  }

  /// Gives each reference a patient, and repeats the answers as needed.
  ScoredModel scored(const std::vector<std::string>& references,
                     const std::vector<std::string>& answers) {
    notes_.clear();
    for (const std::string& reference : references) {
      notes_.push_back(pair("findings", reference));
      notes_.back().patient_id = std::to_string(notes_.size());
    }
    ScoredModel model{{.task = codec_.task, .answer_kind = AnswerKind::prose},
                      task_of(codec_.task).known_documents(notes_, codec_.task).value()};
    for (std::size_t i = 0; i < references.size(); ++i)
      model.predictions.push_back({.answer = answers[i % answers.size()]});
    return model;
  }

  model::ModelText text_ = model::open_model_text(in_source("data/model")).value();
  TextCodec codec_{.tokenizer = text_.tokenizer,
                   .special = text_.special,
                   .task = {.type = "generation",
                            .window = 100,
                            .format = PromptFormat::plain,
                            .max_answer_tokens = 64}};
  SequenceReport report_;
  std::vector<notes::Note> notes_;
};

TEST_F(WrittenAnswers, TrainingSeesThePromptOfInferenceWhateverTheAnswer) {
  codec_.task.reading = 2;
  codec_.task.window = 60;
  std::string long_text;
  for (int day = 0; day < 60; ++day) long_text += "Seen on day " + std::to_string(day) + ". ";
  for (const std::string& input : {std::string{"A cough."}, long_text}) {
    for (const std::string& answer : {std::string{"Rest."}, long_text}) {
      notes::Note chat;
      chat.turns = {{notes::Role::system, "Be brief."},
                    {notes::Role::user, input},
                    {notes::Role::assistant, "Noted.", false},
                    {notes::Role::user, "And now?"},
                    {notes::Role::assistant, answer}};
      for (const notes::Note& note : {pair(input, answer), chat}) {
        TokenSequence seen =
            task_of(codec_.task).sequences(note, {codec_, false, 128, report_}).value().at(0);
        seen.tokens.resize(static_cast<std::size_t>(std::ranges::count(seen.learned, false)));
        EXPECT_EQ(
            seen.tokens,
            prompt_before_answer(codec_, last_exchange(note, codec_.task).asked, 256)->tokens);
      }
    }
  }
}

TEST_F(WrittenAnswers, OnlyTheAnswerIsLearnedAndTheTemplateIsNotRepeated) {
  codec_.task.instruction = "Name it.";
  for (const char* input : {"A\r\nrash ", "A\nrash\nAnswer: "})
    EXPECT_THAT(taught(pair(input, "eczema\n")),
                ElementsAre("Name it.\n\nA\nrash\nAnswer:{ eczema$}"));
  EXPECT_THAT(taught(pair("", "a plain note")), ElementsAre());
  EXPECT_EQ(report_.unannotated_notes, 1);
}

TEST_F(WrittenAnswers, EveryAnswerOfALongConversationIsLearnedOnce) {
  SeededSequence random{1, "conversations"};
  for (int round = 0; round < 30; ++round) {
    notes::Note note;
    std::string expected, learned;
    const auto words = [&](std::size_t most) {
      std::string text = "pain";
      for (auto left = random.below(most); left > 0; --left)
        text += random.below(4) > 0 ? " and" : " 痛";
      return text;
    };
    if (round % 2 == 0) note.turns.push_back({notes::Role::system, words(200)});
    for (auto left = 1 + random.below(6); left > 0; --left) {
      note.turns.push_back({notes::Role::user, words(150) + " end"});
      note.turns.push_back({notes::Role::assistant, words(15), random.below(4) > 0});
      if (note.turns.back().is_learned) expected += "{ " + note.turns.back().text + "$}";
    }
    for (const std::string& text : taught(note)) {
      EXPECT_EQ(valid_utf8_prefix(text), text.size());
      EXPECT_THAT(text, ::testing::HasSubstr("end\nAnswer:{"));
      learned += text.substr(text.find('{'));
    }
    EXPECT_EQ(learned, expected);
  }
  EXPECT_GT(report_.cut_inputs, 0);
  EXPECT_EQ(report_.cut_answers, 0);
}

TEST_F(WrittenAnswers, AnAnswerBeyondTheWholeSequenceIsCountedAndTeachesNoEnd) {
  EXPECT_THAT(taught(pair("pain", std::string(400, 'x'))), ElementsAre(::testing::EndsWith("xx}")));
  EXPECT_EQ(report_.cut_answers, 1);
}

TEST_F(WrittenAnswers, TheCommonestAnswerIsNeverOnlyThePatientsOwn) {
  EXPECT_THAT(commonest_answers(scored({"a mass", "Normal.", "normal"}, {""})),
              ::testing::Each("Normal."));
  EXPECT_THAT(commonest_answers(scored({"left mass", "left lung mass", "lung"}, {""})),
              ElementsAre("left lung mass", "left mass", "left lung mass"));
}

TEST_F(WrittenAnswers, TheOrderOfTheNotesDoesNotChooseTheCommonestAnswer) {
  const auto first = commonest_answers(scored({"mass", "mass", "cyst", "cyst"}, {""}));
  EXPECT_EQ(commonest_answers(scored({"cyst", "cyst", "mass", "mass"}, {""})), first);
}

TEST_F(WrittenAnswers, VariantsOfOneAnswerGetAWarningAndRightAnswersDoNot) {
  std::vector<std::string> references{"Left effusion.", "Mild cardiomegaly.", "Rib fracture.",
                                      "Emphysema.",     "Right nodule.",      "Pneumonia."};
  references.resize(12, "No acute disease.");
  EXPECT_TRUE(
      variety_of(scored(references, {"No acute disease.", "No acute lung disease."})).warning());
  EXPECT_TRUE(variety_of(scored(references, {"No acute disease.", "Normal chest.", "Clear lungs."}))
                  .warning());
  EXPECT_FALSE(variety_of(scored(references, references)).warning());
  for (std::size_t i = 0; i < references.size(); ++i)
    references[i] = "The patient has had pain for days: " + std::to_string(i);
  EXPECT_FALSE(variety_of(scored(references, references)).warning());
  EXPECT_TRUE(variety_of(scored(references, {references[0]})).warning());
}

TEST_F(WrittenAnswers, QuotesDoNotHideAStockAnswer) {
  std::vector<std::string> references{"Effusion.", "Cardiomegaly.", "Fracture.", "Emphysema."};
  references.resize(12, "No acute disease.");
  ScoredModel answered = scored(references, references);
  for (Prediction& one : answered.predictions) one.before_quotes = "No acute disease.";
  EXPECT_TRUE(variety_of(answered).warning());
}

TEST_F(WrittenAnswers, BeatingTheBaseModelAloneIsNoHelp) {
  std::vector<std::string> references{"effusion",  "cardiomegaly", "fracture",
                                      "emphysema", "nodule",       "pneumonia"};
  references.resize(16, "normal");
  ScoredModel base = scored(references, {"hello"}), constant = base, right = base;
  for (std::size_t i = 0; i < references.size(); ++i) {
    constant.predictions[i].answer = "normal";
    right.predictions[i].answer = references[i];
  }
  const Task& task = task_of(codec_.task);
  const auto helped = [&](const ScoredModel& model) {
    JudgedScores scores{measure_of(task, model), measure_of(task, base)};
    for (const ScoredModel& baseline : task.baselines(model))
      scores.model.baselines.push_back(measure_of(task, baseline));
    return judge(codec_.task, scores).outcome == TrainingOutcome::helped;
  };
  EXPECT_FALSE(helped(constant));
  EXPECT_TRUE(helped(right));
}

TEST_F(WrittenAnswers, ContentWeightsWordsByTheirRarityAmongTheReferences) {
  const Task& task = task_of(codec_.task);
  const std::vector<std::string> references{"Normal.", "Normal.", "Effusions."};
  const double frequent = std::pow(std::log(2.0), 2), rare = std::pow(std::log(4.0), 2);
  const AnswerContent constant = content_of(task, scored(references, {"Normal."}));
  EXPECT_NEAR(constant.score.value, 4 * frequent / (5 * frequent + rare), 1e-12);
  EXPECT_NEAR(constant.against_others, constant.score.value, 1e-12);
  EXPECT_EQ(constant.exact_matches, 2);
  EXPECT_FALSE(constant.valid_json);
  const ScoredModel right = scored(references, {"normal", "normal", "effusion"});
  EXPECT_NEAR(content_of(task, right).score.value, 1, 1e-12);
  EXPECT_GT(content_of(task, right).against_others, 0);
  notes_[1].patient_id = notes_[0].patient_id;
  EXPECT_NEAR(content_of(task, right).against_others, 0, 1e-12);
}

TEST_F(WrittenAnswers, ValidJsonIsCountedWhereAllReferencesAreJson) {
  const Task& task = task_of(codec_.task);
  const std::vector<std::string> answers{R"({"a": 2})", R"({"a: 1})", std::string(100'000, '[')};
  EXPECT_EQ(content_of(task, scored({R"({"a": 1})", "[1]", "[]"}, answers)).valid_json, 1);
  EXPECT_FALSE(content_of(task, scored({R"({"a": 1})", "2"}, answers)).valid_json);
}

TEST_F(WrittenAnswers, AModelThatHasLostContentHasNotHelped) {
  std::vector<std::string> references{"effusion", "cardiomegaly", "fracture", "emphysema"};
  std::vector<std::string> of_start = references;
  references.resize(40, "normal");
  of_start.resize(40, "");
  ScoredModel start = scored(references, of_start), tuned = start;
  for (Prediction& one : tuned.predictions) one.answer = "normal";
  const Task& task = task_of(codec_.task);
  JudgedScores scores{measure_of(task, tuned), measure_of(task, start)};
  scores.model.baselines.push_back(measure_of(task, task.baselines(tuned).front()));
  ASSERT_EQ(judge(codec_.task, scores).outcome, TrainingOutcome::helped);
  scores.model.content = task.content(tuned);
  scores.start->content = task.content(start);
  const Judgement verdict = judge(codec_.task, scores);
  EXPECT_EQ(verdict.outcome, TrainingOutcome::unclear);
  EXPECT_THAT(verdict.finding, ::testing::HasSubstr("rare words, fell from"));
}

TEST_F(WrittenAnswers, FindingsAreCountedWithTheirNegations) {
  const auto terms = std::make_shared<TermList>();
  for (const char* term : {"effusion", "edema", "findings"}) terms->add("finding", term);
  terms->finish();
  const auto counted = [&](const std::string& reference, const std::string& answer) {
    const ListedFindings list{terms, [](const notes::Mention&) { return std::string{}; }};
    const FindingCounts counts = count_findings(list, scored({reference}, {answer}));
    return std::vector{counts.right, counts.missed, counts.negated, counts.extra, counts.invented};
  };
  for (const char* answer :
       {"Effusions without edema.", "No edema, but an effusion.", "No edema; small effusion.",
        "1. No edema.\n2. Effusion.", "[ ] edema [x] effusion", "No edema, effusion (+)"})
    EXPECT_THAT(counted("An effusion.", answer), ElementsAre(1, 0, 0, 0, 0)) << answer;
  for (const char* answer : {"No edema or effusion.", "Effusion: absent", "Effusion is not seen.",
                             "[ ] effusion", "Effusion (-)"})
    EXPECT_THAT(counted("An effusion.", answer), ElementsAre(0, 0, 1, 0, 0)) << answer;
  // The input of every note is the word "findings".
  EXPECT_THAT(counted("Effusion, no edema.", "Edema and findings."), ElementsAre(0, 1, 0, 1, 1));
}

TEST_F(WrittenAnswers, ExamplesCountTowardsNoSequence) {
  codec_.task.format = PromptFormat::chat;
  codec_.task.example_inputs = {"She has a dry cough", "He has a fever"};
  codec_.task.example_answers = {"codeine", "aspirin"};
  notes::Note with_system{"p", "n", "", ""};
  with_system.turns = {{notes::Role::system, "Ward 4"},
                       {notes::Role::user, "rash"},
                       {notes::Role::assistant, "cream"}};
  for (const auto format :
       {model::ChatFormat::chatml, model::ChatFormat::qwen3, model::ChatFormat::llama3_dated}) {
    codec_.chat = model::ChatStyle{format};
    for (const notes::Note& note : {pair("rash", "cream"), with_system}) {
      TokenIds joined = prompt_prefix(codec_).value();
      EXPECT_THAT(text_.tokenizer.decode(joined).value(), ::testing::HasSubstr("aspirin"));
      const Sequences own =
          task_of(codec_.task).sequences(note, {codec_, false, 128, report_}).value();
      ASSERT_EQ(own.size(), 1U);
      for (std::size_t t = 0; !own[0].learned[t]; ++t) joined.push_back(own[0].tokens[t]);
      EXPECT_EQ(joined, whole_prompt(codec_, last_exchange(note, codec_.task).asked).value());
    }
  }
}

TEST(ExampleTexts, HaveFactsInTheFormThatIsTrained) {
  TaskConfig task{.type = "extraction",
                  .kinds = {"sign", "drug"},
                  .example_inputs = {"A", "B"},
                  .example_answers = {"sign: \"fièvre\"\r\ndrug: zinc\n\ndrug: iron: 5 mg", ""}};
  const std::vector<notes::Mention> facts{
      {"sign", "\"fièvre\""}, {"drug", "zinc"}, {"drug", "iron: 5 mg"}};
  for (const AnswerFormat format : answer_formats) {
    task.answer = format;
    EXPECT_THAT(example_texts(task), ElementsAre("A\nFacts:" + print_answer(facts, format),
                                                 "B\nFacts:" + print_answer({}, format)));
  }
}

}  // namespace
}  // namespace hippocrypt::task
