#pragma once
// Exact checks of a secret sample of every product (crypto/client/exact_check.hpp). The question
// about one product travels while the next one is computed, so it adds no round trip.

#include <future>
#include <memory>

#include <deque>
#include "crypto/client/exact_check.hpp"
#include "federation/protocol/client/check_key.hpp"
#include "federation/protocol/client/tile_exchange.hpp"

namespace hippocrypt::protocol {

/// Belongs to one thread. Key, transport and random source must outlive it. Errors: tampered, those
/// of the transport, and what the server answers instead. After any error, the answers that were
/// sampled are not to be used.
class SpotChecks {
 public:
  SpotChecks(const CheckKey& key, ProductTransport& transport, RandomSource& random)
      : key_{key}, transport_{transport}, random_{random} {}

  /// A product begins. With `constant_traffic` it asks even if its sample has hit no token.
  void begin(bool constant_traffic);
  /// Samples a tile of the product that the server has answered.
  Status add(const PendingTile& tile, ByteView answer, crypto::WireFormat wire);
  /// Asks about the tiles that were added since the last question. It first settles the oldest
  /// questions, so that at most `most_open` are open afterwards.
  Status ask(std::size_t most_open = 1);
  /// Waits for the answers to all open questions, and judges them. A lie counts before other
  /// errors.
  Status settle();

  std::uint64_t bytes_up() const { return bytes_up_; }
  std::uint64_t bytes_down() const { return bytes_down_; }

 private:
  struct Sample {
    ProductIds ids;  ///< of its first tile
    crypto::ExactCheck check;
    std::future<Exchanged> exchanged;
  };
  Status settle_oldest();
  static LowBits shape_of(const Sample& sample, std::size_t rows);

  const CheckKey& key_;
  ProductTransport& transport_;
  RandomSource& random_;
  bool constant_traffic_ = true;
  std::unique_ptr<Sample> growing_;
  std::deque<std::unique_ptr<Sample>> asked_;
  std::uint64_t bytes_up_ = 0, bytes_down_ = 0;
};

}  // namespace hippocrypt::protocol
