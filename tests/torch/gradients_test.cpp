// The worker's gradients on SmolLM2-135M beside those of our transformer.

#include <gtest/gtest.h>

#include <cmath>
#include <numeric>

#include "app/hub/download.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "hippocrypt/model.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/external_engine.hpp"
#include "tests/app/folder_test.hpp"
#include "tests/integration/real_model.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt {
namespace {

using Gradients = std::vector<std::vector<float>>;
using app::succeeded;

const std::string python = in_source("build/torch/bin/python");
constexpr const char* smollm = "HuggingFaceTB/SmolLM2-135M";

std::shared_ptr<GradientEngine> open_worker(const std::string& launcher = "") {
  ::setenv("PYTHONPATH", in_source("python").c_str(), 1);
  ::setenv("GLOO_SOCKET_IFNAME", "lo", 1);
  ::setenv("HIPPOCRYPT_PYTHON", ('\'' + python + "' -B " + launcher).c_str(), 1);
  return succeeded(
      GradientEngine::open({.model = smollm, .threads = 1, .engine = "torch", .device = "cpu"}));
}

/// Returns five patients with one or two sequences, some of which begin with a prompt.
std::vector<PatientTokens> five_patients() {
  const auto text = succeeded(model::open_model_text(smollm));
  const auto ids = succeeded(text.tokenizer.encode(test_support::reference_text()));
  std::span rest{ids};
  std::vector<PatientTokens> patients(5);
  for (std::size_t i = 0; i < 7; ++i) {
    const auto tokens = rest.first(12 + 5 * i);
    rest = rest.subspan(tokens.size());
    std::vector<float> weights(tokens.size());
    for (std::size_t t = i % 2 * 8; t + 1 < weights.size(); ++t) weights[t] = 0.05F;
    patients[i % patients.size()].push_back({{tokens.begin(), tokens.end()}, weights});
  }
  return patients;
}

model::LoraAdapter random_adapter() {
  const auto shape = succeeded(model::open_config(smollm));
  const auto lora = model::LoraConfig::create({8, 16, model::all_lora_targets({})}, shape).value();
  auto adapter = model::initial_adapter(shape, lora, model::LoraInit::orthonormal, 1);
  SeededSequence random{1, "B"};
  std::vector<float> values(model::trainable_count(shape, lora, model::Trainable::b_only));
  for (float& value : values) value = static_cast<float>(0.02 * random.uniform() - 0.01);
  model::scatter<float>(values, model::Trainable::b_only, adapter);
  return adapter;
}

Gradients gradients_of(GradientEngine& engine, const LoraValues& adapter,
                       std::span<const PatientTokens> patients) {
  Gradients all;
  const Status done =
      engine.gradients(adapter, patients, [&](double, std::span<const float> gradient) {
        all.emplace_back(gradient.begin(), gradient.end());
        return Status{};
      });
  EXPECT_TRUE(done) << done.error().detail;
  return all;
}

double dot(const std::vector<float>& a, const std::vector<float>& b) {
  return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
}

TEST(TorchGradientsTest, EqualOursAndDependOnNoOtherPatientOrRank) {
  if (!is_there(python)) GTEST_SKIP() << "PyTorch is not there; run scripts/setup-torch";
  HIPPOCRYPT_NEED_REAL_MODEL();
  ProgressListener silent;
  succeeded(app::download_model(smollm, silent, std::atomic<bool>{false}));
  const auto patients = five_patients();
  const model::LoraAdapter adapter = random_adapter();
  const LoraValues values = model::lora_values(&adapter, model::Trainable::both);
  const auto builtin = succeeded(GradientEngine::open({.model = smollm, .backend = "plain-fp32"}));
  const auto worker = open_worker();
  const Gradients ours = gradients_of(*builtin, values, patients);
  const Gradients theirs = gradients_of(*worker, values, patients);
  ASSERT_EQ(theirs.size(), patients.size());
  for (std::size_t i = 0; i < patients.size(); ++i) {
    const double square = dot(ours[i], ours[i]), other = dot(theirs[i], theirs[i]);
    const double cosine = dot(ours[i], theirs[i]) / std::sqrt(square * other);
    RecordProperty("cosine_" + std::to_string(i), std::to_string(cosine));
    EXPECT_GT(cosine, 0.9999);
    EXPECT_NEAR(other / square, 1, 1e-3);
  }
  EXPECT_TRUE(gradients_of(*worker, values, {&patients[3], 1}).front() == theirs[3]);
  const auto two = open_worker(
      "-m torch.distributed.run --standalone --local-addr 127.0.0.1 --nproc-per-node 2");
  EXPECT_TRUE(gradients_of(*two, values, {}).empty());
  EXPECT_TRUE(gradients_of(*two, values, patients) == theirs);
}

}  // namespace
}  // namespace hippocrypt
