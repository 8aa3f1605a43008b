// LoRA training of the real model beside what PyTorch computes: losses, gradients, norms of
// examples, ten AdamW steps; plain and through the blind server.

#include "tests/decoder/real_training.hpp"

#include <cstdio>

namespace hippocrypt {
namespace real_training_test {

using federation::OracleKind;
using test_support::AdapterAgreement;
using test_support::RealTraining;

double norm_of(const std::vector<float>& values) {
  double sum = 0;
  for (const float value : values) sum += static_cast<double>(value) * static_cast<double>(value);
  return std::sqrt(sum);
}

/// How far `own` is from `reference`, relatively.
double relative(double own, double reference) { return std::abs(own / reference - 1); }

struct Limits {
  double loss, norm, cosine;
};

RealTraining::FirstStep expect_first_step(RealTraining& training, const Limits& limits) {
  auto step = training.first_step();
  const auto losses = training.reference.at("example_loss").get<std::vector<double>>();
  const auto norms = training.reference.at("example_gradient_norm").get<std::vector<double>>();
  EXPECT_EQ(step.losses.size(), training.units.size());
  double worst_loss = 0, worst_norm = 0;
  for (std::size_t i = 0; i < step.losses.size(); ++i) {
    worst_loss = std::max(worst_loss, relative(step.losses[i], losses[i]));
    worst_norm = std::max(worst_norm, relative(norm_of(step.gradients[i]), norms[i]));
  }
  auto gradient = training.adapter;
  model::scatter<float>(step.gradients[0], model::Trainable::both, gradient);
  const AdapterAgreement agreement{gradient, "gradients.safetensors"};
  std::printf(
      "losses within %.2e, norms within %.2e; gradient cosine %.7f, worst matrix %.7f "
      "(%s)\n",
      worst_loss, worst_norm, agreement.whole.cosine(), agreement.worst,
      agreement.worst_name.c_str());
  EXPECT_LE(worst_loss, limits.loss);
  EXPECT_LE(worst_norm, limits.norm);
  EXPECT_GE(agreement.whole.cosine(), limits.cosine);
  return step;
}

double cosine(const std::vector<float>& a, const std::vector<float>& b) {
  double ab = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    ab += static_cast<double>(a[i]) * static_cast<double>(b[i]);
  }
  return ab / (norm_of(a) * norm_of(b));
}

double largest_loss_error(const RealTraining& training, const std::vector<double>& losses) {
  const auto reference = training.reference.at("loss_per_step").get<std::vector<double>>();
  double worst = 0;
  for (std::size_t i = 0; i < losses.size(); ++i) {
    worst = std::max(worst, relative(losses[i], reference.at(i)));
  }
  return worst;
}

void expect_ten_steps(RealTraining& training, double loss_limit, double cosine_limit) {
  const auto [losses, adapter] = training.train(10);
  const double worst = largest_loss_error(training, losses);
  const AdapterAgreement agreement{adapter, "adapter_after_10.safetensors"};
  std::printf(
      "ten losses within %.2e (the last %.4f); adapter: largest difference "
      "%.2e, cosine %.7f, worst matrix %.7f (%s)\n",
      worst, losses.back(), agreement.whole.largest_difference, agreement.whole.cosine(),
      agreement.worst, agreement.worst_name.c_str());
  EXPECT_LE(worst, loss_limit);
  EXPECT_GE(agreement.whole.cosine(), cosine_limit);
}

TEST(RealTrainingTest, PlainLossesNormsAndGradientsAreThoseOfTheReference) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  RealTraining training{OracleKind::plain_fp32};
  expect_first_step(training, {1e-4, 1e-3, 0.9999});
}

TEST(RealTrainingTest, TenPlainStepsFollowTheReference) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  RealTraining training{OracleKind::plain_fp32};
  expect_ten_steps(training, 0.01, 0.999);
}

/// The rounding of weights to int8 is nearly all of the distance to fp32. Without the channels that
/// hospitals make up for, the cosine would be 0.9926. The norm of one of the eight examples is 23 %
/// off (with plain int8 products 22 %), those of the others within 2 %.
constexpr Limits of_int8_weights{0.01, 0.3, 0.995};

RealTraining::FirstStep int8_step_of_first_example() {
  RealTraining training{OracleKind::plain_int8};
  training.units.resize(1);
  return training.first_step();
}

/// Returns the loss that a step from `adapter` would report, without its backward products.
double mean_loss(RealTraining& training, const model::LoraAdapter& adapter) {
  const model::Transformer transformer{training.model.config,
                                       training.model.client,
                                       training.session->oracle(),
                                       {test_support::test_threads(), nullptr, training.head}};
  model::Batch batch;
  for (const auto& unit : training.units) federation::append_sequences(batch, unit.sequences, 1);
  const auto report = transformer.evaluate(batch, &adapter).value();
  double sum = 0;
  for (const auto& span : batch.sequences) {
    for (std::size_t t = span.begin; t < span.begin + span.count; ++t) {
      sum += static_cast<double>(report.nll[t]) / static_cast<double>(span.count - 1);
    }
  }
  return sum / static_cast<double>(batch.sequences.size());
}

TEST(RealTrainingTest, EncryptedGradientsAndAStepFollowTheReference) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  const auto int8 = int8_step_of_first_example();
  RealTraining training{OracleKind::encrypted};
  training.units.resize(2);  // The step below takes all eight.
  const auto step = expect_first_step(training, of_int8_weights);
  const double to_int8 = cosine(step.gradients[0], int8.gradients[0]);
  std::printf("gradient cosine with plain int8 products %.7f\n", to_int8);
  EXPECT_GE(to_int8, 0.999);
  training.units = test_support::reference_units(training.reference);
  const auto [losses, adapter] = training.train(1);
  ASSERT_EQ(losses.size(), 1u);
  EXPECT_LE(largest_loss_error(training, {losses[0], mean_loss(training, adapter)}), 0.01);
}

/// Returns the reference's start, moved `factor` times as far as `adapter` is from it.
model::LoraAdapter extrapolated(const RealTraining& training, model::LoraAdapter adapter,
                                float factor) {
  std::vector<float> values(
      model::trainable_count(training.model.config, adapter.config(), model::Trainable::both));
  std::vector<float> start = values;
  model::gather<float>(adapter, model::Trainable::both, values);
  model::gather<float>(training.adapter, model::Trainable::both, start);
  for (std::size_t i = 0; i < values.size(); ++i)
    values[i] = std::lerp(start[i], values[i], factor);
  model::scatter<float>(values, model::Trainable::both, adapter);
  return adapter;
}

TEST(RealTrainingTest, PackedGradientsAndFiveStepsFollowTheReference) {
  HIPPOCRYPT_NEED_REAL_MODEL();
  const test_support::TemporaryFolder cache;
  RealTraining training{
      model::open_model_packed(test_support::real_model_path, {cache.path()}).value()};
  expect_first_step(training, {0.01, 0.1, 0.996});
  const auto [losses, adapter] = training.train(5);
  ASSERT_EQ(losses.size(), 5u);
  // Twice their way leads to the reference's tenth step. The start has a cosine of 0.967 with it.
  const AdapterAgreement agreement{extrapolated(training, adapter, 2),
                                   "adapter_after_10.safetensors"};
  const double worst = largest_loss_error(training, losses);
  std::printf("five losses within %.2e; adapter: cosine %.7f\n", worst, agreement.whole.cosine());
  EXPECT_LE(worst, 0.03);
  EXPECT_GE(agreement.whole.cosine(), 0.99);
}

}  // namespace real_training_test
}  // namespace hippocrypt
