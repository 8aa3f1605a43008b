#pragma once
// Shared by the tests of model/: seeded matrices, a tiny model, and derivatives by complex step
// (Squire and Trapp 1998): Im f(x + ih)/h has no cancellation, so h = 1e-30 gives them to rounding.

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <complex>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "base/matrix.hpp"
#include "base/random.hpp"
#include "model/core/batch.hpp"
#include "model/core/config.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/numeric.hpp"
#include "model/core/weights.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/training/pretrain.hpp"

namespace hippocrypt::model {

using Complex = std::complex<double>;
inline constexpr double complex_step = 1e-30;

template <class T>
std::vector<T> convert_vector(const std::vector<float>& from) {
  std::vector<T> to;
  to.reserve(from.size());
  for (const float value : from) to.push_back(from_float<T>(value));
  return to;
}

template <class T>
BaseWeightsT<T> convert_base(const BaseWeights& weights) {
  BaseWeightsT<T> out;
  out.blocks.resize(weights.blocks.size());
  for (std::size_t b = 0; b < weights.blocks.size(); ++b) {
    for (std::size_t g = 0; g < linear_group_count; ++g) {
      out.blocks[b][g] = convert_matrix<T>(weights.blocks[b][g]);
    }
  }
  return out;
}

template <class T>
ClientWeightsT<T> convert_client(const ClientWeights& weights) {
  ClientWeightsT<T> out;
  out.embedding = convert_matrix<T>(weights.embedding);
  out.head = convert_matrix<T>(weights.head);
  for (const ModelVector vector : model_vectors) {
    out.of(vector) = convert_vector<T>(weights.of(vector));
  }
  for (const BlockVector vector : block_vectors) {
    for (const auto& block : weights.of(vector)) out.of(vector).push_back(convert_vector<T>(block));
  }
  return out;
}

template <class T>
LoraAdapterT<T> convert_adapter(const ModelConfig& model, const LoraAdapter& adapter) {
  LoraAdapterT<T> out{model, adapter.config()};
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const auto& [a, b, basis, core] = adapter.at(block, i);
      out.at(block, i) = {convert_matrix<T>(a), convert_matrix<T>(b), convert_matrix<T>(basis),
                          convert_matrix<T>(core)};
    }
  }
  out.head() = convert_matrix<T>(adapter.head());
  return out;
}

inline MatrixT<double> random_matrix(std::size_t rows, std::size_t cols, std::string_view purpose,
                                     double scale = 1.0) {
  SeededSequence random{7, purpose};
  MatrixT<double> out{rows, cols};
  for (double& value : out.values()) value = scale * random.normal();
  return out;
}

template <class T>
MatrixT<T> as(const MatrixT<double>& from) {
  MatrixT<T> to{from.rows(), from.cols()};
  std::transform(from.values().begin(), from.values().end(), to.values().begin(),
                 [](double value) { return static_cast<T>(value); });
  return to;
}

template <class T>
std::vector<T> as(const std::vector<double>& from) {
  return {from.begin(), from.end()};
}

/// Checks `gradient` against the derivative of loss() with respect to every entry of `values`,
/// which loss() reads. The tolerance is relative to the largest derivative: rounding of the sums
/// that lead to a small one is of the size of the large ones.
template <class Loss>
void expect_gradient(std::span<Complex> values, std::span<const double> gradient, const Loss& loss,
                     double tolerance = 1e-10) {
  ASSERT_EQ(values.size(), gradient.size());
  std::vector<double> expected(values.size());
  double largest = 0.0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Complex before = values[i];
    values[i] += Complex{0.0, complex_step};
    expected[i] = loss().imag() / complex_step;
    values[i] = before;
    largest = std::max(largest, std::abs(expected[i]));
  }
  ASSERT_GT(largest, 0.0);
  for (std::size_t i = 0; i < values.size(); ++i) {
    ASSERT_NEAR(gradient[i], expected[i], tolerance * largest) << "entry " << i;
  }
}

/// Σ c∘y, a loss whose gradient with respect to y is c.
inline Complex weighted_sum(const MatrixT<double>& c, const MatrixT<Complex>& y) {
  Complex sum{};
  for (std::size_t i = 0; i < c.size(); ++i) sum += c.values()[i] * y.values()[i];
  return sum;
}

enum class Head { tied, untied };

