#include "model/source/write_model.hpp"

#include <gtest/gtest.h>

#include "base/file.hpp"
#include "model/files/json.hpp"
#include "model/source/gguf_description.hpp"
#include "model/tokenizer/bpe_trainer.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"
#include "tests/model/gguf/gguf_builder.hpp"

namespace hippocrypt::model {
namespace {

class WriteModelTest : public testing::Test {
 protected:
  void SetUp() override {
    ModelLiteral shape = small_literal();
    shape.vocab = 260;
    ASSERT_TRUE(save_model_folder(small_model(shape), source(), {.tokens = {0, 1}}));
    const std::vector<std::string> specials{"<s>", "</s>", "<end>"};
    ASSERT_TRUE(
        write_tokenizer_json(train_bpe({}, 259, specials).value(), source() / "tokenizer.json"));
  }
  std::filesystem::path source() const { return folder_.path() / "source"; }
  std::filesystem::path out() const { return folder_.path() / "out"; }
  ModelBundle bundle() const { return open_model(source().string()).value(); }

  TemporaryFolder folder_;
};

TEST_F(WriteModelTest, AMistralStaysAMistralWithItsWindow) {
  update_json(source() / "config.json", {{"model_type", "mistral"},
                                         {"architectures", {"MistralForCausalLM"}},
                                         {"max_position_embeddings", 1000},
                                         {"sliding_window", 20},
                                         {"something_new", 3},
                                         {"auto_map", {{"AutoModel", "own.py"}}}});
  ASSERT_TRUE(write_model(bundle(), out(), {.dtype = TensorDtype::bf16}));
  const Json written = json_in(out() / "config.json");
  EXPECT_EQ(written.at("model_type"), "mistral");
  EXPECT_EQ(written.at("architectures"), Json::array({"MistralForCausalLM"}));
  EXPECT_EQ(written.at("max_position_embeddings"), 1000);
  EXPECT_EQ(written.at("sliding_window"), 20);
  EXPECT_EQ(written.at("something_new"), 3);
  EXPECT_EQ(written.at("torch_dtype"), "bfloat16");
  EXPECT_FALSE(written.contains("auto_map"));
  EXPECT_EQ(open_model(out().string()).value().model.config->max_context, 20U);
}

TEST_F(WriteModelTest, CopiesTheTextFilesAndRemovesThoseOfAnotherModel) {
  write_text(source() / "generation_config.json", R"({"temperature": 0.6})");
  write_text(source() / "tokenizer_config.json", R"({"chat_template": "one"})");
  std::filesystem::create_directories(out());
  write_text(out() / "chat_template.jinja", "of another model");
  const auto files = write_model(bundle(), out()).value();
  EXPECT_EQ(files, (std::vector<std::string>{"tokenizer.json", "tokenizer_config.json",
                                             "generation_config.json"}));
  EXPECT_EQ(open_model(out().string()).value().chat_template, "one");
}

TEST_F(WriteModelTest, TellsMistralsInGgufFilesByTheirWindowOrName) {
  const Json made{{"model_type", "llama"}, {"max_position_embeddings", 20}, {"mlp_bias", false}};
  const auto with = [&](const std::string& name, std::uint32_t window) {
    GgufBuilder file;
    file.text("general.architecture", "llama");
    file.text("general.name", name);
    file.u32("llama.context_length", 1000);
    if (window > 0) file.u32("llama.attention.sliding_window", window);
    return with_gguf_facts(made, file.parse()->metadata()).value();
  };
  EXPECT_EQ(with("Some Llama", 0), made);
  const Json windowed = with("x", 20), named = with("mistralai_Mistral-7B-Instruct-v0.2", 0);
  for (const Json& config : {windowed, named}) {
    EXPECT_EQ(config.at("model_type"), "mistral");
    EXPECT_EQ(config.at("architectures"), Json::array({"MistralForCausalLM"}));
    EXPECT_EQ(config.at("max_position_embeddings"), 1000);
    EXPECT_FALSE(config.contains("mlp_bias"));
  }
  EXPECT_EQ(windowed.at("sliding_window"), 20);
  EXPECT_TRUE(named.at("sliding_window").is_null());
}

TEST_F(WriteModelTest, DescribesTextAndChoiceOfWordsOfAGgufFile) {
  ModelBundle model = bundle();
  for (const std::string jinja : {"{% for m in messages %}{% endfor %}", "{{ unknown }}"}) {
    model.chat_template = jinja;
    EXPECT_EQ(tokenizer_config_of(model, 1000).at("chat_template"), jinja);
  }
  model.chat_template = "<|im_start|>user\n{{ .Prompt }}<|im_end|>";  // of Ollama
  const Json tokenizer = tokenizer_config_of(model, 1000);
  EXPECT_EQ(tokenizer.at("chat_template"), jinja_template(ChatFormat::chatml));
  EXPECT_EQ(tokenizer.at("model_max_length"), 1000);
  GgufBuilder file;
  file.f32("general.sampling.temp", 0.6F);
  file.u32("general.sampling.top_k", 40);
  const auto made = file.parse();
  const auto generation = [&](const Json& parameters) {
    return generation_config_of(model, made->metadata(), *JsonObject::of(parameters, "ollama"))
        .value();
  };
  const Json of_file{{"bos_token_id", 0},
                     {"eos_token_id", 1},
                     {"temperature", 0.6},
                     {"top_k", 40},
                     {"do_sample", true}};
  EXPECT_EQ(generation(Json::object()), of_file);
  EXPECT_EQ(
      generation({{"stop", {"<end>", "Human:"}}, {"temperature", 0}, {"repeat_penalty", 1.1}}),
      (Json{{"bos_token_id", 0},
            {"eos_token_id", {1, 2}},
            {"repetition_penalty", 1.1},
            {"top_k", 40},
            {"do_sample", false}}));
}

TEST(WriteModelReferenceTest, AGgufFileChatsAfterItIsWrittenAsAFolder) {
  const auto file = reference_path("tiny_llama.gguf");
  HIPPOCRYPT_NEED_REFERENCE(file);
  const TemporaryFolder out;
  const ModelBundle before = open_model(file.string()).value();
  const auto files = write_model(before, out.path() / "model").value();
  EXPECT_EQ(files, (std::vector<std::string>{"tokenizer.json", "tokenizer_config.json",
                                             "generation_config.json"}));
  const ModelBundle after = open_model((out.path() / "model").string()).value();
  EXPECT_NE(before.chat_template, "");
  EXPECT_EQ(after.chat_template, before.chat_template);
  EXPECT_EQ(after.special.eos, before.special.eos);
  EXPECT_EQ(after.model.config->max_context, before.model.config->max_context);
  const std::string text = "Patient 042: BP 120/80";
  EXPECT_EQ(after.tokenizer.encode(text, {.add_special = true}).value(),
            before.tokenizer.encode(text, {.add_special = true}).value());
}

}  // namespace
}  // namespace hippocrypt::model
