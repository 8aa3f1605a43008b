#pragma once
// tokenizer.json in the layouts of Hugging Face's tokenizers library (versions 1.0 and 2.0 of the
// file; 1.0 is written). All kinds are read, and BPE is written.

#include <filesystem>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// Llama 3's tokenizer.json, of 128,000 tokens, has 17 MB.
inline constexpr std::size_t max_tokenizer_json_bytes = std::size_t{32} << 20;

/// Reads the text of a tokenizer.json; `source` names it in errors. Merges may be "a b" or
/// ["a", "b"]. With BPE, an added token is found in the text as given, whatever its "normalized"
/// says, and is special also where it is a turn marker (is_turn_marker). Takes the text's size and
/// at most 64 MiB, besides a PieceTrie. Errors: malformed, limit_exceeded (Tokenizer::create's
/// limits, JSON too deep or with too many values, text longer than max_tokenizer_json_bytes),
/// unsupported (another kind of model, normaliser, pre-tokenizer, decoder or post-processor, which
/// it names; added tokens that must be whole words).
Result<Tokenizer> parse_tokenizer_json(std::string_view text, const std::string& source);

/// The same before Tokenizer::create checks it, for readers that add to it.
Result<TokenizerParts> parse_tokenizer_json_parts(std::string_view text, const std::string& source);

/// The same from a file. Errors: also not_found, io.
Result<Tokenizer> read_tokenizer_json(const std::filesystem::path& path);

/// Returns the tokens of BPE as files spell them, by ID. Special ones have their names.
std::vector<std::string> spellings_of(const TokenizerParts& parts);

/// The tokenizer.json of BPE; equal tokenizers give equal text, and reading it gives a tokenizer
/// that encodes and decodes alike. Scores become merges; of merges with the same score those of the
/// shorter first part come first, as the format wants an order.
std::string render_tokenizer_json(const Tokenizer& tokenizer);

/// The same into a file, atomically. Errors: io, unsupported (not BPE; a SentencePiece token that
/// is not UTF-8).
Status write_tokenizer_json(const Tokenizer& tokenizer, const std::filesystem::path& path);

}  // namespace hippocrypt::model
