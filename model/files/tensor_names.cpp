#include "model/files/tensor_names.hpp"

namespace hippocrypt::model {

std::string_view parent_of_module(std::string_view module) {
  if (module == "qkv_proj") return "self_attn";
  if (module == "gate_up_proj") return "mlp";
  if (module == "input_linear" || module == "output_linear") return "shared_mlp";
  const auto target = lora_target_from_string(module);
  if (!target.has_value()) return {};
  return *target <= LoraTarget::o ? "self_attn" : "mlp";
}

std::string block_tensor_name(std::size_t block, std::string_view rest) {
  return "model.layers." + std::to_string(block) + "." + std::string{rest};
}

std::string module_path(std::size_t block, std::string_view module) {
  return block_tensor_name(block, parent_of_module(module)) + "." + std::string{module};
}

std::string language_tensor_name(std::string_view name) {
  constexpr std::string_view outer = "model.", language = "language_model.";
  std::string_view rest = name.substr(name.starts_with(outer) ? outer.size() : 0);
  if (rest.starts_with("vision_tower.") || rest.starts_with("multi_modal_projector.")) return {};
  if (!rest.starts_with(language)) return std::string{name};
  rest.remove_prefix(language.size());
  const bool is_whole = rest.starts_with(outer) || rest == head_name;
  return std::string{is_whole ? "" : outer}.append(rest);
}

std::string_view norm_name(BlockVector norm, bool has_post_norms) {
  switch (norm) {
    case BlockVector::attention_norm:
      return "input_layernorm.weight";
    case BlockVector::ffn_norm:
      return has_post_norms ? "pre_feedforward_layernorm.weight"
                            : "post_attention_layernorm.weight";
    case BlockVector::q_norm:
      return "self_attn.q_norm.weight";
    case BlockVector::k_norm:
      return "self_attn.k_norm.weight";
    case BlockVector::post_attention_norm:
      return "post_attention_layernorm.weight";
    case BlockVector::post_ffn_norm:
      return "post_feedforward_layernorm.weight";
    case BlockVector::qkv_bias:
    case BlockVector::out_bias:
    case BlockVector::gate_up_bias:
    case BlockVector::down_bias:
    case BlockVector::attention_norm_bias:
    case BlockVector::ffn_norm_bias:
      break;
  }
  check_failed(__FILE__, __LINE__, "a bias has the name of its matrix");
}

}  // namespace hippocrypt::model
