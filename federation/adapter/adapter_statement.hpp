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

/// Returns a history as JSON, without the statement that is derived from it.
std::string history_text(const AdapterStatement& history);
/// Returns the statement as the file holds it. The hashes bind it to weights; they may be empty.
std::string statement_file_text(const AdapterStatement& statement,
                                const std::string& adapter_hash = {},
                                const std::string& model_hash = {});

/// Writes the statement into a folder, and binds it to the adapter or model that is already there.
/// Errors: io.
Status write_statement(const AdapterStatement& statement, const std::filesystem::path& folder);

/// Returns the statement of an adapter. The origin is unknown if the folder has none, or one that
/// was written for other weights. Errors: io, malformed, unsupported (a newer version).
Result<AdapterStatement> read_statement(const std::filesystem::path& adapter);

/// States a finished adapter quickly, for lists, with the figure that its file holds. Returns
/// nothing if there is no readable statement.
std::optional<privacy::Statement> stored_statement(const std::filesystem::path& adapter);

bool has_statement(const std::filesystem::path& model);

/// Checking reads all of a model's weights, which a mere warning is not worth.
enum class Binding : std::uint8_t { checked, unchecked };
/// Returns the statement that `merge` has left in a model's folder. The origin is unknown if that
/// was written for other weights. Any other model is taken to be public. Errors: those of
/// read_statement.
Result<AdapterStatement> read_model_statement(const std::filesystem::path& model,
                                              Binding binding = Binding::checked);

/// Gives a model that is derived from another the same statement, if that has one. Errors: those
/// of read_statement and write_statement.
Status copy_model_statement(const std::filesystem::path& from, const std::filesystem::path& to);

/// A run keeps the statement of the adapter that it begins from, which may be gone when the run
/// ends. `adapter` is empty for a fresh one. Errors: those of read_statement.
Status keep_origin(const std::filesystem::path& run_folder, const std::filesystem::path& adapter);
Status keep_origin_history(const std::filesystem::path& run_folder, const AdapterStatement& origin);
/// Only `train` keeps checkpoints. It trains at one of its file's hospitals, and has no origin.
bool trains_alone(const std::filesystem::path& run_folder);
/// Returns what has been kept, which is empty for `train`. Errors: those of read_statement.
Result<AdapterStatement> read_kept_origin(const std::filesystem::path& run_folder);

/// Keeps the history of other models whose outputs the run uses. One that a resumed run no longer
/// names stays in its history. Errors: io.
Status keep_used_models(const std::filesystem::path& run_folder, const AdapterStatement& used);
/// Returns the history of the run's adapter.start and of the used models. Errors: those of
/// read_statement.
Result<AdapterStatement> read_start_statement(const std::filesystem::path& run_folder);
/// Adds the kept origin to that, which is unknown if the run has kept none. Errors: the same.
Result<AdapterStatement> read_origin(const std::filesystem::path& run_folder);

/// Keeps the history of the base model with the planned run as the last of its `runs`, from which
/// an unfinished run is stated. Errors: io.
Status write_run_plan(const AdapterStatement& plan, const std::filesystem::path& run_folder);
/// Returns nothing if the run has no readable plan.
std::optional<AdapterStatement> read_run_plan(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
