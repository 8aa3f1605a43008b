#include "task/notes/case_value.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::notes::case_value_test {

TEST(CaseValueTest, UnknownNoneAndValuesStayApart) {
  const std::vector<std::string> sites{"C34", "C50"};
  CaseLabels all;
  all.add("t", CaseValue::unknown());
  EXPECT_FALSE(all.is_coded);
  all.add("grade", CaseValue::none());
  all.add("site", CaseValue::none());
  all.add("site", CaseValue{sites});
  EXPECT_EQ(all.settle("site", CaseValue::unknown()), 2U);
  EXPECT_EQ(all.labels, (std::vector<std::string>{"grade=", "site=C34", "site=C50"}));
  EXPECT_EQ(value_of_field(all.labels, "Site").values(), sites);
  EXPECT_FALSE(value_of_field(all.labels, "t").is_known());
  EXPECT_TRUE(value_of_field(all.labels, "grade").is_known());
  EXPECT_TRUE(value_of_field(all.labels, "grade").values().empty());
}

}  // namespace hippocrypt::notes::case_value_test
