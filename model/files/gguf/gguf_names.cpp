#include "model/files/gguf/gguf_names.hpp"

#include <array>
#include <map>

namespace hippocrypt::model {

std::string_view gguf_module(const ModelConfig& config, LoraTarget target) {
  static const std::map<std::string_view, std::string_view> names{
      {"q", "attn_q"},     {"k", "attn_k"},       {"v", "attn_v"},
      {"qkv", "attn_qkv"}, {"o", "attn_output"},  {"gate", "ffn_gate"},
      {"up", "ffn_up"},    {"gate_up", "ffn_up"}, {"down", "ffn_down"}};
  return names.at(short_target_name(lora_target_name(config->modules(), target)));
}

bool is_rotated_module(std::string_view module) { return module == "attn_q" || module == "attn_k"; }

double gguf_query_scalar(const ModelLiteral& model) {
  const bool is_largest_gemma =
      model.family == ModelFamily::gemma3 && model.blocks == 62 && model.heads != 0;
  const std::size_t scalar = is_largest_gemma ? model.hidden / model.heads : model.head_dim;
  return static_cast<double>(scalar);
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
