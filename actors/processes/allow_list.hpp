#pragma once
// Decides who may connect to an aggregator. The list can change during a run, from any thread.

#include <mutex>
#include <utility>

#include "actors/processes/members.hpp"
#include "base/net/link/link.hpp"

namespace hippocrypt::actors {

class AllowList {
 public:
  explicit AllowList(Members members) : members_{std::move(members)}, untold_{members_.shut_out} {}
  Status admit(const net::PeerInfo& peer) const {
    const std::lock_guard lock{mutex_};
    if (members_.hold(peer.certificate_der)) return {};
    return Error{Errc::mismatch, "the certificate of " + net::to_uri(peer.certificate.identity) +
                                     " belongs to no hospital of this run"};
  }
  /// Errors: mismatch (a hospital has another signing key than at the start).
  Status replace(Members members) {
    const std::lock_guard lock{mutex_};
    for (std::size_t i = 0; i < members.facts.size(); ++i) {
      if (members.facts[i].signing_key == members_.facts[i].signing_key) continue;
      return Error{Errc::mismatch, "hospital " + members.facts[i].identity.name +
                                       " has a new signing key, which only a new run can use"};
    }
    members_ = std::move(members);
    untold_ = members_.shut_out;
    return {};
  }
  ShutOut shut_out() const {
    const std::lock_guard lock{mutex_};
    return members_.shut_out;
  }
  /// Returns the same, but only once for each list.
  ShutOut take_shut_out() {
    const std::lock_guard lock{mutex_};
    return std::exchange(untold_, {});
  }

 private:
  mutable std::mutex mutex_;
  Members members_;
  ShutOut untold_;
};

}  // namespace hippocrypt::actors
