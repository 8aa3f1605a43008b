#pragma once
// Encodes an evaluation's result for the adapter's folder, the hospitals and the journal.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>

#include "base/bytes.hpp"
#include "federation/evaluation/evaluation_result.hpp"

namespace hippocrypt::federation {

inline constexpr const char* evaluation_file = "evaluation.json";

/// Returns the document that federation/report/README.md describes.
nlohmann::ordered_json evaluation_json(const EvaluationResult& result);
Bytes encode_evaluation(const EvaluationResult& result);

/// Returns `own` with the history in `encoded`, whose settings are not believed. Errors: malformed,
/// unsupported (a newer version).
Result<EvaluationResult> with_history(EvaluationResult own, ByteView encoded);

/// Returns a result with its own settings, for a reader without the run's. Errors: as above.
Result<EvaluationResult> decode_evaluation(ByteView encoded);

/// Returns nothing if the adapter's folder has no result. Errors: io, those of with_history.
Result<std::optional<EvaluationResult>> load_evaluation(const std::filesystem::path& adapter);

}  // namespace hippocrypt::federation
