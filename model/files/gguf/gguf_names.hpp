#pragma once
// How llama.cpp names the tensors of a Llama-family model.

#include <cstddef>
#include <string>
#include <string_view>

#include "model/core/weights.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {

/// "attn_q" for q_proj.
std::string_view gguf_module(const ModelConfig& config, LoraTarget target);

/// Returns whether the matrix makes only queries or only keys.
bool is_rotated_module(std::string_view module);

/// Returns the query_scalar that llama.cpp assumes where a file gives no scale of the scores.
double gguf_query_scalar(const ModelLiteral& model);

inline constexpr const char* rope_divisors_name = "rope_freqs.weight";
inline constexpr const char* short_divisors_name = "rope_factors_short.weight";
inline constexpr const char* long_divisors_name = "rope_factors_long.weight";

/// "attn_norm.weight"; empty for biases, which have the names of their matrices.
std::string_view gguf_norm(BlockVector norm);

/// "blk.3.attn_q.weight"
std::string gguf_block_tensor(std::size_t block, std::string_view rest);

}  // namespace hippocrypt::model
