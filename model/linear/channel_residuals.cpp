#include "model/linear/channel_residuals.hpp"

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

#include "base/parallel.hpp"
#include "base/random.hpp"
#include "model/linear/sample_pass.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t sample_sequences = 4;
constexpr std::size_t sample_tokens = 128;  ///< of each

Batch random_batch(const ModelConfig& config) {
  SeededSequence random{1, "tokens that show a model's large channels"};
  Batch batch;
  for (std::size_t s = 0; s < sample_sequences; ++s) {
    std::vector<std::uint32_t> tokens(std::min(sample_tokens, config->max_context));
    for (auto& token : tokens) token = static_cast<std::uint32_t>(random.below(config->vocab));
    append_sequence(batch, tokens, 0.0F);
  }
  return batch;
}

/// W − Ŵ of one entry.
float residual_of(const Matrix& weights, const QuantizedMatrix& rounded, std::size_t r,
                  std::size_t c) {
  const auto level = static_cast<float>(rounded.values[r * rounded.cols + c]);
  return weights(r, c) - level * rounded.row_scale[r];
}

/// The `count` channels with the largest cost, ascending; of equal ones the first.
std::vector<std::uint32_t> costliest(std::span<const double> costs, std::size_t count) {
  std::vector<std::uint32_t> order(costs.size());
  std::iota(order.begin(), order.end(), 0U);
  const auto end = order.begin() + static_cast<std::ptrdiff_t>(std::min(count, order.size()));
  std::partial_sort(order.begin(), end, order.end(), [&](std::uint32_t a, std::uint32_t b) {
    return costs[a] != costs[b] ? costs[a] > costs[b] : a < b;
  });
  order.erase(end, order.end());
  std::sort(order.begin(), order.end());
  return order;
}

Result<ChannelResidual> residual_of_matrix(const Matrix& weights, std::span<const double> energy,
                                           std::size_t channels) {
  HIPPOCRYPT_TRY(const QuantizedMatrix rounded, quantize_rows(weights));
  std::vector<double> costs(weights.cols());
  for (std::size_t r = 0; r < weights.rows(); ++r) {
    const float* const row = weights.row(r).data();
    const std::int8_t* const levels = &rounded.values[r * rounded.cols];
    for (std::size_t c = 0; c < costs.size(); ++c) {
      const double error{row[c] - static_cast<float>(levels[c]) * rounded.row_scale[r]};
      costs[c] += error * error;
    }
  }
  for (std::size_t c = 0; c < costs.size(); ++c) costs[c] *= energy[c];
  ChannelResidual out;
  out.channels = costliest(costs, std::min(channels, costs.size() / least_inputs_a_channel));
  out.values = Matrix{weights.rows(), out.channels.size()};
  for (std::size_t r = 0; r < weights.rows(); ++r) {
    for (std::size_t k = 0; k < out.channels.size(); ++k) {
      out.values(r, k) = residual_of(weights, rounded, r, out.channels[k]);
    }
  }
  return out;
}

}  // namespace

ResidualFinder::ResidualFinder(const Model& model, std::size_t channels, std::size_t threads,
                               const SequenceFrame& frame)
    : model_{model},
      channels_{channels},
      threads_{threads},
      pass_{model,
            model.config->is_encoder() ? encoder_sample(model.config, frame)
                                       : random_batch(model.config),
            threads} {}

Result<ChannelResiduals::value_type> ResidualFinder::next_block() {
  HIPPOCRYPT_TRY(const BlockInputs inputs, pass_.next_block());
  const auto& weights = model_.base.blocks[block_++];
  ChannelResiduals::value_type found;
  std::array<Status, linear_group_count> outcomes;
  run_pieces(linear_group_count, threads_, [&](std::size_t g, std::size_t) {
    outcomes[g] = [&]() -> Status {
      HIPPOCRYPT_TRY(found[g], residual_of_matrix(weights[g], row_energies(inputs[g]), channels_));
      return {};
    }();
  });
  for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
  return found;
}

Result<ChannelResiduals> find_channel_residuals(const Model& model, std::size_t channels,
                                                std::size_t threads, const SequenceFrame& frame) {
  ResidualFinder finder{model, channels, threads, frame};
  ChannelResiduals out(model.config->blocks);
  for (auto& block : out) {
    HIPPOCRYPT_TRY(block, finder.next_block());
  }
  return out;
}

}  // namespace hippocrypt::model
