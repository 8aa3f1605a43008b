#pragma once
// Whether a hospital's copy of the model is the one that its blind servers multiply by.

#include <optional>
#include <string>

#include "app/preflight/check.hpp"
#include "base/net/probe/line_probe.hpp"
#include "base/sha256.hpp"
#include "base/shared_bytes.hpp"
#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

/// Asks the server that holds `block` what model of this shape it has: that of `weights`, if there
/// are several. Errors: those of params_of.
Result<net::LineQuestion> model_question(const federation::EncryptionConfig& encryption,
                                         const model::ModelConfig& shape, std::uint32_t block,
                                         const Hash256& weights);

/// `answer` is the server's to the question. Null: it was not reached.
Check judge_model(const std::string& where, const SharedBytes& answer, const Result<Hash256>& own);

}  // namespace hippocrypt::app
