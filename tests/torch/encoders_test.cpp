// The hidden states, LoRA gradients and heads of every encoder family, beside transformers and
// PEFT. HIPPOCRYPT_TEST_ENCODERS may list folders of real models, which replace the tiny random
// ones.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>
#include <iterator>

#include "app/records/result/usage_passages.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "clinical/heads/head_loss.hpp"
#include "model/core/transpose.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/safetensors.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/source/write_model.hpp"
#include "model/transformer/transformer.hpp"
#include "task/heads/head.hpp"
#include "tests/app/folder_test.hpp"
#include "tests/model/files/head_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model {
namespace {

using app::succeeded;

double relative_distance(const Matrix& ours, const Matrix& theirs) {
  HIPPOCRYPT_CHECK(ours.rows() == theirs.rows() && ours.cols() == theirs.cols());
  double errors = 0, squares = 0;
  for (std::size_t i = 0; i < ours.size(); ++i) {
    errors += std::pow(double{ours.data()[i] - theirs.data()[i]}, 2);
    squares += std::pow(double{theirs.data()[i]}, 2);
  }
  const double distance = std::sqrt(errors / squares);
  EXPECT_LT(distance, 1e-4);
  return distance;
}

/// Calls body(PEFT's name, values) for every A and B.
template <class Body>
void for_each_named_factor(LoraAdapter& adapter, const Body& body) {
  for (std::size_t block = 0; block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const std::string path =
          lora_module_path(adapter.config().foreign(), block, adapter.shapes()[i].target);
      SCOPED_TRACE(path);
      body(path + ".lora_A", adapter.at(block, i).a);
      body(path + ".lora_B", adapter.at(block, i).b);
    }
  }
}

void compare_with_reference(const std::filesystem::path& folder) {
  SCOPED_TRACE(folder.filename().string());
  const Model model = succeeded(open_weights((folder / "model").string()));
  const ModelConfig& config = model.config;
  auto file = succeeded(SafetensorsFile::open(folder / "expected.safetensors"));
  const auto theirs = [&](const std::string& name) { return succeeded(file.read_matrix(name)); };
  Batch batch;
  for (const char* name : {"tokens.0", "tokens.1", "tokens.2"}) {
    const Matrix tokens = theirs(name);
    append_sequence(batch, {tokens.values().begin(), tokens.values().end()}, 0.0F);
  }
  LoraAdapter adapter{
      config, succeeded(LoraConfig::create({4, 8, all_lora_targets(config->modules())}, config))};
  for_each_named_factor(adapter,
                        [&](const std::string& name, Matrix& ours) { ours = theirs(name); });

  PlainFp32Oracle oracle{model.base};
  const Transformer transformer{config, model.client, oracle};
  double of_states =
      relative_distance(succeeded(transformer.hidden(batch, &adapter, 2)), theirs("after_two"));
  const auto loss = [&](const Matrix& hidden) -> Result<Matrix> {
    of_states = std::max(of_states, relative_distance(hidden, theirs("hidden")));
    return theirs("dhidden");
  };
  const LoraTape tape =
      succeeded(transformer.backward_from_hidden(batch, adapter, Trainable::both, loss));
  std::vector<float> gradient(trainable_count(config, adapter.config(), Trainable::both));
  unit_gradient<float>(tape, batch.sequences, gradient);
  scatter<float>(gradient, Trainable::both, adapter);
  double of_gradients = 0;
  for_each_named_factor(adapter, [&](const std::string& name, const Matrix& ours) {
    of_gradients = std::max(of_gradients, relative_distance(ours, theirs(name + ".gradient")));
  });
  fmt::print("{}: hidden states {:.1e}, worst gradient {:.1e}\n", folder.filename().string(),
             of_states, of_gradients);
}

/// Returns the logits of each token, or those of the whole sequence.
Matrix own_head_logits(const std::string& base, const LoraAdapter& adapter,
                       const std::vector<std::uint32_t>& tokens) {
  const Model model = succeeded(open_first_layers(base, adapter.blocks()));
  PlainFp32Oracle oracle{model.base};
  Batch batch;
  append_sequence(batch, tokens, 0.0F);
  const Matrix states = succeeded(
      Transformer{model.config, model.client, oracle}.hidden(batch, &adapter, adapter.blocks()));
  Matrix rows{states.cols(), states.rows()};
  transpose_into<float>(states, rows.view());
  if (adapter.config().head().kind != HeadShape::Kind::tags) {
    task::TokenSequence document;
    document.tokens = tokens;
    document.rows = {{0, static_cast<std::uint32_t>(tokens.size())}};
    document.row_targets = {1, 0, 0};
    rows = task::make_head({"classification"})->rows_of_states({&document, 1}, states).features;
  }
  return task::head_logits(adapter.head(), rows);
}

void write_head_case(const std::string& base, const LoraAdapter& adapter,
                     const std::filesystem::path& folder) {
  const std::vector<std::uint32_t> tokens{4, 17, 9, 30, 8, 8, 21, 44, 5, 12, 39, 6};
  ASSERT_TRUE(save_lora_adapter(adapter, base, folder / "adapter"));
  succeeded(write_merged_encoder(base, adapter, folder / "merged", {}));
  const auto card = app::usage_passages({.type = "extraction"},
                                        succeeded(read_head_description(folder / "adapter")));
  const Matrix logits = own_head_logits(base, adapter, tokens);
  const nlohmann::json expected{{"base", base},
                                {"card", card.at(1).code},
                                {"pipeline", card.at(2).code},
                                {"tokens", tokens},
                                {"logits", logits.values()}};
  app::write_bytes(folder / "case.json", expected.dump());
}

void write_head_cases(const std::filesystem::path& folder) {
  std::vector<std::string> bases = tiny_encoder_folders();
  if (const char* const real = std::getenv("HIPPOCRYPT_TEST_ENCODERS")) {
    std::istringstream words{real};
    bases.assign(std::istream_iterator<std::string>{words}, {});
  }
  for (std::size_t i = 0; i < bases.size(); ++i) {
    const auto adapters = sample_head_adapters(succeeded(open_config(bases[i])));
    for (std::size_t k = 0; k < adapters.size(); ++k)
      write_head_case(bases[i], adapters[k], folder / fmt::format("model-{}-head-{}", i, k));
  }
}

class TorchEncodersTest : public app::FolderTest {};

TEST_F(TorchEncodersTest, HiddenStatesAndLoraGradientsEqualThoseOfPeft) {
  const std::string interpreter = in_source("build/torch/bin/python");
  if (!is_there(interpreter)) GTEST_SKIP() << "PyTorch is not there; run scripts/setup-torch";
  const std::filesystem::path cases = folder() / "cases";
  std::filesystem::create_directory(cases);
  write_head_cases(folder() / "heads");
  const std::string command = fmt::format(
      "'{}' -B '{}/tests/torch/encoder_reference.py' '{}' '{}' $HIPPOCRYPT_TEST_ENCODERS",
      interpreter, in_source(), cases.string(), (folder() / "heads").string());
  ASSERT_EQ(std::system(command.c_str()), 0);
  ASSERT_FALSE(std::filesystem::is_empty(cases));
  for (const auto& one : folder_entries(cases)) compare_with_reference(one);
}

}  // namespace
}  // namespace hippocrypt::model
