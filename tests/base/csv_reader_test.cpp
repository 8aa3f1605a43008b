#include "base/csv_reader.hpp"

#include <gtest/gtest.h>

#include "tests/support/errors.hpp"

namespace hippocrypt {
namespace {

CsvReader csv_of(std::string_view text) { return {CsvReader::lines_of(text), {',', 32, 3}}; }

TEST(CsvReaderTest, ReadsQuotedCellsAndKnowsWhereRowsBegin) {
  CsvReader table = csv_of("\"a,\"\"b\"\"\r\nc\",5\" tall\r\n, \nlast");
  ASSERT_TRUE(table.next().value());
  EXPECT_EQ(table.cells(), (std::vector<std::string>{"a,\"b\"\nc", "5\" tall"}));
  ASSERT_TRUE(table.next().value());
  EXPECT_TRUE(table.is_blank());
  EXPECT_EQ(table.line(), 3U);
  ASSERT_TRUE(table.next().value());
  EXPECT_EQ(table.cells(), std::vector<std::string>{"last"});
  EXPECT_FALSE(table.next().value());
}

TEST(CsvReaderTest, RefusesOpenQuotesAndRowsAboveItsLimits) {
  expect_error(csv_of("\"a\nb").next(), Errc::malformed, "within the file");
  expect_error(csv_of("\"" + std::string(40, '\n')).next(), Errc::limit_exceeded, "32 bytes");
  expect_error(csv_of(std::string(33, 'a')).next(), Errc::limit_exceeded, "33 bytes");
  expect_error(csv_of("a,b,c,d").next(), Errc::limit_exceeded, "4 cells");
}

}  // namespace
}  // namespace hippocrypt
