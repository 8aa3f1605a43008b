#pragma once
// A temporary folder with a model folder, three notes files and a configuration to spoil.

#include "app/settings/load_config.hpp"
#include "tests/app/folder_test.hpp"

namespace hippocrypt::app {

class ConfigTest : public FolderTest {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(folder() / "data" / "model");
    for (const char* name : {"a", "b", "c"}) write("data/" + std::string{name} + ".jsonl", "{}\n");
  }

  std::filesystem::path file() const { return folder() / "federation.toml"; }

  // A configuration that runs: line 1 is "[run]", line 5 "[model]", line 8 "[hospital]" and so on.
  static std::string sound() {
    return "[run]\n"
           "name = \"trial\"\n"
           "rounds = 8\n"
           "\n"
           "[model]\n"
           "path = \"data/model\"\n"
           "\n"
           "[[hospital]]\n"
           "name = \"st-anna\"\n"
           "notes = \"data/a.jsonl\"\n"
           "[[hospital]]\n"
           "name = \"st.b\"\n"
           "notes = \"data/b.jsonl\"\n"
           "budget = 4.0\n";
  }

  // Loads sound() followed by `more`.
  Result<federation::FederationConfig> load(const std::string& more = {},
                                            const Words& overrides = {}) const {
    return load_text(sound() + more, overrides);
  }
  // Secure aggregation, which needs three hospitals, is off unless the text has a section on it.
  Result<federation::FederationConfig> load_text(const std::string& text,
                                                 Words overrides = {}) const {
    write("federation.toml", text);
    if (text.find("[secagg]") == std::string::npos) overrides.push_back("secagg.enabled=false");
    return load_config(file(), overrides);
  }
};

/// Expects an invalid_config error whose text holds every one of `parts`.
template <class T>
void expect_error(const Result<T>& result, const Words& parts) {
  ASSERT_FALSE(result.has_value()) << testing::PrintToString(parts);
  EXPECT_EQ(result.error().code, Errc::invalid_config);
  EXPECT_TRUE(contains_all(result.error().detail, parts));
}

}  // namespace hippocrypt::app
