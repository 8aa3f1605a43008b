// Simulates a federation of three hospitals, and prints the privacy budget after each round.

#include <cstdio>
#include <hippocrypt/hippocrypt.hpp>

namespace hc = hippocrypt;

void print_event(const hc::Event& event) {
  if (const auto* warning = std::get_if<hc::events::Warning>(&event)) {
    std::fprintf(stderr, "warning: %s\n", warning->message().c_str());
  } else if (const auto* round = std::get_if<hc::events::Round>(&event)) {
    std::printf("round %u: training loss %.4f\n", round->round, round->loss);
  }
}

// HIPPOCRYPT_TRY takes the value of a Result, or returns its error from this function.
hc::Status run_example() {
  HIPPOCRYPT_TRY(auto config, hc::Config::load("three_hospitals"));  // or the path of a TOML file
  HIPPOCRYPT_TRY_VOID(config.set("run.rounds", 2));
  HIPPOCRYPT_TRY_VOID(config.set("run.steps_per_round", 1));
  HIPPOCRYPT_TRY_VOID(config.set("encryption.oracle", "plain-int8"));  // the local backend
  HIPPOCRYPT_TRY(const auto run, hc::simulate(config, {.on_event = print_event}));

  HIPPOCRYPT_TRY(const auto budget, run.budget());
  for (const hc::RoundBudget& row : budget) {
    std::printf("%-10s round %lu: epsilon %.2f of %g spent\n", row.hospital.c_str(), row.round,
                row.epsilon, row.budget);
  }
  HIPPOCRYPT_TRY(const auto adapter, run.adapter());
  std::printf("adapter: %s\n", adapter.c_str());
  return {};
}

int main() {
  const hc::Status status = run_example();
  if (!status) std::fprintf(stderr, "error: %s\n", status.error().detail.c_str());
  return status ? 0 : 1;
}
