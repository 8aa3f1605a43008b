#pragma once
// Holds the hints of one layer in memory, so that all tiles of a pass share one download.

#include <array>
#include <optional>

#include "federation/protocol/client/check_key.hpp"
#include "federation/protocol/client/hint_stream.hpp"

namespace hippocrypt::protocol {

class LayerHints {
 public:
  /// Returns no polynomials unless the product's hints are held and have passed their check.
  crypto::LanePolysView find(const TileKind& kind) const;

  /// Reads the hints of one of a layer's products, in place of the same matrix of another layer.
  /// Without a key, they are only compared with the server's own hash. Errors: those of the stream,
  /// mismatch (that hash), tampered.
  Status read(const ServerSetup& setup, const TileKind& kind, HintStream& stream,
              const CheckKey* key, const ProductTransport& transport);

 private:
  struct Held {
    std::optional<TileKind> kind;
    std::vector<std::uint32_t> words;
    std::size_t outputs = 0, ring_dim = 0;
  };
  std::array<Held, model::linear_group_count> groups_;
};

}  // namespace hippocrypt::protocol
