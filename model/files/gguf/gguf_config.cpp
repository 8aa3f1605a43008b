#include "model/files/gguf/gguf_config.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "model/files/gguf/gguf_family_keys.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/model_family.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::string_view gguf_embedding_name = "token_embd.weight";
constexpr std::string_view gguf_head_name = "output.weight";
/// A list of what each block has may be this long.
constexpr std::size_t max_window_blocks = 4096;
/// Of what is not supported, so many phrases are listed.
constexpr std::size_t max_phrases = 16;

/// Settings that begin like this change nothing in a dense model for text. Most describe parts that
/// would show in the tensors too.
constexpr std::string_view harmless_settings[] = {"vocab_size",
                                                  "tensor_data_layout",
                                                  "pooling_type",
                                                  "expert_",
                                                  "leading_dense_block_count",
                                                  "ssm.",
                                                  "vision.",
                                                  "mm.",
                                                  "image_token_index",
                                                  "spatial_merge_size",
                                                  "attention.layer_norm_epsilon",
                                                  "attention.sliding_window_pattern",
                                                  "rope.scaling.finetuned",
                                                  "rope.scaling.original_context_length"};

constexpr std::array<std::string_view, 7> block_weights{
    "attn_q.weight",   "attn_k.weight", "attn_v.weight",  "attn_output.weight",
    "ffn_gate.weight", "ffn_up.weight", "ffn_down.weight"};
constexpr std::array<std::string_view, 4> fused_block_weights{
    "attn_qkv.weight", "attn_output.weight", "ffn_up.weight", "ffn_down.weight"};
constexpr std::array<std::string_view, 3> block_biases{"attn_q.bias", "attn_k.bias", "attn_v.bias"};
/// Tables of older files that hold nothing of their own.
constexpr std::string_view rotary_table = "attn_rot_embd.weight";

