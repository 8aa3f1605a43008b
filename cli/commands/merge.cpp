// hippocrypt merge: base and adapter as one model, for software that knows no adapters.

#include <fmt/format.h>

#include "cli/commands/commands.hpp"
#include "cli/commands/dtype_flag.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"
#include "inference/weights/adapter_export.hpp"

namespace hippocrypt::cli {
namespace {

struct MergeFlags {
  ModelOptions source{.on_notice = print_notice};
  std::string out, dtype = "f32";
  bool json = false;
};

Status merge(const MergeFlags& flags) {
  HIPPOCRYPT_TRY(const auto dtype, parse_dtype(flags.dtype));
  HIPPOCRYPT_TRY(const auto merged, merge_adapter(flags.source, flags.out, dtype));
  const auto& [rank, blocks, matrices, text_files, head_layer] = merged;
  std::vector<std::string> changes;
  if (head_layer > 0) changes.push_back(fmt::format("head on layer {}", head_layer));
  if (head_layer == 0 || matrices > 0)
    changes.push_back(
        fmt::format("rank {} added to {} matrices of {} layers", rank, matrices, blocks));
  print_either(flags.json,
               {{"path", flags.out},
                {"dtype", flags.dtype},
                {"blocks", blocks},
                {"matrices", blocks * matrices},
                {"text_files", text_files}},
               fmt::format("{}: {}, weights as {}; {}\n", flags.out, fmt::join(changes, ", "),
                           flags.dtype, fmt::join(text_files, ", ")));
  return {};
}

}  // namespace

void add_merge(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("merge", "Merge a LoRA adapter into its base model");
  auto& flags = set_work<MergeFlags>(command, merge, exit_code);
  command.add_option("--model", flags.source.model, base_model_help);
  add_required(command, "--adapter", flags.source.adapter, adapter_help);
  add_required(command, "-o,--output,--out", flags.out, "Model folder to write")->type_name("DIR");
  add_defaulted(command, "--dtype", flags.dtype, "Data type of the weights: f32, f16 or bf16");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Example:\n"
      "  hippocrypt merge --model base --adapter run/adapter -o merged --dtype bf16");
}

}  // namespace hippocrypt::cli
