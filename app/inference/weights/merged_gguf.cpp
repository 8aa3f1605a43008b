#include "app/inference/weights/merged_gguf.hpp"

#include "app/inference/weights/trained_prompt.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "model/files/adapter_fold.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/gguf/own_metadata.hpp"
#include "model/files/gguf/save_gguf_model.hpp"
#include "model/files/model_cache.hpp"
#include "model/lora/lora_merge.hpp"
#include "model/source/gguf_text.hpp"
#include "model/source/write_gguf_vocabulary.hpp"
#include "model/tokenizer/tokenizer_gguf.hpp"
#include "task/config/exported_decoding.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

/// GGUF has no keys for the presence and frequency penalties.
void add_gguf_sampling(const Decoding& decoding, model::GgufHeader& header) {
  header.add_number("general.sampling.temp", decoding.temperature);
  header.add_count("general.sampling.top_k", decoding.top_k);
  header.add_number("general.sampling.top_p", decoding.top_p);
  header.add_number("general.sampling.min_p", decoding.min_p);
  header.add_number("general.sampling.penalty_repeat", decoding.repetition_penalty);
  header.add_count("general.sampling.penalty_last_n", task::llama_penalty_window);
}

Result<model::GgufHeader> merged_gguf_header(const DecoderMerge& merge, std::size_t vocab) {
  model::GgufHeader header;
  header.add_text(model::gguf_statement_key, federation::statement_file_text(merge.history));
  federation::AdapterRecord record = federation::make_adapter_record(merge.task, merge.base);
  record.base_path.clear();
  header.add_text(model::gguf_record_key, adapter_record_text(record));
  model::ModelText text = merge.text;
  header.add_text(model::gguf_base_template_key, text.chat_template);
  if (merge.prompt) {
    text.chat_template = merge.prompt->chat_template;
    if (!merge.prompt->end_tokens.empty()) text.special.eos = merge.prompt->end_tokens.front();
    add_gguf_sampling(merge.task.decoding, header);
  } else {
    text.chat_template = model::in_jinja(text.chat_template);
  }
  HIPPOCRYPT_TRY_VOID(
      add_gguf_vocabulary(text, vocab, merge.gguf_beginning(), header, merge.prompt.has_value()));
  return header;
}

/// Reads the file as llama.cpp does, which knows none of our own keys.
Status check_gguf_prompt(const DecoderMerge& merge, const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const auto file, model::GgufFile::open(path));
  HIPPOCRYPT_TRY(model::GgufVocabulary vocabulary, model::read_gguf_vocabulary(file));
  vocabulary.prefixes_only_start = false;
  HIPPOCRYPT_TRY(const auto tokenizer, tokenizer_from_gguf(std::move(vocabulary), file.source()));
  HIPPOCRYPT_TRY(const std::string chat_template, file.metadata().text("tokenizer.chat_template"));
  return check_written_prompt(merge.codec(), chat_template, tokenizer, tokenizer.parts().prefix);
}

Status save_checked_gguf(const DecoderMerge& merge, const model::ModelConfig& config,
                         const model::LayerSource& source, model::GgmlType type,
                         const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(model::GgufHeader header, merged_gguf_header(merge, config->vocab));
  HIPPOCRYPT_TRY_VOID(save_gguf_model(config, source, std::move(header), type, path));
  if (!merge.prompt || !std::filesystem::is_regular_file(path)) return {};
  Status checked = check_gguf_prompt(merge, path);
  if (!checked) HIPPOCRYPT_TRY_VOID(remove_file(path));
  return checked;
}

}  // namespace

task::TokenIds DecoderMerge::gguf_beginning() const {
  if (!prompt || task.format == task::PromptFormat::plain) return codec().beginning();
  // A model's own template writes BOS itself.
  return uses_own_template(codec()) ? task::TokenIds{} : text.tokenizer.parts().prefix;
}

Status write_merged_gguf(const DecoderMerge& merge, model::GgmlType type,
                         const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const auto base, model::locate_model(merge.base));
  if (std::error_code ignored; std::filesystem::equivalent(base, path, ignored))
    return Error{Errc::invalid_config,
                 path.string() + " is the base model; write to another place"};
  HIPPOCRYPT_TRY(const model::ModelConfig config, model::open_config(merge.base));
  // DoRA, whole modules and an output adapter need the whole model.
  if (!is_lora_of_projections(merge.adapter) || merge.adapter.output) {
    HIPPOCRYPT_TRY(model::Model whole, model::open_weights(merge.base));
    HIPPOCRYPT_TRY_VOID(fold_adapter(merge.adapter, whole));
    return write_folded_gguf(merge, std::move(whole), type, path);
  }
  HIPPOCRYPT_TRY(const model::LoraAdapter lora, to_lora_adapter(merge.adapter, config));
  const auto source = [&](const model::BlockSink& sink) {
    return model::read_by_layer(base, config, 0, merge.observer, "merging",
                                [&](model::Model& read, std::uint32_t block) {
                                  merge_layer(lora, block, read.base);
                                  return sink(read, block);
                                });
  };
  return save_checked_gguf(merge, config, source, type, path);
}

Status write_folded_gguf(const DecoderMerge& merge, model::Model whole, model::GgmlType type,
                         const std::filesystem::path& path) {
  const model::ModelConfig config = whole.config;
  const auto source = [&](const model::BlockSink& sink) -> Result<model::Model> {
    for (std::uint32_t block = 0; block < config->blocks; ++block) {
      HIPPOCRYPT_TRY_VOID(merge.observer.check());
      HIPPOCRYPT_TRY_VOID(sink(whole, block));
    }
    return std::move(whole);
  };
  return save_checked_gguf(merge, config, source, type, path);
}

}  // namespace hippocrypt::app
