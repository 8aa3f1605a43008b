#pragma once
// The coordinator answers requests and revokes parties.

#include <optional>

#include "app/study/invite.hpp"
#include "base/net/provision/authority.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

struct CheckedRequest {
  net::Request request;
  const char* effect = "";  ///< says whether it is new, a renewal or a change of keys
};

class Coordinator {
 public:
  /// Errors: those of CoordinatorFolder::invitation, Authority::open and load_site.
  static Result<Coordinator> open(const CoordinatorFolder& folder);

  /// Changes nothing, and fails for all requests if one is bad. Errors: those of read_study_file,
  /// stale (expired, or a revoked key), mismatch (another study, not invited, two of one party).
  Result<std::vector<CheckedRequest>> check(const std::vector<std::string>& files,
                                            WallTime now) const;
  /// Signs the request, tells the aggregator, and returns the answer's file. Errors: those of
  /// Authority::sign.
  Result<std::filesystem::path> approve(const net::Request& request, unsigned days,
                                        WallTime now) const;
  /// Returns the invited parties that have no certificate yet. Errors: those of Authority::issued.
  Result<std::vector<std::string>> unanswered() const;
  /// Revokes all certificates of a hospital, and tells the aggregator. Errors: not_found, io.
  Status revoke(const std::string& name, WallTime now) const;
  /// Returns whether the roster fingerprint will expose this request if it is forged, so that its
  /// own fingerprint need not be compared.
  bool is_covered_by_roster(const CheckedRequest& checked) const;
  bool has_server() const { return !server_host_.empty(); }

 private:
  Coordinator(CoordinatorFolder folder, net::Authority authority)
      : folder_{std::move(folder)}, authority_{std::move(authority)} {}
  Status check_invited(const net::SubjectNames& names) const;
  Result<const char*> effect_of(const net::Request& request) const;

  CoordinatorFolder folder_;
  net::Authority authority_;
  federation::SiteFile aggregator_;
  std::vector<net::Identity> invited_;
  std::string server_host_;
  bool shares_noise_ = false;
};

}  // namespace hippocrypt::app
