#pragma once
// Gives an adapter's decoding in the terms of other software.

#include <string>
#include <utility>
#include <vector>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// By default, llama.cpp penalises only the last 64 tokens.
inline constexpr std::size_t llama_penalty_window = 4096;

enum class OtherSoftware : std::uint8_t {
  transformers,
  activated_peft,  ///< is transformers with an activated LoRA, for which PEFT refuses a beam search
  llama_cpp
};

struct ExportedDecoding {
  /// Holds names with numbers, or with "true" or "false". Ollama has the names of llama.cpp.
  std::vector<std::pair<std::string, std::string>> settings;
  std::vector<std::string> missing;  ///< our keys whose values that software cannot follow
};

/// It also lists the defaults that this software or a base model might otherwise replace.
ExportedDecoding export_decoding(const Decoding& decoding, OtherSoftware software);

/// Returns a sentence, with a space before it, that names the missing keys; or else nothing.
std::string missing_decoding_remark(const Decoding& decoding, OtherSoftware software);

}  // namespace hippocrypt::task
