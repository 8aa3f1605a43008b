#pragma once
// Other software knows an output adapter as LoRA on lm_head. A holds the rows, and each column of B
// is 1 at the place of its token and 0 elsewhere, so the rank is the number of tokens.

#include <optional>

#include "model/files/safetensors.hpp"
#include "model/lora/output_adapter.hpp"

namespace hippocrypt::model {

inline constexpr const char* output_module = "lm_head";
inline constexpr const char* output_tensor_stem = "base_model.model.lm_head";

/// Returns B (vocab, tokens), with `value` in place of 1.
Matrix token_selection(const OutputRows& output, std::size_t vocab, float value = 1);

struct StoredOutput {
  OutputRows rows;
  std::size_t vocab = 0;
};

/// Returns the output adapter that the two factors are with this scale, or nothing if they are
/// other LoRA. B is large, so it is never in memory as a whole. Errors: those of
/// SafetensorsFile::read_matrix.
Result<std::optional<StoredOutput>> read_output_adapter(SafetensorsFile& file, const std::string& a,
                                                        const std::string& b, double scale);

/// Returns whether the adapter in a folder changes lm_head; false if it cannot be read.
bool has_output_adapter(const std::filesystem::path& folder);

}  // namespace hippocrypt::model
