#pragma once
// A model's weights as its user names it, without its text side: what the blind server opens.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"
#include "model/core/block_weights.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Stands for the model of a head that needs no encoder. It is a bundled placeholder with states of
/// zero, so that such a run is configured, stored and opened like any other.
inline constexpr std::string_view no_encoder = "none";

/// Returns whether `spec` is never a path: no_encoder, or a name of Ollama.
bool is_reserved_model_name(std::string_view spec);

/// The folder or file that `spec` means: for "ollama:NAME[:TAG]" the GGUF file in the default
/// store; for a Hub name that is no existing path, or a model's folder in a Hugging Face cache, the
/// snapshot; else `spec` itself. Errors: those of find_ollama_model and find_hub_snapshot,
/// not_found (a Hub name that is not cached).
Result<std::filesystem::path> locate_model(const std::string& spec);

/// `spec` is a Hugging Face folder, a GGUF file (told apart by looking) or a name that locate_model
/// knows. `sink` may take blocks away as they are read. Errors: those of locate_model,
/// check_model_place, load_model_folder and load_gguf_model.
Result<Model> open_weights(const std::string& spec, const BlockSink& sink = {});

/// Returns the shape of an encoder that stops after `layers` layers; 0 stands for the whole of any
/// model. Errors: those of open_config and first_layers; unsupported (a decoder).
Result<ModelConfig> open_first_config(const std::string& spec, std::size_t layers);

/// Reads only the weights of that shape. Errors: those of open_first_config and open_weights.
Result<Model> open_first_layers(const std::string& spec, std::size_t layers,
                                const BlockSink& sink = {});

/// Returns false also for a model that cannot be opened.
bool is_encoder(const std::string& spec);

/// Refuses an encoder, which cannot do `work` (such as "be trained"), and says what to use instead.
/// Whatever else is wrong with a model is left to whoever opens it. Errors: unsupported.
Status expect_decoder(const std::string& spec, std::string_view work);

/// The name of its frozen weights (model_fingerprint), with or without the output head among them.
/// They are read block by block, and never in memory together. Errors: those of open_weights.
Result<Hash256> open_fingerprint(const std::string& spec, bool with_head);

/// The shape of the same model, without its weights. It may be that of a foreign model, which only
/// an external engine computes. Errors: those of locate_model, check_model_place,
/// load_folder_config and load_gguf_config.
Result<ModelConfig> open_config(const std::string& spec);

/// Returns the error of our own transformer for a foreign model, with the remedy.
Error needs_torch_engine(const std::string& spec);

struct WeightHashes {
  Hash256 fingerprint{}, identity{};
};
/// Returns model_fingerprint() and model_identity(), with one layer in memory at a time. For a
/// model that our transformer lacks, both are the hash of its files. Errors: those of open_weights.
/// An encoder stops after `layers` layers, unless that is 0.
Result<WeightHashes> hash_weights(const std::string& spec, std::size_t layers = 0);

}  // namespace hippocrypt::model
