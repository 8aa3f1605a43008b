#pragma once
// What a hospital starts with, made from a configuration: the same in a simulation and in a process
// of its own.

#include "actors/hospital_client.hpp"
#include "actors/run_setup.hpp"
#include "actors/secure_terms.hpp"

namespace hippocrypt::actors {

/// A hospital's part in secure aggregation.
struct SecurePart {
  std::shared_ptr<const SecureTerms> terms;  ///< null: updates travel in the clear
  std::shared_ptr<const federation::secagg::IdentityKey> identity;
};

/// The hospital `index` with its randomness and its places in a run folder: ledger, secrets and
/// rounds. Peers and what hospitals of one process share are the caller's to add.
std::shared_ptr<HospitalSpec> make_hospital_spec(
    const std::shared_ptr<const federation::FederationConfig>& config, std::size_t index,
    const std::filesystem::path& run_folder, const RunSetup& run, const SecurePart& secure);

}  // namespace hippocrypt::actors
