#include "task/notes/reading/tables/table_opener.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::notes::table_opener_test {

/// Returns the column after "term", or what has gone wrong.
std::string second_column(const std::string& text) {
  const test_support::TemporaryFolder folder;
  std::ofstream{folder.path() / "t.csv"} << text;
  TextFile file = TextFile::open(InputFile::from_path(folder.path() / "t.csv").value()).value();
  const auto is_header = [](const LeadingRow& row) { return row.cells[0] == "term"; };
  const OpenedTable table = open_text_table(file, is_header).value();
  if (!table.is_recognized) return "no header in " + table.header.written;
  std::string column;
  const auto read = for_each_table_row(file, table, "t.csv", [&column](const TextRows& row) {
    column += row.cells().at(1);
    return Status{};
  });
  return read ? column : read.error().detail;
}

TEST(TableOpenerTest, TitlesSeparatorsAndLineEndsChangeNothing) {
  for (const char* text :
       {"term,kind\nx,a\ny,b", "sep=;\r\nterm;kind\r\nx, z;a\r\n;\r\ny;b\r\n",
        "Terms, old, and new\r\r term \tkind\rx\ta\ry\tb\r", "\"term\"|kind\n\"x|\nz\"|a\ny|b\n"})
    EXPECT_EQ(second_column(text), "ab") << text;
}

TEST(TableOpenerTest, AFaultIsNamedWithItsPlace) {
  EXPECT_EQ(second_column("\nword,kind\nx,a,b\n"), "no header in word,kind");
  EXPECT_TRUE(second_column("Title\nterm,kind\nx,\"a\n").starts_with("t.csv:3: "));
}

}  // namespace hippocrypt::notes::table_opener_test
