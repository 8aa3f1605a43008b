#include "base/net/identity/trust_anchor.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include "base/file.hpp"
#include "base/net/identity/revoked.hpp"
#include "base/net/identity/x509.hpp"
#include "base/plain_name.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::net {
namespace {

Error no_authority() {
  return Error{Errc::malformed,
               "this is not the certificate of a federation's authority (authority.crt, which "
               "'hippocrypt provision init' makes)"};
}

Error refusal(int reason) {
  ERR_clear_error();
  switch (reason) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CRL_HAS_EXPIRED:  // it lives as long as the authority
      return {
          Errc::stale,
          "the certificate, or its authority's, has expired; have the authority sign a new one"};
    case X509_V_ERR_CERT_NOT_YET_VALID:
    case X509_V_ERR_CRL_NOT_YET_VALID:
      return {Errc::stale,
              "the certificate, or its authority's, is not valid yet: the clock is wrong here, or "
              "was wrong where it was signed"};
    case X509_V_ERR_CERT_REVOKED:
      return revoked_error();
    default:
      return {Errc::mismatch, std::string{"the federation's authority did not sign the "
                                          "certificate: "} +
                                  X509_verify_cert_error_string(reason)};
  }
}

}  // namespace

Result<AuthorityFacts> authority_facts(const x509_st& certificate) {
  const std::unique_ptr<BASIC_CONSTRAINTS, decltype(&BASIC_CONSTRAINTS_free)> constraints{
      static_cast<BASIC_CONSTRAINTS*>(
          X509_get_ext_d2i(&certificate, NID_basic_constraints, nullptr, nullptr)),
      &BASIC_CONSTRAINTS_free};
  ERR_clear_error();
  if (constraints == nullptr || constraints->ca == 0) return no_authority();
  AuthorityFacts facts;
  char name[max_plain_name_bytes + 1];
  const int size = X509_NAME_get_text_by_NID(X509_get_subject_name(&certificate), NID_commonName,
                                             name, sizeof name);
  if (size <= 0) return no_authority();
  facts.federation.assign(name, static_cast<std::size_t>(size));
  if (!is_plain_name(facts.federation)) return no_authority();
  facts.fingerprint = spoken_fingerprint(to_der(certificate));
  HIPPOCRYPT_TRY(facts.not_before, time_of(X509_get0_notBefore(&certificate)));
  HIPPOCRYPT_TRY(facts.not_after, time_of(X509_get0_notAfter(&certificate)));
  return facts;
}

Result<TrustAnchor> TrustAnchor::load(const std::filesystem::path& authority,
                                      const std::filesystem::path& revoked) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(authority, max_pem_bytes));
  HIPPOCRYPT_TRY(TrustAnchor anchor, in_file(authority, parse(bytes)));
  if (revoked.empty()) return anchor;
  HIPPOCRYPT_TRY(const Bytes list, read_file(revoked, max_pem_bytes));
  HIPPOCRYPT_TRY_VOID(in_file(revoked, anchor.add_revocations(list)));
  return anchor;
}

Result<TrustAnchor> TrustAnchor::parse(ByteView authority) {
  TrustAnchor anchor;
  HIPPOCRYPT_TRY(anchor.certificate_, parse_certificate(authority));
  HIPPOCRYPT_TRY(anchor.facts_, authority_facts(*anchor.certificate_));
  anchor.store_.reset(X509_STORE_new(), &X509_STORE_free);
  HIPPOCRYPT_CHECK(anchor.store_ != nullptr &&
                   X509_STORE_add_cert(anchor.store_.get(), anchor.certificate_.get()) == 1);
  return anchor;
}

Status TrustAnchor::add_revocations(ByteView revoked) {
  HIPPOCRYPT_TRY(const auto list, parse_revocation_list(revoked));
  if (X509_CRL_verify(list.get(), X509_get0_pubkey(certificate_.get())) != 1) {
    ERR_clear_error();
    return Error{Errc::mismatch, "the authority of " + facts_.federation +
                                     " did not sign this list; fetch it from the authority again"};
  }
  HIPPOCRYPT_CHECK(X509_STORE_add_crl(store_.get(), list.get()) == 1 &&
                   X509_STORE_set_flags(store_.get(), X509_V_FLAG_CRL_CHECK) == 1);
  return {};
}

Result<CertificateFacts> TrustAnchor::verify(ByteView certificate,
                                             std::chrono::system_clock::time_point now) const {
  return verified(certificate, now);
}

Result<CertificateFacts> TrustAnchor::verify_issued(ByteView certificate) const {
  return verified(certificate, std::nullopt);
}

Result<CertificateFacts> TrustAnchor::verified(
    ByteView bytes, std::optional<std::chrono::system_clock::time_point> now) const {
  HIPPOCRYPT_TRY(const auto certificate, parse_certificate(bytes));
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> context{
      X509_STORE_CTX_new(), &X509_STORE_CTX_free};
  HIPPOCRYPT_CHECK(context != nullptr && X509_STORE_CTX_init(context.get(), store_.get(),
                                                             certificate.get(), nullptr) == 1);
  X509_VERIFY_PARAM* const rules = X509_STORE_CTX_get0_param(context.get());
  if (now) {
    X509_VERIFY_PARAM_set_time(rules, std::chrono::system_clock::to_time_t(*now));
  } else {
    X509_VERIFY_PARAM_set_flags(rules, X509_V_FLAG_NO_CHECK_TIME);
    X509_VERIFY_PARAM_clear_flags(rules, X509_V_FLAG_CRL_CHECK);
  }
  if (X509_verify_cert(context.get()) != 1) {
    return refusal(X509_STORE_CTX_get_error(context.get()));
  }
  HIPPOCRYPT_TRY(auto facts, facts_of(*certificate));
  if (facts.identity.federation != facts_.federation) {
    return Error{Errc::mismatch, "the certificate is for the federation " +
                                     facts.identity.federation + ", but the authority is for " +
                                     facts_.federation};
  }
  HIPPOCRYPT_TRY_VOID(check_usage(facts));
  return facts;
}

}  // namespace hippocrypt::net