template <class List>
bool contains(const List& list, std::string_view item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

/// "blk.3.attn_q.bias" → "attn_q.bias"; empty for other names.
std::string_view block_part(std::string_view name) {
  constexpr std::string_view prefix = "blk.";
  if (name.substr(0, prefix.size()) != prefix) return {};
  name.remove_prefix(prefix.size());
  const std::size_t digits = name.find_first_not_of("0123456789");
  if (digits == 0 || digits == std::string_view::npos || name[digits] != '.') return {};
  return name.substr(digits + 1);
}

/// One reading of a file: what several steps need.
class ConfigReader {
 public:
  explicit ConfigReader(const GgufFile& file) : file_{file}, metadata_{file.metadata()} {}

  Result<GgufConfig> read() {
    HIPPOCRYPT_TRY_VOID(read_kind());
    // Another kind of model has other settings, so do not complain about those as well.
    if (out_.unsupported.empty()) {
      HIPPOCRYPT_TRY_VOID(read_shape());
      HIPPOCRYPT_TRY_VOID(read_attention());
      HIPPOCRYPT_TRY_VOID(read_rope());
      HIPPOCRYPT_TRY_VOID(read_scales());
      list_unused_settings();
    }
    if (is_known_) list_tensors();
    if (out_.unsupported.empty()) {
      HIPPOCRYPT_TRY_VOID(read_tensor_facts());
    }
    return std::move(out_);
  }

 private:
  /// Returns the whole name of a setting, which counts as read from then on.
  std::string key(std::string_view rest) const {
    return *used_.insert(architecture_ + "." + std::string{rest}).first;
  }
  void refuse(std::string phrase) { out_.unsupported.push_back(std::move(phrase)); }

  /// Ollama keeps the image encoder in the same file as the language model.
  bool has_vision() const { return metadata_.has(key("vision.block_count")); }
  bool has_ollama_keys() const {
    return family_ == ModelFamily::gemma3 &&
           (has_vision() || metadata_.has(key("rope.local.freq_base")));
  }
  /// Recognises one of Google's sizes as Ollama does: by its layers and its sliding window.
  bool is_ollama_gemma(std::size_t blocks) const {
    const ModelLiteral& literal = out_.literal;
    return has_ollama_keys() && literal.blocks == blocks &&
           literal.sliding_window.tokens < literal.max_context;
  }

  /// An architecture of llama.cpp covers several families of transformers.
  Result<ModelFamily> family_within(const DecoderFamily& named) const {
    if (named.id == ModelFamily::granite && metadata_.has(key(gguf_shared_width)))
      return ModelFamily::granite4;
    HIPPOCRYPT_TRY(const std::string scaling, metadata_.text_or(key("rope.scaling.type"), ""));
    const bool is_earlier_mistral = named.id == ModelFamily::ministral3 && scaling != "yarn" &&
                                    !metadata_.has(key("attention.temperature_scale")) &&
                                    !metadata_.has(key("rope.scaling_beta"));
    if (named.id != ModelFamily::llama && named.id != ModelFamily::qwen2 && !is_earlier_mistral)
      return named.id;
    const bool has_biases = std::ranges::any_of(file_.tensors(), [](const auto& tensor) {
      return contains(block_biases, block_part(tensor.first));
    });
    return has_biases ? ModelFamily::qwen2 : ModelFamily::llama;
  }

  Status read_kind() {
    HIPPOCRYPT_TRY(architecture_, metadata_.text("general.architecture"));
    const DecoderFamily* const known = find_family(&DecoderFamily::gguf, architecture_);
    if (known == nullptr) {
      refuse("architecture " + printable(architecture_) + " (" + family_list(&DecoderFamily::gguf) +
             " are)");
    } else {
      is_known_ = true;
      HIPPOCRYPT_TRY(family_, family_within(*known));
      out_.interleaved = known->interleaves_gguf;
      set_family_parts(family_, out_.literal);
    }
    HIPPOCRYPT_TRY(const std::string type, metadata_.text_or("general.type", "model"));
    if (type != "model") refuse("a file of type " + printable(type) + " (only model is)");
    HIPPOCRYPT_TRY(const auto parts, metadata_.unsigned_or("split.count", 1));
    if (parts > 1) {
      refuse("a model split over " + std::to_string(parts) + " files (merge them first)");
    }
    return {};
  }

  /// A size that some architectures give block by block.
  Status read_size(std::string_view rest, std::size_t& out) {
    if (!metadata_.is_list(key(rest))) {
      HIPPOCRYPT_TRY(out, metadata_.unsigned_value(key(rest)));
      return {};
    }
    HIPPOCRYPT_TRY(const auto sizes, metadata_.integers(key(rest), max_window_blocks));
    if (sizes.empty() || std::ranges::min(sizes) != std::ranges::max(sizes)) {
      refuse("a list in " + key(rest) + " (layers of different shapes)");
    } else {
      out = static_cast<std::size_t>(sizes.front());
    }
    return {};
  }

  Status read_shape() {
    ModelLiteral& literal = out_.literal;
    HIPPOCRYPT_TRY_VOID(read_size("embedding_length", literal.hidden));
    HIPPOCRYPT_TRY_VOID(read_size("block_count", literal.blocks));
    HIPPOCRYPT_TRY_VOID(read_size("feed_forward_length", literal.ffn));
    HIPPOCRYPT_TRY_VOID(read_size("context_length", literal.max_context));
    HIPPOCRYPT_TRY_VOID(read_size("attention.head_count", literal.heads));
    literal.kv_heads = literal.heads;
    if (metadata_.has(key("attention.head_count_kv"))) {
      HIPPOCRYPT_TRY_VOID(read_size("attention.head_count_kv", literal.kv_heads));
    }
    const std::string epsilon = key("attention.layer_norm_rms_epsilon");
    HIPPOCRYPT_TRY(literal.rms_epsilon, has_ollama_keys() ? metadata_.number_or(epsilon, 1e-6)
                                                          : metadata_.number(epsilon));
    literal.embedding_scale = embedding_scale_of(family_, literal.hidden);
    HIPPOCRYPT_TRY(const auto experts, metadata_.unsigned_or(key("expert_count"), 0));
    if (experts > 0) refuse("a mixture of " + std::to_string(experts) + " experts");
    return {};
  }

  Status read_attention() {
    ModelLiteral& literal = out_.literal;
    const std::size_t plain = literal.heads == 0 ? 0 : literal.hidden / literal.heads;
    HIPPOCRYPT_TRY(literal.head_dim, metadata_.unsigned_or(key("attention.key_length"), plain));
    HIPPOCRYPT_TRY(const auto value_length,
                   metadata_.unsigned_or(key("attention.value_length"), literal.head_dim));
    if (value_length != literal.head_dim) refuse("values with a different length than keys");
    HIPPOCRYPT_TRY(const auto turned,
                   metadata_.unsigned_or(key("rope.dimension_count"), literal.head_dim));
    literal.unrotated_dim = literal.head_dim - turned;
    literal.query_scalar = gguf_query_scalar(literal);
    if (turned != literal.head_dim && !family_of(literal).has_partial_rope)
      refuse("rotary embedding of only a part of each head");
    HIPPOCRYPT_TRY(const bool is_causal, metadata_.flag_or(key("attention.causal"), true));
    if (!is_causal) refuse("attention without a causal mask");
    return family_ == ModelFamily::gemma3 ? read_windowed_blocks() : read_window();
  }

  /// Of Gemma 3: most blocks have a window, with rotary frequencies of their own.
  Status read_windowed_blocks() {
    ModelLiteral& literal = out_.literal;
    HIPPOCRYPT_TRY(literal.sliding_window.tokens,
                   metadata_.unsigned_or(key("attention.sliding_window"), 0));
    HIPPOCRYPT_TRY(const double of_ollama, metadata_.number_or(key("rope.local.freq_base"), 1e4));
    HIPPOCRYPT_TRY(literal.sliding_window.rope_theta,
                   metadata_.number_or(key("rope.freq_base_swa"), of_ollama));
    const std::string pattern = key("attention.sliding_window_pattern");
    if (metadata_.is_list(pattern)) {
      HIPPOCRYPT_TRY(literal.sliding_window.blocks, metadata_.flags(pattern, max_window_blocks));
      return {};
    }
    HIPPOCRYPT_TRY(const auto period, metadata_.unsigned_or(pattern, 6));
    if (period == 0) return metadata_.wrong(pattern, "above 0, or a list");
    literal.sliding_window.blocks = all_but_every(period, literal.blocks);
    return {};
  }

  Status read_window() {
    ModelLiteral& literal = out_.literal;
    const std::string window = key("attention.sliding_window");
    if (metadata_.is_list(window)) {
      refuse("sliding-window attention in some layers");
    } else {
      // Inside the window every token sees all before it: the same as a model without one.
      HIPPOCRYPT_TRY(const auto tokens, metadata_.unsigned_or(window, 0));
      if (tokens != 0) literal.max_context = std::min<std::size_t>(literal.max_context, tokens);
    }
    return {};
  }

  Status read_rope() {
    ModelLiteral& literal = out_.literal;
    HIPPOCRYPT_TRY(const double base, metadata_.number_or(key("rope.global.freq_base"),
                                                          has_ollama_keys() ? 1e6 : 1e4));
    HIPPOCRYPT_TRY(literal.rope_theta, metadata_.number_or(key("rope.freq_base"), base));
    // Ollama leaves the factor of Gemma 3 4B, 12B and 27B out of its files, and adds it itself.
    const bool is_stretched = is_ollama_gemma(34) || is_ollama_gemma(48) || is_ollama_gemma(62);
    HIPPOCRYPT_TRY(const double older,
                   metadata_.number_or(key("rope.scale_linear"), is_stretched ? 8.0 : 1.0));
    HIPPOCRYPT_TRY(const double factor, metadata_.number_or(key("rope.scaling.factor"), older));
    HIPPOCRYPT_TRY(std::string kind,
                   metadata_.text_or(key("rope.scaling.type"), factor == 1.0 ? "none" : "linear"));
    if (kind.empty() || kind == "default") kind = "none";  // Ollama writes these.
    const bool has_divisors = file_.tensors().contains(rope_divisors_name);
    const bool has_longrope = family_of(literal).has_longrope;
    if (has_longrope && file_.tensors().contains(short_divisors_name) && !has_divisors) {
      literal.rope_scaling.kind = RopeScalingKind::longrope;
    } else if (!has_longrope && kind == "yarn" && !has_divisors) {
      literal.rope_scaling.kind = RopeScalingKind::yarn;
    } else if (kind == "linear" && has_divisors) {
      refuse("linear rope scaling together with " + std::string{rope_divisors_name});
    } else if (kind == "linear") {
      literal.rope_scaling.kind = RopeScalingKind::linear;
      literal.rope_scaling.factor = factor;
    } else if (kind != "none") {
      refuse("rope scaling of type " + printable(kind));
    } else if (has_divisors) {
      literal.rope_scaling.kind = RopeScalingKind::factors;
    }
    return {};
  }

  Status read_scales() {
    HIPPOCRYPT_TRY(const auto taken, read_gguf_family_keys(metadata_, out_.literal));
    for (const std::string_view setting : taken) key(setting);
    if (family_of(out_.literal).has_multipliers) {
      HIPPOCRYPT_TRY(const bool rotates, metadata_.flag_or(key("rope.scaling.finetuned"), true));
      if (!rotates) refuse("attention without positions");
    }
    // Ollama's gemma3:1b has a cap that the model never had, and Ollama ignores it.
    if (is_ollama_gemma(26)) key("final_logit_softcapping");
    return {};
  }

  /// Refuses the architecture's settings that nothing has read. The number 0 switches one off.
  void list_unused_settings() {
    const std::string prefix = architecture_ + '.';
    for (const auto& [name, value] : metadata_.values()) {
      if (!name.starts_with(prefix) || used_.contains(name)) continue;
      const std::string_view setting = name.substr(prefix.size());
      const auto begins_it = [setting](std::string_view one) { return setting.starts_with(one); };
      const auto number = metadata_.number(name);
      if (std::ranges::none_of(harmless_settings, begins_it) && (!number || *number != 0.0))
        add_phrase("the setting " + printable(name));
    }
  }

  /// Tensors that this model does not have (leaving them out would silently give another model),
  /// and types that we cannot read.
  void list_tensors() {
    std::set<std::string> unknown;
    std::set<std::string> types;
    std::string surplus;
    for (const auto& [name, tensor] : file_.tensors()) {
      if (has_vision() && (name.starts_with("v.") || name.starts_with("mm."))) continue;
      const std::string_view part = block_part(name);
      const bool is_bias = out_.literal.qkv_bias && contains(block_biases, part);
      const bool is_known = name == gguf_embedding_name || name == gguf_head_name ||
                            is_known_rope(name) || name == "output_norm.weight" ||
                            is_known_matrix(part) || is_known_norm(part) || is_bias;
      if (!is_known && part != rotary_table) {
        unknown.insert(printable(part.empty() ? std::string_view{name} : part));
      }
      if (is_known && !part.empty() && surplus.empty() &&
          is_past_last_layer(name.substr(name.find('.') + 1), out_.literal))
        surplus = printable(name);
      if (is_known && tensor.type == nullptr) types.insert(ggml_type_name(tensor.type_number));
    }
    for (const auto& type : types) {
      add_phrase("tensors of type " + type +
                 " (take the file in another quantisation, such as Q4_K_M)");
    }
    for (const auto& name : unknown) add_phrase("tensor " + name);
    if (!surplus.empty()) add_phrase("more layers than block_count says (tensor " + surplus + ")");
  }
  bool is_known_rope(std::string_view name) const {
    if (out_.literal.rope_scaling.kind != RopeScalingKind::longrope)
      return name == rope_divisors_name;
    return name == short_divisors_name || name == long_divisors_name;
  }

  bool is_known_matrix(std::string_view part) const {
    return family_ == ModelFamily::phi3 ? contains(fused_block_weights, part)
                                        : contains(block_weights, part);
  }

  bool is_known_norm(std::string_view part) const {
    return std::any_of(block_vectors.begin(), block_vectors.end(), [&](BlockVector norm) {
      return has_norm(out_.literal, norm) && part == gguf_norm(norm);
    });
  }
  void add_phrase(std::string phrase) {
    if (out_.unsupported.size() < max_phrases) refuse(std::move(phrase));
  }

  Status read_tensor_facts() {
    ModelLiteral& literal = out_.literal;
    literal.tied_head = !file_.tensors().contains(gguf_head_name);
    // A model may embed more tokens than its tokenizer has, so the tensor decides.
    const auto embedding = file_.tensors().find(gguf_embedding_name);
    literal.vocab = embedding == file_.tensors().end() ? 0 : embedding->second.shape.front();
    const std::array<std::uint64_t, 2> wanted{literal.vocab, literal.hidden};
    HIPPOCRYPT_TRY_VOID(file_.expect(gguf_embedding_name, wanted));
    RopeScaling& scaling = literal.rope_scaling;
    if (scaling.kind == RopeScalingKind::factors)
      return read_divisors(rope_divisors_name, scaling.divisors);
    if (scaling.kind != RopeScalingKind::longrope) return {};
    HIPPOCRYPT_TRY_VOID(read_divisors(short_divisors_name, scaling.divisors));
    return read_divisors(long_divisors_name, scaling.long_divisors);
  }

  Status read_divisors(std::string_view name, std::vector<float>& divisors) const {
    const std::array<std::uint64_t, 1> pairs{out_.literal.rotated_pairs()};
    HIPPOCRYPT_TRY_VOID(file_.expect(name, pairs));
    // The shape is that of the file now, so this is no larger than the file.
    divisors.resize(static_cast<std::size_t>(pairs[0]));
    return file_.read_rows(*file_.tensors().find(name), 0, divisors);
  }

  const GgufFile& file_;
  const GgufMetadata& metadata_;
  std::string architecture_;
  ModelFamily family_ = ModelFamily::llama;
  bool is_known_ = false;  ///< the architecture
  mutable std::set<std::string, std::less<>> used_;
  GgufConfig out_;
};

}  // namespace

Result<GgufConfig> read_gguf_config(const GgufFile& file) { return ConfigReader{file}.read(); }

}  // namespace hippocrypt::model
