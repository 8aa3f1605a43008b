// hippocrypt adapter export: a LoRA adapter in the formats of other software.

#include <fmt/format.h>

#include <filesystem>

#include "cli/commands/commands.hpp"
#include "cli/commands/dtype_flag.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "model/files/adapter_gguf.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/model_family.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::cli {
namespace {

struct ExportFlags {
  std::string model, adapter, gguf, peft, architecture;
  std::string dtype = "f32";
  bool json = false;
};

std::string architecture_of(const model::ModelConfig& config, const std::string& given) {
  return given.empty() ? to_string(model::family_of(config)) : given;
}

Status export_adapter(const ExportFlags& flags) {
  HIPPOCRYPT_TRY(const auto dtype, parse_dtype(flags.dtype));
  if (flags.gguf.empty() && flags.peft.empty()) {
    return Error{Errc::invalid_config, "nothing to write: give --gguf FILE, --peft DIR or both"};
  }
  HIPPOCRYPT_TRY(const auto base, model::open_weights(flags.model));
  HIPPOCRYPT_TRY(const auto adapter, model::load_lora_adapter(flags.adapter, base.config));
  HIPPOCRYPT_TRY(const auto statement, federation::read_statement(flags.adapter));
  const std::string architecture = architecture_of(base.config, flags.architecture);
  std::vector<std::string> written;
  if (!flags.gguf.empty()) {
    const auto name = std::filesystem::path{flags.adapter}.filename().string();
    HIPPOCRYPT_TRY_VOID(
        model::write_adapter_gguf(adapter, base.config,
                                  {.architecture = architecture,
                                   .name = name,
                                   .dtype = dtype,
                                   .privacy_statement = federation::statement_file_text(statement)},
                                  flags.gguf));
    written.push_back(flags.gguf);
  }
  if (!flags.peft.empty()) {
    HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, flags.model, flags.peft));
    HIPPOCRYPT_TRY_VOID(federation::write_statement(statement, flags.peft));
    written.push_back(flags.peft);
  }
  const std::size_t tensors = 2 * adapter.adapted_blocks() * adapter.shapes().size();
  print_either(
      flags.json,
      {{"paths", written},
       {"architecture", architecture},
       {"rank", adapter.config().rank()},
       {"alpha", adapter.config().alpha()},
       {"tensors", tensors}},
      fmt::format("{}: adapter for {}, rank {}, alpha {:g}, {} tensors\n", fmt::join(written, ", "),
                  architecture, adapter.config().rank(), adapter.config().alpha(), tensors));
  return {};
}

}  // namespace

void add_adapter(CLI::App& app, int& exit_code) {
  CLI::App& group = add_group(app, "adapter", "Export LoRA adapters for other software");
  CLI::App& command =
      *group.add_subcommand("export", "Export a LoRA adapter for llama.cpp or PEFT");
  auto& flags = set_work<ExportFlags>(command, export_adapter, exit_code);
  add_required(command, "--model", flags.model, model_help);
  add_required(command, "--adapter", flags.adapter, "Folder of the LoRA adapter, in PEFT's layout");
  command.add_option("--gguf", flags.gguf, "GGUF file to write, for llama.cpp");
  command.add_option("--peft", flags.peft,
                     "Folder to write in PEFT's layout, with the scale alpha/r");
  add_defaulted(command, "--dtype", flags.dtype,
                "Data type of the GGUF file's weights: f32 or f16");
  command.add_option(
      "--architecture", flags.architecture,
      "general.architecture of the base's GGUF: llama, qwen2, qwen3 or gemma3 (default: detected)");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Example:\n"
      "  hippocrypt adapter export --model base.gguf --adapter run/adapter --gguf adapter.gguf\n"
      "  llama-cli -m base.gguf --lora adapter.gguf");
}

}  // namespace hippocrypt::cli
