#pragma once
// What an adapter's folder records about its task and its base model. It leaves the hospital with
// the adapter, so it holds nothing that depends on notes.

#include <filesystem>
#include <optional>
#include <string>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"
#include "model/files/model_sample.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::federation {

inline constexpr const char* adapter_record_file = "adapter_record.json";

struct AdapterRecord {
  task::TaskConfig task = {};
  std::string base_name = {};  ///< on the Hugging Face Hub or in Ollama; may be empty
  std::string base_path = {};  ///< absolute; may be empty if there is a name
  model::ModelSample base_sample = {};
};

/// Returns the record of an adapter for the model that `spec` names.
AdapterRecord make_adapter_record(const task::TaskConfig& task, const std::string& spec);

/// Writes the record into the folder of an adapter or a merged model. Without a record, it removes
/// an earlier one. The path of a model that has a name is left out. Errors: io.
Status write_adapter_record(std::optional<AdapterRecord> record,
                            const std::filesystem::path& folder);

/// Keeps the record in a run's own folder from its start on, for its checkpoints. Errors: io.
Status keep_adapter_record(const task::TaskConfig& task, const std::string& spec,
                           const std::filesystem::path& run_folder);

/// Returns nothing if the folder has no record. Errors: io, malformed, limit_exceeded, unsupported
/// (a newer version).
Result<std::optional<AdapterRecord>> read_adapter_record(const std::filesystem::path& folder);

/// Copies the record of a merged encoder, whose head needs its task, into a hospital's part.
/// Errors: those of locate_model, read_adapter_record and write_adapter_record.
Status copy_head_record(const std::string& spec, const std::filesystem::path& part);

/// Returns the text of python/adapter/NAME.py, which the build embeds.
std::string_view adapter_script(std::string_view name);

/// Returns the record as its file holds it. read_adapter_record also finds this in a GGUF file.
std::string adapter_record_text(const AdapterRecord& record);

/// Gives a task that names no columns those which its run has found in the notes.
task::TaskConfig with_kept_columns(task::TaskConfig task, const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
