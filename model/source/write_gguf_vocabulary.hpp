#pragma once
// Writes a tokenizer into the metadata of a GGUF file.

#include "model/files/gguf/gguf_writer.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::model {

/// Holds the keys that decide how llama.cpp treats the spaces of a SentencePiece vocabulary.
struct GgufSpaces {
  bool adds_prefix = false;  ///< tokenizer.ggml.add_space_prefix
  std::string name = {};     ///< general.name, if one is needed
};

/// Returns nothing for other vocabularies. With `spells_start`, the prompt itself has the space of
/// a tokenizer that adds one only at the start of a text.
std::optional<GgufSpaces> gguf_spaces_of(const TokenizerParts& parts, bool spells_start);

/// Adds one token for each of the model's `rows`, the special tokens, and any chat template.
/// Readers put `beginning` before each prompt. Errors: unsupported.
Status add_gguf_vocabulary(const ModelText& text, std::size_t rows,
                           std::span<const TokenId> beginning, GgufHeader& header,
                           bool spells_start = false);

}  // namespace hippocrypt::model
