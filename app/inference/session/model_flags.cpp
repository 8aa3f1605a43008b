#include "app/inference/session/model_flags.hpp"

#include <algorithm>

#include "base/parallel.hpp"
#include "base/text_table.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

using federation::OracleKind;

template <class Enum, std::size_t count>
bool take_named(const std::string& name, const std::array<Enum, count>& values, Enum& found) {
  for (const Enum value : values) {
    if (name == to_string(value)) found = value;
  }
  return name == to_string(found);
}

}  // namespace

std::size_t threads_of(const ModelOptions& flags) {
  return flags.threads > 0 ? flags.threads : machine_threads();
}

Result<federation::EngineConfig> engine_of(const ModelOptions& flags) {
  federation::EngineConfig engine{.device = flags.device, .threads = flags.threads};
  if (!take_named(flags.engine, federation::engine_kinds, engine.type))
    return Error{Errc::invalid_config, "the engine must be builtin or torch, not " + flags.engine};
  if (!take_named(flags.precision, federation::precisions, engine.precision)) {
    const std::vector<std::string> names{federation::precision_names.begin(),
                                         federation::precision_names.end()};
    return Error{Errc::invalid_config,
                 "the precision must be " + word_list(names, "or") + ", not " + flags.precision};
  }
  if (!engine.is_external() && (flags.device != "auto" || flags.precision != "fp32")) {
    return Error{Errc::invalid_config,
                 "--device and --precision apply to the PyTorch engine; add --engine torch"};
  }
  if (engine.is_external() && (flags.backend != "auto" || !flags.site.empty())) {
    return Error{Errc::invalid_config,
                 "the PyTorch engine needs no compute backend; leave out --backend and --site"};
  }
  return engine;
}

ModelOptions local_options(const federation::FederationConfig& config, const std::string& adapter) {
  ModelOptions local{.model = config.model.path.string(), .adapter = adapter};
  const federation::EngineConfig& engine = config.encryption.engine;
  if (engine.type == federation::EngineKind::torch) {
    local.engine = to_string(engine.type);
    local.device = engine.device;
    local.precision = to_string(engine.precision);
  } else if (config.encryption.oracle == OracleKind::plain_fp32) {
    local.backend = "plain-fp32";
  }
  return local;
}

Result<OracleSession::Options> oracle_options(const ModelOptions& flags) {
  OracleSession::Options options;
  if (!take_named(flags.backend, federation::oracle_kinds, options.encryption.oracle)) {
    return Error{
        Errc::invalid_config,
        "the backend must be auto, plain-fp32, plain-int8, encrypted or encrypted-lwe, not " +
            flags.backend};
  }
  if (options.encryption.oracle == OracleKind::automatic) {
    const auto shape = model::open_config(flags.model);  // Opening the model reports any error.
    const bool gains = shape && model::gains_by_packing(*shape);
    options.encryption.oracle = gains ? OracleKind::plain_int8 : OracleKind::plain_fp32;
  }
  if (!flags.record_request.empty() && !options.encryption.uses_server()) {
    return Error{Errc::invalid_config, "record_request needs an encrypted backend"};
  }
  options.encryption.params = flags.params;
  options.encryption.pad_mib = flags.pad_mib;
  if (!federation::params_of(options.encryption)) {
    return Error{Errc::invalid_config, "params must be rlwe2048 or rlwe1024, not " + flags.params};
  }
  options.encryption.tile_tokens = federation::most_tile_tokens(options.encryption);
  options.server.threads = flags.threads;
  options.server.hint_cache = flags.hint_cache;
  options.client_threads = threads_of(flags);
  options.needed = protocol::NeededProducts::forward_only(false);
  options.record = flags.record_request;
  return options;
}

}  // namespace hippocrypt::app
