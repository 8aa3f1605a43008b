// hippocrypt serve: written answers, extraction or classification over HTTP.

#include <chrono>
#include <iostream>
#include <thread>

#include "app/common/interrupt.hpp"
#include "app/inference/serve/model_service.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/decoding_flags.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/service.hpp"

namespace hippocrypt::cli {
namespace {

struct ServeFlags {
  app::ModelServiceOptions service;
  LogFlag log;
};

ExitCode serve_until_signal(const ServeFlags& flags) {
  const auto log = [format = flags.log.format()](const Notice& notice) {
    record_notice(notice);
    std::cerr << log_line(format, notice);
  };
  const auto service = app::ModelService::start(flags.service, log);
  if (!service) return log_error(flags.log.format(), service.error());
  const std::atomic<bool>& stop = install_interrupt_handler();
  std::cout << "serving: " << (*service)->url() << std::endl;
  say_ready();
  while (!stop) std::this_thread::sleep_for(std::chrono::milliseconds{50});
  return exit_ok;
}

void add_listening_flags(CLI::App& command, app::ModelServiceOptions& options) {
  add_defaulted(command, "--address", options.address,
                "Address to listen on; any but loopback needs a token and TLS");
  add_defaulted(command, "--port", options.port, "Port to listen on; 0 picks a free port");
  command
      .add_option("--token-file", options.token_file,
                  "File with the token that clients must send, created if it is missing; required "
                  "for a model that is not private")
      ->type_name("FILE");
  auto* certificate =
      command.add_option("--certificate", options.certificate, "TLS certificate (PEM)");
  auto* key = command.add_option("--key", options.key, "Private key of the TLS certificate (PEM)");
  certificate->needs(key);
  key->needs(certificate);
  add_defaulted(command, "--max-requests", options.max_requests,
                "Maximum number of requests under way; more get status 429")
      ->check(CLI::Range(std::size_t{1}, app::most_open_requests));
}

}  // namespace

void add_serve(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "serve", "Write answers, extract or classify over HTTP, for other software");
  const auto flags = std::make_shared<ServeFlags>();
  command.callback([flags, &exit_code] { exit_code = serve_until_signal(*flags); });
  add_model_flags(command, flags->service.model);
  task::Request& request = flags->service.request;
  auto* kinds =
      add_repeatable(command, "--kind", request.flags.kinds,
                     "Kind of fact to extract; repeatable; default: the adapter's or encoder's");
  add_repeatable(command, "--labels", request.flags.labels,
                 "Labels to choose from, separated by commas; default: the adapter's or encoder's")
      ->delimiter(',')
      ->type_name("LIST")
      ->excludes(kinds);
  command
      .add_option("--threshold", request.threshold,
                  "Lowest confidence of a fact to return; default: as in `extract`")
      ->type_name("FRACTION")
      ->check(CLI::Range(0.0, 1.0));
  add_instruction_flag(command, request.flags)->excludes(kinds)->excludes("--labels");
  add_decoding_flags(command, request.decoding);
  add_mention_flags(command, flags->service.model);
  add_review_flags(command, flags->service.review);
  add_choice(command, "--markup", flags->service.markup,
             "Whether RTF and HTML are converted to plain text", {"convert", "keep"});
  add_listening_flags(command, flags->service);
  flags->log.add_to(command);
  command.footer(
      "POST {\"text\": \"...\"} to /v1/generate, /v1/extract or /v1/classify. A model that writes "
      "answers also has OpenAI's /v1/chat/completions and /v1/completions, and the others are "
      "backends for Label "
      "Studio. /openapi.json describes the routes "
      "and their limits. Ctrl-C and SIGTERM finish the accepted requests.\n"
      "Examples:\n"
      "  hippocrypt serve --run extraction\n"
      "  hippocrypt serve --run extraction --token-file token --port 9090");
}

}  // namespace hippocrypt::cli
