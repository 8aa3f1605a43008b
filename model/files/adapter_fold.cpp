#include "model/files/adapter_fold.hpp"

#include <algorithm>
#include <cmath>

#include "model/files/adapter_config.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/tensor_names.hpp"
#include "model/lora/lora_merge.hpp"

namespace hippocrypt::model {
namespace {

bool changes_head_alone(const AdapterFolder& adapter) {
  const auto& copied = adapter.config.copied_modules;
  const bool copies_embedding =
      std::find(copied.begin(), copied.end(), "embed_tokens") != copied.end();
  return adapter.head || adapter.output ||
         std::any_of(adapter.whole.begin(), adapter.whole.end(), [&](const auto& t) {
           return t.name == head_name || (copies_embedding && t.name == embedding_name);
         });
}

Status put_whole_tensor(const WholeTensor& tensor, Model& model) {
  const ModelTensor place = find_model_tensor(model, tensor.name);
  if (place.shape == tensor.shape) {
    std::transform(tensor.values.begin(), tensor.values.end(), place.values.begin(),
                   [&place](float value) { return value + place.offset; });
    return {};
  }
  if (place.shape.empty()) {
    return Error{Errc::mismatch,
                 "the adapter holds " + tensor.name + ", which the model does not have"};
  }
  const bool has_tokens = tensor.name == embedding_name || tensor.name == head_name;
  return Error{
      Errc::mismatch,
      "the adapter holds " + tensor.name + " of shape " + shape_text(tensor.shape) +
          ", but the model's is " + shape_text(place.shape) +
          (has_tokens ? "; if tokens were added for the training, " + std::string{merge_with_peft}
                      : "")};
}

/// Gives each row the length that the adapter says (DoRA). A row of zeros has no direction.
void set_lengths(const std::vector<float>& lengths, MatrixView rows) {
  for (std::size_t r = 0; r < rows.rows(); ++r) {
    double squares = 0.0;
    for (const float value : rows.row(r)) squares += double{value} * double{value};
    if (squares == 0.0) continue;
    const double factor = double{lengths[r]} / std::sqrt(squares);
    for (float& value : rows.row(r)) value = static_cast<float>(double{value} * factor);
  }
}

/// The same as for a projection, for the output head.
Status fold_head(const AdapterTensor& tensor, double scale, Matrix& head) {
  if (tensor.a.cols() != head.cols() || tensor.b.rows() != head.rows()) {
    return Error{Errc::mismatch, "the adapter's matrices for lm_head do not fit the model's"};
  }
  add_low_rank(scale, tensor.a, tensor.b, head.view());
  if (!tensor.magnitude.empty()) set_lengths(tensor.magnitude, head.view());
  return {};
}

Status fold_projections(const AdapterFolder& adapter, Model& model) {
  HIPPOCRYPT_TRY(const LoraAdapter lora, to_lora_adapter(adapter, model.config));
  merge_adapter(lora, model.base);
  for (const AdapterTensor& tensor : adapter.tensors) {
    if (tensor.magnitude.empty()) continue;
    HIPPOCRYPT_TRY(const LoraTarget target,
                   lora_target_named(model.config->modules(), tensor.module));
    const LoraTargetShape shape = lora_target_shape(model.config, target);
    Matrix& stacked = model.base.at({static_cast<std::uint32_t>(tensor.block), shape.group});
    set_lengths(tensor.magnitude, stacked.view().row_block(shape.row_begin, shape.out));
  }
  return {};
}

}  // namespace

Status untie_head(Model& model) {
  ModelLiteral literal = model.config.literal();
  literal.tied_head = false;
  HIPPOCRYPT_TRY(model.config, ModelConfig::create(std::move(literal)));
  model.client.head = model.client.embedding;
  return {};
}

Status check_mergeable(const AdapterFolder& adapter) {
  if (adapter.config.invocation.empty()) return {};
  return Error{
      Errc::unsupported,
      "this adapter is an activated LoRA, which must not act on the input, so it cannot be "
      "merged into the weights; use it as an adapter in Hippocrypt or PEFT, or export it "
      "for llama-server with `hippocrypt adapter export --gguf`"};
}

Status fold_adapter(const AdapterFolder& adapter, Model& model) {
  HIPPOCRYPT_TRY_VOID(check_mergeable(adapter));
  if (model.config->tied_head && changes_head_alone(adapter)) {
    HIPPOCRYPT_TRY_VOID(untie_head(model));
  }
  for (const WholeTensor& tensor : adapter.whole) {
    HIPPOCRYPT_TRY_VOID(put_whole_tensor(tensor, model));
  }
  if (adapter.head) {
    const double scale = adapter.config.alpha / static_cast<double>(adapter.config.rank);
    HIPPOCRYPT_TRY_VOID(fold_head(*adapter.head, scale, model.client.head));
  }
  if (adapter.output) {
    HIPPOCRYPT_TRY_VOID(check_adapter_fits(adapter, model.config));
    merge_output_rows(adapter.output->rows, model.client.head.view());
  }
  if (adapter.tensors.empty()) return {};
  return fold_projections(adapter, model);
}

}  // namespace hippocrypt::model
