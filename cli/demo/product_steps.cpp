// A blind product as the hospital sees it, and as the server does.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <bit>
#include <cmath>

#include "app/common/quantities.hpp"
#include "cli/demo/sample.hpp"
#include "cli/demo/steps.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli::demo {
namespace {

std::string first_values(const Matrix& x) {
  return fmt::format("{:6.2f} ...", fmt::join(x.values().first(6), " "));
}

std::string first_bytes(ByteView bytes) {
  return fmt::format(" {:02x} ... ({})", fmt::join(bytes.first(12), " "),
                     bytes_text(static_cast<double>(bytes.size())));
}

double relative_error(const Matrix& found, const Matrix& expected) {
  double errors = 0, squares = 0;
  for (std::size_t i = 0; i < expected.size(); ++i) {
    errors += std::pow(found.values()[i] - expected.values()[i], 2);
    squares += std::pow(expected.values()[i], 2);
  }
  return std::sqrt(errors / squares);
}

}  // namespace

Result<Shown> show_product(Tour& tour) {
  HIPPOCRYPT_TRY(const Sample sample, sample_of(tour.text));
  HIPPOCRYPT_TRY(const BlindProduct blind, multiply_blindly(sample));
  const double error = relative_error(blind.output, sample.output);
  return Shown{
      fmt::format(
          "A hospital has a note, and needs the product of its activations with a weight matrix.\n"
          "  the note             {}\n"
          "  as numbers          {}\n"
          "  sent, encrypted     {}\n"
          "  the server's answer {}\n"
          "  decrypted           {}\n"
          "  without encryption  {}\n"
          "The {} results agree, apart from a noise of {:.2f} %.\n",
          without_controls(tour.text), first_values(sample.input), first_bytes(blind.request),
          first_bytes(blind.answer), first_values(blind.output), first_values(sample.output),
          sample.output.size(), 100 * error),
      {{"tokens", sample.input.cols()},
       {"values", sample.output.size()},
       {"bytes_up", blind.request.size()},
       {"bytes_down", blind.answer.size()},
       {"relative_error", error},
       {"seconds", blind.seconds}}};
}

Result<Shown> show_server(Tour& tour) {
  HIPPOCRYPT_TRY(const Sample sample, sample_of(tour.text));
  HIPPOCRYPT_TRY(const BlindProduct first, multiply_blindly(sample));
  HIPPOCRYPT_TRY(const BlindProduct second, multiply_blindly(sample));
  double different = 0;
  for (std::size_t i = 0; i < first.request.size(); ++i) {
    different += std::popcount(static_cast<unsigned>(first.request[i] ^ second.request[i]));
  }
  const double equal = 1 - different / (8 * static_cast<double>(first.request.size()));
  return Shown{
      fmt::format(
          "The server holds {} weights of the model, but no key, no text and no adapter.\n"
          "  the note, sent once {}\n"
          "  the same note again {}\n"
          "The two have {:.1f} % of their bits in common; random bits would have 50 %.\n"
          "It does see when requests arrive. In training, padding hides how long the notes are.\n",
          sample.frozen_weights, first_bytes(first.request), first_bytes(second.request),
          100 * equal),
      {{"weights", sample.frozen_weights}, {"equal_bits", equal}}};
}

}  // namespace hippocrypt::cli::demo
