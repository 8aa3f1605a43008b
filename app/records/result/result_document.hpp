#pragma once
// The content of a run's shareable result, as plain text.

#include <string>
#include <vector>

#include "app/records/result/passage_formats.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/evaluation/evaluation_result.hpp"
#include "model/files/head_adapter.hpp"
#include "task/config/exported_prompt.hpp"

namespace hippocrypt::app {

/// Holds only what an adapter's folder does, and the run's name and release.
struct SharedResult {
  std::string run;
  federation::AdapterRecord record;
  privacy::ModelHistory history;
  privacy::Statement statement;
  std::optional<federation::EvaluationResult> evaluation;
  model::HeadDescription head = {};
  std::string release = {};    ///< empty: unknown
  bool is_peft_folder = true;  ///< A merged model and a GGUF file need no lines for PEFT.
  bool is_activated = false;   ///< The adapter is an activated LoRA.
  bool adds_quotes = false;    ///< The adapter has an active sentence selector.
  bool has_output = false;     ///< It has an output adapter.
  std::optional<task::ExportedPrompt> prompt = {};
};

std::vector<Passage> result_sections(const SharedResult& result);

}  // namespace hippocrypt::app
