#pragma once
// Answers HTTP requests with a model that stays loaded. No route reads a file or changes anything,
// except that a model with thresholds adds cases to its review queue.

#include <cstdint>
#include <memory>
#include <string>

#include "app/inference/review/review_options.hpp"
#include "hippocrypt/model.hpp"
#include "hippocrypt/notice.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::app {

/// The rest of the service's connections stays free for refusals and probes.
inline constexpr std::size_t most_open_requests = 128;

struct ModelServiceOptions {
  ModelOptions model = {};
  task::Request request = {};
  ReviewOptions review = {};
  std::string markup = "convert";  ///< or "keep"
  std::string address = "127.0.0.1";
  std::uint16_t port = 8480;
  std::string certificate = {}, key = {}, token_file = {};
  std::size_t max_requests = 64;  ///< accepted and not yet answered
};

class ModelService {
 public:
  /// Loads the model and then listens. Several threads call `log`. Errors: invalid_config (another
  /// address than loopback without a token and TLS; a review queue or a model that is not private
  /// without a token); those of the model and of HttpServer::start.
  static Result<std::unique_ptr<ModelService>> start(ModelServiceOptions options,
                                                     const OnNotice& log);
  /// Refuses new requests, and returns when the accepted ones have been answered.
  virtual ~ModelService() = default;
  virtual std::string url() const = 0;
};

}  // namespace hippocrypt::app
