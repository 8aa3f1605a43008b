#include <ctime>

#include "crypto/server/kernel_choice.hpp"

namespace hippocrypt::crypto {
namespace {

constexpr std::size_t race_tokens = 128;
constexpr int race_heats = 3;
constexpr double winning_share = 0.9;

/// Of this thread alone, so that a busy machine favours nobody.
double thread_seconds() {
  timespec now{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + 1e-9 * static_cast<double>(now.tv_nsec);
}

}  // namespace

bool is_clearly_faster(const ProductKernel& rival, const ProductKernel& favourite, std::size_t out,
                       std::size_t in) {
  const std::vector<std::int8_t> values(out * in, 0x55);
  const Bytes body(in * row_bytes(WireFormat{}.upload_bits, race_tokens), 0xa7);
  const auto seconds_of = [&body](const PackedWeights& weights) {
    const double start = thread_seconds();
    HIPPOCRYPT_CHECK(weights.multiply(body, race_tokens, 1).has_value());
    return thread_seconds() - start;
  };
  const auto of_rival = rival.pack({values, out, in}),
             of_favourite = favourite.pack({values, out, in});
  seconds_of(*of_rival);  // its first product pays for fresh memory
  for (int heat = 0; heat < race_heats; ++heat) {
    if (seconds_of(*of_rival) >= winning_share * seconds_of(*of_favourite)) return false;
  }
  return true;
}

}  // namespace hippocrypt::crypto
