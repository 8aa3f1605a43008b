#pragma once
// How llama.cpp names the tensors of a Llama-family model.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/core/weights.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {

/// Names a tensor of a layer, and the rows of a LoRA target that it holds.
struct GgufMatrix {
  std::string_view module;  ///< such as "attn_q"
  std::size_t row_begin = 0, rows = 0;
};
std::vector<GgufMatrix> gguf_matrices(const ModelConfig& config, LoraTarget target);
/// Returns the module of the first of them.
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

/// Returns the context in which llama.cpp computes the same. Only Gemma has windows there, so
/// another model's context ends where its window begins to matter.
std::size_t gguf_context_of(const ModelConfig& config);

}  // namespace hippocrypt::model
