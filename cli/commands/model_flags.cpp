#include "cli/commands/model_flags.hpp"

#include "app/inference/session/adapter_source.hpp"
#include "cli/support/flags.hpp"
#include "federation/common/engine_config.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::uint32_t most_threads = 1024;
constexpr std::uint32_t most_pad_mib = 1 << 20;

}  // namespace

CLI::Option* add_precision(CLI::App& command, std::string& precision) {
  add_choice(command, "--precision", precision, "Data type of the frozen weights in PyTorch",
             {federation::precision_names.begin(), federation::precision_names.end()});
  return command.get_option("--precision");
}

void add_model_flags(CLI::App& command, ModelOptions& flags) {
  auto* const model = command.add_option("--model", flags.model, base_model_help);
  command
      .add_option("--site", flags.site,
                  "A hospital's site file or a run's configuration, instead of --model: its remote "
                  "blind servers are the compute backend, so a client part of the model is enough")
      ->excludes(model);
  auto* const adapter = command.add_option("--adapter", flags.adapter, adapter_help);
  command.add_option("--run", flags.run, "Run whose adapter is used: its name or its folder")
      ->excludes(adapter);
  add_defaulted(command, "--backend", flags.backend,
                "Compute backend: plain-fp32 or plain-int8 (local), auto (int8 where the model is "
                "large enough to gain by it), encrypted or encrypted-lwe (a blind server, which "
                "sees only the number of tokens)")
      ->check(CLI::IsMember({"auto", "plain-fp32", "plain-int8", "encrypted", "encrypted-lwe"})
                  .description(""));
  add_choice(command, "--engine", flags.engine,
             "What runs the model: the built-in transformer, or PyTorch, which can use GPUs",
             {"builtin", "torch"});
  add_defaulted(command, "--device", flags.device, "PyTorch device, such as cpu, cuda or cuda:1")
      ->type_name("DEVICE");
  add_precision(command, flags.precision);
  add_choice(command, "--params", flags.params, "Parameter set of the encrypted backend",
             {"rlwe2048", "rlwe1024"});
  command.add_option("--hint-cache", flags.hint_cache,
                     "Folder that caches the encrypted backend's hints (precomputed decryption "
                     "data) between runs; default: the user's cache");
  add_defaulted(command, "--pad-mib", flags.pad_mib,
                "Memory for encryption randomness that is computed in advance, in MiB")
      ->check(CLI::Range(std::uint32_t{0}, most_pad_mib));
  add_defaulted(command, "--threads", flags.threads, "Number of threads; 0: one for each processor")
      ->check(CLI::Range(std::uint32_t{0}, most_threads));
}

std::vector<std::string> implied_model_inputs(const CLI::App& command) {
  const auto given = [&command](const char* flag) {
    const CLI::Option* option = command.get_option_no_throw(flag);
    return option == nullptr || option->count() == 0 ? "" : option->results().back();
  };
  ModelOptions named{.model = given("--model"), .adapter = given("--adapter")};
  if (named.adapter.empty()) named.run = given("--run");
  const auto found = with_base_model(named);  // The command itself reports an error.
  return found ? std::vector{found->model, found->adapter} : std::vector<std::string>{};
}

}  // namespace hippocrypt::cli
