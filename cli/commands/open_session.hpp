#pragma once
// Opens a model while the terminal says so, because a large one takes a while.

#include <memory>

#include "app/common/interrupt.hpp"
#include "app/inference/pipeline/pipeline_models.hpp"
#include "cli/support/progress.hpp"

namespace hippocrypt::cli {

/// Returns `options` with their messages going to `progress`, which must outlive the model.
inline ModelOptions reporting_to(Progress& progress, ModelOptions options) {
  options.on_notice = [&progress](const Notice& notice) { progress.note(notice); };
  return options;
}

/// Errors: those of ModelSession::open.
inline Result<std::unique_ptr<ModelSession>> open_session(const ModelOptions& flags,
                                                          Progress& progress,
                                                          ModelUse use = ModelUse::text) {
  progress.show({"opening the model"});
  auto session = ModelSession::open(reporting_to(progress, flags), interrupt_flag(), use);
  progress.hide();
  return session;
}

/// Errors: those of PipelineModels::open.
inline Result<PipelineModels> open_models(const ModelOptions& flags, Progress& progress,
                                          const std::vector<std::string>& kinds = {}) {
  const char* what =
      flags.codes.empty() ? "opening the model" : "opening the model and the terminology";
  progress.show({names_only_terms(flags) ? "reading the list of terms" : what});
  auto models =
      PipelineModels::open(reporting_to(progress, flags), interrupt_flag(), ModelUse::task, kinds);
  progress.hide();
  return models;
}

}  // namespace hippocrypt::cli
