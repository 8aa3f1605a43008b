#pragma once
// Requests to the Hugging Face Hub about one model. The token goes to the endpoint's own origin and
// to no other, whatever a redirect says, and no error contains it.

#include <atomic>
#include <string>

#include "app/hub/http_get.hpp"

namespace hippocrypt::app {

class HubClient {
 public:
  /// Reads the endpoint and the token from the environment. `stop` must outlive the client.
  /// Errors: invalid_config (the name, HF_ENDPOINT, HF_HUB_OFFLINE, the token), io (its file).
  static Result<HubClient> create(std::string name, const std::atomic<bool>& stop);

  const std::string& name() const { return name_; }
  const std::string& endpoint() const { return endpoint_; }

  /// Follows redirects up to a successful reply. Errors: not_found (the model is missing or gated),
  /// unavailable (another try may succeed), malformed (redirects), and those of http_get.
  Result<HttpReply> get(std::string url, std::uint64_t first_byte, const HttpSink& sink) const;

  /// Waits a moment. Errors: cancelled.
  Status pause(double seconds) const;

  /// Returns the sentence for a model whose files this user may not read.
  Error gated() const;

 private:
  HubClient(std::string name, const std::atomic<bool>& stop)
      : name_{std::move(name)}, stop_{&stop} {}
  Error refusal(const HttpReply& reply, const std::string& origin) const;

  std::string name_, endpoint_, token_;
  long stall_seconds_ = HttpRequest{}.stall_seconds;
  const std::atomic<bool>* stop_;
};

}  // namespace hippocrypt::app
