#include "model/core/decoder_family.hpp"

#include <algorithm>

#include "base/text_table.hpp"

namespace hippocrypt::model {
namespace {

constexpr DecoderFamily family_table[] = {
    {.title = "Llama",
     .name = "llama",
     .model_type = "llama",
     .model_class = "Llama",
     .gguf = "llama"},
    {.id = ModelFamily::mistral,
     .title = "Mistral",
     .name = "llama",
     .model_type = "mistral",
     .model_class = "Mistral",
     .gguf = "llama",
     .defaults = {.kv_heads = 8, .max_context = 131072, .sliding_window = 4096},
     .window = WindowRule::limits_context},
    {.id = ModelFamily::qwen2,
     .title = "Qwen2 (biases on queries, keys and values)",
     .name = "qwen2",
     .model_type = "qwen2",
     .model_class = "Qwen2",
     .gguf = "qwen2",
     .interleaves_gguf = false,
     .defaults = {.kv_heads = 32, .max_context = 32768, .sliding_window = 4096},
     .window = WindowRule::limits_context,
     .has_window_switch = true,
     .qkv_bias = true},
    {.id = ModelFamily::qwen3,
     .title = "Qwen3 (norms of queries and keys)",
     .name = "qwen3",
     .model_type = "qwen3",
     .model_class = "Qwen3",
     .gguf = "qwen3",
     .interleaves_gguf = false,
     .defaults = {.kv_heads = 32, .head_dim = 128, .max_context = 32768, .sliding_window = 4096},
     .window = WindowRule::limits_context,
     .has_window_switch = true,
     .qk_norm = true},
    {.id = ModelFamily::gemma3,
     .title = "Gemma 3",
     .name = "gemma3",
     .model_type = "gemma3_text",
     .model_class = "Gemma3",
     .gguf = "gemma3",
     .interleaves_gguf = false,
     .defaults = {.kv_heads = 4,
                  .head_dim = 256,
                  .max_context = 131072,
                  .sliding_window = 4096,
                  .rope_theta = 1e6,
                  .tied_head = true},
     .window = WindowRule::by_layer,
     .qk_norm = true,
     .post_norms = true,
     .activation = Activation::gelu},
    // Under Llama's name, other programs would run it with a softmax and not say so.
    {.id = ModelFamily::gaussian_llama,
     .title = "Llama with Gaussian kernel attention",
     .name = "gaussian_llama",
     .model_type = "gaussian_llama",
     .model_class = "GaussianLlama",
     .gguf = "",
     .attention = Attention::gaussian},
    {.id = ModelFamily::smollm3,
     .title = "SmolLM3",
     .name = "smollm3",
     .model_type = "smollm3",
     .model_class = "SmolLM3",
     .gguf = "smollm3",
     .defaults = {.kv_heads = 4, .max_context = 32768, .rope_theta = 2e6, .tied_head = true},
     .window = WindowRule::by_layer,
     .has_window_switch = true,
     .was_foreign = true,
     .no_rope_interval = 4},
    {.id = ModelFamily::granite,
     .title = "Granite",
     .name = "granite",
     .model_type = "granite",
     .model_class = "Granite",
     .gguf = "granite",
     .was_foreign = true,
     .has_multipliers = true},
    {.id = ModelFamily::phi3,
     .title = "Phi-3 or Phi-4",
     .name = "phi3",
     .model_type = "phi3",
     .model_class = "Phi3",
     .gguf = "phi3",
     .interleaves_gguf = false,
     .defaults = {.max_context = 4096, .rms_epsilon = 1e-5},
     .window = WindowRule::all_layers,
     .was_foreign = true,
     .has_longrope = true,
     .group_modules = {"self_attn.qkv_proj", "", "mlp.gate_up_proj", ""},
     .has_partial_rope = true},
    {.id = ModelFamily::ministral,
     .title = "Ministral",
     .name = "ministral",
     .model_type = "ministral",
     .model_class = "Ministral",
     .gguf = "llama",
     .defaults = {.kv_heads = 8, .max_context = 131072, .sliding_window = 4096},
     .window = WindowRule::by_layer,
     .was_foreign = true},
    {.id = ModelFamily::ministral3,
     .title = "Ministral 3",
     .name = "ministral3",
     .model_type = "ministral3",
     .model_class = "Ministral3",
     .gguf = "mistral3",
     .defaults = {.kv_heads = 8, .head_dim = 128, .max_context = 262144, .rms_epsilon = 1e-5},
     .window = WindowRule::all_layers,
     .was_foreign = true,
     .has_query_growth = true},
    {.id = ModelFamily::granite4,
     .title = "Granite 4.0 (dense)",
     .name = "granite4",
     .model_type = "granitemoehybrid",
     .model_class = "GraniteMoeHybrid",
     .gguf = "granite",
     .was_foreign = true,
     .has_multipliers = true,
     .group_modules = {"", "", "shared_mlp.input_linear", "shared_mlp.output_linear"}},
};

}  // namespace

std::span<const DecoderFamily> decoder_families() { return family_table; }

const DecoderFamily& family_of(const ModelLiteral& model) {
  const auto row = static_cast<std::size_t>(model.family);
  HIPPOCRYPT_CHECK(row < std::size(family_table) && family_table[row].id == model.family);
  return family_table[row];
}

const DecoderFamily* find_family(FamilyKey key, std::string_view value) {
  const DecoderFamily* const found = std::ranges::find(family_table, value, key);
  return value.empty() || found == std::end(family_table) ? nullptr : found;
}

std::string family_list(FamilyKey key) {
  std::vector<std::string> values;
  for (const DecoderFamily& family : family_table) {
    if (family.attention == Attention::softmax && find_family(key, family.*key) == &family)
      values.emplace_back(family.*key);
  }
  return word_list(values, "and");
}

void set_family_parts(ModelFamily family, ModelLiteral& literal) {
  literal.family = family;
  const DecoderFamily& row = family_of(literal);
  literal.qkv_bias = row.qkv_bias;
  literal.qk_norm = row.qk_norm;
  literal.post_norms = row.post_norms;
  literal.activation = row.activation;
  literal.attention = row.attention;
}

std::vector<ForeignLayout::Module> separate_projections(const ModelLiteral& model) {
  using enum LinearGroup;
  const std::size_t query = model.heads * model.head_dim, kv = model.kv_heads * model.head_dim;
  const std::size_t hidden = model.hidden, ffn = model.ffn;
  return {{"self_attn.q_proj", query, hidden, qkv},
          {"self_attn.k_proj", kv, hidden, qkv, query},
          {"self_attn.v_proj", kv, hidden, qkv, query + kv},
          {"self_attn.o_proj", hidden, query, attention_out},
          {"mlp.gate_proj", ffn, hidden, gate_up},
          {"mlp.up_proj", ffn, hidden, gate_up, ffn},
          {"mlp.down_proj", hidden, ffn, down}};
}

bool has_path_targets(const ModelLiteral& model) {
  return family_of(model).was_foreign || model.rope_scaling.kind == RopeScalingKind::yarn;
}

ForeignLayout path_targets_of(const ModelLiteral& model) {
  ForeignLayout layout{"model.layers", "model.layers"};
  for (const ForeignLayout::Module& matrix : separate_projections(model)) {
    const auto whole = family_of(model).group_modules.at(static_cast<std::size_t>(matrix.group));
    if (!whole.empty() && !layout.empty() && layout.matrices.back().name == whole) {
      layout.matrices.back().out += matrix.out;
      continue;
    }
    layout.matrices.push_back(matrix);
    if (!whole.empty()) layout.matrices.back().name = whole;
  }
  std::ranges::sort(layout.matrices, {}, &ForeignLayout::Module::name);
  return layout;
}

}  // namespace hippocrypt::model
