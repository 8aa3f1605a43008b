#include "model/files/gguf/gguf_names.hpp"

#include <array>

#include "hippocrypt/check.hpp"

namespace hippocrypt::model {

const char* gguf_module(LoraTarget target) {
  constexpr std::array<const char*, lora_target_count> by_target{
      "attn_q", "attn_k", "attn_v", "attn_output", "ffn_gate", "ffn_up", "ffn_down"};
  return by_target.at(static_cast<std::size_t>(target));
}

std::string_view gguf_norm(BlockVector norm) {
  switch (norm) {
    case BlockVector::attention_norm:
      return "attn_norm.weight";
    case BlockVector::ffn_norm:
      return "ffn_norm.weight";
    case BlockVector::q_norm:
      return "attn_q_norm.weight";
    case BlockVector::k_norm:
      return "attn_k_norm.weight";
    case BlockVector::post_attention_norm:
      return "post_attention_norm.weight";
    case BlockVector::post_ffn_norm:
      return "post_ffw_norm.weight";
    case BlockVector::qkv_bias:
      return {};
  }
  check_failed(__FILE__, __LINE__, "block vector");
}

std::string gguf_block_tensor(std::size_t block, std::string_view rest) {
  return "blk." + std::to_string(block) + "." + std::string{rest};
}

}  // namespace hippocrypt::model
