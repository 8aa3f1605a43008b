#include "model/inference/question_file.hpp"

#include <gtest/gtest.h>

#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace {

const std::string medqa =
    R"({"question": "Which?", "answer": "b", "options": {"A": "a", "B": "b", "C": "c"}, )"
    R"("meta_info": "step1", "answer_idx": "B"})";
const std::string pubmedqa =
    R"({"QUESTION": "Does it?", "CONTEXTS": ["One.", "Two."], "final_decision": "maybe"})";

std::string medmcqa(int cop) {
  return R"({"question": "What?", "opa": "1", "opb": "2", "opc": "3", "opd": "4", "cop": )" +
         std::to_string(cop) + R"(, "subject_name": "Anatomy"})";
}

class QuestionFileTest : public testing::Test {
 protected:
  Result<std::vector<Question>> read(const std::string& text,
                                     QuestionFormat format = QuestionFormat::detect,
                                     const char* name = "q.jsonl") const {
    write_text(folder_ / name, text);
    return read_questions(folder_ / name, format);
  }
  void expect_refused(const std::string& text, const std::string& part,
                      QuestionFormat format = QuestionFormat::detect,
                      Errc code = Errc::malformed) const {
    SCOPED_TRACE(text);
    expect_error(read(text, format), code, part);
  }
  TemporaryFolder folder_;
};

TEST_F(QuestionFileTest, ReadsMedQa) {
  for (const auto format : {QuestionFormat::detect, QuestionFormat::medqa}) {
    const auto questions = read(medqa + "\n\n" + medqa + "\n", format).value();
    ASSERT_EQ(questions.size(), 2U);
    EXPECT_EQ(questions[1].prompt, "Question: Which?\nAnswer:");
    EXPECT_EQ(questions[1].options, (std::vector<std::string>{"a", "b", "c"}));
    EXPECT_EQ(questions[1].answer, 1U);
    EXPECT_EQ(questions[1].subject, "step1");
  }
}

TEST_F(QuestionFileTest, ReadsPubMedQaByLineAndAsOneObject) {
  const std::string one = "{\"123\": " + pubmedqa + ", \"456\": " + pubmedqa + "}";
  std::string spread = one;
  for (std::size_t at = 0; (at = spread.find(", ", at)) != std::string::npos; ++at) {
    spread[at + 1] = '\n';
  }
  for (const auto format : {QuestionFormat::detect, QuestionFormat::pubmedqa}) {
    for (const std::string& text : {pubmedqa + "\n" + pubmedqa, one, spread}) {
      const auto questions = read(text, format).value();
      ASSERT_EQ(questions.size(), 2U);
      EXPECT_EQ(questions[0].prompt, "One.\nTwo.\nQuestion: Does it?\nAnswer:");
      EXPECT_EQ(questions[0].options, (std::vector<std::string>{"yes", "no", "maybe"}));
      EXPECT_EQ(questions[0].answer, 2U);
      EXPECT_EQ(questions[0].subject, "");
    }
  }
}

TEST_F(QuestionFileTest, ReadsMedMcqaCountedFromOneOrFromZero) {
  const auto from_one = read(medmcqa(1) + "\n" + medmcqa(4)).value();
  EXPECT_EQ(from_one[0].answer, 0U);
  EXPECT_EQ(from_one[1].answer, 3U);
  EXPECT_EQ(from_one[0].subject, "Anatomy");
  EXPECT_EQ(from_one[0].options, (std::vector<std::string>{"1", "2", "3", "4"}));
  const auto from_zero = read(medmcqa(3) + "\n" + medmcqa(0), QuestionFormat::medmcqa).value();
  EXPECT_EQ(from_zero[0].answer, 3U);
  EXPECT_EQ(from_zero[1].answer, 0U);
  expect_refused(medmcqa(0) + "\n" + medmcqa(4), "cop");
}

/// A record with the keys of the published files, in the order of the Hub's or of the authors'.
std::string published_medmcqa(bool is_hub, const std::string& cop) {
  const std::string options = R"("opa": "1", "opb": "2", "opc": "3", "opd": "4", )";
  if (is_hub) {
    return R"({"id": "x", "question": "What?", )" + options + R"("cop": )" + cop +
           R"(, "choice_type": "single", "exp": null, "subject_name": "A", "topic_name": null})";
  }
  return R"({"question": "What?", "exp": "So.", "cop": )" + cop + ", " + options +
         R"("subject_name": "A", "topic_name": null, "id": "x", "choice_type": "single"})";
}

