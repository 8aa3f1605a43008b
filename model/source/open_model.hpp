#pragma once
// A model as its user names it, with all that is needed to turn text into losses and tokens.

#include <optional>
#include <string>

#include "hippocrypt/result.hpp"
#include "model/core/weights.hpp"
#include "model/files/converted_model.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/packed_cache.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// How a model reads and writes text.
struct ModelText {
  Tokenizer tokenizer;
  SpecialTokenIds special;
  std::string chat_template;  ///< in Jinja, or of Ollama in the language of Go; empty without one
  std::optional<ChatStyle> chat = {};  ///< is what chat_style_of() makes of the template
};

inline SequenceFrame frame_of(const Tokenizer& tokenizer) {
  return {tokenizer.parts().prefix, tokenizer.parts().suffix};
}

/// Everything about one model.
struct ModelBundle {
  std::string name;  ///< as the user gave it; goes into the adapters' files
  Model model;
  Tokenizer tokenizer;
  SpecialTokenIds special;
  std::string chat_template;  ///< in Jinja, or of Ollama in the language of Go; empty without one
  std::optional<ChatStyle> chat = {};     ///< as in ModelText
  std::optional<HospitalPart> part = {};  ///< where the model's base weights are not there
  std::shared_ptr<const PackedWeights> packed = {};  ///< stands in for the base weights
  std::shared_ptr<GradientEngine> engine = {};       ///< stands in for all weights
  WeightHashes engine_weights = {};
  std::optional<ConvertedModel> converted = {};  ///< stands in for the base weights

  /// Returns whether conversations can be rendered for the model.
  bool can_chat() const { return chat && chat->refusal.empty(); }
};

ModelBundle bundle_of(std::string name, Model model, ModelText text);

/// `spec` is a Hugging Face folder with config.json, safetensors and a tokenizer, a GGUF file, or
/// "ollama:NAME[:TAG]". Errors: those of open_weights, read_folder_tokenizer, read_gguf_vocabulary,
/// tokenizer_from_gguf and read_ollama_template; mismatch when the model has no embedding
/// for tokens other than added ones. An encoder stops after `layers` layers, unless that is 0.
Result<ModelBundle> open_model(const std::string& spec, std::size_t layers = 0);

/// The same beside a blind server, without base weights: a whole model comes converted, and `spec`
/// may also be a hospital's part. Errors: also those of load_hospital_part and
/// open_converted_model.
Result<ModelBundle> open_hospital_model(const std::string& spec,
                                        const ConversionOptions& options = {});

/// The same for local products in int8. A model that gains_by_packing() comes packed and without
/// its base weights. Errors: also those of open_packed_weights.
Result<ModelBundle> open_model_packed(const std::string& spec, const PackingOptions& options);

/// Returns model_fingerprint() and model_identity() of a whole model, packed or not.
Hash256 model_fingerprint(const ModelBundle& bundle);
Hash256 model_identity(const ModelBundle& bundle);

/// Its text side alone, also of a hospital's part. Errors: those of open_model that do not concern
/// the weights.
Result<ModelText> open_model_text(const std::string& spec);

}  // namespace hippocrypt::model
