#include "app/inference/pipeline/pipeline_models.hpp"

#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/model_origin.hpp"
#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "clinical/terms/term_list.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {

Result<ModelOptions> assertion_model_options(const ModelOptions& first) {
  const std::string& name = first.assertion;
  ModelOptions options{.threads = first.threads,
                       .engine = first.engine,
                       .device = first.device,
                       .on_notice = first.on_notice};
  if (first.backend.starts_with("plain")) options.backend = first.backend;
  const std::filesystem::path path{name};
  if (is_there(path / "adapter_config.json")) {
    options.adapter = name;
  } else if (is_there(path / "config.json")) {
    options.model = name;
  } else {
    options.run = name;
  }
  HIPPOCRYPT_TRY(const task::TaskConfig learned, recorded_task(options));
  if (learned.assertions.empty()) {
    return Error{
        Errc::invalid_config,
        name + " has no head for assertions; name a run that was trained with task.assertions"};
  }
  auto found = with_base_model(options);
  if (found || first.model.empty()) return found;
  options.model = first.model;  // A common base model may have moved.
  HIPPOCRYPT_TRY(options, with_base_model(options));
  HIPPOCRYPT_TRY_VOID(check_base_model(options.adapter, options.model));
  return options;
}

Result<PipelineModels> PipelineModels::open(const ModelOptions& options,
                                            const std::atomic<bool>& stop, ModelUse use,
                                            const std::vector<std::string>& kinds) {
  PipelineModels models{.has_adapter = !options.adapter.empty() || !options.run.empty()};
  if (!names_only_terms(options)) {
    HIPPOCRYPT_TRY(models.first, ModelSession::open(options, stop, use));
  }
  HIPPOCRYPT_TRY_VOID(models.open_details(
      options, models.first ? models.task() : task::TaskConfig{.kinds = kinds}, stop));
  return models;
}

Status PipelineModels::open_details(const ModelOptions& options, const task::TaskConfig& learned,
                                    const std::atomic<bool>& stop) {
  rule_links = options.links;
  if (!options.assertion.empty()) {
    HIPPOCRYPT_TRY(const ModelOptions second, assertion_model_options(options));
    HIPPOCRYPT_TRY(judge, ModelSession::open(second, stop, ModelUse::task));
  }
  if (!options.terms.empty() || !options.skipped_terms.empty()) {
    HIPPOCRYPT_TRY(TermLists lists, open_term_lists(options, learned));
    terms = std::move(lists.list);
    coder = std::move(lists.coder);
    if (!first) first = list_model(*terms);
  }
  if (!options.codes.empty()) {
    HIPPOCRYPT_TRY(coder, MentionCoder::open(
                              options, names_only_terms(options) ? task().kinds : learned.kinds));
  }
  return {};
}

std::vector<ModelSession*> PipelineModels::sessions() const {
  std::vector all{session(), judge.get()};
  std::erase(all, nullptr);
  return all;
}

Result<std::string> PipelineModels::version() const {
  HIPPOCRYPT_TRY(std::string digest, first->portable_digest());
  if (digest.empty()) digest = details_digest();
  // Databases and unfinished tables hold this name, so it changes only with a model's rows.
  return std::string{notes::model_version_start} + digest.substr(0, 12);
}

std::string PipelineModels::row_mark() const {
  notes::OriginMarks marks{first->row_mark(), judge ? judge->row_mark() : ""};
  marks.erase("");
  const std::string of_models = notes::joined_marks(marks);
  return triage ? of_models + (marks.empty() ? "" : " ") + thresholds_mark : of_models;
}

Result<std::string> PipelineModels::origin_mark(const std::string& version) const {
  std::vector<ModelOptions> sources;
  for (const ModelSession* one : sessions()) sources.push_back(one->source());
  return mark_of_models(sources, version);
}

std::string PipelineModels::details_digest() const {
  if (!judge && !coder && rule_links.empty() && !terms) return triage_digest;
  Sha256 hash;
  if (terms) hash.add_field(terms->digest());
  for (const std::string& link : rule_links) hash.add_field(link);
  if (coder) hash.add_field(coder->identity());
  // Training never changes the encoder without the head, so the head stands for the adapter.
  if (judge && judge->trained_head() != nullptr)
    hash.add(raw_bytes(judge->trained_head()->values()));
  return to_hex(hash.finish());
}

}  // namespace hippocrypt::app
