#include "model/files/ollama_store.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>

#include "base/sha256.hpp"
#include "model/files/json.hpp"
#include "model/files/open_weights.hpp"
#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace {

Json layer(std::string_view kind, std::string_view contents) {
  return {{"mediaType", "application/vnd.ollama.image." + std::string{kind}},
          {"digest", "sha256:" + to_hex(sha256(as_bytes(contents)))},
          {"size", contents.size()}};
}

/// A store as Ollama lays it out, in a folder of its own.
class OllamaStore : public testing::Test {
 protected:
  void add_manifest(const std::string& place, const Json& manifest) {
    const auto path = folder_ / ("manifests/" + place);
    std::filesystem::create_directories(path.parent_path());
    write_text(path, json_text(manifest));
  }
  void add_model(const std::string& place, std::string_view contents) {
    const Json model = layer("model", contents);
    add_manifest(place,
                 {{"schemaVersion", 2},
                  {"layers", Json::array({layer("template", "t"), model, layer("params", "p")})}});
    std::string name = model.at("digest").get<std::string>();
    name[6] = '-';
    const auto path = folder_ / ("blobs/" + name);
    std::filesystem::create_directories(path.parent_path());
    write_text(path, contents);
  }
  Result<std::filesystem::path> find(std::string_view name) {
    return find_ollama_model(name, folder_.path());
  }
  std::string contents_of(std::string_view name) {
    const auto path = find(name);
    return path.has_value() ? text_in(*path) : to_string(path.error());
  }
  void expect_refused(const Json& manifest, Errc code, const char* phrase) {
    add_manifest("host.example/library/bad/latest", manifest);
    expect_error(find("bad"), code, phrase);
  }

  TemporaryFolder folder_;
};

TEST_F(OllamaStore, FindsTheFileOfAName) {
  add_model("host.example/library/smol/latest", "one");
  add_model("host.example/library/smol/135m-q4_1", "two");
  add_model("host.example/clinic/smol/latest", "three");
  add_model("other.example/clinic/smol/v1.5", "four");
  EXPECT_EQ(contents_of("smol"), "one");
  EXPECT_EQ(contents_of("smol:latest"), "one");
  EXPECT_EQ(contents_of("library/smol"), "one");
  EXPECT_EQ(contents_of("smol:135m-q4_1"), "two");
  EXPECT_EQ(contents_of("clinic/smol"), "three");
  EXPECT_EQ(contents_of("clinic/smol:v1.5"), "four");
  EXPECT_EQ(contents_of("other.example/clinic/smol:v1.5"), "four");
  expect_error(find("host.example/clinic/smol:v1.5"), Errc::not_found, "clinic/smol");
}

TEST_F(OllamaStore, ListsWhatThereIsWhenANameIsNotFound) {
  add_model("host.example/library/smol/135m", "one");
  add_model("host.example/clinic/notes/latest", "two");
  expect_error(find("smol"), Errc::not_found,
               "there is no model smol; the store has clinic/notes:latest, smol:135m");
  for (int i = 0; i < 30; ++i) add_model("host.example/many/m" + std::to_string(i) + "/t", "x");
  expect_error(find("smol"), Errc::not_found, ", ...");
  const TemporaryFolder empty;
  expect_error(find_ollama_model("smol", empty.path()), Errc::not_found, "is not an Ollama store");
  std::filesystem::create_directory(empty / "manifests");
  expect_error(find_ollama_model("smol", empty.path()), Errc::not_found, "the store has no model");
}

TEST_F(OllamaStore, RefusesNamesThatAreNone) {
  add_model("host.example/library/smol/latest", "one");
  for (const char* name :
       {"", ":", "smol:", ":latest", "/smol", "library//smol", "../smol", "smol:..", "a/b/c/smol",
        "smol:../../x", "-smol", ".smol", "smo l", "smol:latest:x", "smol\\x", "host:port/a/smol",
        "host:/a/smol", "https://"}) {
    expect_error(find(name), Errc::malformed, "an Ollama model is named");
  }
  expect_error(find(std::string(129, 'a')), Errc::malformed, "is named");
}

