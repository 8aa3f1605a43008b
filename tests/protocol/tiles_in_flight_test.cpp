// Several exchanges under way at once: what overlaps, what order may not change, what a failure
// leaves behind.

#include <gtest/gtest.h>

#include <atomic>
#include <condition_variable>

#include "tests/protocol/small_world.hpp"

namespace hippocrypt::protocol {
namespace tiles_in_flight_test {

constexpr LinearSite site{0, LinearGroup::gate_up};

/// Holds every reply back until `together` exchanges are under way, so that a client which does not
/// send them at once never gets on (it gives up after a while).
class GatheringTransport final : public ProductTransport {
 public:
  explicit GatheringTransport(int together) : real_{world().service}, together_{together} {}

  Result<SharedBytes> exchange(SharedBytes request) override {
    std::unique_lock lock{mutex_};
    most = std::max(most, ++under_way_);
    changed_.notify_all();
    const bool gathered =
        changed_.wait_for(lock, std::chrono::seconds{20}, [this] { return most >= together_; });
    lock.unlock();
    Result<SharedBytes> reply = real_.exchange(std::move(request));
    lock.lock();
    --under_way_;
    if (!gathered) return Error{Errc::cancelled, "nobody else came"};
    return reply;
  }

  int most = 0;  ///< exchanges under way at once

 private:
  InProcessTransport real_;
  const int together_;
  std::mutex mutex_;
  std::condition_variable changed_;
  int under_way_ = 0;
};

TEST(TilesInFlightTest, AsManyAsAllowedAreUnderWayAtOnce) {
  for (const int tiles : {1, 2, 3}) {
    GatheringTransport transport{tiles};
    SeededRandom random{1};
    EncryptedOracle oracle{setup(),
                           transport,
                           random,
                           {.capacity_tokens = 40,
                            .tile_tokens = 8,
                            .tiles_in_flight = static_cast<std::size_t>(tiles)}};
    ASSERT_TRUE(oracle.forward(site, random_matrix(48, 33, 1)));
    EXPECT_EQ(transport.most, tiles);
    EXPECT_EQ(oracle.requests(), 5U);
  }
}

TEST(TilesInFlightTest, TheProductDoesNotDependOnTheirNumber) {
  const Matrix x = random_matrix(48, 61, 2), dy = random_matrix(80, 61, 3);
  const auto products = [&](std::size_t tiles) {
    Hospital h{world(), 7, {.tile_tokens = 8, .tiles_in_flight = tiles}};
    std::pair result{h.oracle.forward(site, x).value(), h.oracle.backward(site, dy).value()};
    EXPECT_EQ(h.oracle.requests(), 16U);
    return result;
  };
  const auto [y, dx] = products(1);
  for (const std::size_t tiles : {2U, 3U, 16U}) {
    const auto [other_y, other_dx] = products(tiles);
    EXPECT_TRUE(same_values(y, other_y));
    EXPECT_TRUE(same_values(dx, other_dx));
  }
}

TEST(TilesInFlightTest, AFailureWaitsForWhatIsUnderWayAndTheNextCallWorks) {
  std::atomic<int> under_way{0};
  std::atomic<bool> broken{true};
  const auto break_some = [&](std::size_t i, const SharedBytes& reply) -> Result<SharedBytes> {
    ++under_way;
    std::this_thread::sleep_for(std::chrono::milliseconds{i % 3 * 10});
    --under_way;
    if (broken && i % 3 == 1) return Error{Errc::cancelled, "stopped"};
    return reply;
  };
  Hospital h{world(), 1, {.tile_tokens = 8, .tiles_in_flight = 3}, break_some};
  const Matrix x = random_matrix(48, 40, 1);
  EXPECT_EQ(errc_of(h.oracle.forward(site, x)), Errc::cancelled);
  EXPECT_EQ(under_way, 0);
  broken = false;
  EXPECT_TRUE(h.oracle.forward(site, x));
}

}  // namespace tiles_in_flight_test
}  // namespace hippocrypt::protocol
