// hippocrypt merge: base and adapter as one model, for software that knows no adapters.

#include <fmt/format.h>

#include "cli/commands/commands.hpp"
#include "cli/commands/dtype_flag.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "model/files/adapter_fold.hpp"
#include "model/source/write_model.hpp"

namespace hippocrypt::cli {
namespace {

struct MergeFlags {
  std::string model, adapter, out;
  std::string dtype = "f32";
  bool json = false;
};

Status merge(const MergeFlags& flags) {
  HIPPOCRYPT_TRY(const auto dtype, parse_dtype(flags.dtype));
  HIPPOCRYPT_TRY(auto bundle, model::open_model(flags.model));
  HIPPOCRYPT_TRY(const auto adapter, model::read_adapter_folder(flags.adapter));
  HIPPOCRYPT_TRY_VOID(model::fold_adapter(adapter, bundle.model));
  HIPPOCRYPT_TRY(auto statement, federation::read_model_statement(flags.model));
  HIPPOCRYPT_TRY(const auto of_adapter, federation::read_statement(flags.adapter));
  statement.append(of_adapter);
  const auto& only = adapter.config.only_blocks;
  const std::size_t blocks = only.empty() ? bundle.model.config->blocks : only.size();
  const std::size_t matrices = adapter.config.target_modules.size();
  HIPPOCRYPT_TRY(const auto text_files, model::write_model(bundle, flags.out, {.dtype = dtype}));
  HIPPOCRYPT_TRY_VOID(federation::write_statement(statement, flags.out));
  print_either(
      flags.json,
      {{"path", flags.out},
       {"dtype", flags.dtype},
       {"blocks", blocks},
       {"matrices", blocks * matrices},
       {"text_files", text_files}},
      fmt::format("{}: rank {} added to {} matrices of {} layers, weights as {}; {}\n", flags.out,
                  adapter.config.rank, matrices, blocks, flags.dtype, fmt::join(text_files, ", ")));
  return {};
}

}  // namespace

void add_merge(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("merge", "Merge a LoRA adapter into its base model");
  auto& flags = set_work<MergeFlags>(command, merge, exit_code);
  add_required(command, "--model", flags.model, model_help);
  add_required(command, "--adapter", flags.adapter, "Folder of the LoRA adapter");
  add_required(command, "-o,--output,--out", flags.out, "Model folder to write")->type_name("DIR");
  add_defaulted(command, "--dtype", flags.dtype, "Data type of the weights: f32, f16 or bf16");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Example:\n"
      "  hippocrypt merge --model base --adapter run/adapter -o merged --dtype bf16");
}

}  // namespace hippocrypt::cli
