#include "model/training/copying_heads.hpp"

#include <cmath>

#include "base/random.hpp"
#include "model/core/ops.hpp"

namespace hippocrypt::model {
namespace {

constexpr double embedding_size = 0.08;  ///< of each feature
constexpr double constant_size = 3.0;    ///< of the constant feature, in those
constexpr double sharpness = 2.4;        ///< of looking back: weights of queries and keys
constexpr double match_weight = 2.0;     ///< the same of comparing tokens
constexpr double copied_size = 4.0;      ///< of a copied token against the present one

/// Pairs of a head's features that turn faster than this with each token tell neighbours apart.
constexpr double fast_turn = 0.07;
/// Those that turn by less than this over half the context can compare what stands far apart.
constexpr double slow_turn = 0.8;

/// The first half of the features says which token is here, the second half which one was before.
/// Every group of heads that share keys and values deals with a part of its own of each half.
class CopyingHeads {
 public:
  explicit CopyingHeads(Model& model) : model_{model}, config_{model.config} {}

  void add(std::uint64_t seed) {
    write_embedding(seed);
    for (std::size_t group = 0; group < config_->kv_heads; ++group) {
      look_back(group);
      copy_behind_match(group);
    }
  }

 private:
  Matrix& matrix(std::size_t block, LinearGroup group) {
    return model_.base.blocks[block][static_cast<std::size_t>(group)];
  }
  std::size_t width() const { return config_->head_dim; }
  std::size_t q_row(std::size_t group) const {
    return group * config_->heads / config_->kv_heads * width();
  }
  std::size_t k_row(std::size_t group) const { return (config_->heads + group) * width(); }
  std::size_t v_row(std::size_t group) const { return k_row(config_->kv_heads + group); }
  std::size_t here(std::size_t group) const { return group * width(); }
  std::size_t before(std::size_t group) const { return config_->hidden / 2 + here(group); }
  double turn(std::size_t row) const {
    return rope_frequency(*config_.operator->(), row % (width() / 2));
  }

  void write_embedding(std::uint64_t seed) {
    SeededSequence random{seed, "copying heads"};
    Matrix& embedding = model_.client.embedding;
    for (std::size_t t = 0; t < embedding.rows(); ++t) {
      for (std::size_t c = 0; c < config_->hidden / 2; ++c) {
        const double sign = random.below(2) == 0 ? -1.0 : 1.0;
        embedding(t, c) = static_cast<float>(embedding_size * (c == 0 ? constant_size : sign));
      }
      for (std::size_t c = config_->hidden / 2; c < config_->hidden; ++c) embedding(t, c) = 0.0F;
    }
  }

  void clear_rows(Matrix& of, std::size_t first) const {
    for (std::size_t r = first; r < first + width(); ++r) {
      for (std::size_t c = 0; c < of.cols(); ++c) of(r, c) = 0.0F;
    }
  }

  /// Reads what is `here` and writes it to the features from `to`.
  void pass_on(std::size_t block, std::size_t group, std::size_t to, double factor) {
    Matrix& qkv = matrix(block, LinearGroup::qkv);
    Matrix& out = matrix(block, LinearGroup::attention_out);
    clear_rows(qkv, v_row(group));
    for (std::size_t r = 0; r < width(); ++r) {
      for (std::size_t c = 0; c < out.rows(); ++c) out(c, q_row(group) + r) = 0.0F;
      if (here(group) + r == 0) continue;  // the constant
      qkv(v_row(group) + r, here(group) + r) = 1.0F;
      out(to + r, q_row(group) + r) = static_cast<float>(factor * embedding_size);
    }
  }

  /// Block 0: queries and keys see the constant only, and agree best one token apart.
  void look_back(std::size_t group) {
    Matrix& qkv = matrix(0, LinearGroup::qkv);
    clear_rows(qkv, q_row(group));
    clear_rows(qkv, k_row(group));
    for (std::size_t pair = 0; pair < width() / 2; ++pair) {
      if (turn(pair) < fast_turn) continue;
      const std::size_t other = pair + width() / 2;
      qkv(k_row(group) + pair, 0) = static_cast<float>(sharpness);
      qkv(q_row(group) + pair, 0) = static_cast<float>(sharpness * std::cos(turn(pair)));
      qkv(q_row(group) + other, 0) = static_cast<float>(-sharpness * std::sin(turn(pair)));
    }
    pass_on(0, group, before(group), 1.0);
  }

  /// Block 1: the query is the token that is here, the keys are those that were before.
  void copy_behind_match(std::size_t group) {
    Matrix& qkv = matrix(1, LinearGroup::qkv);
    clear_rows(qkv, q_row(group));
    clear_rows(qkv, k_row(group));
    for (std::size_t r = 0; r < width(); ++r) {
      const double half_context = static_cast<double>(config_->max_context) / 2;
      if (here(group) + r == 0 || turn(r) * half_context > slow_turn) continue;
      qkv(q_row(group) + r, here(group) + r) = static_cast<float>(match_weight);
      qkv(k_row(group) + r, before(group) + r) = static_cast<float>(match_weight);
    }
    pass_on(1, group, here(group), copied_size);
  }

  Model& model_;
  const ModelConfig& config_;
};

}  // namespace

bool add_copying_heads(Model& model, std::uint64_t seed) {
  const ModelConfig& config = model.config;
  const bool fits = config->blocks >= 2 && config->tied_head &&
                    config->kv_heads * config->head_dim <= config->hidden / 2;
  if (fits) CopyingHeads{model}.add(seed);
  return fits;
}

}  // namespace hippocrypt::model
