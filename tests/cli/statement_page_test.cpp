#include "cli/console/statement_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/console/privacy_texts.hpp"

namespace hippocrypt::cli {
namespace {

TEST(StatementPage, ClaimsTheFigureOfTheModelAndNotThatOfTheLedger) {
  Json statement = Json::parse(R"({"model": {"epsilon": 2.00001, "delta": 0.001,
      "headline": "Its headline."},
      "hospitals": [{"name": "ward", "has_trained": true, "epsilon": 1, "steps": []}]})");
  std::string page = statement_page(statement, "ward").value();
  for (const char* part : {"at most epsilon 2.0001", "Its headline.", "spent epsilon 1.0000",
                           "7.4 times", "two or more hospitals"})
    EXPECT_THAT(page, testing::HasSubstr(part));
  statement["model"] = Json::parse(R"({"reservations": [{"code": "no_noise", "text": "a <b>"}]})");
  page = statement_page(statement, "ward").value();
  EXPECT_THAT(page, testing::HasSubstr("A &lt;b&gt;."));
  EXPECT_THAT(page, testing::Not(testing::HasSubstr("How patients are protected")));
}

TEST(StatementPage, ShowsNoFigureOfAnAccountThatTheRunHasNotCharged) {
  const Json statement = Json::parse(R"({"model": {"may_leave_text": "Its answer."},
      "hospitals": [{"name": "ward", "has_trained": false, "epsilon": 8.2978, "budget": 6}]})");
  const std::string page = statement_page(statement, "ward").value();
  for (const char* part : {"has charged nothing to the hospital ward", "Its answer.", "Signature"})
    EXPECT_THAT(page, testing::HasSubstr(part));
  for (const char* part : {"8.2978", "has used its notes"})
    EXPECT_THAT(page, testing::Not(testing::HasSubstr(part)));
}

TEST(StatementPage, ScriptsGetEveryEpsilonAsText) {
  EXPECT_EQ(
      with_epsilon_texts(Json::parse(R"([{"a": {"epsilon": 1.001}, "epsilon": null}])")).dump(),
      R"([{"a":{"epsilon":1.001,"epsilon_text":"1.01"},"epsilon":null}])");
}

}  // namespace
}  // namespace hippocrypt::cli
