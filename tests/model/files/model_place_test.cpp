#include "model/files/model_place.hpp"

#include <gtest/gtest.h>

#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace {

namespace fs = std::filesystem;

/// A folder that a test fills; files need no contents but where they are looked into.
class ModelPlace : public testing::Test {
 protected:
  void add(const std::string& name, std::string_view contents = "x") {
    const fs::path path = folder_ / name;
    fs::create_directories(path.parent_path());
    write_text(path, contents);
  }
  Status check(const std::string& name = "") { return check_model_place(folder_ / name); }

  TemporaryFolder folder_;
};

TEST_F(ModelPlace, IsAFolderWithConfigJsonOrAGgufFile) {
  add("model/config.json");
  add("other/model.bin", "GGUF");
  EXPECT_TRUE(check("model").has_value());
  EXPECT_TRUE(check("other/model.bin").has_value()) << "the name does not matter";
}

TEST_F(ModelPlace, ThatIsNotThereIsSaidSo) {
  expect_error(check("absent"), Errc::not_found, "absent: does not exist; give");
  expect_error(check_model_place("someone/a-model"), Errc::not_found,
               "hippocrypt model download someone/a-model");
  expect_error(check_model_place(""), Errc::not_found, "no model is named");
  add("model.gguf.part");
  expect_error(check("model.gguf"), Errc::not_found, "finish the download");
}

TEST_F(ModelPlace, AFileForItsFolderIsNamed) {
  add("model/config.json");
  add("model/model.safetensors");
  add("alone.safetensors");
  expect_error(check("model/model.safetensors"), Errc::unsupported,
               "give the model's folder, " + (folder_ / "model").string());
  expect_error(check("alone.safetensors"), Errc::unsupported, "is not a GGUF file");
  add("page.gguf", "<!doctype html>");
  expect_error(check("page.gguf"), Errc::malformed, "is a web page");
}

TEST_F(ModelPlace, AFolderForItsFileIsNamed) {
  add("ggufs/a.gguf");
  expect_error(check("ggufs"), Errc::not_found, "such as " + (folder_ / "ggufs/a.gguf").string());
  add("above/model/config.json");
  expect_error(check("above"), Errc::not_found, (folder_ / "above/model").string());
  add("cache/snapshots/4f/config.json");
  expect_error(check("cache"), Errc::not_found, (folder_ / "cache/snapshots/4f").string());
  add("lora/adapter_config.json");
  expect_error(check("lora"), Errc::not_found, "is an adapter");
  add("store/manifests/x");
  expect_error(check("store"), Errc::not_found, "ollama:NAME");
  add("half/tokenizer.json");
  expect_error(check("half"), Errc::not_found, "has no config.json; download it");
  fs::create_directory(folder_ / "empty");
  expect_error(check("empty"), Errc::not_found, "is not a model's folder");
}

TEST_F(ModelPlace, WhatThereIsInPlaceOfWeightsIsNamed) {
  const auto with = [this](const std::string& name) {
    const auto sub = "with_" + name;
    add(sub + "/" + name);
    return missing_weights(folder_ / sub).detail;
  };
  const std::vector<std::pair<const char*, const char*>> cases{
      {"model.safetensors.part", "an unfinished download; finish it"},
      {"consolidated.00.pth", "rename it to pytorch_model.bin"},
      {"model.Q8_0.gguf", "give this file as the model"},
      {"weights.safetensors", "rename it to model.safetensors"},
      {"README.md", "has neither model.safetensors nor pytorch_model.bin"}};
  for (const auto& [name, phrase] : cases) {
    EXPECT_NE(with(name).find(phrase), std::string::npos) << with(name);
  }
}

}  // namespace
}  // namespace hippocrypt::model
