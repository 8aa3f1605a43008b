#include "cli/console/statement_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/console/privacy_texts.hpp"

namespace hippocrypt::cli {
namespace {

TEST(StatementPage, ClaimsTheFigureOfTheModelAndNotThatOfTheLedger) {
  Json statement = Json::parse(R"({"model": {"epsilon": 2.00001, "delta": 0.001,
      "headline": "Its headline."},
      "hospitals": [{"name": "ward", "ledger_head": "00", "epsilon": 1, "steps": []}]})");
  std::string page = statement_page(statement, "ward").value();
  for (const char* part : {"at most epsilon 2.0001", "Its headline.", "spent epsilon 1.0000",
                           "7.4 times", "two or more hospitals"})
    EXPECT_THAT(page, testing::HasSubstr(part));
  statement["model"] = Json::parse(R"({"reservations": [{"code": "no_noise", "text": "a <b>"}]})");
  page = statement_page(statement, "ward").value();
  EXPECT_THAT(page, testing::HasSubstr("A &lt;b&gt;."));
  EXPECT_THAT(page, testing::Not(testing::HasSubstr("How patients are protected")));
}

TEST(StatementPage, ScriptsGetEveryEpsilonAsText) {
  EXPECT_EQ(
      with_epsilon_texts(Json::parse(R"([{"a": {"epsilon": 1.001}, "epsilon": null}])")).dump(),
      R"([{"a":{"epsilon":1.001,"epsilon_text":"1.01"},"epsilon":null}])");
}

}  // namespace
}  // namespace hippocrypt::cli
