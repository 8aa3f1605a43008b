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

/// Holds only what an adapter's folder does, and the run's name, release and number of rounds.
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
  std::uint32_t rounds = 0;  ///< that the run has held
  std::uint32_t steps_per_round = 0;
};

/// Gives the result in a few sentences, or says why there is none.
std::string result_sentences(const SharedResult& result);
/// Names the task, the base model and the hospitals. It is short, however many labels and hospitals
/// there are.
Passage model_section(const SharedResult& result);
/// Returns the tables of the evaluation, and the text that the model holds.
std::vector<Passage> detail_sections(const SharedResult& result);
/// Returns the instructions for other software.
std::vector<Passage> usage_sections(const SharedResult& result);
/// Returns the runs with their hospitals, and the whole privacy statement.
std::vector<Passage> privacy_sections(const SharedResult& result);

}  // namespace hippocrypt::app
