#include "model/files/gguf/gguf_names.hpp"

#include <array>

namespace hippocrypt::model {

const char* gguf_module(LoraTarget target) {
  constexpr std::array<const char*, lora_target_count> by_target{
      "attn_q", "attn_k", "attn_v", "attn_output", "ffn_gate", "ffn_up", "ffn_down"};
  return by_target.at(static_cast<std::size_t>(target));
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
