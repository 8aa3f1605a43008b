#include "actors/processes/members.hpp"

#include <algorithm>
#include <tuple>

#include "base/net/identity/certificate_folder.hpp"
#include "base/net/identity/revoked.hpp"
#include "base/net/identity/signature.hpp"

namespace hippocrypt::actors {
namespace {

using federation::FederationConfig;

bool has_pinned_key(const federation::HospitalConfig& hospital,
                    const net::CertificateFacts& facts) {
  return facts.signing_key && to_hex(*facts.signing_key) == hospital.public_key;
}

Status check_pinned_key(const FederationConfig& config, const federation::HospitalConfig& hospital,
                        const net::CertificateFacts& facts) {
  if (hospital.public_key.empty()) {
    if (!config.shares_noise()) return {};
    return Error{Errc::invalid_config, "shared noise needs the public_key of hospital " +
                                           hospital.name +
                                           " in the federation's file; run `hippocrypt study "
                                           "update`, or copy it from `hippocrypt provision show`"};
  }
  if (has_pinned_key(hospital, facts)) return {};
  return Error{Errc::mismatch,
               "the certificate of hospital " + hospital.name +
                   " has another signing key than its public_key in the federation's file, so "
                   "somebody else may be acting in its name; ask that hospital for its key"};
}

/// Returns a hospital's certificates: those of its pinned key first, and then the newest first.
/// Within one second, a valid one wins. With shared noise a revoked one of the pinned key comes
/// first, because hospitals that know of it refuse every sum with that key.
std::vector<net::FolderCertificate> certificates_of(const FederationConfig& config,
                                                    const federation::HospitalConfig& hospital,
                                                    const std::vector<net::FolderCertificate>& all,
                                                    const net::TrustAnchor& authority) {
  std::vector<net::FolderCertificate> own;
  std::ranges::copy_if(all, std::back_inserter(own),
                       [&](const auto& each) { return each.facts.identity.name == hospital.name; });
  const auto now = std::chrono::system_clock::now();
  std::ranges::sort(own, std::greater{}, [&](const net::FolderCertificate& each) {
    const auto valid = authority.verify(each.der, now);
    const bool revokes_key = config.shares_noise() && !valid && net::is_revocation(valid.error());
    return std::tuple{has_pinned_key(hospital, each.facts), revokes_key, each.facts.not_before,
                      valid.has_value()};
  });
  return own;
}

}  // namespace

bool Members::hold(ByteView certificate) const {
  const auto is_same = [&](const Bytes& own) { return same_bytes(own, certificate); };
  return std::ranges::any_of(certificates, is_same) || std::ranges::any_of(earlier, is_same);
}

std::vector<std::string> Members::shut_out_sentences() const {
  std::vector<std::string> sentences;
  for (const auto& [name, cause] : shut_out) {
    sentences.push_back("hospital " + name + " may not connect: " + cause.detail);
  }
  return sentences;
}

Result<Members> check_members(const FederationConfig& config, std::vector<Bytes> certificates,
                              const net::TrustAnchor& authority) {
  if (certificates.size() != config.hospitals.size()) {
    return Error{Errc::mismatch, std::to_string(certificates.size()) + " certificates for " +
                                     std::to_string(config.hospitals.size()) + " hospitals"};
  }
  Members members;
  const auto now = std::chrono::system_clock::now();
  for (std::size_t i = 0; i < certificates.size(); ++i) {
    const std::string& name = config.hospitals[i].name;
    auto facts = authority.verify(certificates[i], now);
    if (!facts && facts.error().code == Errc::stale) {
      members.shut_out.emplace(name, facts.error());
      facts = authority.verify_issued(certificates[i]);
    }
    if (!facts) {
      return facts.error().with_detail("the certificate of hospital " + name + ": " +
                                       facts.error().detail);
    }
    const auto& identity = facts->identity;
    if (identity.role != net::Role::hospital || identity.name != name) {
      return Error{Errc::mismatch, "the certificate of " + net::to_uri(identity) +
                                       " stands in place of hospital " + name + "'s"};
    }
    if (!facts->signing_key) {
      return Error{Errc::mismatch, "the certificate of hospital " + name + " has no signing key"};
    }
    HIPPOCRYPT_TRY_VOID(check_pinned_key(config, config.hospitals[i], *facts));
    members.facts.push_back(std::move(facts).value());
  }
  members.certificates = std::move(certificates);
  return members;
}

Result<Members> load_members(const FederationConfig& config, const std::filesystem::path& folder,
                             const net::TrustAnchor& authority) {
  HIPPOCRYPT_TRY(const auto found, net::hospital_certificates(folder));
  std::vector<Bytes> certificates, earlier;
  for (const auto& hospital : config.hospitals) {
    const auto own = certificates_of(config, hospital, found, authority);
    if (own.empty()) {
      return Error{Errc::not_found, folder.string() + " has no certificate of hospital " +
                                        hospital.name +
                                        "; run `hippocrypt study approve` on its request, or add "
                                        "the one that `hippocrypt provision sign` wrote"};
    }
    certificates.push_back(own.front().der);
    if (!authority.verify(own.front().der, std::chrono::system_clock::now())) continue;
    HIPPOCRYPT_TRY(const auto key, net::certified_key(own.front().der));
    for (const auto& each : std::span{own}.subspan(1)) {
      if (net::certifies(each.der, *key)) earlier.push_back(each.der);
    }
  }
  HIPPOCRYPT_TRY(auto members, check_members(config, std::move(certificates), authority));
  members.earlier = std::move(earlier);
  return members;
}

Result<std::shared_ptr<const SecureTerms>> secure_terms(const FederationConfig& config,
                                                        const Members& members,
                                                        const std::string& run) {
  if (!config.masks_sums()) return std::shared_ptr<const SecureTerms>{};
  std::vector<federation::secagg::Member> roster;
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    roster.push_back(
        {config.hospitals[i].name, *members.facts[i].signing_key, config.hospitals[i].weight});
    const auto cause = members.shut_out.find(config.hospitals[i].name);
    roster.back().is_revoked = config.shares_noise() && cause != members.shut_out.end() &&
                               net::is_revocation(cause->second);
  }
  return make_secure_terms(config, roster, run);
}

}  // namespace hippocrypt::actors
