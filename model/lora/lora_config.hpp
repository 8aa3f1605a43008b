#pragma once
// Which frozen matrices get a low-rank adapter, and of what rank (LoRA, Hu et al. 2021).

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/lora/output_adapter.hpp"

namespace hippocrypt::model {

/// Unless ModelLiteral::modules() is empty, a target is an index into it.
enum class LoraTarget : std::uint8_t { q = 0, k, v, o, gate, up, down };
inline constexpr std::size_t lora_target_count = 7;

/// PEFT's name: q_proj, k_proj, v_proj, o_proj, gate_proj, up_proj, down_proj.
const char* to_string(LoraTarget target);
/// Errors: out_of_range, naming the seven that exist.
Result<LoraTarget> lora_target_from_string(std::string_view name);

// These take ModelLiteral::modules(); an empty layout stands for the seven above.
std::vector<LoraTarget> all_lora_targets(const ForeignLayout& layout);
std::string lora_target_name(const ForeignLayout& layout, LoraTarget target);
/// Returns "q" for "self_attn.q_proj", "q_proj" and "q". Other kinds of names stay as they are.
std::string_view short_target_name(std::string_view name);
/// Takes a lora_target_name(), or a name with the same short form. Errors: out_of_range.
Result<LoraTarget> lora_target_named(const ForeignLayout& layout, const std::string& name);
/// Returns the module's path in transformers, such as "model.layers.3.self_attn.q_proj".
std::string lora_module_path(const ForeignLayout& layout, std::size_t block, LoraTarget target);

/// Where a target sits: rows [row_begin, row_begin + out) of the stacked matrix of `group`.
struct LoraTargetShape {
  LoraTarget target;
  LinearGroup group;
  std::size_t row_begin, out, in;
};
LoraTargetShape lora_target_shape(const ModelConfig& config, LoraTarget target);

/// Describes a linear head on the output of an encoder's first layers.
struct HeadShape {
  /// A head tags words, or gives a document one label (a softmax) or several (sigmoids).
  enum class Kind : std::uint8_t { tags, one_label, several_labels };

  std::size_t layer = 0;  ///< the number of layers that run; 0: there is no head
  Kind kind = Kind::tags;
  std::vector<std::string> outputs = {};  ///< their names, such as "O" and "B-drug"
  /// A head with name features has so many further values, and then some that only training uses.
  /// Their meaning is the task's (task/config/name_layout.hpp).
  std::size_t name_values = 0, scratch_values = 0;

  /// Returns whether outputs for assertions or links follow the tags. A stored head has only their
  /// names, such as "absent:after", which are a part of its format.
  bool has_offset_outputs() const {
    if (kind != Kind::tags || outputs.empty() || outputs.back().starts_with("I-")) return false;
    return outputs.back().ends_with(":after") || outputs.back().ends_with(":behind_pair");
  }
  friend bool operator==(const HeadShape&, const HeadShape&) = default;
};

/// Returns the last layer of the whole `encoder` that a new head may read. Except in BERT, a head
/// for labels needs a layer above it, without which PEFT would load it wrongly and say nothing.
std::size_t deepest_head_layer(const ModelConfig& encoder, HeadShape::Kind kind);

/// Returns how many outputs fit through the layers that transformers puts before the classifier.
std::size_t most_head_outputs(const ModelLiteral& encoder, HeadShape::Kind kind);

/// Returns the error for using an activated adapter on text without its invocation tokens.
Error adapter_not_invoked();

/// Unchecked values.
struct LoraLiteral {
  std::size_t rank = 8;
  double alpha = 16.0;
  std::vector<LoraTarget> targets = {LoraTarget::q, LoraTarget::v};
  std::size_t first_block = 0;  ///< the blocks below it have no adapter
  HeadShape head = {};          ///< With a head, `targets` may be empty.
  /// With these tokens, the adapter is an activated LoRA (Greenewald et al. 2025): it acts only
  /// from their last occurrence in a prompt on.
  std::vector<std::uint32_t> invocation = {};
  bool has_selector = false;  ///< A decoder's adapter may hold a SentenceSelector.
  /// Above 0, it has an output adapter for at most so many tokens, and `targets` may be empty.
  std::size_t output_slots = 0;
  bool trains_output = false;  ///< The adapter then also holds what that training needs.
};

/// Checked and immutable; targets are in enum order.
class LoraConfig {
 public:
  /// Errors: out_of_range (a rank of 0 or above the inputs of a target, an alpha that is not
  /// positive, no target, a target twice, no block, a head that the model cannot carry, invocation
  /// tokens that it lacks);
  /// not_finite (alpha). An encoder may be whole, or cut after the head's layer.
  static Result<LoraConfig> create(LoraLiteral literal, const ModelConfig& model);

  std::size_t rank() const { return literal_.rank; }
  std::size_t first_block() const { return literal_.first_block; }
  double alpha() const { return literal_.alpha; }
  /// alpha / rank, the factor of B·A·x.
  double scale() const { return literal_.alpha / static_cast<double>(literal_.rank); }
  const std::vector<LoraTarget>& targets() const { return literal_.targets; }
  bool is_activated() const { return !literal_.invocation.empty(); }
  const std::vector<std::uint32_t>& invocation() const { return literal_.invocation; }
  bool has_selector() const { return literal_.has_selector; }
  bool has_output() const { return literal_.output_slots > 0; }
  OutputLayout output() const {
    return {literal_.output_slots, model_.hidden, model_.vocab, literal_.trains_output};
  }
  bool has_head() const { return literal_.head.layer > 0; }
  const HeadShape& head() const { return literal_.head; }
  /// Returns how many layers of `model` run under this adapter.
  std::size_t layers_of(const ModelConfig& model) const {
    return has_head() ? literal_.head.layer : model->blocks;
  }
  /// Returns the model that it was made for, which may be whole or cut.
  const ModelLiteral& model() const { return model_; }
  const LoraLiteral& literal() const { return literal_; }
  const ForeignLayout& foreign() const { return model_.modules(); }
  std::string name_of(LoraTarget target) const { return lora_target_name(foreign(), target); }
  /// Over every field, for stamping on updates and adapter files.
  Hash256 fingerprint() const;

 private:
  LoraConfig(LoraLiteral literal, const ModelConfig& model)
      : literal_{std::move(literal)}, model_{model.literal()} {}
  LoraLiteral literal_;
  ModelLiteral model_;
};

}  // namespace hippocrypt::model
