// Folders as their publishers and other programs write them.

#include <gtest/gtest.h>

#include "model/files/adapter_file.hpp"
#include "model/files/hf_config.hpp"
#include "model/files/model_family.hpp"
#include "model/files/model_place.hpp"
#include "model/files/model_sample.hpp"
#include "model/source/open_model.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model::published_folder_test {

/// Saves the model with `prefix` in the place of "model.", beside a tensor of an image encoder.
void save_with_images(Model model, const std::filesystem::path& folder, const std::string& prefix,
                      const std::string& image_tensor) {
  ASSERT_TRUE(save_model_folder(model, folder).has_value());
  auto file = SafetensorsFile::open(folder / "model.safetensors").value();
  const std::vector<float> one{1.0F};
  std::vector<NamedTensor> tensors{{image_tensor, {1}, one}};
  for (const auto& [name, info] : file.tensors()) {
    const std::span<float> values = find_model_tensor(model, name).values;
    ASSERT_TRUE(file.read_into(name, values).has_value());
    tensors.push_back({prefix + name.substr(name.find('.') + 1), info.shape, values});
  }
  ASSERT_TRUE(write_safetensors(folder / "model.safetensors", tensors).has_value());
  const Json config{{"model_type", "gemma3"}, {"text_config", json_in(folder / "config.json")}};
  write_text(folder / "config.json", json_text(config));
}

TEST(PublishedFolder, Gemma3WithImagesOpensAsItsTextPart) {
  const TemporaryFolder text, both;
  ModelLiteral literal = small_literal();
  set_family_parts(ModelFamily::gemma3, literal);
  literal.tied_head = true;
  const Model model = small_model(literal);
  ASSERT_TRUE(save_model_folder(model, text.path()).has_value());
  for (const auto& [prefix, image] : {std::pair{"language_model.model.", "vision_tower.a.weight"},
                                      {"model.language_model.", "model.multi_modal_projector.b"}}) {
    save_with_images(model, both.path(), prefix, image);
    expect_loaded(load_model_folder(both.path()), *load_model_folder(text.path()));
    EXPECT_TRUE(sample_model(both.path().string()).is_of_whole_model());
  }
  save_with_images(model, both.path(), "language_model.model.", "model.norm.weight");
  expect_error(load_model_folder(both.path()), Errc::malformed, "under two names");
}

TEST(PublishedFolder, ATextConfigLeavesOutDefaults) {
  const auto config = parse_hf_config(R"({"model_type": "gemma3", "eos_token_id": [1, 106],
      "text_config": {"hidden_size": 2560, "num_hidden_layers": 34}})",
                                      "config.json");
  EXPECT_EQ(config->literal.hidden, 2560U);
  EXPECT_EQ(config->literal.vocab, 262208U);
  EXPECT_EQ(config->literal.heads, 8U);
  EXPECT_EQ(config->tokens.ends, (std::vector<std::uint64_t>{1, 106}));
}

TEST(PublishedFolder, ErrorsNameTheCause) {
  const TemporaryFolder folder;
  const std::string name = folder.path().string();
  std::filesystem::copy(in_source("data/model"), name);
  update_json(folder / "config.json", {{"vocab_size", 300}});
  expect_error(open_model(name), Errc::mismatch, "config.json has vocab_size 300, but the weights");
  expect_error(open_model_text(name), Errc::mismatch, "config.json has vocab_size 300");
  for (const Json& settings :
       {Json{{"quant_method", "bitsandbytes"}}, Json{{"load_in_8bit", true}}}) {
    update_json(folder / "config.json", {{"quantization_config", settings}});
    expect_error(open_model(name), Errc::unsupported,
                 "bitsandbytes (quantization_config) cannot be read; use the original model");
  }
}

TEST(PublishedFolder, AnAdaptersFileNamesItsFolder) {
  const TemporaryFolder folder;
  const auto file = folder / "adapter_model.safetensors";
  write_text(file, "weights");
  expect_error(read_adapter_folder(file), Errc::unsupported, "an adapter is a folder");
  write_text(folder / "adapter_config.json", "{}");
  expect_error(read_adapter_folder(file), Errc::unsupported, "folder, " + folder.path().string());
  expect_error(check_model_place(file), Errc::unsupported, "is one file of an adapter");
}

}  // namespace hippocrypt::model::published_folder_test
