#pragma once
// What computes the gradients of a run. Charging, sampling, clipping, noise and the optimizer stay
// with the library, whatever the engine.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

struct ModelOptions;

/// The LoRA factors of one frozen matrix W, which then maps x to W·x + scale·B·A·x.
struct LoraMatrix {
  std::string module;        ///< as in transformers, such as "model.layers.0.self_attn.q_proj"
  std::span<const float> a;  ///< (rank, inputs), row by row
  std::span<const float> b;  ///< (outputs, rank), row by row
};

/// A view of an adapter, which is valid during one call. Without matrices it is the base model.
struct LoraValues {
  std::size_t rank = 1;                   ///< of every matrix
  double scale = 1;                       ///< alpha / rank
  bool trains_a = false;                  ///< whether a gradient has values for A
  bool trains_b = true;                   ///< whether it has values for B
  std::vector<LoraMatrix> matrices = {};  ///< layer by layer
  bool is_activated = false;  ///< whether it acts only after WeightedTokens::input_tokens
  /// An output adapter adds a row to that of each of these tokens in the output matrix (lm_head).
  /// The rows are frozen, so a gradient has no values for them.
  std::vector<std::uint32_t> output_tokens = {};
  std::span<const float> output_rows = {};  ///< (output_tokens, hidden size), row-major

  /// Returns the length of a gradient. For each matrix it holds A and then B, if they are trained.
  std::size_t gradient_size() const {
    std::size_t size = 0;
    for (const LoraMatrix& matrix : matrices)
      size += (trains_a ? matrix.a.size() : 0) + (trains_b ? matrix.b.size() : 0);
    return size;
  }
};

/// One sequence. Its loss is the weighted sum of the cross-entropy of each next token.
struct WeightedTokens {
  std::vector<std::uint32_t> tokens;  ///< IDs of the model's tokenizer
  std::vector<float> weights;         ///< weights[t] is for predicting tokens[t + 1]; the last is 0
  /// An activated adapter must leave so many first tokens unchanged. It is 0 for a plain adapter.
  std::size_t input_tokens = 0;
};

/// All sequences that one patient, or another privacy unit, adds to a batch.
using PatientTokens = std::vector<WeightedTokens>;

/// Computes per-sample gradients; see RunOptions::engine. A run makes one call at a time, but not
/// always on the same thread. An error or an exception stops the run, which can be resumed.
///
/// The privacy guarantee holds for any values that an engine returns, provided that it keeps the
/// tokens secret, and that a patient's gradient depends only on the adapter and on that patient.
class GradientEngine {
 public:
  /// Takes one patient's loss and its gradient. The engine must return any error of it.
  using Sink = std::function<Status(double loss, std::span<const float> gradient)>;

  /// Opens the library's own transformer, or the PyTorch worker if `options.engine` says so. The
  /// backend must be local, and no adapter may be named. Errors: those of Model::open.
  static Result<std::shared_ptr<GradientEngine>> open(const ModelOptions& options);

  virtual ~GradientEngine() = default;

  /// Calls `sink` once for each patient, in their order. A gradient that is not finite must not be
  /// an error; it counts as zero.
  virtual Status gradients(const LoraValues& adapter, std::span<const PatientTokens> patients,
                           const Sink& sink) = 0;

  /// Returns the unweighted loss at each position, in nats; it is 0 where the weight is 0.
  virtual Result<std::vector<float>> losses(const LoraValues& adapter,
                                            const WeightedTokens& sequence) = 0;
};

}  // namespace hippocrypt
