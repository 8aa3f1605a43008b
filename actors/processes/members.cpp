#include "actors/processes/members.hpp"

#include <algorithm>

#include "net/identity/certificate_folder.hpp"
#include "net/identity/signature.hpp"

namespace hippocrypt::actors {
namespace {

using federation::FederationConfig;

/// Returns a hospital's certificates, the newest first. Within one second, a valid one wins.
std::vector<net::FolderCertificate> certificates_of(const std::string& hospital,
                                                    const std::vector<net::FolderCertificate>& all,
                                                    const net::TrustAnchor& authority) {
  std::vector<net::FolderCertificate> own;
  std::ranges::copy_if(all, std::back_inserter(own),
                       [&](const auto& each) { return each.facts.identity.name == hospital; });
  const auto now = std::chrono::system_clock::now();
  std::ranges::sort(own, std::greater{}, [&](const net::FolderCertificate& each) {
    return std::pair{each.facts.not_before, authority.verify(each.der, now).has_value()};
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
      return Error{facts.error().code,
                   "the certificate of hospital " + name + ": " + facts.error().detail};
    }
    const auto& identity = facts->identity;
    if (identity.role != net::Role::hospital || identity.name != name) {
      return Error{Errc::mismatch, "the certificate of " + net::to_uri(identity) +
                                       " stands in place of hospital " + name + "'s"};
    }
    if (!facts->signing_key) {
      return Error{Errc::mismatch, "the certificate of hospital " + name + " has no signing key"};
    }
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
    const auto own = certificates_of(hospital.name, found, authority);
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
  }
  return make_secure_terms(config, roster, run);
}

}  // namespace hippocrypt::actors
