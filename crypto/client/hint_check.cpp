#include "crypto/client/hint_check.hpp"

#include "crypto/core/modulus.hpp"

namespace hippocrypt::crypto {
namespace {

/// The rough vectors are the digits of one vector modulo q, which checks as well as all of them.
std::uint32_t join_digits(const std::int32_t* digits) {
  std::int64_t sum = 0;
  for (std::size_t k = 0; k < rough_vectors; ++k) sum = sum * 128 + digits[k];
  return from_signed(static_cast<std::int32_t>(sum % modulus_q));
}

/// sums += Σ factor(p)·polys[p] over the first `count` polynomials.
template <class Factor>
void add_combination(LanePolysView polys, std::size_t count, const Factor& factor,
                     std::span<std::uint64_t> sums) {
  HIPPOCRYPT_CHECK(count <= polys.count() && polys.ring_dim() == sums.size());
  for (std::size_t first = 0; first < count; first += lanes) {
    std::uint32_t factors[lanes] = {};
    for (std::size_t p = 0; p < lanes && first + p < count; ++p) factors[p] = factor(first + p);
    const std::uint32_t* words = polys.group(first / lanes);
    for (std::uint64_t& sum : sums) {
      std::uint64_t of_group = 0;  // 16·q² < 2^64
      for (const std::uint32_t each : factors) of_group += std::uint64_t{each} * *words++;
      sum += of_group % modulus_q;
    }
  }
}

}  // namespace

HintCheck::HintCheck(const CheckVectors& vectors, LanePolysView masks)
    : vectors_{vectors}, sums_{masks.ring_dim()} {
  const auto minus_v = [&](std::size_t j) { return sub_mod(0, join_digits(vectors.rough_v(j))); };
  add_combination(masks, vectors.inputs(), minus_v, sums_.reveal());
}

void HintCheck::add(LanePolysView hints) {
  HIPPOCRYPT_CHECK(outputs_done_ + hints.count() <= vectors_.outputs());
  const auto r = [&](std::size_t i) { return join_digits(vectors_.rough_r(outputs_done_ + i)); };
  add_combination(hints, hints.count(), r, sums_.reveal());
  outputs_done_ += hints.count();
}

bool HintCheck::passes() const {
  HIPPOCRYPT_CHECK(outputs_done_ == vectors_.outputs());
  std::uint64_t difference = 0;
  for (const std::uint64_t sum : sums_.reveal()) difference |= sum % modulus_q;
  return difference == 0;
}

}  // namespace hippocrypt::crypto
