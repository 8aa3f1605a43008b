#include "model/files/head_adapter.hpp"

#include "model/core/encoder_family.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/encoder_merge.hpp"
#include "model/files/model_sample.hpp"
#include "model/files/open_weights.hpp"
#include "tests/app/folder_test.hpp"
#include "tests/model/files/head_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model {
namespace {

class HeadAdapterTest : public app::FolderTest {
 protected:
  static std::vector<float> flat(const ModelConfig& shape, const LoraAdapter& adapter,
                                 FlatPart part = FlatPart::all) {
    std::vector<float> values(trainable_count(shape, adapter.config(), Trainable::both, part));
    gather<float>(adapter, Trainable::both, values, part);
    return values;
  }

  std::string refusal(const std::string& spec) const {
    const auto loaded = load_lora_adapter(folder(), open_config(spec).value());
    return loaded ? "" : loaded.error().detail;
  }

  const std::string bert = tiny_encoder_folders().front();
  const ModelConfig config = open_config(bert).value();
};

TEST_F(HeadAdapterTest, TheFlatFormEndsWithTheHead) {
  LoraAdapter adapter = sample_head_adapters(config).back();
  std::vector<float> expected = flat(config, adapter, FlatPart::lora);
  const std::vector<float> head(3 * (config->hidden + 1), 7);
  scatter<float>(head, Trainable::both, adapter, FlatPart::head);
  expected.insert(expected.end(), head.begin(), head.end());
  EXPECT_EQ(flat(config, adapter), expected);
}

TEST_F(HeadAdapterTest, EveryHeadComesBackExactlyFromItsAdapterAndItsMergedModel) {
  for (const std::string& base : tiny_encoder_folders()) {
    SCOPED_TRACE(base);
    const ModelConfig whole = open_config(base).value();
    EXPECT_FALSE(open_merged_head(base).value());
    for (const LoraAdapter& adapter : sample_head_adapters(whole)) {
      const ModelConfig cut = first_layers(whole, adapter.blocks()).value();
      ASSERT_TRUE(save_lora_adapter(adapter, base, folder() / "adapter"));
      const LoraAdapter loaded = app::succeeded(load_lora_adapter(folder() / "adapter", cut));
      EXPECT_EQ(loaded.config().fingerprint(), adapter.config().fingerprint());
      EXPECT_EQ(flat(cut, loaded), flat(whole, adapter));

      ASSERT_TRUE(save_merged_encoder(base, adapter, folder() / "merged", {}));
      const auto merged = app::succeeded(open_merged_head(folder() / "merged"));
      const LoraAdapter head = app::succeeded(to_lora_adapter(merged.value(), cut));
      EXPECT_EQ(head.config().head(), adapter.config().head());
      EXPECT_EQ(flat(cut, head), flat(whole, adapter, FlatPart::head));
      EXPECT_EQ(sample_difference(sample_model(base), sample_model(folder() / "merged")),
                "weights");
    }
  }
}

TEST_F(HeadAdapterTest, AnotherModelIsRefused) {
  const auto bases = tiny_encoder_folders();
  for (const LoraAdapter& adapter : sample_head_adapters(open_config(bases[1]).value())) {
    ASSERT_TRUE(save_lora_adapter(adapter, "", folder()));
    for (const std::size_t other : {0U, 2U, 3U})
      EXPECT_THAT(refusal(bases[other]), testing::HasSubstr("another shape or family"));
  }
  EXPECT_THAT(refusal(in_source("data/model")), testing::HasSubstr("is a decoder"));
}

TEST_F(HeadAdapterTest, Version1OfTheDescriptionIsReadAndDamageIsRefused) {
  ASSERT_TRUE(save_lora_adapter(sample_head_adapters(config)[1], "", folder()));
  const auto with = [&](const char* change) {
    auto file = R"({"version": 1, "layer": 2, "kind": "tags", "model_options": {},
                    "outputs": ["O", "B-drug", "I-drug"]})"_json;
    file.update(nlohmann::json::parse(change));
    write(head_file, file.dump());
    return refusal(bert);
  };
  EXPECT_EQ(with("{}"), "");
  for (const char* change :
       {R"({"version": 2})", R"({"layer": 0})", R"({"layer": 1})", R"({"layer": 4})",
        R"({"kind": "one_label"})", R"({"kind": ""})", R"({"outputs": []})",
        R"({"outputs": ["O"]})", R"({"outputs": [1, 2, 3]})"})
    EXPECT_NE(with(change), "") << change;
  std::filesystem::remove(folder() / head_file);
  EXPECT_THAT(refusal(bert), testing::HasSubstr("merge_and_unload"));
}

TEST_F(HeadAdapterTest, MergingRefusesADataTypeInWhichTheHeadWouldBeWrong) {
  const auto adapters = sample_head_adapters(config);
  EXPECT_FALSE(save_merged_encoder(bert, adapters.back(), folder(), {.dtype = TensorDtype::f16}));
  EXPECT_TRUE(std::filesystem::is_empty(folder()));
  EXPECT_TRUE(save_merged_encoder(bert, adapters.front(), folder(), {.dtype = TensorDtype::f16}));
  EXPECT_TRUE(save_merged_encoder(bert, adapters.back(), folder(), {.dtype = TensorDtype::bf16}));
  EXPECT_TRUE(app::succeeded(open_merged_head(folder())));
}

}  // namespace
}  // namespace hippocrypt::model
