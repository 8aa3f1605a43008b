#include "model/files/model_family.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/parse.hpp"
#include "model/files/half.hpp"

namespace hippocrypt::model {

double embedding_scale_of(ModelFamily family, std::size_t hidden) {
  if (family != ModelFamily::gemma3) return 1.0;
  // These models were trained in bfloat16, where the scale is rounded like everything else.
  const auto scale = static_cast<float>(std::sqrt(static_cast<double>(hidden)));
  return static_cast<double>(bfloat16_to_float(float_to_bfloat16(scale)));
}

void set_score_multiplier(double multiplier, ModelLiteral& literal) {
  // Rounding to float makes the way back through score_multiplier_of() exact.
  const auto rounded = static_cast<double>(static_cast<float>(std::clamp(multiplier, 0.0, 1e30)));
  literal.query_scalar = 1.0 / (rounded * rounded);
}

double score_multiplier_of(const ModelLiteral& literal) {
  return 1.0 / std::sqrt(literal.query_scalar);
}

double yarn_attention_factor(double factor, double weight) {
  return 1.0 + 0.1 * weight * std::log(std::max(factor, 1.0));
}

void limit_to_short_context(std::size_t tokens, ModelLiteral& literal) {
  literal.rope_scaling.original_context = static_cast<double>(tokens);
  literal.rope_scaling.long_context = literal.max_context;
  literal.max_context = std::min(literal.max_context, tokens);
}

bool has_norm(const ModelLiteral& literal, BlockVector norm) {
  return norm != BlockVector::qkv_bias && has_vector(norm, literal);
}

bool is_past_last_layer(std::string_view name, const ModelLiteral& literal) {
  const auto layer = parse_number<std::size_t>(name.substr(0, name.find('.')));
  return literal.blocks > 0 && (!layer || *layer >= literal.blocks);
}

std::vector<bool> all_but_every(std::size_t period, std::size_t blocks) {
  constexpr std::size_t most = 4096;  // more than ModelConfig takes
  std::vector<bool> out(std::min(blocks, most));
  for (std::size_t block = 0; block < out.size(); ++block) out[block] = (block + 1) % period != 0;
  return out;
}

Error unsupported_model(const std::string& source, const std::vector<std::string>& reasons) {
  return Error{
      Errc::unsupported,
      fmt::format("{}: this model is not supported: {}. The built-in engine has the decoders {}, "
                  "and the encoders BERT, DistilBERT, RoBERTa and ModernBERT; use one of them",
                  source, fmt::join(reasons, "; "), family_list(&DecoderFamily::model_class))};
}

}  // namespace hippocrypt::model
