#pragma once
// Reads and writes the privacy statement in an adapter's folder, and what a run keeps for it.

#include <filesystem>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::federation {

inline constexpr const char* adapter_statement_file = "privacy_statement.json";
/// Holds, in the folder of a run with adapter.start, the adapter that it began with.
inline constexpr const char* start_folder = "start";

using privacy::StatedHospital;
using privacy::StatedRun;
/// Only the history is read from a file; the statement is derived from it again.
using AdapterStatement = privacy::ModelHistory;

/// The statement as the file holds it. `weights_hash` binds it to one adapter; it may be empty.
std::string statement_file_text(const AdapterStatement& statement,
                                const std::string& weights_hash = {});

/// Writes the statement into a folder, and binds it to the adapter that is already there, if there
/// is one. Errors: io.
Status write_statement(const AdapterStatement& statement, const std::filesystem::path& folder);

/// Returns the statement of an adapter. The origin is unknown if the folder has none, or one that
/// was written for other weights. Errors: io, malformed, unsupported (a newer version).
Result<AdapterStatement> read_statement(const std::filesystem::path& adapter);

/// Returns the statement that `merge` has left in a model's folder. Any other model is taken to be
/// public. Errors: those of read_statement.
Result<AdapterStatement> read_model_statement(const std::filesystem::path& model);

/// Gives a model that is derived from another the same statement, if that has one. Errors: those
/// of read_statement and write_statement.
Status copy_model_statement(const std::filesystem::path& from, const std::filesystem::path& to);

/// A run keeps the statement of the adapter that it begins from, which may be gone when the run
/// ends. `adapter` is empty for a fresh one. Errors: those of read_statement.
Status keep_origin(const std::filesystem::path& run_folder, const std::filesystem::path& adapter);
/// Returns the statement of the run's adapter.start, which is empty without one. Errors: those of
/// read_statement.
Result<AdapterStatement> read_start_statement(const std::filesystem::path& run_folder);
/// Keeps the statement of another adapter or model whose outputs the run uses. One that a resumed
/// run no longer names stays in its history. Errors: io, those of read_statement.
Status keep_used_model(const std::filesystem::path& run_folder, const std::filesystem::path& model);
/// Includes adapter.start and the used models. The origin is unknown if the run has kept none.
/// Errors: those of read_statement.
Result<AdapterStatement> read_origin(const std::filesystem::path& run_folder);

/// Returns what keep_origin has kept, for the hospitals. Errors: those of read_statement.
Result<Bytes> origin_document(const std::filesystem::path& run_folder);
/// Keeps the aggregator's origin_document. Errors: io, malformed, unsupported.
Status keep_received_origin(const std::filesystem::path& run_folder, ByteView document);

/// Keeps the history of the base model with the planned run as the last of its `runs`, from which
/// an unfinished run is stated. Errors: io.
Status write_run_plan(const AdapterStatement& plan, const std::filesystem::path& run_folder);
/// Returns nothing if the run has no readable plan.
std::optional<AdapterStatement> read_run_plan(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
