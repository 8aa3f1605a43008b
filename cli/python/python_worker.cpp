#include "cli/python/python_worker.hpp"

#include <iostream>
#include <string>

#include "app/common/shipped_files.hpp"
#include "base/ordered_json.hpp"
#include "cli/commands/decoding_flags.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/python/python_requests.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/program.hpp"

namespace hippocrypt::cli {
namespace {

Status answer_python(const PythonFlags& flags) {
  using nlohmann::ordered_json;
  PythonRequests requests{flags};
  for (std::string line; std::cout && std::getline(std::cin, line);) {
    // The parser's own error would quote a note.
    const ordered_json answer = requests.answer(parse_ordered_json(line));
    std::cout << answer.dump(-1, ' ', false, ordered_json::error_handler_t::replace) << std::endl;
  }
  return {};
}

}  // namespace

int run_python_worker(int argc, const char* const* argv) {
  CLI::App command{"Keeps a model loaded for hippocrypt.Model; see docs/how-to/python.md",
                   "hippocrypt python-worker"};
  int code = exit_ok;
  auto& [options, request, markup, review] = set_work<PythonFlags>(command, answer_python, code);
  add_model_flags(command, options);
  command.get_option("--model")->transform(own_or_shipped);
  constexpr const char* help = "As in `generate`, `extract` and `classify`";
  add_repeatable(command, "--kind", request.flags.kinds, help);
  add_repeatable(command, "--labels", request.flags.labels, help)->delimiter(',');
  add_repeatable(command, "--label-names", request.flags.label_names, help)->delimiter(',');
  command.add_flag("--multi-label", request.flags.multi_label, help);
  command.add_option("--template", request.flags.prompt_template, help);
  command.add_option("--instruction", request.flags.instruction, help);
  command.add_option("--max-tokens", request.flags.max_answer_tokens, help)
      ->check(positive_number());
  command.add_option("--window", request.flags.window, help)->check(positive_number());
  command.add_option("--threshold", request.threshold, help)->check(CLI::Range(0.0, 1.0));
  command.add_flag("--free", request.is_free, help);
  request.batch = 0;
  command.add_option("--batch", request.batch, help)->check(CLI::Range(1, 4096));
  add_writing_flags(command, request);
  add_mention_flags(command, options);
  add_review_flags(command, review);
  add_choice(command, "--markup", markup, help, {"convert", "keep"});
  return run_program(command, argc, argv, code);
}

}  // namespace hippocrypt::cli
