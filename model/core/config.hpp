#pragma once
// The shape of a model: a Llama-family decoder or a BERT-like encoder.

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/activation.hpp"
#include "model/core/linear_oracle.hpp"

namespace hippocrypt::model {

/// How the rotary frequencies are stretched for long contexts.
enum class RopeScalingKind : std::uint8_t {
  none,
  linear,  ///< every frequency is divided by factor
  /// Wavelengths above original_context / low_frequency are multiplied by factor, those below
  /// original_context / high_frequency are kept, those between are interpolated (Hugging Face,
  /// modeling_rope_utils, "llama3").
  llama3,
  factors,  ///< the frequency of pair i is divided by divisors[i] (GGUF's rope_freqs.weight)
  /// Is like llama3, but interpolates by the index of the pair (YaRN, Peng et al. 2023).
  yarn,
  /// Is like factors for sequences of up to original_context tokens (LongRoPE, Ding et al. 2024).
  /// In longer ones, all positions take long_divisors, which only PyTorch computes.
  longrope,
};

/// What `kind` does not use is ignored, and set to these values in a ModelConfig.
struct RopeScaling {
  RopeScalingKind kind = RopeScalingKind::none;
  double factor = 1.0;
  double low_frequency = 1.0;
  double high_frequency = 4.0;
  double original_context = 8192.0;
  std::vector<float> divisors = {};  ///< one for each rotated pair
  std::vector<float> long_divisors = {};
  double attention_factor = 1.0;  ///< of yarn and longrope; multiplies the cosines and sines
  std::size_t long_context = 0;   ///< of longrope: the model's context with long_divisors
};

/// Multiplies the queries at position p by 1 + beta·ln(1 + floor(p / positions)).
struct QueryGrowth {
  double beta = 0.0;
  std::size_t positions = 1;
};

/// Each has a row in the table of decoder_family.cpp, in this order.
enum class ModelFamily : std::uint8_t {
  llama,
  mistral,
  qwen2,
  qwen3,
  gemma3,
  gaussian_llama,
  smollm3,
  granite,
  phi3,
  ministral,
  ministral3,
  granite4
};

/// Some blocks in which a token sees only the last ones, and in an encoder as many next ones.
struct SlidingWindow {
  std::size_t tokens = 0;         ///< that it sees, itself included; 0: there are no such blocks
  std::vector<bool> blocks = {};  ///< which they are
  double rope_theta = 10000.0;    ///< theirs; rope_scaling is not for them
  bool has_own_rope = true;       ///< Otherwise they rotate as the other blocks do.
  friend bool operator==(const SlidingWindow&, const SlidingWindow&) = default;
};

/// How much a token takes from an earlier one; attention.hpp has the formulas.
enum class Attention : std::uint8_t { softmax, gaussian };

/// XLM-R and CamemBERT are RoBERTas. encoder_family.hpp has the properties of each. Only the
/// PyTorch worker computes those after ModernBERT.
enum class EncoderFamily : std::uint8_t {
  none,
  bert,
  distilbert,
  roberta,
  modernbert,
  deberta,
  deberta_v2,  ///< includes DeBERTa-v3
  megatron_bert,
  longformer
};

/// Lists the matrices that each layer has, for a model whose LoRA targets are named by their paths.
struct ForeignLayout {
  struct Module {
    std::string name;  ///< within its layer, such as "attn.c_attn"
    std::size_t out = 0, in = 0;
    /// In the built-in engine, it lies in the stacked matrix of this group, from this row on.
    LinearGroup group = {};
    std::size_t row_begin = 0;
  };
  std::string layers = {};         ///< their path in transformers, such as "transformer.h"
  std::string stored_layers = {};  ///< the same in the model's files
  std::vector<Module> matrices = {};
  bool is_transposed = false;  ///< the files hold them as (in, out)

