#include "model/files/gguf/gguf_names.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace hippocrypt::model {

std::vector<GgufMatrix> gguf_matrices(const ModelConfig& config, LoraTarget target) {
  static const std::map<std::string_view, std::string_view> names{
      {"q", "attn_q"},     {"k", "attn_k"},       {"v", "attn_v"},
      {"qkv", "attn_qkv"}, {"o", "attn_output"},  {"gate", "ffn_gate"},
      {"up", "ffn_up"},    {"gate_up", "ffn_up"}, {"down", "ffn_down"}};
  const LoraTargetShape shape = lora_target_shape(config, target);
  if (config->family == ModelFamily::granite4 && shape.group == LinearGroup::gate_up)
    return {{"ffn_gate", 0, config->ffn}, {"ffn_up", config->ffn, config->ffn}};
  return {{names.at(short_target_name(lora_target_name(config->modules(), target))), 0, shape.out}};
}

std::string_view gguf_module(const ModelConfig& config, LoraTarget target) {
  return gguf_matrices(config, target).front().module;
}

bool is_rotated_module(std::string_view module) { return module == "attn_q" || module == "attn_k"; }

double gguf_query_scalar(const ModelLiteral& model) {
  const bool is_largest_gemma =
      model.family == ModelFamily::gemma3 && model.blocks == 62 && model.heads != 0;
  const std::size_t scalar = is_largest_gemma ? model.hidden / model.heads : model.head_dim;
  return static_cast<double>(scalar);
}

std::size_t gguf_context_of(const ModelConfig& config) {
  const std::size_t window = config->sliding_window.tokens;
  if (window == 0 || config->family == ModelFamily::gemma3) return config->max_context;
  return std::min(config->max_context, window);
}

std::string_view gguf_norm(BlockVector norm) {
  constexpr std::array<std::string_view, block_vectors.size()> by_vector{
      "attn_norm.weight",    "ffn_norm.weight",    "",
      "attn_q_norm.weight",  "attn_k_norm.weight", "post_attention_norm.weight",
      "post_ffw_norm.weight"};
  return by_vector.at(static_cast<std::size_t>(norm));
}

std::string gguf_block_tensor(std::size_t block, std::string_view rest) {
  return "blk." + std::to_string(block) + "." + std::string{rest};
}

}  // namespace hippocrypt::model
