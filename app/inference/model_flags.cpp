#include "app/inference/model_flags.hpp"

#include <algorithm>

#include "base/parallel.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

using federation::OracleKind;

Result<OracleKind> oracle_kind(const std::string& name) {
  for (const OracleKind kind : federation::oracle_kinds) {
    if (name == federation::to_string(kind)) return kind;
  }
  return Error{
      Errc::invalid_config,
      "the backend must be auto, plain-fp32, plain-int8, encrypted or encrypted-lwe, not " + name};
}

}  // namespace

std::size_t threads_of(const ModelOptions& flags) {
  return flags.threads > 0 ? flags.threads : machine_threads();
}

Result<OracleSession::Options> oracle_options(const ModelOptions& flags) {
  OracleSession::Options options;
  HIPPOCRYPT_TRY(options.encryption.oracle, oracle_kind(flags.backend));
  if (options.encryption.oracle == OracleKind::automatic) {
    const auto shape = model::open_config(flags.model);  // Opening the model reports any error.
    const bool gains = shape && model::gains_by_packing(*shape) && !flags.blind_head;
    options.encryption.oracle = gains ? OracleKind::plain_int8 : OracleKind::plain_fp32;
  }
  if (!flags.record_request.empty() && !options.encryption.uses_server()) {
    return Error{Errc::invalid_config, "record_request needs an encrypted backend"};
  }
  options.encryption.params = flags.params;
  options.encryption.blind_head = flags.blind_head;
  options.encryption.pad_mib = flags.pad_mib;
  if (!federation::params_of(options.encryption)) {
    return Error{Errc::invalid_config, "params must be rlwe2048 or rlwe1024, not " + flags.params};
  }
  options.encryption.tile_tokens = federation::most_tile_tokens(options.encryption);
  options.server.threads = flags.threads;
  options.server.hint_cache = flags.hint_cache;
  options.client_threads = threads_of(flags);
  options.spec = flags.model;
  options.record = flags.record_request;
  return options;
}

}  // namespace hippocrypt::app
