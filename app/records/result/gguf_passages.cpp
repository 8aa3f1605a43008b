#include "app/records/result/gguf_passages.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/files/gguf/gguf_names.hpp"
#include "task/config/exported_decoding.hpp"

namespace hippocrypt::app {
namespace {

std::string llama_decoding_flags(const Decoding& decoding) {
  std::string flags;
  for (auto [key, value] : export_decoding(decoding, task::OtherSoftware::llama_cpp).settings) {
    std::ranges::replace(key, '_', '-');
    flags += fmt::format("--{} {} ", key == "temperature" ? "temp" : key, value);
  }
  return flags;
}

}  // namespace

/// In a longer context, llama.cpp takes the long factors of LongRoPE for every prompt.
std::string llama_context_flag(const model::ModelConfig& config) {
  if (config->is_encoder()) return {};
  const std::size_t context = gguf_context_of(config);
  return context < config.with_long_context()->max_context ? fmt::format(" -c {}", context) : "";
}

Passage llama_cpp_lines(const std::string& served) {
  return {.heading = "With llama.cpp",
          .paragraphs = {"base.gguf is the base model as GGUF, and prompt.txt holds the whole "
                         "prompt. Only the export needs Hippocrypt. Nothing limits the answer to "
                         "the labels or the words of a note."},
          .code = fmt::format(
              "hippocrypt adapter export --model base.gguf --adapter ADAPTER --gguf adapter.gguf\n"
              "llama-completion -m {} --lora adapter.gguf -f prompt.txt \\\n"
              "    -no-cnv --no-escape --no-display-prompt --temp 0 -n 128",
              served)};
}

Passage llama_server_prompt_lines(const std::string& served) {
  return {
      .heading = "With llama.cpp",
      .paragraphs = {"base.gguf is the base model as GGUF. Send the whole prompt to this "
                     "server's /v1/completions, since llama.cpp's other programs do not activate "
                     "an adapter. Nothing limits the answer to the labels or the words of a note."},
      .code =
          "hippocrypt adapter export --model base.gguf --adapter ADAPTER --gguf adapter.gguf\n"
          "llama-server -m " +
          served + " --lora adapter.gguf --temp 0 -n 128"};
}

Passage ollama_lines() {
  return {.heading = "With Ollama",
          .paragraphs = {"Ollama gets merged weights, and the same prompt.txt."},
          .code = R"sh(hippocrypt merge --model BASE --adapter ADAPTER -o merged.gguf
cat > Modelfile <<'END'
FROM ./merged.gguf
TEMPLATE {{ .Prompt }}
PARAMETER temperature 0
PARAMETER repeat_penalty 1
PARAMETER num_predict 128
END
ollama create study
ollama run study "$(cat prompt.txt)")sh"};
}

Passage llama_server_lines(const task::TaskConfig& task, const task::ExportedPrompt& prompt,
                           const std::string& served, bool is_activated) {
  std::string text =
      "base.gguf is the base model as GGUF. The chat template adds the prompt, so send only an "
      "input to this server's /v1/chat/completions.";
  if (is_activated)
    text += " It activates the adapter one token earlier than PEFT, so some answers differ.";
  text += missing_decoding_remark(task.decoding, task::OtherSoftware::llama_cpp);
  return {.heading = "With llama.cpp",
          .paragraphs = {text},
          .code = fmt::format(
              "hippocrypt adapter export --model base.gguf --adapter ADAPTER --gguf adapter.gguf\n"
              "llama-server -m {} --lora adapter.gguf {}-n {} \\\n"
              "    --jinja --chat-template-file ADAPTER/chat_template.jinja --reasoning off \\\n"
              "    {}--override-kv {}",
              served, llama_decoding_flags(task.decoding), task.max_answer_tokens,
              task.answer_values->empty() ? "" : "--grammar-file ADAPTER/answer.gbnf ",
              fmt::join(prompt.gguf_overrides, ","))};
}

Passage ollama_answer_lines(const task::TaskConfig& task) {
  return {
      .heading = "With Ollama",
      .paragraphs =
          {"The merged file and its Modelfile have the prompt, so note.txt holds only an input." +
           missing_decoding_remark(task.decoding, task::OtherSoftware::llama_cpp)},
      .code =
          "hippocrypt merge --model BASE --adapter ADAPTER -o merged.gguf\n"
          "ollama create study -f merged.gguf.Modelfile\n"
          "ollama run study \"$(cat note.txt)\""};
}

}  // namespace hippocrypt::app
