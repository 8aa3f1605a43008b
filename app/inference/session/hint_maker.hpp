#pragma once
// Hints from the weights themselves, for a hospital that has the whole model: what the blind server
// would send. It joins the server's arithmetic to the client's store, which know nothing of each
// other.

#include <memory>
#include <string>

#include "federation/common/federation_config.hpp"
#include "federation/common/site_config.hpp"
#include "federation/protocol/client/hint_store.hpp"
#include "model/files/converted_model.hpp"

namespace hippocrypt::app {

/// Opens the weights of `spec` when asked. Errors of the source: those of
/// model::open_frozen_weights, unsupported for a hospital's part.
protocol::HintStore::MakerSource hint_maker(std::string spec,
                                            model::ConversionOptions options = {});

enum class HintUse : std::uint8_t { training, inference };

/// The hints of a hospital in a real federation, as its file asks for them: from the federation's
/// model where that is all here, or from the servers.
std::shared_ptr<protocol::HintKeeper> site_hints(const federation::HospitalSite& site,
                                                 const federation::FederationConfig& config,
                                                 HintUse use = HintUse::training,
                                                 const WorkObserver& observer = {});

}  // namespace hippocrypt::app
