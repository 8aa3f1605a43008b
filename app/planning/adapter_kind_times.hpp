#pragma once
// Estimates within seconds how long a run takes with either kind of adapter, for commands that do
// not open the model's weights.

#include <string>

#include "federation/client/data/run_notes.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

/// Returns a sentence with both times for one hospital of `own`, from its notes and this machine's
/// speed on random weights. `other` is what other_adapter_kind() returns. The sentence is empty if
/// the notes or the model cannot be read, which other checks report. It takes the hospital's
/// notes from `notes`, or reads them if that is null.
std::string kind_times_sentence(federation::FederationConfig own,
                                federation::FederationConfig other, std::size_t hospital,
                                federation::RunNotes* notes = nullptr);

}  // namespace hippocrypt::app
