#include "cli/commands/decoding_flags.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hippocrypt::cli {

void add_decoding_flags(CLI::App& command, DecodingChanges& changes) {
  for (const DecodingSetting& setting : decoding_settings()) {
    std::string name = setting.key;
    std::ranges::replace(name, '_', '-');
    const auto set = [&changes, &setting](const double& value) { changes[setting.key] = value; };
    if (setting.is_flag()) {
      command.add_flag_callback("--" + name, std::bind_front(set, 1.0), setting.help);
      command.add_flag_callback("--no-" + name, std::bind_front(set, 0.0),
                                fmt::format("Switch --{} off, even if the adapter has it", name));
    } else {
      command.add_option_function<double>("--" + name, set, setting.help)
          ->type_name(setting.is_real() ? "NUMBER" : "N");
    }
  }
  const auto set_greedy = [&changes] {
    changes["temperature"] = 0;
    changes.emplace("num_beams", 1);
  };
  command.add_flag_callback("--greedy", set_greedy,
                            "Greedy decoding: always take the likeliest token");
}

void add_writing_flags(CLI::App& command, task::Request& request) {
  add_decoding_flags(command, request.decoding);
  add_defaulted(command, "--seed", request.seed, "Random seed for sampling");
  command.add_option("--schema", request.schema_file,
                     "File with a JSON Schema that the generated text must follow");
}

}  // namespace hippocrypt::cli
