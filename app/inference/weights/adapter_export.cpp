#include "app/inference/weights/adapter_export.hpp"

#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "app/inference/weights/generation_config.hpp"
#include "app/inference/weights/merged_gguf.hpp"
#include "app/inference/weights/ollama_modelfile.hpp"
#include "app/inference/weights/trained_prompt.hpp"
#include "app/records/result/result_files.hpp"
#include "base/file.hpp"
#include "base/owner_only.hpp"
#include "base/text.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "model/files/adapter_fold.hpp"
#include "model/files/adapter_gguf.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/model_family.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/selector_file.hpp"
#include "model/source/write_model.hpp"
#include "model/tokenizer/folder_tokenizer.hpp"
#include "task/config/answer_grammar.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* gguf_in_folder = "model.gguf";

/// Returns what the model card says of weights that are derived from an adapter.
Result<SharedResult> card_facts(const ModelOptions& found,
                                const federation::AdapterStatement& history,
                                const std::filesystem::path& folder) {
  const bool is_checkpoint = is_run_checkpoint(found.adapter);
  const auto source =
      is_checkpoint ? run_of_checkpoint(found.adapter) : std::filesystem::path{found.adapter};
  HIPPOCRYPT_TRY(auto record, federation::read_adapter_record(source));
  SharedResult result{
      history.runs.empty() ? "Model" : history.runs.back().run,
      record ? std::move(*record) : federation::make_adapter_record({}, found.model), history,
      state_model(history), std::nullopt};
  result.is_peft_folder = false;
  const auto adapter = is_checkpoint ? source / "adapter" : source;
  result.is_activated = !model::invocation_of_adapter(adapter).empty();
  result.adds_quotes = model::has_active_selector(adapter);
  result.has_output = model::has_output_adapter(adapter);
  if (!is_checkpoint) {
    HIPPOCRYPT_TRY(result.evaluation, federation::load_evaluation(source));
  }
  if (is_there(folder / "head.json")) {
    HIPPOCRYPT_TRY(result.head, model::read_head_description(folder));
  }
  return result;
}

Status write_card(const ModelOptions& found, const federation::AdapterStatement& history,
                  const std::filesystem::path& card) {
  HIPPOCRYPT_TRY(const SharedResult facts, card_facts(found, history, card.parent_path()));
  return write_file_atomically(card, as_bytes(model_card(facts)));
}

/// Follows the weights at once, so that no later failure leaves them without their statement.
Status write_folder_records(const ModelOptions& found, const federation::AdapterStatement& history,
                            const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY_VOID(copy_adapter_record(found, folder));
  HIPPOCRYPT_TRY_VOID(federation::write_statement(history, folder));
  return write_card(found, history, folder / "README.md");
}

Status write_peft_folder(const ModelOptions& found, const model::LoraAdapter& adapter,
                         const federation::AdapterStatement& history,
                         const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(auto prompt, prompt_with_base(found));
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, found.model, folder));
  HIPPOCRYPT_TRY_VOID(copy_adapter_record(found, folder));
  HIPPOCRYPT_TRY_VOID(federation::write_statement(history, folder));
  HIPPOCRYPT_TRY(SharedResult facts, card_facts(found, history, folder));
  facts.is_peft_folder = true;
  facts.prompt = std::move(prompt);
  return write_adapter_card(facts, folder);
}

/// Makes the trained prompt the folder's chat template, and checks it with the folder's tokenizer.
Status write_folder_prompt(const DecoderMerge& merge, const task::ExportedPrompt& prompt,
                           const std::filesystem::path& folder, MergedModel& merged) {
  HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / model::base_chat_template_file,
                                            as_bytes(model::in_jinja(merge.text.chat_template))));
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(folder / model::chat_template_file, as_bytes(prompt.chat_template)));
  HIPPOCRYPT_TRY_VOID(write_generation_config(merge.task, prompt, folder));
  for (const char* name :
       {model::chat_template_file, model::base_chat_template_file, generation_config_file}) {
    if (std::ranges::count(merged.text_files, name) == 0) merged.text_files.emplace_back(name);
  }
  HIPPOCRYPT_TRY(const auto written, model::read_folder_tokenizer(folder));
  return check_written_prompt(merge.codec(), prompt.chat_template, written);
}

