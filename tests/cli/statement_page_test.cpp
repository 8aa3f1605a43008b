#include "cli/console/statement_page.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::cli {
namespace {

TEST(StatementPage, SelectsReservationsByCodeWhateverTheWording) {
  Json statement = Json::parse(R"({"hospitals": [{"name": "ward", "ledger_head": "00",
      "epsilon": 1, "steps": [], "notices": [{"text": "in other words"}]}]})");
  for (const std::string code : {"stopped_early", "own_ledger", "accounting"}) {
    statement["hospitals"][0]["notices"][0]["code"] = code;
    const std::string page = statement_page(statement, "ward").value();
    EXPECT_EQ(page.find("The run stopped early.") != page.npos, code == "stopped_early");
    EXPECT_EQ(page.find("kept a record of its own") != page.npos, code == "own_ledger");
  }
}

}  // namespace
}  // namespace hippocrypt::cli
