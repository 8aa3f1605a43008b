#pragma once
// What a hospital and the blind server send each other, counted before anything is sent. Every pass
// sends the same tiles whatever the data, so that the server cannot see how large a lot is; the
// figures are therefore exact. What is sent again after a failed exchange or a replacement of the
// masks comes on top.

#include <cstdint>
#include <map>
#include <optional>

#include "federation/common/federation_config.hpp"
#include "federation/common/hint_storage.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// Bytes from the hospital, and to it.
struct Traffic {
  std::uint64_t up = 0, down = 0;

  std::uint64_t both() const { return up + down; }
  Traffic& operator+=(const Traffic& other) {
    up += other.up;
    down += other.down;
    return *this;
  }
  friend Traffic operator+(Traffic a, const Traffic& b) { return a += b; }
  friend Traffic operator*(Traffic a, std::uint64_t times) {
    return {a.up * times, a.down * times};
  }
  friend bool operator==(const Traffic&, const Traffic&) = default;
};

/// Whole frames, of one hospital. All zero with a plain oracle.
struct ServerTraffic {
  Traffic setup;                      ///< row scales and hints, once
  Traffic step;                       ///< all passes of one training step, streamed hints included
  Traffic evaluation;                 ///< one look at the held-out notes, the same
  std::uint64_t step_frames = 0;      ///< each way
  Traffic step_hints;                 ///< of `step`: hints that are not at hand
  std::uint64_t kept_hint_bytes = 0;  ///< on the hospital's disk or in its memory
  Traffic preparation;  ///< the calibration of the checked scale and stored states or features
  Traffic preparation_hints;       ///< is the part of it that is hints, in a pass layer by layer
  std::uint64_t silent_steps = 0;  ///< The first so many read stored rows, and send nothing.
  std::uint64_t evaluations = 0;   ///< as in RunPasses

  /// Of a run's products, with an evaluation before it and one after it.
  Traffic products(std::uint64_t steps) const {
    return preparation + step * (steps - std::min(steps, silent_steps)) + evaluation * evaluations;
  }
};

/// The needed hints that the hospital stores come once in pieces, and the
/// others with every product that needs them, or once for a pass layer by layer. Errors: those of
/// params_of; limit_exceeded (a model beyond the protocol's limits).
Result<ServerTraffic> server_traffic(const FederationConfig& config,
                                     const model::ModelConfig& model_config,
                                     const HintStorage& storage = {});

/// Holds how many batches there are of each number of tokens.
using BatchSizes = std::map<std::size_t, std::uint64_t>;

struct InferenceTraffic {
  Traffic setup, products;
};

/// Returns the same for forward passes through the layers, which are not padded.
Result<InferenceTraffic> inference_traffic(const FederationConfig& config,
                                           const model::ModelConfig& model_config,
                                           const BatchSizes& batches,
                                           std::optional<std::uint64_t> hint_cache);

}  // namespace hippocrypt::federation