  bool empty() const { return matrices.empty(); }
};

/// Unchecked values, as a file or a command line gives them.
struct ModelLiteral {
  std::size_t vocab = 0;
  std::size_t hidden = 0;  ///< width of the residual stream
  std::size_t blocks = 0;
  std::size_t heads = 0;
  std::size_t kv_heads = 0;     ///< divides heads (grouped-query attention)
  std::size_t head_dim = 0;     ///< even; 0 means hidden / heads
  std::size_t ffn = 0;          ///< width of gate and up
  std::size_t max_context = 0;  ///< tokens of one sequence
  double rope_theta = 10000.0;
  RopeScaling rope_scaling = {};
  double rms_epsilon = 1e-5;
  bool tied_head = true;    ///< the output head is the embedding
  bool qkv_bias = false;    ///< queries, keys and values have biases; the hospital adds them
  bool qk_norm = false;     ///< every head of queries and keys is normalised before it is rotated
  bool post_norms = false;  ///< attention and feed-forward are normalised again at their end
  Activation activation = Activation::silu;
  double embedding_scale = 1.0;  ///< of embeddings on their way into the first block
  double query_scalar = 0.0;     ///< scores are divided by its root; 0 means head_dim
  SlidingWindow sliding_window = {};
  Attention attention = Attention::softmax;
  ModelFamily family = ModelFamily::llama;  ///< of a decoder, as its files name it
  std::size_t unrotated_dim = 0;            ///< so many last values of each head are not rotated
  std::vector<bool> rope_blocks = {};       ///< the blocks that rotate at all; empty: every block
  QueryGrowth query_growth = {};
  double residual_scale = 1.0;  ///< of what attention and feed-forward add to the residual stream
  double logit_divisor = 1.0;
  /// Unless it is empty, only vocab, hidden, blocks and max_context are exact.
  ForeignLayout foreign = {};

  /// An encoder attends to both sides, has LayerNorm for RMSNorm, normalises its embeddings and
  /// predicts no tokens. Only an encoder may change the members below.
  EncoderFamily encoder = EncoderFamily::none;
  /// attention_norm and ffn_norm follow the residual sums. Otherwise they precede the branches, and
  /// the norm of an encoder's embeddings stands in for its first attention_norm.
  bool norms_after = false;
  bool learned_positions = false;  ///< They replace the rotary ones.
  bool gated_ffn = true;           ///< Without a gate, the group gate_up is one matrix of ffn rows.
  bool has_final_norm = true;
  bool out_bias = false, ffn_bias = false, norm_bias = false;

  /// ModelConfig::create() lists the matrices of encoders, and where has_path_targets() holds.
  /// The paths are not part of the fingerprint.
  ForeignLayout named_modules = {};

  bool is_encoder() const { return encoder != EncoderFamily::none; }
  /// Returns whether the built-in engine lacks this architecture.
  bool is_foreign() const { return !foreign.empty() || encoder > EncoderFamily::modernbert; }
  /// Returns the layout that names LoRA targets. It is empty if they are q, k, v and so on.
  const ForeignLayout& modules() const { return foreign.empty() ? named_modules : foreign; }
  std::size_t rotated_pairs() const { return (head_dim - unrotated_dim) / 2; }
};

/// Checked and immutable.
class ModelConfig {
 public:
  /// Errors: out_of_range with the field and what is allowed (limits are in config.cpp);
  /// not_finite for rope_theta, rope_scaling or rms_epsilon; mismatch (not one rope divisor a
  /// pair, a sliding window that does not say for every block whether it has one).
  static Result<ModelConfig> create(ModelLiteral literal);

  const ModelLiteral* operator->() const { return &literal_; }
  const ModelLiteral& literal() const { return literal_; }
  std::size_t query_width() const { return literal_.heads * literal_.head_dim; }
  std::size_t kv_width() const { return literal_.kv_heads * literal_.head_dim; }
  /// Rows of the stacked matrix of `group`.
  std::size_t out_features(LinearGroup group) const;
  /// Columns of the stacked matrix of `group`.
  std::size_t in_features(LinearGroup group) const;
  /// Tokens that a token sees in `block`, itself included; 0: all before it.
  std::size_t window_of(std::size_t block) const {
    const SlidingWindow& window = literal_.sliding_window;
    return window.tokens != 0 && window.blocks.at(block) ? window.tokens : 0;
  }
  // The residual stream is kept divided by residual_scale. Norms cancel that factor except in their
  // epsilon, so no branch has to be scaled.
  double input_scale() const { return literal_.embedding_scale / literal_.residual_scale; }
  double stream_epsilon() const {
    return literal_.rms_epsilon / (literal_.residual_scale * literal_.residual_scale);
  }

  /// Returns the shape for an external engine, which also has the long context of LongRoPE.
  ModelConfig with_long_context() const;

  /// Over every field, for stamping on weights, hints and ciphertexts.
  Hash256 fingerprint() const;

 private:
  explicit ModelConfig(ModelLiteral literal) : literal_{std::move(literal)} {}
  ModelLiteral literal_;
};

}  // namespace hippocrypt::model
