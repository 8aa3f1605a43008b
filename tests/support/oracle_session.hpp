#pragma once
// Makes the backend of a model that is in memory and has no tokenizer.

#include <memory>
#include <utility>

#include "app/inference/session/oracle_session.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::test_support {

inline Result<std::unique_ptr<app::OracleSession>> session_over(
    const app::OracleSession::Options& options, model::Model weights) {
  model::ModelText text = model::open_model_text(in_source("data/model")).value();
  model::ModelBundle bundle{"test", std::move(weights), std::move(text.tokenizer), {}, {}};
  return app::OracleSession::create(options, bundle);
}

}  // namespace hippocrypt::test_support