TEST_F(OllamaStore, AsksWhichOfTwoDifferentModels) {
  add_model("a.example/library/smol/latest", "one");
  add_model("b.example/library/smol/latest", "one");
  EXPECT_EQ(contents_of("smol"), "one");
  add_model("b.example/library/smol/latest", "two");
  expect_error(find("smol"), Errc::mismatch, "two hosts have different models");
  EXPECT_EQ(contents_of("b.example/library/smol"), "two");
}

TEST_F(OllamaStore, TakesNamesAsOllamaDoes) {
  add_model("registry.ollama.ai/library/smollm2/135m", "one");
  add_model("hf.co/Someone/Llama-GGUF/Q4_K_M", "two");
  add_model("registry.example:5000/library/notes/latest", "three");
  EXPECT_EQ(contents_of("SmolLM2:135M"), "one");
  EXPECT_EQ(contents_of("https://ollama.com/library/smollm2:135m"), "one");
  EXPECT_EQ(contents_of("hf.co/someone/llama-gguf:q4_k_m"), "two");
  EXPECT_EQ(contents_of("https://huggingface.co/Someone/Llama-GGUF:Q4_K_M"), "two");
  EXPECT_EQ(contents_of("registry.example:5000/library/notes"), "three");
  expect_error(find("registry.example:5001/library/notes"), Errc::not_found, "notes");
  // Names that differ in their case only, as another program may have written them.
  add_model("registry.ollama.ai/library/SmolLM2/135m", "four");
  EXPECT_EQ(contents_of("SmolLM2:135m"), "four");
  EXPECT_EQ(contents_of("smollm2:135m"), "one");
}

TEST_F(OllamaStore, PrefersOllamasOwnRegistry) {
  add_model("hf.co/library/smol/latest", "one");
  add_model("registry.ollama.ai/library/smol/latest", "two");
  EXPECT_EQ(contents_of("smol"), "two");
  EXPECT_EQ(contents_of("hf.co/library/smol"), "one");
}

TEST_F(OllamaStore, SaysWhoseStoreItMayNotRead) {
  if (::geteuid() == 0) GTEST_SKIP() << "root may read everything";
  add_model("host.example/library/smol/latest", "one");
  const auto closed = folder_ / "manifests/host.example";
  std::filesystem::permissions(closed, std::filesystem::perms::none);
  expect_error(find("host.example/library/smol"), Errc::io,
               "because " + closed.string() + " is closed to it");
  std::filesystem::permissions(closed, std::filesystem::perms::owner_all);
  const auto blob = *find("smol");
  std::filesystem::permissions(blob, std::filesystem::perms::none);
  expect_error(find("smol"), Errc::io, "may not read the Ollama store");
}

TEST_F(OllamaStore, ReadsTheTemplateAndTheParametersOfAModel) {
  add_model("host.example/library/smol/latest", "one");
  for (const std::string text : {"t", "p"}) {
    write_text(folder_ / ("blobs/sha256-" + to_hex(sha256(as_bytes(text)))), text);
  }
  EXPECT_EQ(read_ollama_template("smol", folder_.path()).value(), "t");
  EXPECT_EQ(read_ollama_parameters("smol", folder_.path()).value(), "p");
  add_manifest("host.example/library/plain/latest",
               {{"layers", Json::array({layer("model", "one")})}});
  EXPECT_EQ(read_ollama_template("plain", folder_.path()).value(), "");
  EXPECT_EQ(read_ollama_parameters("plain", folder_.path()).value(), "");
}

