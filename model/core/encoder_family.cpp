#include "model/core/encoder_family.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

namespace hippocrypt::model {

void make_encoder(EncoderFamily family, ModelLiteral& literal) {
  HIPPOCRYPT_CHECK(family != EncoderFamily::none);
  constexpr std::array paths{"",
                             "bert.encoder.layer",
                             "distilbert.transformer.layer",
                             "roberta.encoder.layer",
                             "model.layers",
                             "deberta.encoder.layer",
                             "deberta.encoder.layer",
                             "bert.encoder.layer",
                             "longformer.encoder.layer"};
  const bool is_modern = family == EncoderFamily::modernbert;
  literal.encoder = family;
  literal.named_modules.layers = paths.at(static_cast<std::size_t>(family));
  literal.tied_head = true;
  literal.activation = Activation::exact_gelu;
  literal.gated_ffn = is_modern;
  literal.has_final_norm = is_modern || family == EncoderFamily::megatron_bert;
  literal.norms_after = !literal.has_final_norm;
  literal.learned_positions = !is_modern;
  literal.qkv_bias = literal.out_bias = literal.ffn_bias = literal.norm_bias = !is_modern;
}

std::vector<ForeignLayout::Module> encoder_matrices(const ModelLiteral& literal) {
  using enum LinearGroup;
  const std::size_t hidden = literal.hidden, ffn = literal.ffn;
  const std::size_t query = literal.heads * literal.head_dim;
  const std::size_t kv = literal.kv_heads * literal.head_dim;
  const std::size_t inner = literal.gated_ffn ? 2 * ffn : ffn;
  if (literal.encoder == EncoderFamily::modernbert) {
    return {{"attn.Wqkv", query + 2 * kv, hidden, qkv},
            {"attn.Wo", hidden, query, attention_out},
            {"mlp.Wi", inner, hidden, gate_up},
            {"mlp.Wo", hidden, ffn, down}};
  }
  const auto name = [&](const char* in_bert, const char* in_distilbert) {
    return literal.encoder == EncoderFamily::distilbert ? in_distilbert : in_bert;
  };
  std::vector<ForeignLayout::Module> all{
      {name("attention.self.query", "attention.q_lin"), query, hidden, qkv},
      {name("attention.self.key", "attention.k_lin"), kv, hidden, qkv, query},
      {name("attention.self.value", "attention.v_lin"), kv, hidden, qkv, query + kv},
      {name("attention.output.dense", "attention.out_lin"), hidden, query, attention_out},
      {name("intermediate.dense", "ffn.lin1"), inner, hidden, gate_up},
      {name("output.dense", "ffn.lin2"), hidden, ffn, down}};
  if (literal.encoder == EncoderFamily::deberta) {
    all.erase(all.begin(), all.begin() + 2);
    all.front() = {"attention.self.in_proj", query + 2 * kv, hidden, qkv};
  }
  for (ForeignLayout::Module& matrix : all) {
    if (literal.encoder == EncoderFamily::deberta_v2 && matrix.group == qkv) matrix.name += "_proj";
  }
  return all;
}

Result<ModelConfig> first_layers(const ModelConfig& encoder, std::size_t layers) {
  HIPPOCRYPT_CHECK(encoder->is_encoder());
  if (layers == 0 || layers > encoder->blocks) {
    return Error{Errc::out_of_range,
                 fmt::format("the model cannot stop after layer {}; choose 1 to {}", layers,
                             encoder->blocks)};
  }
  ModelLiteral literal = encoder.literal();
  literal.blocks = layers;
  literal.sliding_window.blocks.resize(layers);
  return ModelConfig::create(std::move(literal));
}

}  // namespace hippocrypt::model
