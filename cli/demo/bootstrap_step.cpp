// SiLU on encrypted activations, without the hospital's help.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cmath>

#include "app/common/quantities.hpp"
#include "base/phase_timer.hpp"
#include "cli/demo/sample.hpp"
#include "cli/demo/steps.hpp"
#include "cli/support/app_names.hpp"
#include "crypto/tfhe/client/client_key.hpp"
#include "crypto/tfhe/core/noise.hpp"
#include "crypto/tfhe/server/bootstrap.hpp"

namespace hippocrypt::cli::demo {
namespace {

namespace tfhe = crypto::tfhe;

constexpr unsigned message_bits = tfhe::max_message_bits;
constexpr std::uint32_t levels = 1U << message_bits;

/// The numbers that the 16 messages stand for.
struct Grid {
  double lowest, step;

  double value(std::uint32_t message) const { return lowest + step * message; }
  std::uint32_t message(double value) const {
    return static_cast<std::uint32_t>(
        std::clamp(std::round((value - lowest) / step), 0.0, levels - 1.0));
  }
};
constexpr Grid input_grid{-4, 0.5}, output_grid{-0.25, 0.25};

double silu(double x) { return x / (1 + std::exp(-x)); }

/// Values of the gate that are spread over its range, rounded to the grid.
std::vector<double> some_activations(const Sample& sample) {
  const auto gate = sample.output.values().first(sample.output.size() / 2);
  std::vector<double> rounded(gate.size());
  for (std::size_t i = 0; i < gate.size(); ++i) {
    rounded[i] = input_grid.value(input_grid.message(static_cast<double>(gate[i])));
  }
  std::sort(rounded.begin(), rounded.end());
  rounded.erase(std::unique(rounded.begin(), rounded.end()), rounded.end());
  return rounded;
}

struct Bootstrapped {
  std::vector<double> outputs;
  std::size_t right = 0;
  double seconds = 0;  ///< at the server
};

Bootstrapped encrypted_silu(const std::vector<double>& inputs) {
  SystemRandom random;
  const auto key = tfhe::ClientKey::sample(random);
  const tfhe::ServerKey server = key.make_server_key(random);
  std::vector<tfhe::Lwe> values(inputs.size());
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    values[i] = key.encrypt(input_grid.message(inputs[i]), message_bits, random);
  }
  tfhe::Table table(levels);
  for (std::uint32_t m = 0; m < levels; ++m)
    table[m] = output_grid.message(silu(input_grid.value(m)));

  Bootstrapped done;
  const auto began = std::chrono::steady_clock::now();
  values = tfhe::bootstrap(server, values, {&table, 1});
  done.seconds = seconds_since(began);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const std::uint32_t message = key.decrypt(values[i], message_bits);
    if (message == table[input_grid.message(inputs[i])]) ++done.right;
    done.outputs.push_back(output_grid.value(message));
  }
  return done;
}

std::string every_second(const std::vector<double>& values) {
  std::string text;
  for (std::size_t i = 0; i < values.size(); i += 2) text += fmt::format(" {:6.2f}", values[i]);
  return text;
}

}  // namespace

Result<Shown> show_bootstrap(Tour& tour) {
  HIPPOCRYPT_TRY(const Sample sample, sample_of(tour.text));
  HIPPOCRYPT_TRY(const BlindProduct trip, multiply_blindly(sample));
  const std::vector<double> inputs = some_activations(sample);
  std::vector<double> exact(inputs.size());
  std::transform(inputs.begin(), inputs.end(), exact.begin(), silu);
  const Bootstrapped done = encrypted_silu(inputs);
  const double each = done.seconds / crypto::lanes;
  const std::size_t gates = sample.output.size() / 2;
  return Shown{
      fmt::format(
          "Between two matrix products the model applies the activation SiLU. With bootstrapping\n"
          "and a public key of {}, the server can do that itself, on encrypted 4-bit values.\n"
          "  sent, encrypted    {}\n"
          "  answer, decrypted  {}\n"
          "  SiLU, not rounded  {}\n"
          "{} of {} answers are right. At {:.0f} ms each, the note's {} values would take {}.\n"
          "At the hospital it takes {:.0f} ms plus network latency, so training does it there.\n",
          bytes_text(tfhe::ServerKey::bytes), every_second(inputs), every_second(done.outputs),
          every_second(exact), done.right, inputs.size(), 1e3 * each, gates,
          duration_text(each * static_cast<double>(gates)), 1e3 * trip.seconds),
      {{"inputs", inputs},
       {"outputs", done.outputs},
       {"right", done.right},
       {"seconds_each", each},
       {"trip_seconds_each", trip.seconds / static_cast<double>(gates)},
       {"key_bytes", tfhe::ServerKey::bytes},
       {"log2_failure_probability", tfhe::log2_failure_probability(message_bits)}}};
}

}  // namespace hippocrypt::cli::demo
