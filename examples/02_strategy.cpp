// Registers an aggregation strategy: every value moves a fixed step along the mean update's sign.

#include <hippocrypt/hippocrypt.hpp>
#include <iostream>

namespace hc = hippocrypt;

class SignStep : public hc::Strategy {
 public:
  hc::Result<std::vector<float>> apply(std::span<const float> global,
                                       const hc::Contributions& contributions) override {
    const std::vector<double> mean = contributions.mean();
    std::vector<float> next(global.begin(), global.end());
    for (std::size_t i = 0; i < next.size(); ++i) next[i] += mean[i] < 0 ? -0.002F : 0.002F;
    return next;
  }
};

hc::Status run_example() {
  // The mean is all that it needs, so it works with secure aggregation.
  HIPPOCRYPT_TRY_VOID(hc::register_strategy({.name = "sign-step",
                                             .needs_each_update = false,
                                             .make = [] { return std::make_unique<SignStep>(); }}));
  HIPPOCRYPT_TRY(auto config,
                 hc::Config::load("three_hospitals", {"run.rounds=2", "run.steps_per_round=1",
                                                      "encryption.oracle=plain-int8"}));
  HIPPOCRYPT_TRY_VOID(config.set("aggregation.strategy", "sign-step"));
  HIPPOCRYPT_TRY(const auto run, hc::simulate(config));
  HIPPOCRYPT_TRY(const auto hospitals, run.hospitals());
  for (const auto& one : hospitals)
    std::cout << one.name << ": loss " << one.loss_before << " -> " << one.loss_after << '\n';
  return {};
}

int main() {
  const hc::Status status = run_example();
  if (!status) std::cerr << "error: " << status.error().detail << '\n';
  return status ? 0 : 1;
}
