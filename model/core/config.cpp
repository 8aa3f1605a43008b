#include "model/core/config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <tuple>
#include <utility>

#include "model/core/decoder_family.hpp"
#include "model/core/encoder_family.hpp"

namespace hippocrypt::model {
namespace {

// Wide enough for every published Llama-family model, and small enough that a product of any two
// fits 64 bits and a lying file is refused before memory is asked for.
constexpr std::size_t max_vocab = std::size_t{1} << 20;
constexpr std::size_t max_width = std::size_t{1} << 17;
constexpr std::size_t max_blocks = 1024;
constexpr std::size_t max_heads = 1024;
constexpr std::size_t max_head_dim = 1024;
constexpr std::size_t max_tokens = std::size_t{1} << 20;

Status check_range(const char* field, std::size_t value, std::size_t limit) {
  if (value >= 1 && value <= limit) return {};
  return Error{Errc::out_of_range,
               fmt::format("{} is {}; a model needs 1 to {}", field, value, limit)};
}

/// `scaling` with what its kind does not use set to the defaults, so that equal models compare
/// equal.
RopeScaling used_parts(RopeScaling scaling) {
  if (scaling.kind == RopeScalingKind::longrope) return scaling;
  if (scaling.kind != RopeScalingKind::factors) scaling.divisors.clear();
  if (scaling.kind == RopeScalingKind::llama3 || scaling.kind == RopeScalingKind::yarn)
    return scaling;
  RopeScaling out{.kind = scaling.kind, .divisors = std::move(scaling.divisors)};
  if (out.kind == RopeScalingKind::linear) out.factor = scaling.factor;
  return out;
}

Status check_divisors(const std::vector<float>& divisors, std::size_t pairs) {
  if (divisors.size() != pairs) {
    return Error{Errc::mismatch, fmt::format("rope_scaling has {} divisors; there are {} pairs",
                                             divisors.size(), pairs)};
  }
  for (const float divisor : divisors) {
    if (!std::isfinite(divisor)) {
      return Error{Errc::not_finite, "every divisor of rope_scaling must be a number"};
    }
    if (divisor <= 0.0F) {
      return Error{Errc::out_of_range,
                   fmt::format("rope_scaling has the divisor {}; it must be above 0", divisor)};
    }
  }
  return {};
}

Status check_positive(const char* field, double value) {
  if (!std::isfinite(value)) {
    return Error{Errc::not_finite, fmt::format("{} must be a number", field)};
  }
  if (value > 0.0) return {};
  return Error{Errc::out_of_range, fmt::format("{} is {}; it must be above 0", field, value)};
}

Status check_window(const ModelLiteral& literal) {
  const SlidingWindow& window = literal.sliding_window;
  if (window.tokens == 0) return {};
  if (window.blocks.size() != literal.blocks) {
    return Error{Errc::mismatch, fmt::format("sliding_window describes {} layers; the model has {}",
                                             window.blocks.size(), literal.blocks)};
  }
  return check_positive("rope_theta of the layers with a sliding window", window.rope_theta);
}

Status check_rope(const ModelLiteral& literal) {
  const RopeScaling& scaling = literal.rope_scaling;
  for (const double value : {literal.rope_theta, scaling.factor, scaling.low_frequency,
                             scaling.high_frequency, scaling.original_context}) {
    if (!std::isfinite(value)) {
      return Error{Errc::not_finite, "rope_theta and every value of rope_scaling must be numbers"};
    }
  }
  HIPPOCRYPT_TRY_VOID(check_positive("rope_theta", literal.rope_theta));
  HIPPOCRYPT_TRY_VOID(check_positive("rope_scaling.attention_factor", scaling.attention_factor));
  if (scaling.kind == RopeScalingKind::longrope) {
    HIPPOCRYPT_TRY_VOID(check_range("max_context", scaling.long_context, max_tokens));
    HIPPOCRYPT_TRY_VOID(check_divisors(scaling.long_divisors, literal.rotated_pairs()));
  }
  if (scaling.kind == RopeScalingKind::factors || scaling.kind == RopeScalingKind::longrope) {
    return check_divisors(scaling.divisors, literal.rotated_pairs());
  }
  if (scaling.kind == RopeScalingKind::yarn && literal.rope_theta <= 1.0)
    return Error{Errc::out_of_range, "YaRN needs a rope_theta above 1"};
  if (scaling.factor < 1.0) {
    return Error{Errc::out_of_range,
                 fmt::format("rope_scaling.factor is {}; it must be 1 or more", scaling.factor)};
  }
  if (scaling.low_frequency <= 0.0 || scaling.high_frequency <= scaling.low_frequency ||
      scaling.original_context <= 0.0) {
    return Error{Errc::out_of_range,
                 "rope_scaling needs 0 < low_frequency < high_frequency and original_context > 0"};
  }
  return {};
}

Status check_family_settings(const ModelLiteral& literal) {
  if (literal.unrotated_dim >= literal.head_dim || literal.unrotated_dim % 2 != 0)
    return Error{Errc::out_of_range, "the rotated part of a head must be one or more whole pairs"};
  if (!literal.rope_blocks.empty() && literal.rope_blocks.size() != literal.blocks) {
    return Error{Errc::mismatch, fmt::format("no_rope_layers describes {} layers; the model has {}",
                                             literal.rope_blocks.size(), literal.blocks)};
  }
  if (literal.query_growth.beta != 0.0)
    HIPPOCRYPT_TRY_VOID(check_positive("llama_4_scaling_beta", literal.query_growth.beta));
  HIPPOCRYPT_TRY_VOID(
      check_range("original_max_position_embeddings", literal.query_growth.positions, max_tokens));
  HIPPOCRYPT_TRY_VOID(check_positive("residual_multiplier", literal.residual_scale));
  return check_positive("logits_scaling", literal.logit_divisor);
}

/// Only the models with has_path_targets() have these fields, so no released fingerprint changes.
void add_family_settings(const ModelLiteral& literal, Sha256& hash) {
  hash.add_field(family_of(literal).model_type).add_u64(literal.unrotated_dim);
  for (const bool rotates : literal.rope_blocks) hash.add_u64(rotates ? 1 : 0);
  hash.add_u64(literal.query_growth.positions);
  for (const double value : {literal.query_growth.beta, literal.rope_scaling.attention_factor,
                             literal.residual_scale, literal.logit_divisor}) {
    hash.add_u64(std::bit_cast<std::uint64_t>(value));
  }
}

/// Whether every field after qkv_bias has its default.
bool has_only_llama_parts(const ModelLiteral& literal) {
  return !literal.is_encoder() && !has_path_targets(literal) && !literal.qk_norm &&
         !literal.post_norms && literal.activation == Activation::silu &&
         literal.embedding_scale == 1.0 &&
         literal.query_scalar == static_cast<double>(literal.head_dim) &&
         literal.sliding_window == SlidingWindow{} && literal.attention == Attention::softmax;
}

/// Returns the properties that are false for every decoder.
std::array<bool, 7> encoder_properties(const ModelLiteral& literal) {
  return {literal.norms_after,     literal.learned_positions, !literal.gated_ffn,
          !literal.has_final_norm, literal.out_bias,          literal.ffn_bias,
          literal.norm_bias};
}

/// The fields after qkv_bias.
void add_other_parts(const ModelLiteral& literal, Sha256& hash) {
  const SlidingWindow& window = literal.sliding_window;
  hash.add_u64(literal.qk_norm ? 1 : 0).add_u64(literal.post_norms ? 1 : 0);
  hash.add_u64(static_cast<std::uint64_t>(literal.activation));
  for (const double value : {literal.embedding_scale, literal.query_scalar, window.rope_theta}) {
    hash.add_u64(std::bit_cast<std::uint64_t>(value));
  }
  hash.add_u64(window.tokens);
  for (const bool is_windowed : window.blocks) hash.add_u64(is_windowed ? 1 : 0);
  if (literal.attention == Attention::gaussian) hash.add_field("gaussian attention");
  if (has_path_targets(literal)) add_family_settings(literal, hash);
  if (!literal.is_encoder()) return;
  hash.add_field("encoder").add_u64(static_cast<std::uint64_t>(literal.encoder));
  for (const bool has : encoder_properties(literal)) hash.add_u64(has ? 1 : 0);
}

}  // namespace

const char* to_string(LinearGroup group) {
  constexpr std::array names{"qkv", "attention_out", "gate_up", "down",
                             "",    "out_gate_up",   "down_qkv"};
  return names.at(static_cast<std::size_t>(group));
}

std::vector<LinearSite> linear_sites(std::size_t first_block, std::size_t blocks,
                                     OfferedSites offered) {
  const auto first = static_cast<std::uint32_t>(first_block);
  const std::size_t end = first_block + blocks;
  std::vector<LinearSite> sites;
  for (std::uint32_t block = first; block < end; ++block) {
    for (std::size_t g = 0; g < linear_group_count; ++g) {
      sites.push_back({block, static_cast<LinearGroup>(g)});
    }
  }
  for (std::uint32_t block = first; offered.composed && block < end; ++block) {
    sites.push_back({block, LinearGroup::out_gate_up});
    if (block + 1 < end) sites.push_back({block, LinearGroup::down_qkv});
  }
  return sites;
}

Result<ModelConfig> ModelConfig::create(ModelLiteral literal) {
  const auto limits = {std::tuple{"vocab", literal.vocab, max_vocab},
                       std::tuple{"hidden", literal.hidden, max_width},
                       std::tuple{"blocks", literal.blocks, max_blocks},
                       std::tuple{"heads", literal.heads, max_heads},
                       std::tuple{"kv_heads", literal.kv_heads, max_heads},
                       std::tuple{"ffn", literal.ffn, max_width},
                       std::tuple{"max_context", literal.max_context, max_tokens}};
  for (const auto& [field, value, limit] : limits) {
    HIPPOCRYPT_TRY_VOID(check_range(field, value, limit));
  }
  if (literal.heads % literal.kv_heads != 0) {
    return Error{Errc::out_of_range, fmt::format("kv_heads is {}, which does not divide heads ({})",
                                                 literal.kv_heads, literal.heads)};
  }
  if (literal.head_dim == 0) {
    if (literal.hidden % literal.heads != 0) {
      return Error{Errc::out_of_range,
                   fmt::format("heads ({}) does not divide hidden ({}); give head_dim",
                               literal.heads, literal.hidden)};
    }
    literal.head_dim = literal.hidden / literal.heads;
  }
  HIPPOCRYPT_TRY_VOID(check_range("head_dim", literal.head_dim, max_head_dim));
  if (literal.head_dim % 2 != 0 && !literal.learned_positions) {
    return Error{
        Errc::out_of_range,
        fmt::format("head_dim is {}; rotary positions need an even one", literal.head_dim)};
  }
  HIPPOCRYPT_TRY_VOID(check_range("heads * head_dim", literal.heads * literal.head_dim, max_width));
  HIPPOCRYPT_TRY_VOID(check_family_settings(literal));
  literal.rope_scaling = used_parts(std::move(literal.rope_scaling));
  HIPPOCRYPT_TRY_VOID(check_rope(literal));
  HIPPOCRYPT_TRY_VOID(check_window(literal));
  const auto& windowed = literal.sliding_window.blocks;
  if (literal.sliding_window.tokens == 0 ||
      std::find(windowed.begin(), windowed.end(), true) == windowed.end()) {
    literal.sliding_window = {};
  }
  if (literal.query_scalar == 0.0) literal.query_scalar = static_cast<double>(literal.head_dim);
  HIPPOCRYPT_TRY_VOID(check_positive("query_scalar", literal.query_scalar));
  HIPPOCRYPT_TRY_VOID(check_positive("embedding_scale", literal.embedding_scale));
  if (!std::isfinite(literal.rms_epsilon)) {
    return Error{Errc::not_finite, "rms_epsilon must be a number"};
  }
  if (literal.rms_epsilon <= 0.0 || literal.rms_epsilon >= 1.0) {
    return Error{Errc::out_of_range,
                 fmt::format("rms_epsilon is {}; it must lie between 0 and 1, both excluded",
                             literal.rms_epsilon)};
  }
  HIPPOCRYPT_CHECK(literal.is_encoder() || encoder_properties(literal) == encoder_properties({}));
  if (literal.is_encoder()) literal.named_modules.matrices = encoder_matrices(literal);
  if (has_path_targets(literal)) literal.named_modules = path_targets_of(literal);
  return ModelConfig{std::move(literal)};
}

ModelConfig ModelConfig::with_long_context() const {
  ModelConfig longer = *this;
  longer.literal_.max_context = std::max(literal_.max_context, literal_.rope_scaling.long_context);
  return longer;
}

std::size_t ModelConfig::out_features(LinearGroup group) const {
  switch (group) {
    case LinearGroup::qkv:
    case LinearGroup::down_qkv:
      return query_width() + 2 * kv_width();
    case LinearGroup::attention_out:
    case LinearGroup::down:
      return literal_.hidden;
    case LinearGroup::gate_up:
    case LinearGroup::out_gate_up:
      return literal_.gated_ffn ? 2 * literal_.ffn : literal_.ffn;
  }
  check_failed(__FILE__, __LINE__, "linear group");
}

std::size_t ModelConfig::in_features(LinearGroup group) const {
  switch (group) {
    case LinearGroup::qkv:
    case LinearGroup::gate_up:
      return literal_.hidden;
    case LinearGroup::attention_out:
    case LinearGroup::out_gate_up:
      return query_width();
    case LinearGroup::down:
    case LinearGroup::down_qkv:
      return literal_.ffn;
  }
  check_failed(__FILE__, __LINE__, "linear group");
}

Hash256 ModelConfig::fingerprint() const {
  Sha256 hash;
  hash.add_field("hippocrypt model config 1");
  for (const std::size_t value :
       {literal_.vocab, literal_.hidden, literal_.blocks, literal_.heads, literal_.kv_heads,
        literal_.head_dim, literal_.ffn, literal_.max_context}) {
    hash.add_u64(value);
  }
  const RopeScaling& scaling = literal_.rope_scaling;
  for (const double value :
       {literal_.rope_theta, literal_.rms_epsilon, scaling.factor, scaling.low_frequency,
        scaling.high_frequency, scaling.original_context}) {
    hash.add_u64(std::bit_cast<std::uint64_t>(value));
  }
  hash.add_u64(literal_.tied_head ? 1 : 0);
  // The fingerprint stops where a model has nothing of what follows, as it did before there was
  // such a thing.
  const bool is_llama = has_only_llama_parts(literal_);
  if (is_llama && scaling.kind == RopeScalingKind::none && !literal_.qkv_bias) return hash.finish();
  hash.add_u64(literal_.qkv_bias ? 1 : 0);
  hash.add_u64(static_cast<std::uint64_t>(scaling.kind));
  for (const float divisor : scaling.divisors) hash.add_u64(std::bit_cast<std::uint32_t>(divisor));
  if (!is_llama) add_other_parts(literal_, hash);
  return hash.finish();
}

}  // namespace hippocrypt::model
