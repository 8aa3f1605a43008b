#include "app/inference/weights/adapter_prompt.hpp"

#include "app/inference/session/adapter_source.hpp"
#include "app/inference/weights/trained_prompt.hpp"
#include "app/records/result/result_files.hpp"
#include "base/file.hpp"
#include "model/tokenizer/folder_tokenizer.hpp"

namespace hippocrypt::app {
namespace {

/// The formats of one model differ in the spaces that they leave to the tokenizer.
Result<std::string> prompt_without_spaces(const std::string& chat_template) {
  HIPPOCRYPT_TRY(std::string text, render_written_prompt(chat_template, "text"));
  std::erase(text, ' ');
  return text;
}

}  // namespace

Result<std::optional<task::ExportedPrompt>> prompt_of_adapter(const std::filesystem::path& adapter,
                                                              const task::TextCodec& codec) {
  if (!codec.task.writes_answers()) return std::optional<task::ExportedPrompt>{};
  HIPPOCRYPT_TRY(task::ExportedPrompt prompt, trained_prompt(codec));
  const auto file = adapter / model::chat_template_file;
  if (!is_there(file)) return std::optional{std::move(prompt)};
  HIPPOCRYPT_TRY(const std::string stored, model::read_chat_template(adapter));
  const auto trained = prompt_without_spaces(stored);
  HIPPOCRYPT_TRY(const std::string made, prompt_without_spaces(prompt.chat_template));
  if (trained && *trained == made) return std::optional{std::move(prompt)};
  return Error{Errc::mismatch,
               "this base model gives another prompt than the trained one in " + file.string() +
                   "; give the model that the adapter was trained on with --model, or delete that "
                   "file to accept the new prompt"};
}

Result<std::optional<task::ExportedPrompt>> prompt_with_base(ModelOptions options) {
  HIPPOCRYPT_TRY(const task::TaskConfig task, recorded_task(options));
  if (!task.writes_answers()) return std::optional<task::ExportedPrompt>{};
  if (options.model.empty()) {
    HIPPOCRYPT_TRY(options.model, find_base_configuration(options.adapter));
  }
  HIPPOCRYPT_TRY(const model::ModelText text, model::open_model_text(options.model));
  return prompt_of_adapter(options.adapter, codec_of(text, task));
}

Status write_result_files_with_prompt(const std::filesystem::path& run_folder) {
  const auto prompt = prompt_with_base({.adapter = (run_folder / "adapter").string()});
  return write_result_files(run_folder, prompt ? *prompt : std::nullopt);
}

}  // namespace hippocrypt::app
