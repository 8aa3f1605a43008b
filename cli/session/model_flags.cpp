#include "cli/session/model_flags.hpp"

#include <algorithm>

#include "base/parallel.hpp"
#include "cli/support/flags.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::cli {
namespace {

using federation::OracleKind;

constexpr std::uint32_t most_threads = 1024;
constexpr std::uint32_t most_pad_mib = 1 << 20;

Result<OracleKind> oracle_kind(const std::string& name) {
  for (const OracleKind kind : federation::oracle_kinds) {
    if (name == federation::to_string(kind)) return kind;
  }
  return Error{
      Errc::invalid_config,
      "--oracle must be auto, plain-fp32, plain-int8, encrypted or encrypted-lwe, not " + name};
}

}  // namespace

void add_model_flags(CLI::App& command, ModelFlags& flags) {
  auto* const model = command.add_option(
      "--model", flags.model, "A folder, a GGUF file, a Hugging Face name or ollama:NAME");
  command
      .add_option("--site", flags.site,
                  "Instead of a model: a hospital's own file (site.toml). The blind servers of its "
                  "federation multiply, and the hospital's part of the model is enough here")
      ->excludes(model);
  command.add_option("--adapter", flags.adapter, "Folder of a LoRA adapter; default: none");
  add_defaulted(
      command, "--oracle", flags.oracle,
      "Compute backend: auto, plain-fp32, plain-int8, encrypted or encrypted-lwe. auto is "
      "plain-int8 for a model large enough to gain by it, and else plain-fp32. The traffic "
      "of the encrypted ones shows how many tokens there are, but nothing else about them");
  add_defaulted(command, "--params", flags.params,
                "Parameters of the encryption: rlwe2048 or rlwe1024");
  command.add_flag("--blind-head", flags.blind_head,
                   "The oracle multiplies by the output head too: less work here, more traffic");
  command.add_option("--hint-cache", flags.hint_cache,
                     "Folder in which hints are kept between runs");
  add_defaulted(command, "--pad-mib", flags.pad_mib, "MiB of encryption pads made ahead")
      ->check(CLI::Range(std::uint32_t{0}, most_pad_mib));
  add_defaulted(command, "--threads", flags.threads, "Threads; 0: as many as the machine has")
      ->check(CLI::Range(std::uint32_t{0}, most_threads));
}

std::size_t threads_of(const ModelFlags& flags) {
  return flags.threads > 0 ? flags.threads : machine_threads();
}

Result<OracleSession::Options> oracle_options(const ModelFlags& flags) {
  if (flags.model.empty()) {
    return Error{Errc::invalid_config, "--model is required, or a hospital's file with --site"};
  }
  OracleSession::Options options;
  HIPPOCRYPT_TRY(options.encryption.oracle, oracle_kind(flags.oracle));
  if (options.encryption.oracle == OracleKind::automatic) {
    const auto shape = model::open_config(flags.model);  // Opening the model reports any error.
    const bool gains = shape && model::gains_by_packing(*shape) && !flags.blind_head;
    options.encryption.oracle = gains ? OracleKind::plain_int8 : OracleKind::plain_fp32;
  }
  options.encryption.params = flags.params;
  options.encryption.blind_head = flags.blind_head;
  options.encryption.pad_mib = flags.pad_mib;
  if (!federation::params_of(options.encryption)) {
    return Error{Errc::invalid_config,
                 "--params must be rlwe2048 or rlwe1024, not " + flags.params};
  }
  options.encryption.tile_tokens = federation::most_tile_tokens(options.encryption);
  options.server.threads = flags.threads;
  options.server.hint_cache = flags.hint_cache;
  options.client_threads = threads_of(flags);
  options.spec = flags.model;
  options.record = flags.record;
  return options;
}

}  // namespace hippocrypt::cli
