// A ciphertext and its decryption do not depend on the number of threads.

#include <gtest/gtest.h>

#include <limits>
#include <utility>

#include "crypto/client/tile_cipher.hpp"
#include "tests/crypto/fixtures.hpp"

namespace hippocrypt::crypto {
namespace tile_threads_test {

constexpr RowNormBounds bounds{100, 500};
constexpr std::size_t inputs = 150, outputs = 90;  // several chunks, the last one short

const Params& params() {
  static const Params value = Params::named("test512", {}, true).value();
  return value;
}
const LanePolys& polys() {
  static const LanePolys value = filled_polys(inputs, 512, {9, "polys"});
  return value;
}
LanePolysView hints() {
  return {polys().view().words().first(lane_polys_words(outputs, 512)), outputs, 512};
}

Matrix activations(std::size_t tokens) { return normal_matrix(inputs, tokens, tokens, "x"); }

std::vector<float> row_scales() {
  SeededSequence sequence{1, "scales"};
  std::vector<float> scales(outputs);
  for (float& value : scales) value = static_cast<float>(sequence.uniform());
  return scales;
}

enum class Pads { none, ahead };

struct Outcome {
  Bytes body;
  Matrix y;
};

Outcome run(std::size_t tokens, std::size_t threads, Pads pads) {
  SeededRandom random{7};
  const Matrix x = activations(tokens);
  OneTimeSecret secret = OneTimeSecret::sample(params(), random);
  Outcome out{Bytes(tile_body_bytes(params(), inputs, tokens)), Matrix{outputs, tokens}};
  TileOpener opener =
      pads == Pads::none
          ? encrypt_tile_into(params(), polys().view(), bounds, x, std::move(secret), random,
                              out.body, threads)
                .value()
          : encrypt_tile_into(params(),
                              TilePads::make(params(), polys().view(), inputs, hints(), tokens,
                                             std::move(secret), random),
                              bounds, x, out.body, threads)
                .value();
  const Bytes answer = some_answer(params(), outputs, tokens);
  EXPECT_TRUE(decrypt_tile_into(params(), hints(), answer, opener.token_scale, opener.key,
                                row_scales(), out.y.view(), threads));
  return out;
}

TEST(TileThreadsTest, AnyNumberOfThreadsGivesTheSameBytes) {
  for (const std::size_t tokens : {1U, 5U, 8U, 16U, 64U, 300U}) {
    const Outcome one = run(tokens, 1, Pads::none);
    for (const std::size_t threads : {1U, 2U, 3U, 40U}) {
      for (const Pads pads : {Pads::none, Pads::ahead}) {
        SCOPED_TRACE(std::to_string(tokens) + " tokens, " + std::to_string(threads) + " threads");
        const Outcome many = run(tokens, threads, pads);
        EXPECT_EQ(one.body, many.body);
        EXPECT_TRUE(same_values(one.y, many.y));
      }
    }
  }
}

TEST(TileThreadsTest, IsWhatTheSimpleCallsGive) {
  const auto tile = seeded_tile(params(), polys(), activations(20), 7, bounds).value();
  EXPECT_EQ(tile.body, run(20, 2, Pads::none).body);
}

TEST(TileThreadsTest, ChunksHaveNoiseOfTheirOwn) {
  // With x = 0 and a zero mask a body is the noise alone, of which rounding leaves something.
  const Params loud = Params::create({"test", 512, 8, {}, true}).value();
  const LanePolys zero{inputs, 512};
  const Bytes body = seeded_tile(loud, zero, Matrix{inputs, 300}, 7, bounds)->body;
  const auto rows = [&](std::size_t first) {
    const auto begin = body.begin() + static_cast<std::ptrdiff_t>(first * 900);
    return Bytes(begin, begin + 16 * 900);
  };
  for (std::size_t a = 0; a + 16 <= inputs; a += 16) {
    for (std::size_t b = a + 16; b + 16 <= inputs; b += 16) EXPECT_NE(rows(a), rows(b));
  }
}

TEST(TileThreadsTest, RefusesAsOneThreadDoes) {
  SeededRandom random{7};
  Matrix x = activations(20);
  x(149, 19) = std::numeric_limits<float>::infinity();
  Bytes body(tile_body_bytes(params(), inputs, 20));
  EXPECT_EQ(errc_of(encrypt_tile_into(params(), polys().view(), bounds, x,
                                      OneTimeSecret::sample(params(), random), random, body, 3)),
            Errc::not_finite);
  x(149, 19) = 0;
  auto opener = encrypt_tile_into(params(), polys().view(), bounds, x,
                                  OneTimeSecret::sample(params(), random), random, body, 3);
  ASSERT_TRUE(opener);
  Matrix y{outputs, 20};
  EXPECT_EQ(errc_of(decrypt_tile_into(params(), hints(), Bytes(7), opener->token_scale, opener->key,
                                      {}, y.view(), 3)),
            Errc::malformed);
}

}  // namespace tile_threads_test
}  // namespace hippocrypt::crypto
