#pragma once
// Finds what a user means by a run or an adapter: its weights, its task and its base model.

#include <filesystem>

#include "federation/adapter/adapter_statement.hpp"
#include "hippocrypt/model.hpp"
#include "model/files/adapter_file.hpp"
#include "model/tokenizer/tokenizer.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Checks a model that the user has not named for this adapter. Errors: mismatch (the adapter was
/// trained on other weights or with another tokenizer), those of read_adapter_record.
Status check_base_model(const std::string& adapter, const std::string& spec);

/// Returns `options` with `run` replaced by that run's `adapter`, and with the adapter's base model
/// unless they name a model or a site. No weights are loaded, and a second call changes nothing.
/// Errors: invalid_config (nothing names a model), not_found (the run, its adapter or the base
/// model), those of check_base_model.
Result<ModelOptions> with_whole_base_model(ModelOptions options);
/// Does the same, but names the site file of the adapter's run if that run had only a client part.
Result<ModelOptions> with_base_model(const ModelOptions& options);
/// Returns the site file of a hospital that has joined the run with a client part, or nothing.
std::string site_of_client_part(const std::filesystem::path& run_folder);

/// Returns the adapter's base model, of which only the configuration need be here. Errors:
/// not_found, those of read_adapter_record.
Result<std::string> find_base_configuration(const std::string& adapter);

/// Returns the task that a session of these options has, without opening the model. Errors:
/// not_found (the run or its adapter), those of read_adapter_record.
Result<task::TaskConfig> recorded_task(const ModelOptions& options);

/// Reads the adapter of options that with_base_model has returned, which is a folder or a
/// checkpoint. It warns through `on_notice` if the adapter was trained on another model than
/// `model`. Errors: those of read_adapter_record, read_adapter_folder and read_run_checkpoint.
Result<model::AdapterFolder> open_adapter(const ModelOptions& options);

/// Returns that adapter's privacy statement. Errors: those of checkpoint_statement.
Result<federation::AdapterStatement> statement_of_adapter(const ModelOptions& options);

/// Writes that adapter's record into the folder of its export or merged model. Errors: those of
/// read_adapter_record and write_adapter_record.
Status copy_adapter_record(const ModelOptions& options, const std::filesystem::path& folder);

/// Gives the base model's tokenizer the options, such as do_lower_case, that options.adapter was
/// trained with. Errors: those of the adapter's record and of Tokenizer::create.
Status tokenize_as_trained(const ModelOptions& options, model::Tokenizer& tokenizer);

}  // namespace hippocrypt::app
