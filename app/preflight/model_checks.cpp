#include "app/preflight/model_checks.hpp"

#include "federation/protocol/core/messages.hpp"

namespace hippocrypt::app {
namespace {

/// Of messages between hospitals and blind servers, as actors/gateways has them.
constexpr std::uint16_t request_type = 4, reply_type = 5;

/// As many digits as people compare.
std::string short_hash(const Hash256& hash) { return to_hex(hash).substr(0, 16); }

Result<Hash256> offered(ByteView frame) {
  HIPPOCRYPT_TRY(const auto view, protocol::open_frame(frame));
  if (view.type == protocol::MessageType::error_reply) {
    HIPPOCRYPT_TRY(const auto reply, protocol::decode<protocol::ErrorReply>(view));
    return reply.to_error();
  }
  HIPPOCRYPT_TRY(const auto table, protocol::decode<protocol::SetupTable>(view));
  return table.model_fingerprint;
}

}  // namespace

Result<net::LineQuestion> model_question(const federation::EncryptionConfig& encryption,
                                         const model::ModelConfig& shape, std::uint32_t block,
                                         const Hash256& weights) {
  HIPPOCRYPT_TRY(const auto params, federation::params_of(encryption));
  const protocol::SetupRequest request{params.fingerprint(), shape.fingerprint(), weights, block,
                                       false};
  return net::LineQuestion{request_type, reply_type, SharedBytes{protocol::encode(request)}};
}

Check judge_model(const std::string& where, const SharedBytes& answer, const Result<Hash256>& own) {
  const std::string name = "model of " + where;
  if (!answer) return skipped(name, "the server was not reached");
  const auto theirs = offered(*answer);
  if (!theirs) {
    return failed(name, theirs.error().detail +
                            "; the server's [[model]] and the federation's model.path and "
                            "encryption.params must match");
  }
  if (!own) return failed(name, own.error().detail);
  if (*own == *theirs)
    return passed(name, "fingerprint " + short_hash(*own) + ", the same as here");
  return failed(name, "fingerprint " + short_hash(*theirs) + ", here it is " + short_hash(*own) +
                          ": the files differ; copy the model from one machine to the other");
}

}  // namespace hippocrypt::app
