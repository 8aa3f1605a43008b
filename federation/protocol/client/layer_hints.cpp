#include "federation/protocol/client/layer_hints.hpp"

#include "base/byte_reader.hpp"
#include "crypto/client/hint_check.hpp"

namespace hippocrypt::protocol {

crypto::LanePolysView LayerHints::find(const TileKind& kind) const {
  for (const Held& held : groups_) {
    if (held.kind == kind) return {held.words, held.outputs, held.ring_dim};
  }
  return {};
}

Status LayerHints::read(const ServerSetup& setup, const TileKind& kind, HintStream& stream,
                        const CheckKey* key, const ProductTransport& transport) {
  const SiteProduct& product = setup.product(kind);
  Held& held = groups_.at(static_cast<std::size_t>(kind.site.group));
  held.kind.reset();
  held.outputs = product.outputs;
  held.ring_dim = setup.params().ring_dim();
  held.words.clear();
  held.words.reserve(crypto::lane_polys_words(held.outputs, held.ring_dim));
  std::optional<crypto::HintCheck> check;
  if (key != nullptr) check.emplace(key->product(kind).vectors, setup.masks(kind));
  while (!stream.done()) {
    HIPPOCRYPT_TRY(const auto words, stream.next());
    const std::size_t left = held.outputs - held.words.size() / held.ring_dim;
    if (check) check->add({words, std::min(left, words.size() / held.ring_dim), held.ring_dim});
    held.words.insert(held.words.end(), words.begin(), words.end());
  }
  // The server states the hash itself, so it adds nothing to the key. Nor may it excuse a failed
  // check, or the server could probe the key.
  if (check) {
    if (!check->passes()) return caught_server(transport, kind.site, "wrong hints");
  } else if (product.hint_sha256 != Hash256{} &&
             sha256(raw_bytes(held.words)) != product.hint_sha256) {
    return wrong_hint_hash();
  }
  held.kind = kind;
  return {};
}

}  // namespace hippocrypt::protocol
