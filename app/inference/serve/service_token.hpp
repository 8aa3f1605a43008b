#pragma once
// The token that lets a client ask the model. It lives in a file, so it survives a restart.

#include <string>
#include <string_view>

#include "app/inference/pipeline/pipeline_models.hpp"
#include "base/sha256.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Checks that every user of this machine may ask these models, as they can without a token.
/// Errors: invalid_config (one of them is not private), those of history_of_model.
Status check_open_service(const PipelineModels& models);

class ServiceToken {
 public:
  /// Reads the file's first line. A missing file is created with a random token. Errors: io,
  /// invalid_config (the token is too short).
  static Result<ServiceToken> open(const std::string& file, const OnNotice& log);

  /// Accepts a bearer token, or the token as the password of basic authentication, which is the
  /// only kind that Label Studio sends.
  bool accepts(std::string_view authorization) const;

 private:
  Hash256 hash_{};  // The time that a comparison of hashes takes says nothing about the token.
};

}  // namespace hippocrypt::app
