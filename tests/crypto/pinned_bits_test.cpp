// Parties on x86-64 and on ARM work together, so both must compute these digests.

#include <gtest/gtest.h>

#include "base/gemm/packed_matrix.hpp"
#include "base/sha256.hpp"
#include "crypto/core/lane_transform.hpp"
#include "crypto/core/modulus.hpp"
#include "crypto/core/ntt.hpp"
#include "crypto/server/kernel_choice.hpp"
#include "tests/crypto/product_case.hpp"

namespace hippocrypt::crypto::pinned_bits_test {

template <class T>
void add_values(Sha256& hash, const std::vector<T>& values) {
  hash.add({reinterpret_cast<const std::uint8_t*>(values.data()), values.size() * sizeof(T)});
}

std::string digest_of(Sha256& hash) { return to_hex(hash.finish()).substr(0, 16); }

/// Rounds two tiles of inputs, multiplies them by random weights and scales the sums.
std::vector<float> local_product(const gemm_kernels::Int8Kernel& kernel, std::size_t tokens) {
  constexpr std::size_t tiles = 2, out = gemm_kernels::tile_side, in = tiles * out;
  constexpr float run_limit = 63;  // A run of any weights has a norm of at most 512.
  SeededSequence sequence{tokens, "local"};
  std::vector<gemm_kernels::WeightTile> weights(tiles);
  for (auto& tile : weights) {
    for (auto& row : tile.bytes) {
      for (auto& weight : row) weight = static_cast<std::uint8_t>(sequence.next_u64());
    }
  }
  std::vector<float> x(in * tokens), y(out * tokens), scratch(in * gemm_kernels::most_lanes);
  for (float& value : x) value = static_cast<float>(sequence.uniform() - 0.5);
  const std::vector<float> scale(in, 0.3F);
  std::vector<gemm_kernels::InputTile> inputs(tiles);
  gemm_kernels::StripScales scales{};
  gemm_kernels::TileSums sums{};
  kernel.round({x.data(), tokens, in, tokens, scale.data(), nullptr, run_limit, 1, scratch.data(),
                inputs.data(), &scales});
  kernel.multiply({weights.data(), inputs.data(), tiles, tokens, &scales, &sums});
  kernel.finish({&sums, &scales, 1, nullptr, scale.data(), y.data(), tokens, out, tokens});
  return y;
}

TEST(PinnedBitsTest, LocalProducts) {
  for (const gemm_kernels::Int8Kernel* kernel : int8_kernels()) {
    Sha256 hash;
    for (std::size_t tokens = 1; tokens <= gemm_kernels::strip_tokens; ++tokens) {
      add_values(hash, local_product(*kernel, tokens));
    }
    EXPECT_EQ(digest_of(hash), "e800bf4676e87992") << kernel->name;
  }
}

TEST(PinnedBitsTest, ServerProducts) {
  for (const ProductKernel& kernel : product_kernels()) {
    if (kernel.missing() != nullptr) continue;
    Sha256 hash;
    for (const WireFormat format : all_formats) {
      const ProductCase test{{37, 130, 43}, false, format};
      hash.add(*kernel.pack(test.view())->multiply(test.body, test.tokens, 1, format));
    }
    EXPECT_EQ(digest_of(hash), "cf4b52071fecf134") << kernel.name;
  }
}

TEST(PinnedBitsTest, Transforms) {
  constexpr std::size_t size = 2048;
  const NttTables tables{size};
  SeededSequence sequence{1, "transforms"};
  std::vector<std::uint32_t> group(size * lanes), out(size * lanes), secret(size), quotients(size);
  for (auto& word : group) word = static_cast<std::uint32_t>(sequence.below(modulus_q));
  for (std::size_t i = 0; i < size; ++i) {
    secret[i] = static_cast<std::uint32_t>(sequence.below(modulus_q));
    quotients[i] = shoup_quotient(secret[i]);
  }
  forward_transform(tables, group.data());
  inverse_product(tables, group.data(), secret.data(), quotients.data(), out.data());
  Sha256 hash;
  add_values(hash, group);
  add_values(hash, out);
  EXPECT_EQ(digest_of(hash), "6968043e8b5c4073");
}

}  // namespace hippocrypt::crypto::pinned_bits_test
