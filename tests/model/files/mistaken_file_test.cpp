#include "model/files/mistaken_file.hpp"

#include <gtest/gtest.h>

#include "model/files/json.hpp"
#include "model/files/safetensors.hpp"
#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace {

using std::string_view_literals::operator""sv;

const std::string pointer =
    "version https://git-lfs.github.com/spec/v1\noid sha256:4f4f\nsize 269060552\n";

/// The sentence for contents that begin like this; empty without one.
std::string sentence(std::string_view begin) {
  const auto mistake = mistaken_content(begin, "file");
  if (!mistake) return "";
  EXPECT_EQ(mistake->code, Errc::malformed);
  return mistake->detail;
}

TEST(MistakenFile, NamesTheCauseAndTheWayOut) {
  const std::vector<std::pair<std::string_view, const char*>> cases{
      {"", "is empty; download it again"},
      {pointer, "is a Git LFS pointer, not the file itself; run `git lfs pull`"},
      {"<!DOCTYPE html>\n<html class=\"\">", "is a web page"},
      {"\n  <HTML><head>", "is a web page"},
      {"Entry not found", "the error of a server, \"Entry not found\""},
      {"Access to model a/b is restricted. You must", "\"Access to model a/b is restricted\""},
      {"../../blobs/4f4f", "holds only the path ../../blobs/4f4f"},
      {"PK\x03\x04\x14", "is a PyTorch checkpoint"},
      {"\x80\x02}q", "is a PyTorch checkpoint"},
      {"\x1F\x8B\x08"sv, "is a packed archive"}};
  for (const auto& [begin, phrase] : cases) {
    EXPECT_NE(sentence(begin).find(phrase), std::string::npos) << phrase << ": " << sentence(begin);
  }
}

TEST(MistakenFile, HasNothingToSayOfTheRightFiles) {
  for (const auto begin : {"{\"a\": 1}"sv, "[]"sv, "GGUF\x03\0\0\0"sv, "\x40\0\0\0\0\0\0\0{"sv,
                           "../a \"quoted\" text"sv, "version 1"sv, "\n\x0E\n\x05<unk>"sv}) {
    EXPECT_EQ(sentence(begin), "") << begin;
  }
}

TEST(MistakenFile, IsFoundByWhoeverReadsIt) {
  const TemporaryFolder folder;
  write_text(folder / "model.safetensors", pointer);
  expect_error(SafetensorsFile::open(folder / "model.safetensors"), Errc::malformed,
               "model.safetensors: is a Git LFS pointer");
  expect_error(parse_json(pointer, "config.json"), Errc::malformed,
               "config.json: is a Git LFS pointer");
  expect_error(parse_json("{", "config.json"), Errc::malformed, "ends too early");
  expect_error(parse_json("{]", "config.json"), Errc::malformed, "not valid JSON: ");
}

TEST(MistakenFile, AnUnfinishedDownloadIsNamed) {
  const TemporaryFolder folder;
  const auto path = folder / "model.gguf";
  EXPECT_EQ(missing_file(path).detail, path.string() + ": does not exist");
  write_text(folder / "model.gguf.part", "GG");
  EXPECT_NE(missing_file(path).detail.find("its unfinished download model.gguf.part does"),
            std::string::npos);
  EXPECT_EQ(missing_file(path).code, Errc::not_found);
}

}  // namespace
}  // namespace hippocrypt::model