/// Writes Ollama's Modelfile for `merged`. An adapter with lists gets its grammar instead, which
/// Ollama does not take. `beginning` is the path that the file's name is appended to.
Status write_asking_file(const DecoderMerge& merge, const std::string& beginning,
                         MergedModel& merged) {
  const auto write = [&](const char* name, const std::string& text) {
    const std::filesystem::path path = beginning + name;
    merged.text_files.push_back(path.filename().string());
    return write_file_atomically(path, as_bytes(text));
  };
  if (!merge.task.answer_values->empty())
    return write(task::answer_grammar_file, answer_grammar(task::AnswerForm{merge.task}));
  const std::string name = std::filesystem::path{merged.gguf}.filename().string();
  HIPPOCRYPT_TRY(const std::string text, ollama_modelfile(merge, name.empty() ? "." : "./" + name));
  return write("Modelfile", text);
}

/// Returns the merged weights.
Result<model::Model> write_merged_folder(const DecoderMerge& merge, const MergeTarget& to,
                                         MergedModel& merged) {
  HIPPOCRYPT_TRY(auto bundle, model::open_model(merge.base));
  HIPPOCRYPT_TRY_VOID(model::fold_adapter(merge.adapter, bundle.model));
  HIPPOCRYPT_TRY_VOID(merge.observer.check());
  HIPPOCRYPT_TRY(merged.text_files, model::write_model(bundle, to.path, {.dtype = to.dtype}));
  // The weights of an earlier merge must not stay beside the new privacy statement.
  const auto earlier = to.path / gguf_in_folder;
  if (std::error_code ignored; federation::has_statement(earlier) &&
                               !std::filesystem::equivalent(earlier, merge.base, ignored))
    HIPPOCRYPT_TRY_VOID(remove_file(earlier));
  return std::move(bundle.model);
}

/// The folder is of use even without a GGUF file.
Status add_ollama_files(const DecoderMerge& merge, const MergeTarget& to, model::Model whole,
                        MergedModel& merged) {
  const auto path = to.path / gguf_in_folder;
  Status written =
      Error{Errc::unsupported, "another file has this name; merge into an empty folder"};
  if (!is_there(path)) written = write_folded_gguf(merge, std::move(whole), to.gguf_type, path);
  if (written) {
    merged.gguf = path.string();
  } else if (written.error().code == Errc::io || written.error().code == Errc::cancelled) {
    return written;
  } else {
    merge.observer.tell(Notice::warning(
        "not_saved", path.string() + " was not written for Ollama: " + written.error().detail));
  }
  return write_asking_file(merge, (to.path / "").string(), merged);
}

void warn_of_lost_quotes(const ModelOptions& found, const model::AdapterFolder& adapter) {
  if (!model::SentenceSelector{adapter.selector}.is_active() || !found.on_notice) return;
  found.on_notice(Notice::warning(
      "quotes_left_out",
      "merged models, GGUF files and other software lack the adapter's sentence selector, so their "
      "answers quote nothing from the input; score such answers with `hippocrypt eval generation "
      "--quote-threshold 1`"));
}

Result<MergedModel> merge_into_decoder(const ModelOptions& found,
                                       const federation::AdapterStatement& history,
                                       const MergeTarget& to) {
  HIPPOCRYPT_TRY(auto text, model::open_model_text(found.model));
  HIPPOCRYPT_TRY(const auto config, model::open_config(found.model));
  HIPPOCRYPT_TRY(auto adapter, open_adapter(found));
  HIPPOCRYPT_TRY_VOID(model::check_mergeable(adapter));
  warn_of_lost_quotes(found, adapter);
  HIPPOCRYPT_TRY(const task::TaskConfig task, recorded_task(found));
  const auto& only = adapter.config.only_blocks;
  MergedModel merged{adapter.config.rank,
                     only.empty() ? config->blocks : only.size(),
                     adapter.config.target_modules.size(),
                     {}};
  if (adapter.output) {
    merged.output_tokens = adapter.output->rows.tokens.size();
    merged.matrices_per_block -= static_cast<std::size_t>(
        std::ranges::count(adapter.config.target_modules, model::output_module));
  }
  HIPPOCRYPT_TRY(auto prompt, prompt_of_adapter(found.adapter, codec_of(text, task)));
  const DecoderMerge merge{found.model,
                           std::move(text),
                           std::move(adapter),
                           task,
                           history,
                           {found.on_notice, to.is_stopped},
                           std::move(prompt)};
  if (to.is_gguf_file()) {
    HIPPOCRYPT_TRY_VOID(write_merged_gguf(merge, to.gguf_type, to.path));
    merged.gguf = to.path.string();
    if (merge.prompt) HIPPOCRYPT_TRY_VOID(write_asking_file(merge, merged.gguf + ".", merged));
  } else {
    HIPPOCRYPT_TRY(model::Model whole, write_merged_folder(merge, to, merged));
    HIPPOCRYPT_TRY_VOID(write_folder_records(found, history, to.path));
    if (!merge.prompt) return merged;
    HIPPOCRYPT_TRY_VOID(write_folder_prompt(merge, *merge.prompt, to.path, merged));
    HIPPOCRYPT_TRY_VOID(add_ollama_files(merge, to, std::move(whole), merged));
  }
  return merged;
}

