#include "app/study/party.hpp"

#include <fmt/format.h>

#include "app/provision/show.hpp"
#include "app/provision/site_request.hpp"
#include "app/provision/site_text.hpp"
#include "app/settings/site_config.hpp"
#include "base/file.hpp"
#include "base/net/identity/signature.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::app {
namespace {

Status check_is_own(const StudyParty& party, const net::CertificateFacts& facts,
                    ByteView certificate) {
  if (facts.identity.role != party.role || facts.identity.name != party.name) {
    return Error{Errc::mismatch,
                 fmt::format("this is the answer for {}; ask the coordinator for {}.answer",
                             party_text(facts.identity), party.name)};
  }
  HIPPOCRYPT_TRY(const auto key, net::KeyPair::load(party.key));
  if (!net::certifies(certificate, key.handle())) {
    return Error{
        Errc::mismatch,
        "it answers a request with another key than " + party.key.string() +
            "; tell the coordinator, and send the request that `hippocrypt study renew` writes"};
  }
  const auto present = read_file(party.certificate, net::max_pem_bytes);
  const auto installed = present ? net::facts_of_bytes(*present) : present.error();
  if (!installed || installed->not_before <= facts.not_before) return {};
  return Error{
      Errc::stale,
      "a later answer is already installed, so this one is not needed; start with the site file"};
}

}  // namespace

Result<StudyParty> StudyParty::of(const Document& site) {
  const auto text = [&site](const char* key) {
    return site.root().at_path(key).value_or(std::string{});
  };
  StudyParty party;
  party.name = text("site.name");
  party.folder = site.path().parent_path();
  const auto role = net::parse_role(text("site.role"));
  if (!role || *role == net::Role::aggregator)
    return site.problem("site.role", "must be hospital or server");
  if (!is_plain_name(party.name))
    return site.problem("site.name", "use letters, digits, '-', '_' and '.'");
  party.role = *role;
  for (const auto& [key, path] : {std::pair{"site.federation", &party.settings},
                                  {"tls.authority", &party.authority},
                                  {"tls.certificate", &party.certificate},
                                  {"tls.key", &party.key}}) {
    if (text(key).empty()) return site.problem(key, "must name a file");
    *path = party.folder / text(key);
  }
  if (!text("tls.revoked").empty()) party.revoked = party.folder / text("tls.revoked");
  return party;
}

Result<StudyParty> StudyParty::load(const std::filesystem::path& site_file) {
  HIPPOCRYPT_TRY(const Document site, Document::load(site_file, {}));
  return of(site);
}

Result<std::filesystem::path> find_site_file(const std::filesystem::path& folder) {
  for (const char* role : {"hospital", "server"}) {
    if (is_there(folder / site_file_name(role))) return folder / site_file_name(role);
  }
  return Error{Errc::invalid_config, fmt::format("there is no {}; run this in the folder where "
                                                 "`hippocrypt study accept` took the invitation",
                                                 (folder / site_file_name("hospital")).string())};
}

Result<WrittenRequest> write_study_request(const StudyParty& party, WallTime now) {
  const auto kept = party.folder / kept_invitation_file;
  if (!is_there(kept) || party.key.filename() != party.name + ".key") {
    return Error{Errc::invalid_config,
                 "this party's keys were not set up by an invitation; renew its certificate with "
                 "`hippocrypt provision request`"};
  }
  HIPPOCRYPT_TRY(const auto invitation, read_study_file_as<Invitation>(kept));
  HIPPOCRYPT_TRY(const auto authority, net::TrustAnchor::load(party.authority, {}));
  SiteRequestOptions options{{authority.authority().federation, party.role, party.name},
                             {},
                             std::filesystem::absolute(party.key).parent_path()};
  if (party.role == net::Role::server) options.hosts = {net::split_place(invitation.server).host};
  std::error_code ignored;  // An earlier request may be for a key that is gone.
  std::filesystem::remove(options.folder / (party.name + ".csr"), ignored);
  SystemRandom random;
  HIPPOCRYPT_TRY(const auto made, make_site_request(options, random));
  StudyRequest request{invitation.authority, {}, iso_time(now + study_file_life)};
  HIPPOCRYPT_TRY(request.certificate_request, read_text_file(made.request, net::max_pem_bytes));
  WrittenRequest written{party.folder / (party.name + ".request"), made.fingerprint};
  HIPPOCRYPT_TRY_VOID(write_study_file(written.path, request, made.key));
  return written;
}

Result<net::CertificateFacts> install_answer(const StudyParty& party,
                                             const std::filesystem::path& file, WallTime now) {
  HIPPOCRYPT_TRY(const auto answer, read_study_file_as<StudyAnswer>(file));
  HIPPOCRYPT_TRY_VOID(check_same_authority(file, answer.authority, party.authority));
  const ByteView certificate = as_bytes(answer.certificate);
  HIPPOCRYPT_TRY(auto sent, net::TrustAnchor::parse(as_bytes(answer.authority)));
  HIPPOCRYPT_TRY_VOID(net::in_file(file, sent.add_revocations(as_bytes(answer.revoked))));
  HIPPOCRYPT_TRY(auto facts, net::in_file(file, sent.verify(certificate, now)));
  HIPPOCRYPT_TRY_VOID(net::in_file(file, check_is_own(party, facts, certificate)));
  HIPPOCRYPT_TRY_VOID(keep_revocations(party, answer.revoked));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(party.certificate, certificate));
  return facts;
}

Status keep_revocations(const StudyParty& party, const std::string& list) {
  if (party.revoked.empty()) return {};
  HIPPOCRYPT_TRY(const int offered, net::revoked_count(as_bytes(list)));
  const auto present = read_file(party.revoked, net::max_pem_bytes);
  const auto known = present ? net::revoked_count(*present) : present.error();
  return known && *known >= offered ? Status{}
                                    : write_file_atomically(party.revoked, as_bytes(list));
}

Result<federation::SiteFile> load_approved_hospital(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto file, find_site_file(folder));
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(file));
  if (!is_there(party.certificate)) {
    return Error{Errc::invalid_config,
                 fmt::format("{0} has no certificate yet; send {0}.request to the coordinator, and "
                             "give the answer to `hippocrypt study accept`",
                             party.name)};
  }
  return load_site_of(federation::PartyRole::hospital, file, {}, {&party.name, 1});
}

}  // namespace hippocrypt::app