TEST_F(QuestionFileTest, TellsWhatAPublishedSubsetCountsFromByItsKeys) {
  for (const std::string end : {"\n", "]"}) {
    const std::string begin = end == "]" ? "[" : "", between = end == "]" ? ",\n" : "\n";
    for (const bool is_hub : {false, true}) {
      const auto questions = read(begin + published_medmcqa(is_hub, "1") + between +
                                  published_medmcqa(is_hub, "3") + end)
                                 .value();
      EXPECT_EQ(questions[0].answer, is_hub ? 1U : 0U);
      EXPECT_EQ(questions[1].answer, is_hub ? 3U : 2U);
    }
  }
  // What the numbers themselves show counts more than the order of the keys.
  EXPECT_EQ(read(published_medmcqa(true, "4")).value()[0].answer, 3U);
  EXPECT_EQ(read(published_medmcqa(false, "0")).value()[0].answer, 0U);
}

TEST_F(QuestionFileTest, AsksWhatMedMcqaCountsFromWhereNothingShowsIt) {
  const std::string some = medmcqa(1) + "\n" + medmcqa(2);
  expect_refused(some, "--format medmcqa-from-1 or --format medmcqa-from-0");
  EXPECT_EQ(read(some, QuestionFormat::medmcqa_from_one).value()[1].answer, 1U);
  EXPECT_EQ(read(some, QuestionFormat::medmcqa_from_zero).value()[1].answer, 2U);
  expect_refused(medmcqa(4), "count from 0", QuestionFormat::medmcqa_from_zero);
  expect_refused(medmcqa(0), "count from 1", QuestionFormat::medmcqa_from_one);
}

TEST_F(QuestionFileTest, SaysThatATestSplitHasNoAnswers) {
  expect_refused(published_medmcqa(true, "-1"), "q.jsonl:1: cop is -1, so the question has no");
  expect_refused(published_medmcqa(false, "null"), "cop is missing, so the question has no answer");
  expect_refused(R"({"question": "Q?", "context": {"contexts": ["C."]}, "long_answer": "L"})",
                 "final_decision is missing, so the question has no answer");
}

TEST_F(QuestionFileTest, ReadsWhatTheHubExports) {
  const auto medqa_list =
      read(R"({"meta_info": "step1", "question": "Which?", "answer_idx": "B", "answer": "b",
              "options": [{"key": "A", "value": "a"}, {"key": "B", "value": "b"}]})")
          .value();
  EXPECT_EQ(medqa_list[0].options, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(medqa_list[0].answer, 1U);
  const auto nested = read(R"({"id": "1", "data": {"Question": "Which?", "Correct Option": "B",
      "Options": {"A": "a", "B": "b"}}, "subject_name": "S"})")
                          .value();
  EXPECT_EQ(nested[0].answer, 1U);
  EXPECT_EQ(nested[0].subject, "S");
  const std::string hub = R"({"pubid": 7, "question": "Does it?", "context": {"contexts": ["One."],
      "labels": ["METHODS"]}, "long_answer": "Yes.", "final_decision": "no"})";
  const auto decisions = read("[" + hub + "," + hub + "]").value();
  ASSERT_EQ(decisions.size(), 2U);
  EXPECT_EQ(decisions[1].prompt, "One.\nQuestion: Does it?\nAnswer:");
  EXPECT_EQ(decisions[1].answer, 1U);
  expect_refused(R"([{"question": "Q?", "options": [{"key": "A"}], "answer_idx": "A"}])",
                 "question 1: options: value is missing");
}

