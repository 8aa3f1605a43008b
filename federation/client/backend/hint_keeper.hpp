#pragma once
// A hospital's hints as its own file asks for them.

#include <memory>

#include "federation/common/federation_config.hpp"
#include "federation/common/site_config.hpp"
#include "protocol/client/hint_store.hpp"

namespace hippocrypt::federation {

using HintFilter = decltype(protocol::HintStore::Options::is_needed);

/// Whether training needs the hints of a product.
bool trains_with(const FederationConfig& config, const model::ModelConfig& shape,
                 const protocol::TileKind& kind);

/// Keeps up to site.hint_cache_bytes in the folder "hints" of the hospital's state; the rest is
/// streamed. `maker` computes hints where site.hint_source allows it and the weights are here.
std::shared_ptr<protocol::HintKeeper> make_hint_keeper(const HospitalSite& site,
                                                       protocol::HintStore::MakerSource maker,
                                                       HintFilter is_needed = {});

}  // namespace hippocrypt::federation
