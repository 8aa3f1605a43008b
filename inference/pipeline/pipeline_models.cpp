#include "inference/pipeline/pipeline_models.hpp"

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "inference/session/adapter_source.hpp"
#include "inference/session/model_origin.hpp"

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
  options.model = first.model;  // A common base model may have moved. Another one gives a warning.
  return with_base_model(options);
}

Result<PipelineModels> PipelineModels::open(const ModelOptions& options,
                                            const std::atomic<bool>& stop, ModelUse use) {
  PipelineModels models{.has_adapter = !options.adapter.empty() || !options.run.empty()};
  HIPPOCRYPT_TRY(models.session, ModelSession::open(options, stop, use));
  HIPPOCRYPT_TRY_VOID(models.open_details(options, models.session->task(), stop));
  models.row_mark = models.find_row_mark();
  return models;
}

Status PipelineModels::open_details(const ModelOptions& options, const task::TaskConfig& learned,
                                    const std::atomic<bool>& stop) {
  rule_links = options.links;
  if (!options.assertion.empty()) {
    HIPPOCRYPT_TRY(const ModelOptions second, assertion_model_options(options));
    HIPPOCRYPT_TRY(judge, ModelSession::open(second, stop, ModelUse::task));
  }
  if (!options.codes.empty()) {
    HIPPOCRYPT_TRY(coder, MentionCoder::open(options, learned.kinds));
  }
  return {};
}

std::string PipelineModels::find_row_mark() const {
  notes::OriginMarks marks{not_private_mark(session->source())};
  if (judge) marks.insert(not_private_mark(judge->source()));
  marks.erase("");
  return notes::joined_marks(marks);
}

Result<std::string> PipelineModels::origin_mark(const std::string& version) const {
  std::vector<ModelOptions> sources{session->source()};
  if (judge) sources.push_back(judge->source());
  return mark_of_models(sources, version);
}

std::string PipelineModels::details_digest() const {
  if (!judge && !coder && rule_links.empty()) return triage_digest;
  Sha256 hash;
  for (const std::string& link : rule_links) hash.add_field(link);
  if (coder) hash.add_field(coder->identity());
  // Training never changes the encoder without the head, so the head stands for the adapter.
  if (judge && judge->trained_head() != nullptr)
    hash.add(raw_bytes(judge->trained_head()->values()));
  return to_hex(hash.finish());
}

}  // namespace hippocrypt::app
