#include "model/inference/text_documents.hpp"

#include <gtest/gtest.h>

#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace {

class TextDocumentsTest : public testing::Test {
 protected:
  std::filesystem::path write(const std::string& name, const std::string& text) const {
    write_text(folder_ / name, text);
    return folder_.path() / name;
  }
  TemporaryFolder folder_;
};

TEST_F(TextDocumentsTest, ATextFileIsOneDocument) {
  const std::string text = "first\n\nsecond \xFF line\n";
  EXPECT_EQ(read_documents(write("a.txt", text)).value(), std::vector<std::string>{text});
  EXPECT_EQ(read_documents(write("noname", text)).value(), std::vector<std::string>{text});
}

TEST_F(TextDocumentsTest, JsonLinesAreADocumentEach) {
  const auto documents = read_documents(
      write("a.jsonl", "{\"text\": \"one\\nline\", \"more\": 1}\n\n  \r\n{\"text\": \"two\"}"));
  EXPECT_EQ(documents.value(), (std::vector<std::string>{"one\nline", "two"}));
}

TEST_F(TextDocumentsTest, NamesTheLineAndTheFieldThatAreWrong) {
  const auto expect = [&](const std::string& text, Errc code, const std::string& part) {
    expect_error(read_documents(write("a.jsonl", text)), code, part);
  };
  expect("{\"text\": \"a\"}\n{\"txt\": \"b\"}\n", Errc::malformed, "a.jsonl:2: text");
  expect("{\"text\": 7}\n", Errc::malformed, "a.jsonl:1: text");
  expect("\n[1]\n", Errc::malformed, "a.jsonl:2");
  expect("{\"text\": \"a\"", Errc::malformed, "a.jsonl:1");
  expect("\n", Errc::malformed, "no text");
  expect(std::string(100, '[') + "\n", Errc::limit_exceeded, "a.jsonl:1");
  expect("{\"text\": \"" + std::string((16 << 20) + 1, 'a') + "\"}", Errc::limit_exceeded,
         "a.jsonl:1");
}

TEST_F(TextDocumentsTest, RefusesFilesThatAreNotThere) {
  EXPECT_EQ(read_documents(folder_.path() / "none.txt").error().code, Errc::not_found);
  EXPECT_EQ(read_documents(folder_.path()).error().code, Errc::io);
  EXPECT_EQ(read_documents(write("empty.txt", "")).error().code, Errc::malformed);
}

TEST_F(TextDocumentsTest, RefusesAFileAboveTheLimitUnread) {
  const auto path = write("large.txt", "x");
  std::filesystem::resize_file(path, max_evaluation_file_bytes + 1);
  EXPECT_EQ(read_documents(path).error().code, Errc::limit_exceeded);
}

}  // namespace
}  // namespace hippocrypt::model
