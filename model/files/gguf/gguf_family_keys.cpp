#include "model/files/gguf/gguf_family_keys.hpp"

#include "model/files/model_family.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* gguf_original_context = "rope.scaling.original_context_length";
constexpr const char* gguf_attention_factor = "rope.scaling.attn_factor";
constexpr const char* gguf_query_growth = "attention.temperature_scale";

std::string gguf_family_key(const ModelLiteral& literal, std::string_view rest) {
  return std::string{family_of(literal).gguf}.append(".").append(rest);
}

class FamilyKeyReader {
 public:
  FamilyKeyReader(const GgufMetadata& metadata, ModelLiteral& literal)
      : metadata_{metadata}, literal_{literal} {}

  Result<std::vector<std::string_view>> read() {
    const DecoderFamily& family = family_of(literal_);
    if (family.no_rope_interval > 0)
      literal_.rope_blocks = all_but_every(family.no_rope_interval, literal_.blocks);
    if (family.has_multipliers) HIPPOCRYPT_TRY_VOID(read_multipliers());
    if (family.has_query_growth) {
      HIPPOCRYPT_TRY(literal_.query_growth.beta, take(gguf_query_growth, 0.0, "rope.scaling_beta"));
      HIPPOCRYPT_TRY(literal_.query_growth.positions, original_context());
    }
    RopeScaling& scaling = literal_.rope_scaling;
    if (scaling.kind == RopeScalingKind::yarn) HIPPOCRYPT_TRY_VOID(read_yarn_keys(scaling));
    if (scaling.kind == RopeScalingKind::longrope) {
      HIPPOCRYPT_TRY(scaling.attention_factor, take(gguf_attention_factor, 1.0));
      HIPPOCRYPT_TRY(const auto tokens, original_context());
      limit_to_short_context(tokens, literal_);
    }
    return taken_;
  }

 private:
  /// Ollama has names of its own for some keys, and writes 0 for those that a model lacks.
  Result<double> take(std::string_view name, double otherwise, std::string_view in_ollama = {}) {
    taken_.push_back(name);
    if (!in_ollama.empty()) {
      HIPPOCRYPT_TRY(const double value, take(in_ollama, 0.0));
      if (value != 0.0) otherwise = value;
    }
    return metadata_.number_or(gguf_family_key(literal_, name), otherwise);
  }

  Result<std::uint64_t> original_context() const {
    return metadata_.unsigned_or(gguf_family_key(literal_, gguf_original_context),
                                 literal_.max_context);
  }

  Status read_multipliers() {
    HIPPOCRYPT_TRY(literal_.embedding_scale, take("embedding_scale", 1.0));
    HIPPOCRYPT_TRY(literal_.residual_scale, take("residual_scale", 1.0));
    HIPPOCRYPT_TRY(literal_.logit_divisor, take("logit_scale", 1.0));
    HIPPOCRYPT_TRY(const double of_scores, take("attention.scale", 0.0));
    if (of_scores != 0.0) set_score_multiplier(of_scores, literal_);
    return {};
  }

  Status read_yarn_keys(RopeScaling& scaling) {
    HIPPOCRYPT_TRY(scaling.factor, take("rope.scaling.factor", 1.0));
    HIPPOCRYPT_TRY(const auto tokens, original_context());
    scaling.original_context = static_cast<double>(tokens);
    HIPPOCRYPT_TRY(scaling.high_frequency,
                   take("rope.scaling.yarn_beta_fast", 32.0, "rope.scaling.beta_fast"));
    HIPPOCRYPT_TRY(scaling.low_frequency,
                   take("rope.scaling.yarn_beta_slow", 1.0, "rope.scaling.beta_slow"));
    HIPPOCRYPT_TRY(const double weight,
                   take("rope.scaling.yarn_log_multiplier", 0.0, "rope.scaling.mscale_all_dim"));
    HIPPOCRYPT_TRY(const double above, take("rope.scaling.mscale", 0.0));
    const bool has_both_weights = above != 0.0 && weight != 0.0;
    HIPPOCRYPT_TRY(const double further, take(gguf_attention_factor, 1.0));
    scaling.attention_factor =
        further * yarn_attention_factor(scaling.factor, has_both_weights ? above : 1.0) /
        yarn_attention_factor(scaling.factor, weight);
    return {};
  }

  const GgufMetadata& metadata_;
  ModelLiteral& literal_;
  std::vector<std::string_view> taken_;
};

}  // namespace

Result<std::vector<std::string_view>> read_gguf_family_keys(const GgufMetadata& metadata,
                                                            ModelLiteral& literal) {
  return FamilyKeyReader{metadata, literal}.read();
}

void add_gguf_family_keys(const ModelLiteral& literal, GgufHeader& header) {
  const auto add = [&](std::string_view name, double value) {
    header.add_number(gguf_family_key(literal, name), value);
  };
  const DecoderFamily& family = family_of(literal);
  if (family.has_multipliers) {
    add("embedding_scale", literal.embedding_scale);
    add("residual_scale", literal.residual_scale);
    add("logit_scale", literal.logit_divisor);
    add("attention.scale", score_multiplier_of(literal));
  }
  if (family.id == ModelFamily::granite4)
    header.add_count(gguf_family_key(literal, gguf_shared_width), literal.ffn);
  const RopeScaling& scaling = literal.rope_scaling;
  const std::string context_key = gguf_family_key(literal, gguf_original_context);
  if (family.has_query_growth) {
    add(gguf_query_growth, literal.query_growth.beta);
    header.add_count(context_key, literal.query_growth.positions);
  } else if (scaling.kind == RopeScalingKind::yarn || scaling.kind == RopeScalingKind::longrope) {
    header.add_count(context_key, static_cast<std::size_t>(scaling.original_context));
  }
  if (scaling.kind == RopeScalingKind::longrope)
    add(gguf_attention_factor, scaling.attention_factor);
  if (scaling.kind != RopeScalingKind::yarn) return;
  header.add_text(gguf_family_key(literal, "rope.scaling.type"), "yarn");
  add("rope.scaling.factor", scaling.factor);
  add("rope.scaling.yarn_beta_fast", scaling.high_frequency);
  add("rope.scaling.yarn_beta_slow", scaling.low_frequency);
  if (family.has_query_growth && scaling.attention_factor == 1.0) {
    add("rope.scaling.yarn_log_multiplier", 1.0);  // Published files say it in this way.
  } else {
    add(gguf_attention_factor, scaling.attention_factor / yarn_attention_factor(scaling.factor));
  }
}

}  // namespace hippocrypt::model
