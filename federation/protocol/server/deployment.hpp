#pragma once
// A blind server that lives on: it keeps hints in a cache folder between starts, and makes new
// masks and hints when a nonce has served as many tiles as its parameters allow.

#include <filesystem>
#include <memory>
#include <mutex>
#include <string>

#include <optional>
#include "base/file_lock.hpp"
#include "federation/protocol/server/mask_book.hpp"
#include "federation/protocol/server/product_service.hpp"

namespace hippocrypt::protocol {

/// Thread-safe.
class Deployment final : public FrameService {
 public:
  struct Options {
    crypto::Params params;
    int threads = 1;                ///< share each product
    std::filesystem::path cache;    ///< folder; empty: none, and a fresh nonce at every start
    std::uint64_t tiles_per_nonce;  ///< at most params.max_tiles_per_nonce()
    bool offer_scalar = false;      ///< SetupSources::offer_scalar
    BlockRange blocks = {};         ///< SetupSources::blocks
    WeightPacker pack = {};         ///< SetupSources::pack
    NeededProducts needed = {};     ///< They are prepared at the start, and with new masks.
    bool states_hashes = true;      ///< Hospitals in this process need no hashes of hints.
  };

  /// `random` (thread-safe, must outlive the object) gives mask nonces. Errors: those of
  /// ServedMatrices::create and prepare; io (the cache folder cannot be written).
  static Result<std::unique_ptr<Deployment>> create(const model::ModelConfig& config,
                                                    model::FrozenWeights weights, Options options,
                                                    RandomSource& random,
                                                    const WorkObserver& observer = {});

  /// As ProductService's. Tiles are counted before their replies are handed out; requests under
  /// masks that have been used up get stale, and the masks are replaced on the way.
  void answer_all(std::span<const ByteView> requests,
                  const Deliver& deliver) const noexcept override;

  /// What now serves.
  std::shared_ptr<const ProductService> service() const { return state().service; }
  /// Returns where the hints that now serve came from.
  ServedMatrices::Prepared prepared() const { return state().prepared; }

 private:
  Deployment(const model::ModelConfig& config, model::FrozenWeights weights, Options options);
  struct State {
    std::shared_ptr<const ProductService> service;
    crypto::MaskNonce nonce{};
    ServedMatrices::Prepared prepared;
  };
  State state() const;
  std::filesystem::path in_cache(const std::string& suffix) const;
  Status charge(const State& state) const;
  Status rotate(const crypto::MaskNonce& spent) const;
  Result<State> make_state(const WorkObserver& observer) const;

  const model::ModelConfig config_;
  const model::FrozenWeights weights_;
  const Options options_;
  std::optional<FileLock> use_;  ///< It keeps `model hints --remove` away from the files.
  std::unique_ptr<MaskBook> book_;
  mutable std::mutex rotation_;  ///< held while hints are made
  mutable std::mutex mutex_;     ///< guards state_
  mutable State state_;
};

}  // namespace hippocrypt::protocol
