#include "clinical/heads/assertion_pooling.hpp"

#include <algorithm>
#include <cmath>

#include "task/config/assertion_outputs.hpp"

namespace hippocrypt::task {
namespace {

// All numbers were chosen on development splits.
constexpr std::size_t inside_zone = 0, before_zone = 1, after_zone = 2, zone_reach = 32;
constexpr float decay_before = 0.88F, decay_after = 0.7F;

struct ZoneWeights {
  float prior, inside, before, after;
};
constexpr ZoneWeights distance_weights{-1, 0.5F, 0.25F, 0.25F};
constexpr ZoneWeights scope_weights{-3, 0.35F, 0.075F, 0.25F};

constexpr float opening_output = 6, closing_output = -11, gate_softness = 1.2F;
constexpr float forward_scope_weight = 8, backward_scope_weight = 6;
constexpr std::size_t backward_reach = 12;

/// The bound keeps subnormal numbers, which are slow, out of the gradients.
float gate_of(float excess) {
  return 1 / (1 + std::exp(std::clamp(-excess / gate_softness, -20.0F, 20.0F)));
}

PooledLogit pool_zones(ConstMatrixView outputs, MentionRows rows, ZoneWeights weights) {
  PooledLogit pooled{weights.prior};
  const auto add = [&](std::size_t row, std::size_t zone, float weight) {
    pooled.logit += weight * (outputs(row, zone) - assertion_offset);
    pooled.slopes.push_back({row, zone, weight});
  };
  for (std::size_t row = rows.begin; row < rows.end; ++row)
    add(row, inside_zone, weights.inside / static_cast<float>(rows.end - rows.begin));
  // The first word also counts as one before, since annotators may mark "no" with the mention.
  for (std::size_t k = 0; k <= std::min(zone_reach, rows.begin - rows.sentence_begin); ++k) {
    add(rows.begin - k, before_zone, weights.before);
    weights.before *= decay_before;
  }
  for (std::size_t row = rows.end; row < std::min(rows.end + zone_reach, rows.sentence_end);
       ++row) {
    add(row, after_zone, weights.after);
    weights.after *= decay_after;
  }
  return pooled;
}

/// Adds `weight` times the probability that a scope is open behind `words`, which are ordered
/// towards the mention.
void add_scope(ConstMatrixView outputs, std::vector<OutputSlope> words, float weight,
               PooledLogit& pooled) {
  std::vector<float> passes(words.size());
  float is_open = 0;
  for (std::size_t w = 0; w < words.size(); ++w) {
    const float output = outputs(words[w].row, words[w].zone) - assertion_offset;
    const float opens = gate_of(output - opening_output), stays = gate_of(output - closing_output);
    words[w].slope = (1 - opens) * (opens * (1 - stays * is_open) + stays * (1 - stays) * is_open) /
                     gate_softness;
    passes[w] = (1 - opens) * stays;
    is_open = opens + passes[w] * is_open;
  }
  pooled.logit += weight * is_open;
  for (std::size_t w = words.size(); w-- > 0; weight *= passes[w]) {
    words[w].slope *= weight;
    if (weight < 1e-9F) weight = 0;
  }
  pooled.slopes.insert(pooled.slopes.end(), words.begin(), words.end());
}

}  // namespace

PooledLogit pool_by_distance(ConstMatrixView outputs, MentionRows rows) {
  return pool_zones(outputs, rows, distance_weights);
}

PooledLogit pool_by_scope(ConstMatrixView outputs, MentionRows rows) {
  PooledLogit pooled = pool_zones(outputs, rows, scope_weights);
  std::vector<OutputSlope> before, after;
  for (std::size_t row = rows.sentence_begin; row <= rows.begin; ++row)
    before.push_back({row, before_zone});
  for (std::size_t row = std::min(rows.end + backward_reach, rows.sentence_end); row-- > rows.end;)
    after.push_back({row, after_zone});
  add_scope(outputs, std::move(before), forward_scope_weight, pooled);
  add_scope(outputs, std::move(after), backward_scope_weight, pooled);
  return pooled;
}

}  // namespace hippocrypt::task
