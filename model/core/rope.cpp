#include "model/core/rope.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "base/parallel.hpp"
#include "model/core/numeric.hpp"
#include "model/core/ops.hpp"

namespace hippocrypt::model {
namespace {

double llama3_frequency(const RopeScaling& scaling, double frequency) {
  const double turns = scaling.original_context * frequency / (2.0 * std::numbers::pi);
  if (turns > scaling.high_frequency) return frequency;
  if (turns < scaling.low_frequency) return frequency / scaling.factor;
  const double kept =
      (turns - scaling.low_frequency) / (scaling.high_frequency - scaling.low_frequency);
  return (1.0 - kept) * frequency / scaling.factor + kept * frequency;
}

/// Returns how far a pair is on the way from the kept frequencies, 0, to the stretched ones, 1.
double yarn_share(const ModelLiteral& config, std::size_t pair) {
  const RopeScaling& scaling = config.rope_scaling;
  const auto pairs = static_cast<double>(config.rotated_pairs());
  const auto pair_with = [&](double turns) {
    return pairs * std::log(scaling.original_context / (2.0 * std::numbers::pi * turns)) /
           std::log(config.rope_theta);
  };
  const double first = std::max(std::floor(pair_with(scaling.high_frequency)), 0.0);
  const double last = std::min(std::ceil(pair_with(scaling.low_frequency)), 2 * pairs - 1);
  const double width = last == first ? 1.0 : last - first;
  return std::clamp((static_cast<double>(pair) - first) / width, 0.0, 1.0);
}

}  // namespace

double rope_frequency(const ModelLiteral& config, std::size_t pair) {
  const double exponent = -static_cast<double>(pair) / static_cast<double>(config.rotated_pairs());
  const double frequency = std::pow(config.rope_theta, exponent);
  const RopeScaling& scaling = config.rope_scaling;
  switch (scaling.kind) {
    case RopeScalingKind::none:
      return frequency;
    case RopeScalingKind::linear:
      return frequency / scaling.factor;
    case RopeScalingKind::llama3:
      return llama3_frequency(scaling, frequency);
    case RopeScalingKind::yarn:
      return std::lerp(frequency, frequency / scaling.factor, yarn_share(config, pair));
    case RopeScalingKind::longrope:
    case RopeScalingKind::factors:
      return frequency / static_cast<double>(scaling.divisors.at(pair));
  }
  check_failed(__FILE__, __LINE__, "rope scaling kind");
}

namespace {

/// `literal` with the frequencies of blocks that have a sliding window.
ModelLiteral windowed_rope(ModelLiteral literal) {
  literal.rope_theta = literal.sliding_window.rope_theta;
  literal.rope_scaling = {};
  return literal;
}

bool has_windowed_rope(const ModelConfig& config) {
  return config->sliding_window.tokens > 0 && config->sliding_window.has_own_rope;
}

template <class T>
void grow_queries(const QueryGrowth& growth, const SequenceSpan& span, MatrixViewT<T> queries) {
  for (std::size_t t = 0; t < span.count; ++t) {
    const std::size_t periods = (span.past + t) / growth.positions;
    if (periods == 0) continue;
    const T factor = from_double<T>(1.0 + growth.beta * std::log1p(static_cast<double>(periods)));
    for (std::size_t r = 0; r < queries.rows(); ++r) queries(r, span.begin + t) *= factor;
  }
}

template <class T>
void rotate(const RopeTableT<T>& table, std::span<const SequenceSpan> sequences, MatrixViewT<T> x,
            RopeDirection direction, std::size_t threads) {
  const std::size_t half = table.half();
  HIPPOCRYPT_CHECK(x.rows() % table.head_dim() == 0);
  const T sign = direction == RopeDirection::forward ? T{1} : T{-1};
  if (x.rows() < rows_a_piece(x.cols())) threads = 1;
  run_ranges(x.rows(), table.head_dim(), threads, [&](std::size_t head, std::size_t) {
    for (std::size_t i = 0; i < half; ++i) {
      const T* const cosine = table.cosine(i).data();
      const T* const sine = table.sine(i).data();
      for (const SequenceSpan& span : sequences) {
        T* const first = x.row(head + i).data() + span.begin;
        T* const second = x.row(head + half + i).data() + span.begin;
        const T* const c = cosine + span.past;
        const T* const s = sine + span.past;
        for (std::size_t p = 0; p < span.count; ++p) {
          const T a = first[p];
          const T b = second[p];
          const T signed_sine = sign * s[p];
          first[p] = a * c[p] - b * signed_sine;
          second[p] = b * c[p] + a * signed_sine;
        }
      }
    }
  });
}

}  // namespace

template <class T>
RopeTableT<T>::RopeTableT(const ModelLiteral& literal, std::size_t positions)
    : head_dim_{literal.head_dim},
      cosine_{literal.rotated_pairs(), positions},
      sine_{literal.rotated_pairs(), positions} {
  const double length = literal.rope_scaling.attention_factor;
  for (std::size_t i = 0; i < half(); ++i) {
    const double frequency = rope_frequency(literal, i);
    for (std::size_t p = 0; p < positions; ++p) {
      const double angle = static_cast<double>(p) * frequency;
      cosine_(i, p) = from_double<T>(length * std::cos(angle));
      sine_(i, p) = from_double<T>(length * std::sin(angle));
    }
  }
}

template <class T>
BlockRopesT<T>::BlockRopesT(const ModelConfig& config, std::size_t positions)
    : config_{config},
      whole_{config.literal(), config->learned_positions ? 0 : positions},
      windowed_{windowed_rope(config.literal()), has_windowed_rope(config) ? positions : 0} {}

template <class T>
void BlockRopesT<T>::apply(RopeDirection direction, std::size_t block,
                           std::span<const SequenceSpan> sequences, MatrixViewT<T> x,
                           std::size_t threads) const {
  const std::vector<bool>& rotating = config_->rope_blocks;
  if (config_->learned_positions || (!rotating.empty() && !rotating.at(block))) return;
  const bool is_windowed = has_windowed_rope(config_) && config_.window_of(block) > 0;
  rotate(is_windowed ? windowed_ : whole_, sequences, x, direction, threads);
  if (config_->query_growth.beta == 0.0) return;
  for (const SequenceSpan& span : sequences)
    grow_queries(config_->query_growth, span, x.row_block(0, config_.query_width()));
}

#define HIPPOCRYPT_INSTANTIATE(T) \
  template class RopeTableT<T>;   \
  template class BlockRopesT<T>;
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
