#include "app/records/result/result_files.hpp"

#include <fmt/format.h>

#include "app/common/json_output.hpp"
#include "app/records/result/count_views.hpp"
#include "app/records/result/result_page.hpp"
#include "base/file.hpp"
#include "federation/common/run_record.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/output_adapter_file.hpp"
#include "model/files/selector_file.hpp"
#include "privacy/statement/lay_summary.hpp"
#include "privacy/statement/spending.hpp"
#include "task/config/answer_grammar.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* result_page_file = "result.html";

Result<SharedResult> read_shared_result(const std::filesystem::path& run_folder) {
  const auto adapter = run_folder / "adapter";
  HIPPOCRYPT_TRY(auto evaluation, federation::load_evaluation(adapter));
  HIPPOCRYPT_TRY(const auto run, federation::load_run_record(run_folder));
  HIPPOCRYPT_TRY(const auto record, federation::read_adapter_record(adapter));
  HIPPOCRYPT_TRY(const auto history, federation::read_statement(adapter));
  HIPPOCRYPT_TRY(auto head, model::read_head_description(adapter));
  return SharedResult{run.run,
                      record.value_or(federation::AdapterRecord{}),
                      history,
                      state_model(history),
                      std::move(evaluation),
                      std::move(head),
                      run.release,
                      true,
                      !model::invocation_of_adapter(adapter).empty(),
                      model::has_active_selector(adapter),
                      model::has_output_adapter(adapter),
                      std::nullopt,
                      run.rounds,
                      run.steps_per_round};
}

}  // namespace

Result<std::optional<SharedResult>> load_shared_result(const std::filesystem::path& run_folder) {
  if (!is_there(run_folder / "adapter" / federation::evaluation_file))
    return std::optional<SharedResult>{};
  HIPPOCRYPT_TRY(auto result, read_shared_result(run_folder));
  return std::optional{std::move(result)};
}

std::string model_card(const SharedResult& result) {
  std::string text = result.is_peft_folder && head_traits(result.record.task).loads_in_peft
                         ? "---\nlibrary_name: peft\n"
                         : "---\n";
  if (model::is_hub_name(result.record.base_name))
    text += "base_model: " + nlohmann::json(result.record.base_name).dump() + '\n';
  if (const model::HeadShape& head = result.head.shape; head.layer > 0) {
    text += fmt::format("pipeline_tag: {}-classification\n",
                        head.kind == model::HeadShape::Kind::tags ? "token" : "text");
  }
  text += fmt::format("tags: [lora, federated-learning, hippocrypt]\n---\n\n# {}\n\n{}\n",
                      markdown_text(result.run), markdown_text(result_sentences(result)));
  const bool is_private = result.statement.status != privacy::StatementStatus::not_private;
  text += passages_markdown({release_passage(result.statement), privacy::checks_passage(is_private),
                             model_section(result)});
  text += passages_markdown(usage_sections(result)) + passages_markdown(detail_sections(result)) +
          passages_markdown(privacy_sections(result));
  if (result.release.empty()) return text;
  return text + "\nThis was made with Hippocrypt " + markdown_text(result.release) + ".\n";
}

Status write_adapter_card(const SharedResult& result, const std::filesystem::path& folder,
                          Readers readers) {
  if (result.prompt) {
    HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / "chat_template.jinja",
                                              as_bytes(result.prompt->chat_template), readers));
  }
  if (!result.record.task.answer_values->empty()) {
    const std::string grammar = answer_grammar(task::AnswerForm{result.record.task});
    HIPPOCRYPT_TRY_VOID(
        write_file_atomically(folder / task::answer_grammar_file, as_bytes(grammar), readers));
  }
  return write_file_atomically(folder / "README.md", as_bytes(model_card(result)), readers);
}

Status write_result_files(const std::filesystem::path& run_folder,
                          const std::optional<task::ExportedPrompt>& prompt) {
  const auto adapter = run_folder / "adapter";
  if (!is_there(adapter)) return {};
  HIPPOCRYPT_TRY(auto result, read_shared_result(run_folder));
  const Readers readers = result.history.lacks_noise() ? Readers::owner : Readers::usual;
  // The page leaves the prompt out, so that every party has the same one.
  if (result.evaluation) {
    HIPPOCRYPT_TRY_VOID(
        write_file_atomically(adapter / result_page_file, as_bytes(result_page(result)), readers));
  }
  result.prompt = prompt;
  return write_adapter_card(result, adapter, readers);
}

std::string result_sharing_line(const std::filesystem::path& run_folder) {
  const auto adapter = run_folder / "adapter";
  const auto statement = federation::stored_statement(adapter);
  return sharing_line(statement ? release_of(*statement) : privacy::Release::after_review,
                      (adapter / result_page_file).string());
}

std::string result_lines(const federation::EvaluationResult& evaluation,
                         const std::filesystem::path& run_folder) {
  const std::string sharing = result_sharing_line(run_folder);
  if (evaluation.settings.counts_patients()) return count_lines(evaluation, sharing);
  return fmt::format("\nJoint evaluation {}, with 95 % intervals for its noise:\n{}\n{}",
                     privacy::cost_text(evaluation.settings.epsilon), evaluation.verdict(),
                     sharing);
}

}  // namespace hippocrypt::app
