// hippocrypt model download | inspect | convert | client-part: a model from the Hub, what it is,
// the same model as a folder, and what a hospital needs of it beside a blind server.

#include <fmt/format.h>

#include <iostream>

#include "app/common/interrupt.hpp"
#include "app/common/quantities.hpp"
#include "app/hub/download.hpp"
#include "app/inference/weights/hospital_part.hpp"
#include "app/inference/weights/model_inspect.hpp"
#include "app/study/study_part.hpp"
#include "base/owner_only.hpp"
#include "base/parallel.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/dtype_flag.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/backend/own_check_key.hpp"
#include "federation/protocol/client/check_key_file.hpp"
#include "model/files/home_blocks.hpp"
#include "model/linear/composed_weights.hpp"
#include "model/source/write_model.hpp"

namespace hippocrypt::cli {
namespace {

struct DownloadFlags {
  std::string name;
  bool json = false;
};

struct InspectFlags {
  std::string model;
  bool blocks = false;
  bool json = false;
};

struct ModelConvertFlags {
  std::string model, out;
  std::string dtype = "f32";
  bool json = false;
};

struct PartFlags {
  std::string model, out, study;
  PartContents contents;
  bool json = false;
};

Status download(const DownloadFlags& flags) {
  const std::atomic<bool>& stop = install_interrupt_handler();
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const DownloadedModel got, download_model(flags.name, progress, stop));
  print_either(
      flags.json,
      {{"name", flags.name},
       {"commit", got.commit},
       {"path", got.snapshot.string()},
       {"files", got.files},
       {"bytes", got.bytes},
       {"received_bytes", got.received_bytes}},
      fmt::format("{}: {} files, {}{}\n{}\n", flags.name, got.files.size(),
                  bytes_text(static_cast<double>(got.bytes)),
                  got.received_bytes == 0 ? ", already in the cache" : "", got.snapshot.string()));
  return {};
}

Status inspect(const InspectFlags& flags) {
  HIPPOCRYPT_TRY(const auto bundle, model::open_model(flags.model));
  HIPPOCRYPT_TRY(const auto reports, report_matrices(bundle.model));
  print_either(flags.json, inspection_json(bundle, reports),
               inspection_text(bundle, reports, flags.blocks));
  return {};
}

Status convert_model(const ModelConvertFlags& flags) {
  HIPPOCRYPT_TRY(const auto dtype, parse_dtype(flags.dtype));
  HIPPOCRYPT_TRY_VOID(model::expect_decoder(flags.model, "be converted"));
  HIPPOCRYPT_TRY(const auto bundle, model::open_model(flags.model));
  HIPPOCRYPT_TRY(const auto history, federation::read_model_statement(flags.model));
  const OwnerOnly confidential{history.lacks_noise()};
  HIPPOCRYPT_TRY_VOID(model::write_model(bundle, flags.out, {.dtype = dtype}));
  if (!history.empty()) HIPPOCRYPT_TRY_VOID(federation::write_statement(history, flags.out));
  print_either(flags.json, {{"path", flags.out}}, fmt::format("wrote {}\n", flags.out));
  return {};
}

Status make_part(const PartFlags& flags) {
  HIPPOCRYPT_TRY(const PartContents contents,
                 flags.study.empty() ? flags.contents : part_for_study(flags.study, flags.model));
  const auto shape = model::open_config(flags.model);  // Opening the model reports any error.
  if (shape && contents.local_layers > (*shape)->blocks) {
    return Error{Errc::invalid_config,
                 fmt::format("--local-layers is {}, but the model has only {} layers",
                             contents.local_layers, (*shape)->blocks)};
  }
  const WorkObserver observer{[](const Notice& notice) { print_notice(notice); }};
  HIPPOCRYPT_TRY(const auto bundle,
                 open_for_part(flags.model, contents.exact_channels, contents.two_trips, observer));
  const model::HospitalPart& part = bundle.converted->part;
  HIPPOCRYPT_TRY(const auto history,
                 federation::read_model_statement(flags.model, federation::Binding::unchecked));
  const OwnerOnly confidential{history.lacks_noise()};
  HIPPOCRYPT_TRY(const auto texts, write_part(bundle, flags.out, contents.local_layers, observer));
  HIPPOCRYPT_TRY_VOID(federation::copy_model_statement(flags.model, flags.out));
  HIPPOCRYPT_TRY_VOID(federation::copy_head_record(flags.model, flags.out));
  const std::string key = (std::filesystem::path{flags.out} / protocol::check_key_name).string();
  std::uint64_t bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator{flags.out}) bytes += file.file_size();
  if (flags.json) {
    print_result({{"out", flags.out},
                  {"bytes", bytes},
                  {"exact_channels", part.exact_channels},
                  {"local_layers", contents.local_layers},
                  {"weights", to_hex(part.weights)},
                  {"check_key", key},
                  {"text_files", texts}});
    return {};
  }
  std::cout << fmt::format(
      "wrote {}: {:.1f} MB, with rounding corrections for {} channels of each matrix, and {}\n",
      flags.out, static_cast<double>(bytes) / 1e6, part.exact_channels,
      contents.local_layers == 0 ? "none of the frozen weights"
                                 : fmt::format("the last {} of {} layers", contents.local_layers,
                                               bundle.model.config->blocks));
  std::cout << key
            << " is a secret: give this part to one hospital only, and never to the blind server's "
               "operator\n";
  return {};
}

