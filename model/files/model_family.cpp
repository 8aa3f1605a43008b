#include "model/files/model_family.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "model/files/half.hpp"

namespace hippocrypt::model {

const char* to_string(ModelFamily family) {
  constexpr std::array names{"llama", "qwen2", "qwen3", "gemma3", "gaussian_llama"};
  return names.at(static_cast<std::size_t>(family));
}

ModelFamily family_of(const ModelConfig& config) {
  if (config->attention == Attention::gaussian) return ModelFamily::gaussian_llama;
  if (config->post_norms) return ModelFamily::gemma3;
  if (config->qk_norm) return ModelFamily::qwen3;
  return config->qkv_bias ? ModelFamily::qwen2 : ModelFamily::llama;
}

void set_family_parts(ModelFamily family, ModelLiteral& literal) {
  literal.qk_norm = family == ModelFamily::qwen3 || family == ModelFamily::gemma3;
  literal.post_norms = family == ModelFamily::gemma3;
  literal.activation = family == ModelFamily::gemma3 ? Activation::gelu : Activation::silu;
  if (family == ModelFamily::gaussian_llama) literal.attention = Attention::gaussian;
}

double embedding_scale_of(ModelFamily family, std::size_t hidden) {
  if (family != ModelFamily::gemma3) return 1.0;
  // These models were trained in bfloat16, where the scale is rounded like everything else.
  const auto scale = static_cast<float>(std::sqrt(static_cast<double>(hidden)));
  return static_cast<double>(bfloat16_to_float(float_to_bfloat16(scale)));
}

bool has_norm(const ModelLiteral& literal, BlockVector norm) {
  return norm != BlockVector::qkv_bias && has_vector(norm, literal);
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
      fmt::format(
          "{}: this model is not supported: {}. Use a Llama, "
          "Mistral, Qwen2, Qwen3 or Gemma 3 model, or a BERT, DistilBERT, RoBERTa or ModernBERT",
          source, fmt::join(reasons, "; "))};
}

}  // namespace hippocrypt::model
