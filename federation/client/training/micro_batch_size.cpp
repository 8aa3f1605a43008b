#include "federation/client/training/micro_batch_size.hpp"

#include <algorithm>

#include "base/machine_limits.hpp"
#include "model/core/linear_oracle.hpp"

namespace hippocrypt::federation {

std::uint64_t cached_values(const FederationConfig& config, const model::ModelConfig& shape) {
  const std::uint64_t inner_norms =
      (shape->qk_norm ? shape.query_width() + shape.kv_width() : 0) +
      (shape->post_norms || shape->norms_after ? 2 * shape->hidden : 0);
  return inner_norms + 2 * shape->hidden + shape.out_features(model::LinearGroup::qkv) +
         shape.query_width() + shape.out_features(model::LinearGroup::gate_up) +
         std::uint64_t{config.adapter.rank} * config.adapter.targets.size();
}

namespace {

std::uint64_t cached_bytes_a_token(const FederationConfig& config,
                                   const model::ModelConfig& shape) {
  const std::size_t used = config.layers_used(shape->blocks);
  const std::size_t blocks = used - config.adapter.first_block(used);
  return blocks * cached_values(config, shape) * sizeof(float);
}

}  // namespace

std::size_t most_tokens_in_memory(const FederationConfig& config, const model::ModelConfig& shape) {
  static const std::uint64_t available = available_memory().value_or(UINT64_MAX);
  const std::uint64_t mib = config.training.activation_mib;
  return (mib == left_open ? available / 3 : mib << 20) / cached_bytes_a_token(config, shape);
}

namespace {

/// Returns the tokens that so many threads may work on at once.
std::size_t tokens_at_once(const FederationConfig& config, const model::ModelConfig& shape,
                           std::size_t threads) {
  constexpr std::size_t bytes_a_thread = 384 << 20;
  return std::min(threads * bytes_a_thread / cached_bytes_a_token(config, shape),
                  most_tokens_in_memory(config, shape));
}

}  // namespace

std::size_t micro_batch_tokens(const FederationConfig& config, const model::ModelConfig& shape,
                               std::size_t threads) {
  constexpr std::size_t least_tokens = 256, tokens_a_thread = 32;
  return std::clamp<std::size_t>(tokens_at_once(config, shape, threads), 1,
                                 std::max(least_tokens, threads * tokens_a_thread));
}

std::size_t parallel_micro_batches(const FederationConfig& config, const model::ModelConfig& shape,
                                   std::size_t threads) {
  const std::size_t largest = std::max<std::size_t>(micro_batch_tokens(config, shape, threads),
                                                    config.training.patient_step_tokens());
  return threads * largest <= tokens_at_once(config, shape, threads) ? threads : 1;
}

}  // namespace hippocrypt::federation
