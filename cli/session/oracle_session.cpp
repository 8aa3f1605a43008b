#include "cli/session/oracle_session.hpp"

#include <utility>

#include "cli/session/recording_transport.hpp"
#include "protocol/in_process_transport.hpp"

namespace hippocrypt::cli {

Result<std::unique_ptr<OracleSession>> OracleSession::create(const Options& options,
                                                             const model::ModelConfig& config,
                                                             model::BaseWeights base) {
  std::unique_ptr<OracleSession> session{new OracleSession};
  HIPPOCRYPT_TRY(auto key, federation::check_key_for(options.encryption, base));
  if (options.encryption.uses_server()) {
    HIPPOCRYPT_TRY(auto server,
                   federation::start_product_server(options.encryption, options.server,
                                                    options.spec, config, std::move(base)));
    base = {};
    session->server_note_ = std::move(server.note);
    session->transport_ = std::make_unique<protocol::InProcessTransport>(std::move(server.service));
  }
  protocol::ProductTransport* transport = session->transport_.get();
  if (!options.record.empty() && transport != nullptr) {
    session->recorder_ = std::make_unique<RecordingTransport>(*transport, options.record);
    transport = session->recorder_.get();
  }
  HIPPOCRYPT_TRY(session->oracle_, federation::HospitalOracle::create(
                                       options.encryption, config, std::move(base), transport,
                                       options.client_threads, options.residuals, std::move(key)));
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
  return session;
}

}  // namespace hippocrypt::cli
