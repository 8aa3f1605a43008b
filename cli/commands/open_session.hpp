#pragma once
// Opens a model while the terminal says so, because a large one takes a while.

#include <memory>

#include "app/inference/model_session.hpp"
#include "cli/support/progress.hpp"

namespace hippocrypt::cli {

/// Errors: those of ModelSession::open.
inline Result<std::unique_ptr<ModelSession>> open_session(const ModelFlags& flags,
                                                          Progress& progress) {
  progress.show({"opening the model"});
  auto session =
      ModelSession::open(flags, [&progress](const std::string& text) { progress.note(text); });
  progress.hide();
  return session;
}

}  // namespace hippocrypt::cli
