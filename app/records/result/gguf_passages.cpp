#include "app/records/result/gguf_passages.hpp"

#include <fmt/format.h>

#include <algorithm>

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

Passage llama_cpp_lines(const char* served) {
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

Passage llama_server_prompt_lines() {
  return {
      .heading = "With llama.cpp",
      .paragraphs = {"base.gguf is the base model as GGUF. Send the whole prompt to this "
                     "server's /v1/completions, since llama.cpp's other programs do not activate "
                     "an adapter. Nothing limits the answer to the labels or the words of a note."},
      .code =
          "hippocrypt adapter export --model base.gguf --adapter ADAPTER --gguf adapter.gguf\n"
          "llama-server -m base.gguf --lora adapter.gguf --temp 0 -n 128"};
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

Passage llama_server_lines(const task::TaskConfig& task, const char* served) {
  const bool is_chat = task.format == task::PromptFormat::chat;
  return {
      .heading = "With llama.cpp",
      .paragraphs =
          {fmt::format(
               "base.gguf is the base model as GGUF. Send the prompt above to this server's {}.",
               is_chat ? "/v1/chat/completions" : "/v1/completions") +
           (task.chat_date.empty() ? ""
                                   : " It writes the current date into the prompt, while a merged "
                                     "GGUF file keeps the trained one.") +
           missing_decoding_remark(task.decoding, task::OtherSoftware::llama_cpp)},
      .code = fmt::format(
          "hippocrypt adapter export --model base.gguf --adapter ADAPTER --gguf adapter.gguf\n"
          "llama-server -m {} --lora adapter.gguf {}-n {}{}",
          served, llama_decoding_flags(task.decoding), task.max_answer_tokens,
          is_chat ? " --jinja --reasoning off" : "")};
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