void add_download(CLI::App& group, int& exit_code) {
  CLI::App& command =
      *group.add_subcommand("download", "Download a model into the Hugging Face cache");
  auto& flags = set_work<DownloadFlags>(command, download, exit_code);
  add_required(command, "name", flags.name, "Name of the model on Hugging Face, as ORG/NAME");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Afterwards the name works as --model and as model.path, without a network. An interrupted\n"
      "download resumes. HF_HOME moves the cache, HF_TOKEN gives access to gated and private\n"
      "models, HF_ENDPOINT names a mirror, and HTTPS_PROXY a proxy.\n"
      "Example:\n  hippocrypt model download HuggingFaceTB/SmolLM2-135M");
}

void add_inspect(CLI::App& group, int& exit_code) {
  CLI::App& command = *group.add_subcommand(
      "inspect", "Show a model's architecture, costs and int8 quantization error");
  auto& flags = set_work<InspectFlags>(command, inspect, exit_code);
  add_required(command, "model", flags.model, model_help);
  command.add_flag("--layers", flags.blocks,
                   "Show the quantization error of each layer, not only of each type of matrix");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer("Example:\n  hippocrypt model inspect model.gguf");
}

void add_model_convert(CLI::App& group, int& exit_code) {
  CLI::App& command =
      *group.add_subcommand("convert", "Write a decoder, such as a GGUF file, as a model folder");
  auto& flags = set_work<ModelConvertFlags>(command, convert_model, exit_code);
  add_required(command, "model", flags.model, model_help);
  add_required(command, "out,-o,--output", flags.out, "Model folder to write")->type_name("DIR");
  add_defaulted(command, "--dtype", flags.dtype, "Data type of the weights: f32, f16 or bf16");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer("Example:\n  hippocrypt model convert model.gguf model");
}

void add_client_part(CLI::App& group, int& exit_code) {
  CLI::App& command = *group.add_subcommand(
      "client-part", "Write a hospital's part of a model that a blind server holds");
  auto& flags = set_work<PartFlags>(command, make_part, exit_code);
  add_required(command, "model", flags.model, model_help);
  add_required(command, "out,-o,--output,--out", flags.out, "Folder to write")->type_name("DIR");
  CLI::Option* study =
      command
          .add_option(
              "--study", flags.study,
              "Invitation or configuration file; the part gets the layers that its run adapts")
          ->type_name("FILE");
  add_defaulted(command, "--exact-channels", flags.contents.exact_channels,
                "Input channels of each matrix that are not quantized, as in the federation's "
                "encryption.exact_channels")
      ->check(CLI::Range(0, 4096))
      ->excludes(study);
  command
      .add_option(
          "--local-layers", flags.contents.local_layers,
          "Number of final layers to include in int8, which the hospital may then compute locally")
      ->excludes(study);
  command
      .add_flag("--two-trips", flags.contents.two_trips,
                "Include the verification data that encryption.two_trips needs")
      ->excludes(study);
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "The part holds a secret with which one hospital checks the server. Make a part for "
      "each\nhospital, and do not let the server's operator make or see it.\n\nExample:\n  "
      "hippocrypt model client-part model hospital-model --study heart.invitation");
}

}  // namespace

void add_model(CLI::App& app, int& exit_code) {
  CLI::App& group = add_group(app, "model", "Download, inspect or convert a base model");
  add_download(group, exit_code);
  add_inspect(group, exit_code);
  add_model_convert(group, exit_code);
  add_client_part(group, exit_code);
  add_model_hints(group, exit_code);
}

}  // namespace hippocrypt::cli