TEST_F(QuestionFileTest, ReadsATable) {
  const std::string head = "id,question,opa,opb,opc,opd,cop,choice_type,exp,subject_name\r\n";
  const std::string row = "x,\"Which, \"\"if any\"\",\nis it?\",1,2 mg,3,4,2,single,,Anatomy\r\n";
  const auto questions = read(head + row + row, QuestionFormat::detect, "q.csv").value();
  ASSERT_EQ(questions.size(), 2U);
  EXPECT_EQ(questions[1].prompt, "Question: Which, \"if any\",\nis it?\nAnswer:");
  EXPECT_EQ(questions[1].options, (std::vector<std::string>{"1", "2 mg", "3", "4"}));
  EXPECT_EQ(questions[1].answer, 2U);
  const std::string medqa_table =
      "question,answer_idx,options\nQ?,B,\"{\"\"A\"\": \"\"a\"\", "
      "\"\"B\"\": \"\"b\"\"}\"\n";
  EXPECT_EQ(read(medqa_table, QuestionFormat::detect, "q.csv").value()[0].answer, 1U);
  for (const auto& [text, part] :
       {std::pair{head + "x,\"y", "row 2: a quote opens in this row and does not close"},
        std::pair{head + row + ",,,,,,,,,,,", "row 3 has 12 cells for 10 columns"},
        std::pair{head + "x,Q?,1,2,3,,2\n", "row 2: opd is missing"}}) {
    expect_error(read(text, QuestionFormat::detect, "q.csv"), Errc::malformed, part);
  }
}

TEST_F(QuestionFileTest, NamesTheLineAndTheFieldThatAreWrong) {
  const auto with = [](std::string line, const std::string& part, const std::string& other) {
    line.replace(line.find(part), part.size(), other);
    return line;
  };
  const auto without = [&](const std::string& line, const std::string& part) {
    return with(line, part, "\"other\"");
  };
  expect_refused(medqa + "\n" + without(medqa, "\"question\""), "q.jsonl:2: question");
  expect_refused(without(medqa, "\"answer_idx\""), "q.jsonl:1: answer_idx");
  expect_refused(with(medqa, ": \"B\"", ": \"D\""), "q.jsonl:1: answer_idx");
  expect_refused(with(medqa, "\"B\": \"b\"", "\"B\": 7"), "B");
  expect_refused(with(medqa, "\"B\": \"b\"", "\"B\": \"\""), "B");
  expect_refused(with(medqa, R"(, "B": "b", "C": "c")", ""), "q.jsonl:1: options");
  expect_refused(without(medqa, "\"options\""), "q.jsonl:1: options", QuestionFormat::medqa);
  expect_refused(pubmedqa + "\n" + without(pubmedqa, "\"CONTEXTS\""), "q.jsonl:2: CONTEXTS");
  expect_refused(with(pubmedqa, "\"Two.\"", "2"), "CONTEXTS");
  expect_refused(with(pubmedqa, "[\"One.\", \"Two.\"]", "\"One.\""), "CONTEXTS");
  expect_refused(with(pubmedqa, "\"maybe\"", "\"perhaps\""), "final_decision");
  expect_refused("{\"77\": " + with(pubmedqa, "\"maybe\"", "\"perhaps\"") + "}", "77");
  expect_refused(without(medmcqa(1), "\"opc\""), "q.jsonl:1: opc");
  expect_refused(medmcqa(5), "q.jsonl:1: cop");
  expect_refused(with(medmcqa(1), "\"cop\": 1", "\"cop\": -1"), "q.jsonl:1: cop");
  expect_refused(medqa + "\n" + medmcqa(1), "q.jsonl:2");
}

TEST_F(QuestionFileTest, RefusesWhatIsNoQuestionFile) {
  expect_refused("", "no questions");
  expect_refused("\n \n", "no questions");
  expect_refused("{}", "none of the keys");
  expect_refused("{\"text\": \"a note\"}", "none of the keys");
  expect_refused("nonsense", "q.jsonl:1");
  expect_refused(medqa.substr(0, 40), "q.jsonl:1");
  expect_refused(std::string(100, '['), "q.jsonl:1", QuestionFormat::detect, Errc::limit_exceeded);
  EXPECT_EQ(read_questions(folder_.path() / "none", QuestionFormat::medqa).error().code,
            Errc::not_found);
  EXPECT_EQ(read_questions(folder_.path(), QuestionFormat::medqa).error().code, Errc::io);
}

TEST_F(QuestionFileTest, FormatsHaveNames) {
  for (const auto format : {QuestionFormat::detect, QuestionFormat::medqa, QuestionFormat::pubmedqa,
                            QuestionFormat::medmcqa, QuestionFormat::medmcqa_from_one,
                            QuestionFormat::medmcqa_from_zero}) {
    EXPECT_EQ(question_format(to_string(format)).value(), format);
  }
  EXPECT_EQ(question_format("mmlu").error().code, Errc::invalid_config);
}

}  // namespace
}  // namespace hippocrypt::model
