#pragma once
// How Hugging Face checkpoints name the parts of a Llama model.

#include <cstddef>
#include <string>
#include <string_view>

#include "model/core/weights.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {

/// Returns the module that holds a projection, such as "self_attn", and nothing for other names.
std::string_view parent_of_module(std::string_view module);

/// "model.layers.<block>.<rest>"
std::string block_tensor_name(std::size_t block, std::string_view rest);

/// "model.layers.3.self_attn.q_proj" for the module "q_proj"
std::string module_path(std::size_t block, std::string_view module);

inline constexpr std::string_view embedding_name = "model.embed_tokens.weight";
inline constexpr std::string_view final_norm_name = "model.norm.weight";
inline constexpr std::string_view head_name = "lm_head.weight";

/// Returns the name that a tensor of a model with images has in the language model alone, and an
/// empty one for the image encoder's. Other names are returned as they are.
std::string language_tensor_name(std::string_view name);

/// "input_layernorm.weight". With norms behind attention and feed-forward, the names of the others
/// say where they are too.
std::string_view norm_name(BlockVector norm, bool has_post_norms);

}  // namespace hippocrypt::model
