#include "app/inference/weights/generation_config.hpp"

#include "base/file.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/json.hpp"
#include "task/config/exported_decoding.hpp"

namespace hippocrypt::app {

Status write_generation_config(const task::TaskConfig& task, const task::ExportedPrompt& prompt,
                               const std::filesystem::path& folder) {
  model::Json config{{"max_new_tokens", task.max_answer_tokens}};
  for (const auto& file : {folder / "config.json", folder / generation_config_file}) {
    if (!is_there(file)) continue;
    HIPPOCRYPT_TRY(const std::string text, read_text_file(file, model::max_config_json_bytes));
    HIPPOCRYPT_TRY(const model::Json of_base, model::parse_json(text, file.string()));
    for (const char* key : {"bos_token_id", "pad_token_id"}) {
      if (of_base.contains(key) && !of_base[key].is_null()) config[key] = of_base[key];
    }
  }
  const auto& ends = prompt.end_tokens;
  if (!ends.empty())
    config["eos_token_id"] = ends.size() == 1 ? model::Json(ends[0]) : model::Json(ends);
  const auto exported = export_decoding(task.decoding, task::OtherSoftware::transformers);
  for (const auto& [key, value] : exported.settings) config[key] = model::Json::parse(value);
  return write_file_atomically(folder / generation_config_file, as_bytes(model::json_text(config)));
}

}  // namespace hippocrypt::app
