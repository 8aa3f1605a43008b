#pragma once
// Writes the result of a run as a page and as a model card.

#include <filesystem>
#include <optional>
#include <string>

#include "app/records/result/result_document.hpp"
#include "base/file.hpp"

namespace hippocrypt::app {

/// Returns nothing for a run without private evaluation. Errors: those of load_evaluation,
/// read_statement and read_adapter_record.
Result<std::optional<SharedResult>> load_shared_result(const std::filesystem::path& run_folder);

/// Returns Markdown with the metadata that the Hugging Face Hub reads.
std::string model_card(const SharedResult& result);

/// Writes the card into an adapter's folder, with the chat template that its lines name. Errors:
/// io.
Status write_adapter_card(const SharedResult& result, const std::filesystem::path& folder,
                          Readers readers = Readers::usual);

/// Does that for the run's adapter, and adds the page if it has a result. An aggregator has no
/// tokenizer, and so no prompt. Errors: io, those of load_shared_result.
Status write_result_files(const std::filesystem::path& run_folder,
                          const std::optional<task::ExportedPrompt>& prompt = {});

/// Returns the lines with which a program ends such a run.
std::string result_lines(const federation::EvaluationResult& evaluation,
                         const std::filesystem::path& run_folder);

/// Returns the line that names the page of the result, and says whether it may be shared.
std::string result_sharing_line(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
