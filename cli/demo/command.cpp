// hippocrypt demo: a tour of the whole system on the shipped model.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <sstream>

#include "app/common/interrupt.hpp"
#include "cli/commands/commands.hpp"
#include "cli/demo/steps.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct DemoStep {
  const char* name;
  const char* title;
  Result<demo::Shown> (*run)(demo::Tour&);
};

constexpr std::array<DemoStep, 7> demo_steps{{
    {"product", "A server computes on data that it cannot read", demo::show_product},
    {"server", "What the server holds", demo::show_server},
    {"bootstrap", "A server applies a nonlinear function", demo::show_bootstrap},
    {"round", "Three hospitals train together", demo::show_round},
    {"budget", "The privacy budget that the round has spent", demo::show_budget},
    {"questions", "What the model knows about medicine", demo::show_questions},
    {"extraction", "Three hospitals learn to extract information", demo::show_extraction},
}};

struct DemoFlags {
  std::vector<std::string> steps;
  std::string text = "Chest pain since Monday. Takes aspirin 75 mg daily.";
  bool json = false;
};

void print_indented(const std::string& text) {
  std::istringstream lines{text};
  for (std::string line; std::getline(lines, line);) std::cout << "   " << line << '\n';
  std::cout << '\n';
}

Status run_demo(const DemoFlags& flags) {
  demo::Tour tour{.text = flags.text, .stop = install_interrupt_handler()};
  auto figures = nlohmann::ordered_json::object();
  for (std::size_t i = 0; i < demo_steps.size(); ++i) {
    const DemoStep& step = demo_steps[i];
    const auto& chosen = flags.steps;
    if (!chosen.empty() && std::count(chosen.begin(), chosen.end(), step.name) == 0) continue;
    if (!flags.json) std::cout << fmt::format("{}. {}\n", i + 1, step.title) << std::flush;
    if (is_reader_gone()) return {};
    const auto shown = step.run(tour);
    if (tour.stop) return Error{Errc::cancelled, "stopped by the user"};
    if (!shown) return shown.error();
    if (!flags.json) print_indented(shown->text);
    figures[step.name] = shown->figures;
  }
  if (flags.json) {
    print_result(figures);
  } else if (flags.steps.empty()) {
    std::cout << "Next, `hippocrypt simulate three_hospitals` does a whole training run, and\n"
                 "`hippocrypt init` sets one up for your own notes.\n";
  }
  return {};
}

}  // namespace

void add_demo(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("demo", "Take a short tour of the whole system");
  auto& flags = set_work<DemoFlags>(command, run_demo, exit_code);
  std::vector<std::string> names(demo_steps.size());
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = demo_steps[i].name;
  command.add_option("step", flags.steps, "Only these steps")->check(CLI::IsMember(names));
  command.add_option("--text", flags.text, "The sentence that the first three steps work on");
  command.add_flag("--json", flags.json, "Print the figures as JSON");
  command.footer(
      "It uses the models and the synthetic notes that ship with the program, and leaves no "
      "files.\n"
      "Examples:\n  hippocrypt demo\n  hippocrypt demo bootstrap --json");
}

}  // namespace hippocrypt::cli
