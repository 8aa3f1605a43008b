#include "cli/support/flag_order.hpp"

#include <algorithm>
#include <array>
#include <string>

namespace hippocrypt::cli {
namespace {

constexpr std::array leading_flags{"--run",      "--notes",    "--data",       "--prompt",
                                   "--hospital", "--model",    "--epsilon",    "--patients",
                                   "--practice", "--internal", "--aggregator", "--accuracy",
                                   "--terms",    "--output",   "--keep"};

constexpr std::array trailing_flags{"--site",       "--backend", "--engine",    "--device",
                                    "--precision",  "--threads", "--batch",     "--params",
                                    "--hint-cache", "--pad-mib", "--cache-mib", "--record-request",
                                    "--help-all",   "--help"};

std::size_t help_rank(const CLI::Option* option) {
  constexpr std::size_t middle = leading_flags.size();
  if (option->get_positional()) return middle;
  const auto place_in = [name = option->get_name()](const auto& flags) {
    return static_cast<std::size_t>(std::find(flags.begin(), flags.end(), name) - flags.begin());
  };
  const std::size_t place = place_in(trailing_flags);
  return place < trailing_flags.size() ? middle + 1 + place : place_in(leading_flags);
}

}  // namespace

std::vector<const CLI::Option*> in_help_order(std::vector<const CLI::Option*> options) {
  std::ranges::stable_sort(options, {}, help_rank);
  return options;
}

}  // namespace hippocrypt::cli
