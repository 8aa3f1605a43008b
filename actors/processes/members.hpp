#pragma once
// Who takes part in a real federation: the hospitals' certificates, checked by each party for
// itself.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "actors/secure_terms.hpp"
#include "base/net/identity/trust_anchor.hpp"
#include "base/shared_bytes.hpp"

namespace hippocrypt::actors {

/// Says why hospitals may not connect at present: their certificates have expired or were revoked.
using ShutOut = std::map<std::string, Error>;

/// In the order of the configuration.
struct Members {
  std::vector<Bytes> certificates;  ///< DER
  std::vector<net::CertificateFacts> facts;
  ShutOut shut_out = {};
  /// Holds their earlier certificates for the same key, so that a renewal needs no agreed time.
  std::vector<Bytes> earlier = {};

  /// Returns a sentence for each hospital that is shut out.
  std::vector<std::string> shut_out_sentences() const;
  /// Whether this very certificate is one of them.
  bool hold(ByteView certificate) const;
};

/// One certificate a hospital of the configuration, in its order, as the authority signed them.
/// Errors: those of TrustAnchor::verify_issued; mismatch (too few, too many, another hospital's, no
/// signing key, not the pinned one); invalid_config (shared noise without a pinned key).
Result<Members> check_members(const federation::FederationConfig& config,
                              std::vector<Bytes> certificates, const net::TrustAnchor& authority);

/// Those in a folder's *.crt files; certificates of others are passed over. Errors: not_found (no
/// folder, none of a hospital), io, those of check_members.
Result<Members> load_members(const federation::FederationConfig& config,
                             const std::filesystem::path& folder,
                             const net::TrustAnchor& authority);

/// Null where every update is seen. Errors: those of make_secure_terms.
Result<std::shared_ptr<const SecureTerms>> secure_terms(const federation::FederationConfig& config,
                                                        const Members& members,
                                                        const std::string& run);

}  // namespace hippocrypt::actors
