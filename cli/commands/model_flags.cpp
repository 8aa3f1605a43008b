#include "cli/commands/model_flags.hpp"

#include "cli/support/flags.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::uint32_t most_threads = 1024;
constexpr std::uint32_t most_pad_mib = 1 << 20;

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

}  // namespace hippocrypt::cli
