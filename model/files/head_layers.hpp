#pragma once
// Expresses a trained linear head in the layers of transformers' own classes for token and sequence
// classification. It needs no weights of the base model, because an aggregator has none.
//
// Those classes put a dense layer and a nonlinearity before the classifier, which we keep in its
// linear range. Most of them label a document by its first token, so one constructed layer with
// uniform attention first writes the normalised mean of all tokens there.

#include "model/files/adapter_file.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

class HeadLayers {
 public:
  /// Both must outlive it, and LoraConfig::create must accept the shape for this encoder.
  HeadLayers(const ModelLiteral& encoder, const HeadShape& shape);

  /// Returns the number of layers in transformers, which includes the constructed one.
  std::size_t depth() const;
  /// Return the paths of the last dense layer and of the one before it, which may be empty.
  std::string output_path() const;
  std::string inner_path() const;
  /// Returns the keys of config.json that the head needs, except its labels and its depth.
  Json settings() const;
  /// Returns whether transformers computes the head correctly in this data type.
  bool works_in(TensorDtype dtype) const;

  /// Returns the modules that replace the model's own. The constructed layer's other modules have
  /// no effect. `head` is (outputs, hidden + 1).
  std::vector<WholeTensor> tensors(const Matrix& head) const;
  /// Returns the head that tensors() has put into these values, or nothing if they are of another
  /// form, as they are after further training elsewhere.
  std::optional<Matrix> head_in(const Matrix& inner, const Matrix& output,
                                std::span<const float> bias) const;

 private:
  struct DenseWeights {
    Matrix inner, output;
  };

  bool has_tags() const { return shape_.kind == HeadShape::Kind::tags; }
  bool is(EncoderFamily family) const { return encoder_.encoder == family; }
  /// Returns whether the inner layer holds the head's weights, and the output only selects them.
  bool has_weights_inside() const;
  /// Returns the power of two by which the stored weights differ from the head's.
  float weight_scale() const;
  DenseWeights dense_weights(const Matrix& head) const;
  void add_mean_layer(std::vector<WholeTensor>& tensors) const;

  const ModelLiteral& encoder_;
  const HeadShape& shape_;
};

/// Returns what precedes an encoder's tensors in a model with a head, such as "bert.".
std::string encoder_prefix(const ModelLiteral& encoder);

}  // namespace hippocrypt::model
