// hippocrypt adapter export: a LoRA adapter in the formats of other software.

#include <fmt/format.h>

#include "app/inference/weights/adapter_export.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/dtype_flag.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct ExportFlags {
  ModelOptions source{.on_notice = print_notice};
  ExportTargets to;
  std::string dtype = "f32";
  bool json = false;
};

Status export_and_print(const ExportFlags& flags) {
  HIPPOCRYPT_TRY(const auto dtype, parse_dtype(flags.dtype));
  HIPPOCRYPT_TRY(const auto exported, export_adapter(flags.source, flags.to, dtype));
  const auto& [paths, architecture, rank, alpha, tensors, head_layer, output_tokens] = exported;
  std::string content =
      head_layer > 0 ? fmt::format("head on layer {}", head_layer) : "adapter for " + architecture;
  if (tensors > 0)
    content += fmt::format(", rank {}, alpha {:g}, {} tensors", rank, alpha, tensors);
  if (output_tokens > 0) content += fmt::format(", output rows for {} tokens", output_tokens);
  print_either(flags.json,
               {{"paths", paths},
                {"architecture", architecture},
                {"rank", rank},
                {"alpha", alpha},
                {"tensors", tensors},
                {"output_tokens", output_tokens}},
               fmt::format("{}: {}\n", fmt::join(paths, ", "), content));
  return {};
}

}  // namespace

void add_adapter(CLI::App& app, int& exit_code) {
  CLI::App& group = add_group(app, "adapter", "Export LoRA adapters for other software");
  CLI::App& command =
      *group.add_subcommand("export", "Export a LoRA adapter for llama.cpp or PEFT");
  auto& flags = set_work<ExportFlags>(command, export_and_print, exit_code);
  command.add_option("--model", flags.source.model, base_model_help);
  add_required(command, "--adapter", flags.source.adapter, adapter_help);
  command.add_option("--gguf", flags.to.gguf, "GGUF file to write, for llama.cpp");
  command.add_option("--peft", flags.to.peft,
                     "Folder to write in PEFT's layout, with the scale alpha/r");
  add_defaulted(command, "--dtype", flags.dtype,
                "Data type of the GGUF file's weights: f32 or f16");
  command.add_option(
      "--architecture", flags.to.architecture,
      "general.architecture of the base's GGUF, such as llama or qwen3 (default: detected)");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Example:\n"
      "  hippocrypt adapter export --model base.gguf --adapter run/adapter --gguf adapter.gguf\n"
      "  llama-cli -m base.gguf --lora adapter.gguf");
}

}  // namespace hippocrypt::cli