Result<MergedModel> merge_into_encoder(const ModelOptions& found,
                                       const federation::AdapterStatement& history,
                                       const MergeTarget& to) {
  if (to.is_gguf_file())
    return Error{Errc::unsupported,
                 "only a decoder is written as GGUF; merge an encoder into a folder"};
  HIPPOCRYPT_TRY(const auto config, model::open_config(found.model));
  HIPPOCRYPT_TRY(const auto files, open_adapter(found));
  HIPPOCRYPT_TRY(const auto adapter, model::expect_lora_adapter(files, found.adapter, config));
  if (adapter.config().head().name_values > 0) {
    return Error{Errc::unsupported,
                 "no model of transformers can hold name features; give the adapter to any command "
                 "with --adapter, use labels.py in its folder, or train with task.matching = 0"};
  }
  HIPPOCRYPT_TRY(auto text_files,
                 model::write_merged_encoder(found.model, adapter, to.path, {.dtype = to.dtype}));
  HIPPOCRYPT_TRY_VOID(write_folder_records(found, history, to.path));
  const std::size_t matrices = adapter.shapes().size();
  return MergedModel{adapter.config().rank(), matrices > 0 ? adapter.adapted_blocks() : 0, matrices,
                     std::move(text_files), adapter.blocks()};
}

std::string architecture_of(const model::ModelConfig& config) {
  if (config->is_encoder()) return "encoder";
  const model::DecoderFamily& family = family_of(config.literal());
  return family.gguf.empty() ? family.name : std::string{family.gguf};
}

/// Returns the history of the adapter on this base, and warns if either had no noise.
Result<federation::AdapterStatement> history_with_base(const ModelOptions& found) {
  HIPPOCRYPT_TRY(auto history, federation::read_model_statement(found.model));
  HIPPOCRYPT_TRY(const auto own, statement_of_adapter(found));
  history.append(own);
  if (history.lacks_noise() && found.on_notice)
    found.on_notice(Notice::warning("no_noise", privacy::clause("no_noise", found.adapter).text));
  return history;
}

/// llama.cpp adapts an output matrix only if the base's file has one apart from the embeddings.
/// Returns the path of such a file, which it writes beside the adapter's.
Result<std::string> write_untied_base(const ModelOptions& found, const std::string& adapter_gguf) {
  const auto path = std::filesystem::path{adapter_gguf}.replace_extension(".base.gguf");
  if (std::error_code ignored; std::filesystem::equivalent(found.model, path, ignored)) {
    return Error{
        Errc::invalid_config,
        path.string() +
            " is the base model, which the export would replace; give --gguf another name"};
  }
  HIPPOCRYPT_TRY(auto text, model::open_model_text(found.model));
  HIPPOCRYPT_TRY(auto history, federation::read_model_statement(found.model));
  HIPPOCRYPT_TRY(model::Model whole, model::open_weights(found.model));
  HIPPOCRYPT_TRY_VOID(model::untie_head(whole));
  const DecoderMerge base{found.model, std::move(text), {}, {}, std::move(history), {}};
  HIPPOCRYPT_TRY_VOID(write_folded_gguf(base, std::move(whole), model::GgmlType::f16, path));
  if (found.on_notice) {
    found.on_notice(Notice::info(
        "untied_base",
        "llama.cpp cannot adapt the output matrix of a model with tied embeddings, so load this "
        "adapter with -m " +
            path.string() + ", which is the same model with a separate one"));
  }
  return path.string();
}

}  // namespace

