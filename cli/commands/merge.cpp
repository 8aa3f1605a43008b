// hippocrypt merge: base and adapter as one model, for software that knows no adapters.

#include <fmt/format.h>

#include "app/common/interrupt.hpp"
#include "app/inference/weights/adapter_export.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/dtype_flag.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct MergeFlags {
  ModelOptions source{.on_notice = print_notice};
  std::string out, dtype;
  bool json = false;
};

Result<app::MergeTarget> merge_target_of(const MergeFlags& flags) {
  using model::GgmlType;
  app::MergeTarget to{flags.out};
  if (flags.dtype.empty()) return to;
  if (lower(flags.dtype) == "q8_0") {
    to.gguf_type = GgmlType::q8_0;
    if (to.is_gguf_file()) return to;
    return Error{Errc::invalid_config,
                 "only a GGUF file can have --dtype q8_0; write to -o NAME.gguf"};
  }
  const auto dtype = parse_dtype(flags.dtype);
  if (!dtype) return dtype.error().with_detail(dtype.error().detail + ", or q8_0 for a GGUF file");
  to.dtype = *dtype;
  if (to.dtype == model::TensorDtype::f32) to.gguf_type = GgmlType::f32;
  if (to.dtype == model::TensorDtype::bf16) to.gguf_type = GgmlType::bf16;
  return to;
}

Status merge(const MergeFlags& flags) {
  HIPPOCRYPT_TRY(app::MergeTarget to, merge_target_of(flags));
  to.is_stopped = [&stop = install_interrupt_handler()] { return stop.load(); };
  HIPPOCRYPT_TRY(const auto merged, merge_adapter(flags.source, to));
  const auto& [rank, blocks, matrices, text_files, head_layer, gguf, output_tokens] = merged;
  std::string dtype = flags.dtype;
  if (dtype.empty()) dtype = to.is_gguf_file() ? "f16" : "f32";
  const std::string copy =
      gguf.empty() || to.is_gguf_file() ? "" : gguf + ": the same model as GGUF\n";
  std::vector<std::string> changes;
  if (head_layer > 0) changes.push_back(fmt::format("head on layer {}", head_layer));
  if (output_tokens > 0)
    changes.push_back(fmt::format("output rows added for {} tokens", output_tokens));
  if (changes.empty() || matrices > 0)
    changes.push_back(
        fmt::format("rank {} added to {} matrices of {} layers", rank, matrices, blocks));
  print_either(flags.json,
               {{"path", flags.out},
                {"dtype", dtype},
                {"gguf", gguf},
                {"blocks", blocks},
                {"matrices", blocks * matrices},
                {"output_tokens", output_tokens},
                {"text_files", text_files}},
               fmt::format("{}: {}, weights as {}; {}\n", flags.out, fmt::join(changes, ", "),
                           dtype, fmt::join(text_files, ", ")) +
                   copy);
  return {};
}

}  // namespace

void add_merge(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("merge", "Merge a LoRA adapter into its base model");
  auto& flags = set_work<MergeFlags>(command, merge, exit_code);
  command.add_option("--model", flags.source.model, base_model_help);
  add_required(command, "--adapter", flags.source.adapter, adapter_help);
  add_required(command, "-o,--output,--out", flags.out,
               "Model folder to write, or a file whose name ends in .gguf")
      ->type_name("PATH");
  command.add_option("--dtype", flags.dtype,
                     "Data type of the weights: f32, f16 or bf16, and for GGUF also q8_0; default: "
                     "f32, and f16 for GGUF");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Examples:\n"
      "  hippocrypt merge --model base --adapter run/adapter -o merged --dtype bf16\n"
      "  hippocrypt merge --adapter run/adapter -o merged.gguf --dtype q8_0");
}

}  // namespace hippocrypt::cli
