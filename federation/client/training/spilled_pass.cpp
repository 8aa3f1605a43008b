#include "federation/client/training/spilled_pass.hpp"

#include <algorithm>

#include "base/machine_limits.hpp"
#include "model/lora/unit_gradient.hpp"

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
                                                    config.training.max_patient_tokens);
  return threads * largest <= tokens_at_once(config, shape, threads) ? threads : 1;
}

SpilledGradients::SpilledGradients(SealedFile& file,
                                   std::span<const std::vector<model::SequenceSpan>> units,
                                   privacy::LotAccumulator& lot, std::size_t threads)
    : file_{file},
      units_{units},
      lot_{lot},
      threads_{threads},
      squares_(units.size() * lot.layers().size()),
      places_(squares_.size()) {}

Status SpilledGradients::take_tape(std::size_t block, const model::LoraTape& tape) {
  const std::size_t layers = tape.shapes.size(), first = block * layers;
  const auto squares = model::unit_squares(tape, units_, threads_);
  std::vector<float> values;
  for (std::size_t unit = 0; unit < units_.size(); ++unit) {
    for (std::size_t layer = 0; layer < layers; ++layer) {
      const std::size_t at = unit * lot_.layers().size() + first + layer;
      squares_[at] = squares[unit * layers + layer];
      values.resize(lot_.layers()[first + layer]);
      model::layer_gradient<float>(tape, layer, units_[unit], values);
      HIPPOCRYPT_TRY(places_[at], file_.append(std::as_writable_bytes(std::span{values})));
    }
  }
  return {};
}

Status SpilledGradients::add_to_lot(HeadGradients heads) {
  const std::vector<std::size_t>& sizes = lot_.layers();
  std::vector<std::vector<float>> memory(threads_);
  std::vector<Status> outcomes(threads_);
  const auto layer_of = [&](std::size_t unit, std::size_t layer, std::size_t worker) {
    std::vector<float>& values = memory[worker];
    values.resize(sizes[layer]);
    Status read =
        file_.read(places_[unit * sizes.size() + layer], std::as_writable_bytes(std::span{values}));
    if (!read) {
      std::fill(values.begin(), values.end(), 0.0F);
      outcomes[worker] = std::move(read);
    }
    return std::span<const float>{values};
  };
  add_with_heads({units_.size(), sizes.size(), squares_, layer_of}, heads, lot_, threads_);
  for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
  return {};
}

}  // namespace hippocrypt::federation
