#include "model/files/head_layers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "model/core/encoder_family.hpp"
#include "model/files/encoder_model.hpp"

namespace hippocrypt::model {
namespace {

/// The mean outweighs a token's own state in the residual sum by this factor.
constexpr float mean_dominance = 0x1p22F;
/// For normalised values times this, tanh is the identity to the precision of fp32.
constexpr float tanh_linear_scale = 0x1p-15F;
/// For logits times this, GELU halves, and a LayerNorm divides by the root of its epsilon.
constexpr float gelu_linear_scale = 0x1p-30F;
/// For states plus this, GELU is the identity. The LayerNorm after it removes the shift.
constexpr float gelu_linear_shift = 256;

Matrix diagonal_matrix(std::size_t rows, std::size_t cols, float value) {
  Matrix matrix{rows, cols};
  for (std::size_t i = 0; i < std::min(rows, cols); ++i) matrix(i, i) = value;
  return matrix;
}

void add_dense_module(std::vector<WholeTensor>& tensors, const std::string& path,
                      const Matrix& weight, float bias = 0) {
  const auto values = weight.values();
  tensors.push_back(
      {path + ".weight", {weight.rows(), weight.cols()}, {values.begin(), values.end()}});
  tensors.push_back({path + ".bias", {weight.rows()}, std::vector(weight.rows(), bias)});
}

void add_plain_norm(std::vector<WholeTensor>& tensors, const std::string& path,
                    const ModelLiteral& encoder) {
  const std::size_t width = encoder.hidden;
  tensors.push_back({path + ".weight", {width}, std::vector(width, 1.0F)});
  if (encoder.norm_bias) tensors.push_back({path + ".bias", {width}, std::vector(width, 0.0F)});
}

/// Queries of zero attend to all tokens alike, and the values are the states themselves.
void add_mean_attention(std::vector<WholeTensor>& tensors, const std::string& stem,
                        const ModelLiteral& encoder) {
  // Longformer's first token attends through matrices of its own.
  const char* const suffix = encoder.encoder == EncoderFamily::longformer ? "_global" : "";
  const auto add = [&](std::size_t index, float diagonal) {
    add_dense_module(tensors, stem + encoder.modules().matrices.at(index).name + suffix,
                     diagonal_matrix(encoder.hidden, encoder.hidden, diagonal));
  };
  add(0, 0);
  if (is_deberta(encoder.encoder)) add(1, 0);        // Its positions attend to the keys.
  add(2, encoder.norms_after ? 1 : mean_dominance);  // A stream that no norm bounds may be large.
}

/// The first DeBERTa has the query, key and value of one head after another in one matrix. PEFT
/// cannot replace its biases, so the queries meet only zeros, and the values outweigh their bias.
void add_fused_mean_attention(std::vector<WholeTensor>& tensors, const std::string& stem,
                              const ModelLiteral& encoder) {
  const std::size_t width = encoder.hidden, size = encoder.head_dim;
  std::vector<float> fused(3 * width * width);
  for (std::size_t i = 0; i < width; ++i)
    fused[((i / size * 3 + 2) * size + i % size) * width + i] = mean_dominance;
  tensors.push_back({stem + "attention.self.in_proj.weight", {3 * width, width}, std::move(fused)});
  if (encoder.learned_positions) return;
  tensors.push_back(
      {stem + "attention.self.pos_proj.weight", {width, width}, std::vector<float>(width * width)});
}

bool agree_in_bfloat16(const Matrix& first, const Matrix& second) {
  return std::ranges::equal(first.values(), second.values(), [](float a, float b) {
    return std::abs(a - b) <= 0x1p-7F * std::abs(a);
  });
}

}  // namespace

std::string encoder_prefix(const ModelLiteral& encoder) {
  const std::string& layers = encoder.modules().layers;
  return layers.substr(0, layers.find('.') + 1);
}

HeadLayers::HeadLayers(const ModelLiteral& encoder, const HeadShape& shape)
    : encoder_{encoder}, shape_{shape} {
  HIPPOCRYPT_CHECK(shape.outputs.size() <= most_head_outputs(encoder, shape.kind));
}

std::size_t HeadLayers::depth() const {
  return shape_.layer + (has_tags() || is(EncoderFamily::modernbert) ? 0 : 1);
}

std::string HeadLayers::output_path() const {
  return !has_tags() && is_like_roberta(encoder_.encoder) ? "classifier.out_proj" : "classifier";
}

std::string HeadLayers::inner_path() const {
  if (is(EncoderFamily::modernbert)) return "head.dense";
  if (has_tags()) return "";
  if (is(EncoderFamily::distilbert)) return "pre_classifier";
  if (is_deberta(encoder_.encoder)) return "pooler.dense";
  return is_like_roberta(encoder_.encoder) ? "classifier.dense" : "bert.pooler.dense";
}

Json HeadLayers::settings() const {
  Json keys = Json::object();
  if (is(EncoderFamily::modernbert)) {
    keys["classifier_activation"] = "gelu";
    keys["classifier_bias"] = true;
    if (!has_tags()) keys["classifier_pooling"] = "mean";
  }
  // A list of windows would not fit the shortened model.
  if (is(EncoderFamily::longformer))
    keys["attention_window"] = 2 * (encoder_.sliding_window.tokens - 1);
  if (has_tags()) return keys;
  if (is_deberta(encoder_.encoder)) keys["pooler_hidden_act"] = "gelu";
  keys["problem_type"] = shape_.kind == HeadShape::Kind::one_label ? "single_label_classification"
                                                                   : "multi_label_classification";
  return keys;
}

bool HeadLayers::works_in(TensorDtype dtype) const {
  if (dtype == TensorDtype::f16) return inner_path().empty();
  // Beside the large offset of assertions and links, bf16 would lose their biases.
  if (dtype == TensorDtype::bf16 && shape_.has_offset_outputs()) return false;
  return dtype == TensorDtype::f32 || has_tags() || !is(EncoderFamily::modernbert);
}

bool HeadLayers::has_weights_inside() const {
  return is(has_tags() ? EncoderFamily::modernbert : EncoderFamily::distilbert);
}

float HeadLayers::weight_scale() const {
  if (has_tags()) return is(EncoderFamily::modernbert) ? gelu_linear_scale : 1;
  if (is_deberta(encoder_.encoder)) return 2 / gelu_linear_scale;
  return is(EncoderFamily::distilbert) || is(EncoderFamily::modernbert) ? 1 : 1 / tanh_linear_scale;
}

HeadLayers::DenseWeights HeadLayers::dense_weights(const Matrix& head) const {
  const std::size_t outputs = head.rows(), width = encoder_.hidden;
  const auto copy_row = [&](std::size_t row, float scale, std::span<float> to) {
    std::ranges::transform(head.row(row).first(width), to.begin(),
                           [scale](float value) { return scale * value; });
  };
  DenseWeights dense{{}, Matrix{outputs, width}};
  if (!has_weights_inside()) {
    const float inner = is_deberta(encoder_.encoder) ? gelu_linear_scale : 1 / weight_scale();
    if (!has_tags()) dense.inner = diagonal_matrix(width, width, inner);
    for (std::size_t k = 0; k < outputs; ++k) copy_row(k, weight_scale(), dense.output.row(k));
    return dense;
  }
  // Each logit is a difference of two features. In DistilBERT, x is relu(x) - relu(-x). In
  // ModernBERT, a feature that stays zero shows what its LayerNorm has subtracted from all.
  dense.inner = Matrix{width, width};
  const bool has_relu = is(EncoderFamily::distilbert);
  const float gain =
      has_relu ? 1 : 2 * static_cast<float>(std::sqrt(encoder_.rms_epsilon)) / weight_scale();
  for (std::size_t k = 0; k < outputs; ++k) {
    const std::size_t other = outputs + (has_relu ? k : 0);
    copy_row(k, weight_scale(), dense.inner.row(k));
    if (has_relu) copy_row(k, -weight_scale(), dense.inner.row(other));
    dense.output(k, k) = gain;
    dense.output(k, other) = -gain;
  }
  return dense;
}

void HeadLayers::add_mean_layer(std::vector<WholeTensor>& tensors) const {
  const ForeignLayout& layout = encoder_.modules();
  const std::string stem = fmt::format("{}.{}.", layout.layers, shape_.layer);
  const auto add = [&](const ForeignLayout::Module& module, float diagonal) {
    add_dense_module(tensors, stem + module.name, diagonal_matrix(module.out, module.in, diagonal));
  };
  is(EncoderFamily::deberta) ? add_fused_mean_attention(tensors, stem, encoder_)
                             : add_mean_attention(tensors, stem, encoder_);
  add(*std::ranges::find(layout.matrices, LinearGroup::attention_out,
                         &ForeignLayout::Module::group),
      mean_dominance);
  add(layout.matrices.back(), 0);  // The feed-forward branch adds nothing.
  const EncoderNames names = encoder_names(encoder_.encoder);
  add_plain_norm(tensors, stem + names.attention_norm, encoder_);
  add_plain_norm(tensors, stem + names.ffn_norm, encoder_);
  if (is(EncoderFamily::megatron_bert)) add_plain_norm(tensors, "bert.encoder.ln", encoder_);
}

std::vector<WholeTensor> HeadLayers::tensors(const Matrix& head) const {
  HIPPOCRYPT_CHECK(head.rows() == shape_.outputs.size() && head.cols() == encoder_.hidden + 1);
  const DenseWeights dense = dense_weights(head);
  std::vector<WholeTensor> all;
  add_dense_module(all, output_path(), dense.output);
  for (std::size_t k = 0; k < head.rows(); ++k) all.back().values[k] = head.row(k).back();
  const bool is_modern = is(EncoderFamily::modernbert);
  if (!inner_path().empty())
    add_dense_module(all, inner_path(), dense.inner,
                     is_modern && !has_tags() ? gelu_linear_shift : 0);
  if (is_modern) add_plain_norm(all, "head.norm", encoder_);
  if (depth() > shape_.layer) add_mean_layer(all);
  return all;
}

std::optional<Matrix> HeadLayers::head_in(const Matrix& inner, const Matrix& output,
                                          std::span<const float> bias) const {
  const std::size_t outputs = shape_.outputs.size(), width = encoder_.hidden;
  const Matrix& weights = has_weights_inside() ? inner : output;
  if (weights.rows() < outputs || weights.cols() != width || bias.size() != outputs) return {};
  Matrix head{outputs, width + 1};
  for (std::size_t k = 0; k < outputs; ++k) {
    std::ranges::transform(weights.row(k), head.row(k).begin(),
                           [scale = weight_scale()](float value) { return value / scale; });
    head(k, width) = bias[k];
  }
  const DenseWeights expected = dense_weights(head);
  if (!agree_in_bfloat16(inner, expected.inner) || !agree_in_bfloat16(output, expected.output))
    return {};
  return head;
}

}  // namespace hippocrypt::model
