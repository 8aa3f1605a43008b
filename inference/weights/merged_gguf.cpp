#include "inference/weights/merged_gguf.hpp"

#include "federation/adapter/adapter_record.hpp"
#include "inference/weights/trained_prompt.hpp"
#include "model/files/adapter_fold.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/gguf/own_metadata.hpp"
#include "model/files/gguf/save_gguf_model.hpp"
#include "model/lora/lora_merge.hpp"
#include "model/source/write_gguf_vocabulary.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

void add_gguf_sampling(const Decoding& decoding, model::GgufHeader& header) {
  header.add_number("general.sampling.temp", decoding.temperature);
  header.add_count("general.sampling.top_k", decoding.top_k);
  header.add_number("general.sampling.top_p", decoding.top_p);
  header.add_number("general.sampling.min_p", decoding.min_p);
  header.add_number("general.sampling.penalty_repeat", decoding.repetition_penalty);
}

Result<model::GgufHeader> merged_gguf_header(const DecoderMerge& merge, std::size_t vocab) {
  model::GgufHeader header;
  header.add_text(model::gguf_statement_key, federation::statement_file_text(merge.history));
  federation::AdapterRecord record = federation::make_adapter_record(merge.task, merge.base);
  record.base_path.clear();
  header.add_text(model::gguf_record_key, adapter_record_text(record));
  const task::TextCodec codec = merge.codec();
  model::ModelText text = merge.text;
  task::TokenIds beginning = codec.beginning();
  header.add_text(model::gguf_base_template_key, text.chat_template);
  if (merge.task.writes_answers()) {
    HIPPOCRYPT_TRY(text.chat_template, trained_chat_template(codec));
    text.special.eos = task::end_of_answer(codec);
    if (merge.task.format == task::PromptFormat::chat) beginning = text.tokenizer.parts().prefix;
    add_gguf_sampling(merge.task.decoding, header);
  } else if (codec.chat && text.chat_template.find("{%") == std::string::npos) {
    text.chat_template = jinja_template(codec.chat->format);  // It was in Ollama's language.
  }
  HIPPOCRYPT_TRY_VOID(add_gguf_vocabulary(text, vocab, beginning, header));
  return header;
}

/// DoRA and whole modules are folded into a model that is in memory.
Status write_folded_gguf(const DecoderMerge& merge, model::GgufHeader header, model::GgmlType type,
                         const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(model::Model whole, model::open_weights(merge.base));
  HIPPOCRYPT_TRY_VOID(fold_adapter(merge.adapter, whole));
  const model::ModelConfig config = whole.config;
  const auto source = [&](const model::BlockSink& sink) -> Result<model::Model> {
    for (std::uint32_t block = 0; block < config->blocks; ++block)
      HIPPOCRYPT_TRY_VOID(sink(whole, block));
    return std::move(whole);
  };
  return save_gguf_model(config, source, std::move(header), type, path);
}

}  // namespace

Status write_merged_gguf(const DecoderMerge& merge, model::GgmlType type,
                         const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const auto base, model::locate_model(merge.base));
  if (std::error_code ignored; std::filesystem::equivalent(base, path, ignored))
    return Error{Errc::invalid_config,
                 path.string() + " is the base model; write to another place"};
  HIPPOCRYPT_TRY(const model::ModelConfig config, model::open_config(merge.base));
  HIPPOCRYPT_TRY(model::GgufHeader header, merged_gguf_header(merge, config->vocab));
  if (!is_lora_of_projections(merge.adapter))
    return write_folded_gguf(merge, std::move(header), type, path);
  HIPPOCRYPT_TRY(const model::LoraAdapter lora, to_lora_adapter(merge.adapter, config));
  const auto source = [&](const model::BlockSink& sink) {
    return model::open_weights(merge.base, [&](model::Model& read, std::uint32_t block) {
      merge_layer(lora, block, read.base);
      return sink(read, block);
    });
  };
  return save_gguf_model(config, source, std::move(header), type, path);
}

}  // namespace hippocrypt::app