TEST_F(OllamaStore, RefusesManifestsThatAreWrong) {
  const auto layers = [](Json list) { return Json{{"layers", std::move(list)}}; };
  Json path = layer("model", "x"), digest = path, no_size = path;
  path["digest"] = "sha256:../../../../etc/passwd";
  digest["digest"] = "sha512:" + std::string(64, 'a');
  no_size.erase("size");
  const auto code = Errc::malformed;
  expect_refused(Json::object(), code, "layers");
  expect_refused(layers(7), code, "layers must be a list");
  expect_refused(layers(Json::array({7})), code, "a layer");
  expect_refused(layers(Json::array()), code, "no layer that holds a model");
  expect_refused(layers(Json::array({path})), code, "digest");
  expect_refused(layers(Json::array({digest})), code, "digest");
  expect_refused(layers(Json::array({no_size})), code, "size");
  expect_refused(layers(Json::array({layer("model", "x"), layer("adapter", "y")})),
                 Errc::unsupported, "a layer of kind adapter");
  expect_refused(layers(Json::array({layer("projector", "y"), layer("model", "x")})),
                 Errc::unsupported, "a layer of kind projector");
  expect_refused(layers(Json::array({layer("model", "x"), layer("model", "y")})), Errc::unsupported,
                 "several files");
  expect_refused(layers(Json::array({layer("model", "not there")})), Errc::not_found,
                 "pull the model again");
  write_text(folder_ / "manifests/host.example/library/bad/latest", "{");
  expect_error(find("bad"), code, "latest");
  write_text(folder_ / "manifests/host.example/library/bad/latest", std::string(1 << 21, ' '));
  expect_error(find("bad"), Errc::limit_exceeded, "latest");
}

TEST_F(OllamaStore, RefusesAFileOfAnotherSize) {
  add_model("host.example/library/smol/latest", "whole");
  write_text(*find("smol"), "part");
  expect_error(find("smol"), Errc::mismatch, "has 4 bytes, but the manifest says 5");
}

TEST_F(OllamaStore, OpensAModelByItsName) {
  const auto file = reference_path("tiny_llama.gguf");
  HIPPOCRYPT_NEED_REFERENCE(file);
  add_model("host.example/library/tiny/latest", text_in(file));
  ASSERT_EQ(::setenv("OLLAMA_MODELS", folder_.path().c_str(), 1), 0);
  EXPECT_EQ(default_ollama_store(), folder_.path());
  ASSERT_EQ(::setenv("OLLAMA_MODELS", (" \"" + folder_.path().string() + "\"").c_str(), 1), 0);
  EXPECT_EQ(default_ollama_store(), folder_.path()) << "quotes round it do not count";
  const auto model = open_weights("ollama:tiny");
  ASSERT_TRUE(model.has_value()) << to_string(model.error());
  EXPECT_EQ(model->config->hidden, 64u);
  expect_error(open_weights("ollama:huge"), Errc::not_found, "tiny:latest");
  EXPECT_EQ(*locate_model("ollama:tiny"), *find("tiny"));
  EXPECT_EQ(*locate_model("./some/folder"), "./some/folder");
  ASSERT_EQ(::unsetenv("OLLAMA_MODELS"), 0);
}

TEST(OllamaName, IsWhatFollowsTheScheme) {
  EXPECT_EQ(ollama_name("ollama:smol:135m"), "smol:135m");
  EXPECT_EQ(ollama_name("ollama:"), "");
  EXPECT_FALSE(ollama_name("ollama").has_value());
  EXPECT_FALSE(ollama_name("/models/ollama:x").has_value());
}

TEST(OllamaDefaultStore, LiesInTheHomeOfItsUser) {
  const TemporaryFolder home;
  const char* before = std::getenv("HOME");
  const std::string old = before == nullptr ? "" : before;
  std::filesystem::create_directories(home.path() / ".ollama" / "models" / "manifests");
  ASSERT_EQ(::setenv("HOME", home.path().c_str(), 1), 0);
  EXPECT_EQ(default_ollama_store(), home.path() / ".ollama" / "models");
  ASSERT_EQ(::setenv("HOME", old.c_str(), 1), 0);
}

}  // namespace
}  // namespace hippocrypt::model
