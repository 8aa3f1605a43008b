#include "task/config/answer_form.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "task/config/answer_grammar.hpp"
#include "task/generation/answer_constraint.hpp"

namespace hippocrypt::task {
namespace {

TaskConfig task_with_values(std::string columns, std::vector<std::string> values) {
  TaskConfig task{.type = "generation", .answer_column = std::move(columns)};
  task.answer_values.edit() = std::move(values);
  return task;
}

TaskConfig harm_and_part(std::string columns) {
  return task_with_values(std::move(columns), {"harm=burn: code=50", "harm=burn, thermal: code=51",
                                               "part=Upper arm: code=80", "part=ear"});
}

std::vector<std::string> field_texts(const AnswerForm& form, std::string_view answer) {
  std::vector<std::string> texts;
  for (const AnswerPart& part : form.split(answer)) texts.emplace_back(part.text);
  return texts;
}

bool is_allowed_answer(const AnswerForm& form, std::string_view answer) {
  model::ByteAutomaton automaton = answer_automaton(form);
  auto state = automaton.start();
  for (const char c : answer) {
    state = automaton.next(state, static_cast<std::uint8_t>(c));
    if (state == model::ByteAutomaton::dead) return false;
  }
  return automaton.ends(state);
}

TEST(AnswerFormTest, AListedValueMayHoldTheSeparator) {
  const AnswerForm form{harm_and_part("{harm}, {part}")};
  EXPECT_THAT(field_texts(form, "burn, thermal, ear"),
              testing::ElementsAre("burn, thermal", "ear"));
  EXPECT_THAT(field_texts(form, "cut, ear, left"), testing::ElementsAre("cut", "ear, left"));
}

TEST(AnswerFormTest, FieldsMayBeBlankOrMissing) {
  const AnswerForm form{task_with_values("Harm: {harm}\\nPart: {part}.", {})};
  EXPECT_THAT(field_texts(form, "Harm: cut\nPart: ear."), testing::ElementsAre("cut", "ear"));
  EXPECT_THAT(field_texts(form, "Harm: \nPart: ear."), testing::ElementsAre("", "ear"));
  EXPECT_THAT(field_texts(form, "Harm: cut"), testing::ElementsAre("cut", ""));
  EXPECT_THAT(field_texts(form, ""), testing::ElementsAre("", ""));
}

TEST(AnswerFormTest, AnUnlistedValueIsLearnedAsABlankThatTheModelMayWrite) {
  const AnswerForm form{harm_and_part("{harm}; {part}")};
  for (const auto& [answer, learned] :
       {std::pair{"cut; 80", "; Upper arm"}, {"51; shin", "burn, thermal;"}, {"cut; shin", ";"}}) {
    EXPECT_EQ(form.as_learned(answer), learned);
    EXPECT_TRUE(is_allowed_answer(form, learned)) << learned;
  }
}

TEST(AnswerFormTest, TheKeptFormFollowsItsTask) {
  TaskConfig task = harm_and_part("{harm}; {part}");
  EXPECT_EQ(AnswerForm::of(task)->as_listed("59; 80"), "59; Upper arm");
  task.answer_values.edit().emplace_back("harm=cut: code=59");
  EXPECT_EQ(AnswerForm::of(task)->as_listed("59; 80"), "cut; Upper arm");
  task.answer_column = "{part}/{harm}";
  EXPECT_EQ(AnswerForm::of(task)->as_listed("80/59"), "Upper arm/cut");
}

TEST(AnswerFormTest, AWordSeparatesOnlyAsAWholeWord) {
  const AnswerForm form{task_with_values("{one} and {other}", {})};
  EXPECT_THAT(field_texts(form, "hand and ear"), testing::ElementsAre("hand", "ear"));
  EXPECT_THAT(field_texts(form, "and ear"), testing::ElementsAre("", "ear"));
  const AnswerForm lines{task_with_values("{remark}\\nPart: {part}", {"part=ear"})};
  EXPECT_TRUE(is_allowed_answer(lines, "Pain: mild\nPart: ear"));
}

TEST(AnswerFormTest, CodesAndOtherSpellingsBecomeTheListedNames) {
  for (const char* columns : {"{harm}; {part}", "answer", "{answer}"}) {
    const AnswerForm form{harm_and_part(columns)};
    EXPECT_EQ(form.as_listed("51.0; upper ARM"), "burn, thermal; Upper arm") << columns;
    EXPECT_EQ(form.as_listed("cut; 80"), "cut; Upper arm") << columns;
    EXPECT_THAT(form.unlisted_fields("cut; 80"), testing::ElementsAre(0));
    EXPECT_THAT(form.unlisted_fields("50;"), testing::IsEmpty());
  }
}

TEST(AnswerFormTest, FreeTextThatCannotBeDividedHasNoFields) {
  for (const char* columns : {"answer", "Plan: {plan}", "{a} {b}", "{a}{b}", "{a}; {a}"})
    EXPECT_THAT(AnswerForm{task_with_values(columns, {})}.fields(), testing::IsEmpty()) << columns;
}

TEST(AnswerFormTest, ValuesMustFitTheAnswer) {
  EXPECT_EQ(answer_value_fault(harm_and_part("{harm} {part}")), "");
  EXPECT_THAT(answer_value_fault(harm_and_part("{harm}{part}")), testing::HasSubstr("told apart"));
  EXPECT_THAT(answer_value_fault(harm_and_part("{harm}; {site}")), testing::HasSubstr("'part'"));
  EXPECT_THAT(answer_value_fault(task_with_values("", {"ear"})), testing::HasSubstr("FIELD=VALUE"));
}

TEST(AnswerFormTest, OnlyListedValuesAndBlanksCanBeWritten) {
  const AnswerForm form{harm_and_part("{harm}; {remark}; {part}")};
  for (const char* answer : {"burn; süß, heiß; ear", " burn, thermal; ; Upper arm", "; ; ear",
                             "burn; ;", "burn; x;", ""})
    EXPECT_TRUE(is_allowed_answer(form, answer)) << answer;
  for (const char* answer :
       {"cut; x; ear", "burn; x; ea", "burn; x; y; ear", "50; x; ear", "burn", "burn; x; ear; ear"})
    EXPECT_FALSE(is_allowed_answer(form, answer)) << answer;
}

TEST(AnswerFormTest, TheGrammarKeepsValuesAsText) {
  const AnswerForm form{task_with_values("{remark}\\n{size}", {R"(size=5" \ 6)", "size=small"})};
  EXPECT_EQ(answer_grammar(form), R"gbnf(root ::= " "? ("" from-0)?
from-0 ::= field-0 ("" | "\u000A" from-1)
field-0 ::= [^\u000A]*
from-1 ::= field-1 ""
field-1 ::= ("5\" \\ 6" | "small")?
)gbnf");
}

}  // namespace
}  // namespace hippocrypt::task