Result<ExportedAdapter> export_adapter(const ModelOptions& source, const ExportTargets& to,
                                       model::TensorDtype dtype) {
  if (to.gguf.empty() && to.peft.empty()) {
    return Error{Errc::invalid_config, "nothing to write: give --gguf FILE, --peft DIR or both"};
  }
  HIPPOCRYPT_TRY(const ModelOptions found, with_whole_base_model(source));
  HIPPOCRYPT_TRY(const auto config, model::open_config(found.model));
  if (!to.gguf.empty() && config->is_encoder()) {
    return Error{Errc::unsupported, found.model +
                                        " is an encoder, whose head a GGUF adapter cannot hold; "
                                        "export with --peft, or use hippocrypt merge"};
  }
  if (!to.gguf.empty() && !config->foreign.empty()) {
    return Error{Errc::unsupported,
                 "GGUF is written only for the architectures of the built-in engine; export with "
                 "--peft, and convert that with llama.cpp"};
  }
  HIPPOCRYPT_TRY(const auto files, open_adapter(found));
  HIPPOCRYPT_TRY(const auto adapter, model::expect_lora_adapter(files, found.adapter, config));
  HIPPOCRYPT_TRY(const auto statement, history_with_base(found));
  const OwnerOnly confidential{statement.lacks_noise()};
  warn_of_lost_quotes(found, files);
  ExportedAdapter exported{{},
                           to.architecture.empty() ? architecture_of(config) : to.architecture,
                           adapter.config().rank(),
                           adapter.config().alpha(),
                           2 * adapter.adapted_blocks() * adapter.shapes().size(),
                           adapter.config().head().layer,
                           output_rows_of(&adapter).tokens.size()};
  if (!to.gguf.empty()) {
    const auto name = std::filesystem::path{found.adapter}.filename().string();
    HIPPOCRYPT_TRY_VOID(
        model::write_adapter_gguf(adapter, config,
                                  {.architecture = exported.architecture,
                                   .name = name,
                                   .dtype = dtype,
                                   .privacy_statement = federation::statement_file_text(statement)},
                                  to.gguf));
    if (std::filesystem::is_regular_file(to.gguf))
      HIPPOCRYPT_TRY_VOID(write_card(found, statement, to.gguf + ".md"));
    exported.paths.push_back(to.gguf);
    if (files.output && config->tied_head && std::filesystem::is_regular_file(to.gguf)) {
      HIPPOCRYPT_TRY(auto base, write_untied_base(found, to.gguf));
      exported.paths.push_back(std::move(base));
    }
  }
  if (!to.peft.empty()) {
    HIPPOCRYPT_TRY_VOID(write_peft_folder(found, adapter, statement, to.peft));
    exported.paths.push_back(to.peft);
  }
  return exported;
}

bool MergeTarget::is_gguf_file() const {
  std::error_code ignored;
  return lower(path.extension().string()) == ".gguf" &&
         !std::filesystem::is_directory(path, ignored);
}

Result<MergedModel> merge_adapter(const ModelOptions& source, const MergeTarget& to) {
  HIPPOCRYPT_TRY(const ModelOptions found, with_whole_base_model(source));
  if (const auto config = model::open_config(found.model); config && !(*config)->foreign.empty()) {
    return Error{Errc::unsupported,
                 "only the architectures of the built-in engine can be merged here; use PEFT's "
                 "merge_and_unload"};
  }
  HIPPOCRYPT_TRY(const auto statement, history_with_base(found));
  const OwnerOnly confidential{statement.lacks_noise()};
  HIPPOCRYPT_TRY(MergedModel merged, model::is_encoder(found.model)
                                         ? merge_into_encoder(found, statement, to)
                                         : merge_into_decoder(found, statement, to));
  if (to.is_gguf_file()) {
    HIPPOCRYPT_TRY_VOID(write_card(found, statement, merged.gguf + ".md"));
    merged.text_files.push_back(to.path.filename().string() + ".md");
  }
  return merged;
}

}  // namespace hippocrypt::app
