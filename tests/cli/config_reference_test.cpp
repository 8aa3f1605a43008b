// The reference and the schema that are made of the tables of settings.

#include "app/settings/reference.hpp"

#include <toml++/toml.h>

#include <algorithm>

#include "app/settings/schema.hpp"
#include "cli/support/app_names.hpp"
#include "tests/cli/program_runner.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

const std::filesystem::path source{in_source()};

TEST(ConfigReferenceTest, ThePageHoldsTheTables) {
  const std::string page = read_bytes(source / "docs" / "reference" / "configuration.md");
  const Reference reference;
  const auto holds = [&](const std::string& tables) { return contains(page, '\n' + tables); };
  EXPECT_TRUE(holds(markdown_of(reference.federation_file(), "##")))
      << "replace the tables of docs/reference/configuration.md by the output of hippocrypt config "
         "reference";
  EXPECT_TRUE(holds(markdown_of(reference.site_file(), "###")))
      << "and those of a party's own file by that of hippocrypt config reference --site";
}

TEST(ConfigReferenceTest, APlainTextHasNoMarkdown) {
  EXPECT_EQ(plain_text("its `notes`, [JSON Lines](a.md#b) ([why](c/d.md#e)); N"),
            "its notes, JSON Lines (docs/c/d.md); N");
}

/// As JSON Schema names it; editors take a number that JSON lacks for null.
std::string type_of(const toml::node& node) {
  if (node.is_table()) return "object";
  if (node.is_array()) return "array";
  if (node.is_string()) return "string";
  if (node.is_boolean()) return "boolean";
  if (node.is_integer()) return "integer";
  const auto real = node.value<double>();
  return real && std::isfinite(*real) ? "number" : "null";
}

bool has_type(const json& schema, const std::string& type) {
  const json& allowed = schema.at("type");
  const auto is = [&](const std::string& name) {
    return allowed == name ||
           (allowed.is_array() && std::find(allowed.begin(), allowed.end(), name) != allowed.end());
  };
  return is(type) || (type == "integer" && is("number"));
}

bool is_in_range(const json& schema, double value) {
  return value >= schema.value("minimum", value) && value <= schema.value("maximum", value) &&
         !(schema.contains("exclusiveMinimum") && value <= schema["exclusiveMinimum"]) &&
         !(schema.contains("exclusiveMaximum") && value >= schema["exclusiveMaximum"]);
}

/// The key that does not fit, or "".
std::string misfit(const toml::node& node, const json& schema, const std::string& key) {
  if (!has_type(schema, type_of(node))) return key;
  if (const toml::table* table = node.as_table()) {
    for (const json& needed : schema.value("required", json::array())) {
      if (!table->contains(needed.get<std::string>())) return key + '.' + needed.get<std::string>();
    }
    for (const auto& [name, value] : *table) {
      const std::string word{name.str()};
      const std::string full = key.empty() ? word : key + '.' + word;
      if (!schema.at("properties").contains(word)) return full;
      const std::string inner = misfit(value, schema["properties"][word], full);
      if (!inner.empty()) return inner;
    }
  } else if (const toml::array* array = node.as_array()) {
    for (const toml::node& entry : *array) {
      const std::string inner = misfit(entry, schema.at("items"), key);
      if (!inner.empty()) return inner;
    }
  } else if (schema.contains("enum")) {
    const json value =
        node.is_string() ? json(*node.value<std::string>()) : json(*node.value<std::int64_t>());
    if (std::find(schema["enum"].begin(), schema["enum"].end(), value) == schema["enum"].end())
      return key;
  } else if (node.is_number() && !is_in_range(schema, *node.value<double>())) {
    return key;
  }
  return {};
}

TEST(ConfigSchemaTest, FitsTheShippedConfigurations) {
  const json schema = schema_of(Reference{}.federation_file());
  for (const auto& entry : std::filesystem::directory_iterator{source / "configs"}) {
    if (entry.path().extension() != ".toml") continue;
    EXPECT_EQ(misfit(toml::parse_file(entry.path().string()), schema, ""), "") << entry.path();
  }
}

TEST(ConfigSchemaTest, FindsMistakes) {
  const json schema = schema_of(Reference{}.federation_file());
  const auto wrong = [&](const char* text) { return misfit(toml::parse(text), schema, ""); };
  EXPECT_EQ(wrong("[privacy]\ndelta = 1e-5\nbudget = inf\n"), "");
  EXPECT_EQ(wrong("[privcy]\n"), "privcy");
  EXPECT_EQ(wrong("[privacy]\ndleta = 1e-5\n"), "privacy.dleta");
  EXPECT_EQ(wrong("[privacy]\ndelta = 1\n"), "privacy.delta");
  EXPECT_EQ(wrong("[privacy]\ndelta = inf\n"), "privacy.delta");
  EXPECT_EQ(wrong("[privacy.dp_forward]\ntokens = 0\n"), "privacy.dp_forward.tokens");
  EXPECT_EQ(wrong("[adapter]\nmode = \"dora\"\n"), "adapter.mode");
  EXPECT_EQ(wrong("[adapter]\ntargets = [\"q\", 7]\n"), "adapter.targets");
  EXPECT_EQ(wrong("[encryption]\nupload_bits = 17\n"), "encryption.upload_bits");
  EXPECT_EQ(wrong("[[hospital]]\nnotes = \"a.jsonl\"\n"), "hospital.name");
}

TEST(ConfigSchemaTest, FitsAPartysOwnFile) {
  const json schema = schema_of(Reference{}.site_file());
  const auto wrong = [&](const char* text) { return misfit(toml::parse(text), schema, ""); };
  EXPECT_EQ(wrong("[site]\nrole = \"server\"\nname = \"a\"\nfederation = \"f.toml\"\n"
                  "[listen]\nport = 0\n[[model]]\npath = \"m\"\nblocks = \"0-15\"\n"
                  "[limits]\nmemory = \"4GB\"\n"),
            "");
  EXPECT_EQ(wrong("[site]\nname = \"a\"\nfederation = \"f.toml\"\n"), "site.role");
  EXPECT_EQ(wrong("[[server]]\nhost = \"s\"\nport = 70000\n"), "server.port");
}

}  // namespace
}  // namespace hippocrypt::cli