inline ModelLiteral tiny_literal(Head head = Head::tied) {
  ModelLiteral literal;
  literal.vocab = 11;
  literal.hidden = 8;
  literal.blocks = 2;
  literal.heads = 4;
  literal.kv_heads = 2;
  literal.head_dim = 4;  // heads·head_dim = 16 differs from hidden on purpose
  literal.ffn = 10;
  literal.max_context = 64;
  literal.tied_head = head == Head::tied;
  return literal;
}

/// With all that a Gemma 3 has: norms of heads and branches, GELU, scales, and a window in block 0.
inline ModelLiteral tiny_gemma_literal() {
  ModelLiteral literal = tiny_literal();
  literal.qk_norm = literal.post_norms = true;
  literal.activation = Activation::gelu;
  literal.embedding_scale = 1.75;
  literal.query_scalar = 3.0;
  literal.sliding_window = {3, {true, false}, 100.0};
  return literal;
}

inline ModelConfig config_of(const ModelLiteral& literal) {
  return ModelConfig::create(literal).value();
}

/// Weights large enough that no part of the model is nearly linear; gains that are not 1.
inline Model tiny_model(const ModelConfig& config) {
  Model model = initial_model(config, 3, 0.4);
  SeededSequence random{5, "gains"};
  const auto perturb = [&](std::vector<float>& gains) {
    for (float& gain : gains) gain = static_cast<float>(1.0 + 0.3 * random.normal());
  };
  for (auto& gains : model.client.attention_norm) perturb(gains);
  for (auto& gains : model.client.ffn_norm) perturb(gains);
  perturb(model.client.final_norm);
  for (const BlockVector norm : {BlockVector::q_norm, BlockVector::k_norm,
                                 BlockVector::post_attention_norm, BlockVector::post_ffn_norm}) {
    for (auto& gains : model.client.of(norm)) perturb(gains);
  }
  for (auto& biases : model.client.qkv_bias) {
    for (float& bias : biases) bias = static_cast<float>(0.5 * random.normal());
  }
  return model;
}

/// Three sequences with dummies between and after them, and uneven weights.
inline Batch tiny_batch() {
  Batch batch;
  batch.tokens = {1, 4, 2, 7, 3, 0, 0, 9, 9, 5, 10, 6, 8, 1, 2, 0};
  batch.sequences = {{0, 5}, {7, 4}, {11, 3}};
  batch.loss_weight = {0.5F, 0.25F, 0.0F, 1.0F, 0.0F, 0.0F, 0.0F, 0.75F,
                       0.5F, 0.3F,  0.0F, 1.5F, 0.2F, 0.0F, 0.0F, 0.0F};
  return batch;
}

inline const std::vector<LoraTarget> all_targets = {
    LoraTarget::q,    LoraTarget::k,  LoraTarget::v,   LoraTarget::o,
    LoraTarget::gate, LoraTarget::up, LoraTarget::down};

/// An adapter on `targets` with B different from zero.
inline LoraAdapter tiny_adapter(const ModelConfig& config, const std::vector<LoraTarget>& targets) {
  const LoraConfig lora = LoraConfig::create({2, 3.0, targets}, config).value();
  LoraAdapter adapter = initial_adapter(config, lora, LoraInit::kaiming_uniform, 4);
  SeededSequence random{6, "B"};
  for (std::size_t b = 0; b < adapter.blocks(); ++b) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      for (float& value : adapter.at(b, i).b.values()) {
        value = static_cast<float>(0.3 * random.normal());
      }
    }
  }
  return adapter;
}

/// An adapter with a core different from zero (Fed-SB).
inline LoraAdapter tiny_core_adapter(const ModelConfig& config,
                                     const std::vector<LoraTarget>& targets) {
  const LoraConfig lora = LoraConfig::create({3, 3.0, targets}, config).value();
  LoraAdapter adapter = initial_adapter(config, lora, LoraInit::orthonormal_core, 4);
  SeededSequence random{6, "R"};
  std::vector<float> cores(trainable_count(config, lora, Trainable::core));
  for (float& value : cores) value = static_cast<float>(0.5 * random.normal());
  scatter<float>(cores, Trainable::core, adapter);
  return adapter;
}

/// A model in type T with its plain oracle.
template <class T>
struct Fixture {
  explicit Fixture(const Model& model)
      : config{model.config},
        base{convert_base<T>(model.base)},
        client{convert_client<T>(model.client)},
        oracle{base} {}
  ModelConfig config;
  BaseWeightsT<T> base;
  ClientWeightsT<T> client;
  PlainFp32OracleT<T> oracle;
};

}  // namespace hippocrypt::model
