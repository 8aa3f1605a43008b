// Threads of the encrypted oracle change nothing that is sent or decrypted, and a timer hears of
// every phase.

#include <gtest/gtest.h>

#include <limits>
#include <mutex>

#include "federation/protocol/client/oracle_rows.hpp"
#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace oracle_threads_test {

struct Outcome {
  std::vector<Bytes> requests;
  Matrix y, dx;
};

Outcome run(std::size_t tokens, std::size_t capacity, std::size_t threads) {
  Hospital h{
      world(),
      5,
      {.capacity_tokens = capacity, .tile_tokens = 32, .tiles_in_flight = 1, .threads = threads}};
  const LinearSite site{1, LinearGroup::gate_up};
  Matrix y = h.oracle.forward(site, random_matrix(48, tokens, 1)).value();
  Matrix dx = h.oracle.backward(site, random_matrix(80, tokens, 2)).value();
  std::vector<Bytes> requests;
  for (const SharedBytes& each : h.transport.requests)
    requests.emplace_back(each->begin(), each->end());
  return {std::move(requests), std::move(y), std::move(dx)};
}

TEST(OracleThreadsTest, AnyNumberSendsTheSameBytesAndGetsTheSameProducts) {
  for (const std::size_t capacity : {0U, 64U}) {
    for (const std::size_t tokens : {1U, 16U, 45U}) {
      const Outcome one = run(tokens, capacity, 1);
      for (const std::size_t threads : {2U, 3U}) {
        SCOPED_TRACE(std::to_string(tokens) + " tokens, capacity " + std::to_string(capacity));
        const Outcome many = run(tokens, capacity, threads);
        EXPECT_EQ(one.requests, many.requests);
        EXPECT_TRUE(same_values(one.y, many.y));
        EXPECT_TRUE(same_values(one.dx, many.dx));
      }
    }
  }
}

TEST(OracleThreadsTest, ATimerHearsOfEveryPhase) {
  double now = 0;
  std::mutex mutex;
  PhaseTimer timer{[&] {
    const std::scoped_lock lock{mutex};
    return now += 1;
  }};
  Hospital h{world(), 5, {.tile_tokens = 8, .threads = 2, .timer = &timer}};
  ASSERT_TRUE(h.oracle.forward({0, LinearGroup::qkv}, random_matrix(48, 20, 1)));
  const auto seconds = timer.seconds();
  EXPECT_EQ(seconds.size(), 3U);
  for (const char* const phase : {"encrypt", "product", "decrypt"}) {
    ASSERT_TRUE(seconds.contains(phase)) << phase;
    EXPECT_GE(seconds.at(phase), 3.0) << "three tiles";
  }
}

TEST(OracleRowsTest, ReplaceOnlyTheColumnThatCannotBeMultiplied) {
  for (const float bad : {std::numeric_limits<float>::quiet_NaN(),
                          -std::numeric_limits<float>::infinity(), FiniteInput::safe_limit}) {
    for (const std::size_t at : {0U, 7U, 69U}) {
      Matrix x = random_matrix(70, 5, 3);
      ASSERT_TRUE(FiniteInput(x, {}, 2).check());
      x(at, at % 5) = bad;
      const FiniteInput input{x, {}, 2};
      EXPECT_EQ(input.check().error().code, Errc::not_finite);
      Matrix y{1, 5};
      input.mark(y.view(), 2);
      for (std::size_t t = 0; t < 5; ++t) {
        EXPECT_EQ(input.values(33, t), t == at % 5 ? 0 : x(33, t));
        EXPECT_EQ(std::isnan(y(0, t)), t == at % 5);
      }
    }
  }
}

TEST(OracleRowsTest, LookAtTheScaledRows) {
  Matrix x{2, 2};
  x(1, 1) = 1e18F;
  EXPECT_FALSE(FiniteInput(x, std::vector<float>{1.0F, 2.0F}, 1).check());
  EXPECT_EQ(FiniteInput(x, std::vector<float>{1.0F, 0.5F}, 1).values(1, 1), 5e17F);
  x(1, 1) = std::numeric_limits<float>::infinity();
  EXPECT_FALSE(FiniteInput(x, std::vector<float>{1.0F, 0.0F}, 1).check());
}

}  // namespace oracle_threads_test
}  // namespace hippocrypt::protocol
