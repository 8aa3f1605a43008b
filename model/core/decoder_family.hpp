#pragma once
// The families of decoders that the built-in engine computes, and what their files leave unsaid.

#include <array>
#include <span>
#include <string_view>

#include "model/core/config.hpp"

namespace hippocrypt::model {

/// Says what the key sliding_window of config.json means.
enum class WindowRule : std::uint8_t {
  none,
  limits_context,  ///< The context is cut to the length at which the window changes nothing.
  all_layers,
  by_layer,  ///< layer_types lists the layers that have it.
};

/// Holds the values that transformers gives to absent keys of config.json.
struct FamilyDefaults {
  std::size_t kv_heads = 0;  ///< 0: as many as heads
  std::size_t head_dim = 0;  ///< 0: hidden / heads
  std::size_t max_context = 2048;
  std::size_t sliding_window = 0;  ///< 0: none
  double rope_theta = 1e4;
  double rms_epsilon = 1e-6;
  bool tied_head = false;
};

struct DecoderFamily {
  ModelFamily id = ModelFamily::llama;
  const char* title = "";
  const char* name = "";         ///< in JSON output
  std::string_view model_type;   ///< in config.json
  std::string_view model_class;  ///< in transformers, without "ForCausalLM"
  std::string_view gguf;         ///< general.architecture; empty if llama.cpp has none
  bool interleaves_gguf = true;  ///< GGUF has the rotated rows of q and k as neighbouring pairs.
  FamilyDefaults defaults = {};
  WindowRule window = WindowRule::none;
  bool has_window_switch = false;  ///< The window counts only with use_sliding_window.
  bool qkv_bias = false, qk_norm = false, post_norms = false;
  Activation activation = Activation::silu;
  Attention attention = Attention::softmax;
  bool was_foreign = false;          ///< An earlier release trained it only with PyTorch.
  bool has_longrope = false;         ///< LongRoPE takes the place of YaRN.
  std::size_t no_rope_interval = 0;  ///< By default, every such layer does not rotate.
  bool has_multipliers = false;      ///< of embeddings, scores, branches and logits
  /// Names for each LinearGroup the one module that holds it, where Llama has other modules.
  std::array<std::string_view, linear_group_count> group_modules = {};
  bool has_partial_rope = false;
  bool has_query_growth = false;
};

std::span<const DecoderFamily> decoder_families();
const DecoderFamily& family_of(const ModelLiteral& model);

/// Names a column of the table by which files identify a family.
using FamilyKey = std::string_view DecoderFamily::*;
/// Returns the first family that has this value, or null.
const DecoderFamily* find_family(FamilyKey key, std::string_view value);
/// Lists the values that published models have, for a message.
std::string family_list(FamilyKey key);

/// Stores the family in the literal, with the parts that all its models have.
void set_family_parts(ModelFamily family, ModelLiteral& literal);

/// Returns the matrices q, k, v, o, gate, up and down of a layer, as if none were fused.
std::vector<ForeignLayout::Module> separate_projections(const ModelLiteral& model);

/// Returns whether LoRA targets have the names and the order of a foreign model's. Earlier releases
/// trained such models as foreign ones, and their runs and configurations depend on both.
bool has_path_targets(const ModelLiteral& model);

/// Returns the matrices of a layer, sorted by their paths.
ForeignLayout path_targets_of(const ModelLiteral& model);

}  // namespace hippocrypt::model
