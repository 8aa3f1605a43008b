#include "app/inference/session/oracle_session.hpp"

#include <atomic>
#include <filesystem>
#include <utility>

#include "actors/in_process_model.hpp"
#include "base/file.hpp"
#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/core/frame.hpp"
#include "federation/protocol/core/transport.hpp"

namespace hippocrypt::app {
namespace {

/// Shows users what the blind server sees: passes everything on, and writes the first product
/// request into a file, as it was sent.
class RecordingTransport final : public protocol::ProductTransport {
 public:
  /// `next` must outlive it.
  RecordingTransport(protocol::ProductTransport& next, std::filesystem::path file)
      : next_{next}, file_{std::move(file)} {}
  /// Errors also: io (the file).
  Result<SharedBytes> exchange(SharedBytes request) override {
    const auto frame = protocol::open_frame(*request);
    const bool is_product = frame && frame->type == protocol::MessageType::product_request;
    if (is_product && !has_recorded_.exchange(true)) {
      HIPPOCRYPT_TRY_VOID(write_file_atomically(file_, *request));
    }
    return next_.exchange(std::move(request));
  }

 private:
  protocol::ProductTransport& next_;
  const std::filesystem::path file_;
  std::atomic<bool> has_recorded_{false};
};

}  // namespace

Result<std::unique_ptr<OracleSession>> OracleSession::create(const Options& options,
                                                             model::ModelBundle& bundle) {
  std::unique_ptr<OracleSession> session{new OracleSession};
  HIPPOCRYPT_TRY(auto local, actors::LocalServer::start(
                                 options.encryption, options.server, bundle,
                                 {.needed = options.needed, .observer = options.observer}));
  session->transport_ = std::move(local.transport);
  local.access.with_backward = options.needed.has_backward();
  if (!options.record.empty() && session->transport_) {
    session->recorder_ = std::make_unique<RecordingTransport>(*session->transport_, options.record);
    local.access.transport = session->recorder_.get();
  }
  HIPPOCRYPT_TRY(const auto parts,
                 federation::take_oracle_parts(options.encryption, bundle, local.access));
  session->oracle_ = federation::HospitalOracle::create(
      options.encryption, parts, local.access.transport, options.client_threads);
  return session;
}

std::unique_ptr<OracleSession> OracleSession::over(
    std::unique_ptr<protocol::ProductTransport> server,
    const federation::EncryptionConfig& encryption, const federation::OracleParts& parts,
    std::size_t threads) {
  std::unique_ptr<OracleSession> session{new OracleSession};
  session->transport_ = std::move(server);
  session->oracle_ =
      federation::HospitalOracle::create(encryption, parts, session->transport_.get(), threads);
  const model::LinearSite composed{0, model::LinearGroup::out_gate_up};
  if (!encryption.two_trips || !parts.setup->contains(composed)) return session;
  if (parts.check_key && !parts.check_key->contains(composed)) return session;
  const std::size_t half = (threads + 1) / 2;  // the two large products of a trip run side by side
  for (auto& helper : session->helpers_) {
    helper = federation::HospitalOracle::create(encryption, parts, session->transport_.get(), half);
    helper->set_capacity(protocol::EncryptedOracle::rounded_capacity);
  }
  return session;
}

void OracleSession::pad_for_inference() {
  set_capacity(protocol::EncryptedOracle::rounded_capacity);
}

std::optional<model::TripOracles> OracleSession::trip_oracles() {
  if (!helpers_[0]) return std::nullopt;
  return model::TripOracles{&oracle_->get(), &helpers_[0]->get(), &helpers_[1]->get()};
}

std::uint64_t OracleSession::sum_of(Counter counter) const {
  std::uint64_t sum = (*oracle_.*counter)();
  for (const auto& helper : helpers_) sum += helper ? (*helper.*counter)() : 0;
  return sum;
}

}  // namespace hippocrypt::app
