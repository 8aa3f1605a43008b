#pragma once
// The prompt and the end tokens of an adapter that writes answers, as other software needs them.

#include <cstdint>
#include <string>
#include <vector>

namespace hippocrypt::task {

/// Its texts spell out every control token, so a tokenizer must add none of its own.
struct ExportedPrompt {
  std::string opening, closing;  ///< They stand before and after a single input.
  std::string chat_template;     ///< is in Jinja, and writes the same for the user's message
  /// The first ends a trained answer, and the others are the base model's.
  std::vector<std::uint32_t> end_tokens;
  /// Holds the keys under which any GGUF file of the base model tokenizes these texts as trained,
  /// in the form of llama.cpp's --override-kv.
  std::vector<std::string> gguf_overrides;
};

}  // namespace hippocrypt::task
