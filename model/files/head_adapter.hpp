#pragma once
// Writes and reads an encoder's adapter with its head, as PEFT's TOKEN_CLS or SEQ_CLS. Beside the
// weights, head.json says which layer the head reads and what its outputs are called.

#include "model/files/adapter_file.hpp"

namespace hippocrypt::model {

inline constexpr const char* head_file = "head.json";

struct HeadDescription {
  HeadShape shape = {};  ///< Its layer is 0 for a folder without head.json.
  /// What from_pretrained needs besides the labels, with the values in JSON.
  std::map<std::string, std::string> model_options = {};
};

/// Take the folder of an adapter or of a merged model. Errors: io, malformed, unsupported (a newer
/// version).
Result<HeadDescription> read_head_description(const std::filesystem::path& folder);
Result<HeadShape> read_head_shape(const std::filesystem::path& folder);

/// Removes the file if there is no head. Errors: io.
Status write_head_description(const HeadDescription& head, const std::filesystem::path& folder);

/// Takes an adapter with a classifier. Errors: those of write_adapter_folder.
Status write_head_adapter(const AdapterFolder& adapter, const std::filesystem::path& folder);

/// Errors: those of read_adapter_folder and LoraConfig::create; unsupported (other software has
/// trained it); mismatch (another model's).
Result<AdapterFolder> read_head_adapter(const ModelConfig& model,
                                        const std::filesystem::path& folder);

/// Returns the head that was merged into a model or its hospital's part, as an adapter without
/// LoRA, and nothing for other models. Errors: those of read_head_shape and open_classifier_head;
/// mismatch.
Result<std::optional<AdapterFolder>> open_merged_head(const std::string& spec);

}  // namespace hippocrypt::model
