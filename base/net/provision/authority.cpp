#include "base/net/provision/authority.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>

#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::net {
namespace {

using Time = std::chrono::system_clock::time_point;

/// How far back a new certificate's life begins, for clocks that are behind.
constexpr std::chrono::hours clock_slack{1};

std::array<std::uint8_t, 16> draw_serial(RandomSource& random) {
  std::array<std::uint8_t, 16> serial{};
  random.fill(serial);
  serial[0] = static_cast<std::uint8_t>((serial[0] & 0x3f) | 0x40);  // positive, always 16 bytes
  return serial;
}

Result<FileLock> lock(const std::filesystem::path& folder) {
  return FileLock::take(folder / "lock");
}

/// An authority's revocation list, read to be continued.
struct Revocations {
  std::vector<Revocation> revoked;
  std::uint64_t number = 0;

  bool holds(std::string_view serial_hex) const {
    const auto serial = from_hex(serial_hex);
    return serial && std::any_of(revoked.begin(), revoked.end(),
                                 [&](const Revocation& each) { return each.serial == *serial; });
  }
};

Bytes serial_bytes(const ASN1_INTEGER& number) {
  const ByteView view{ASN1_STRING_get0_data(&number),
                      static_cast<std::size_t>(ASN1_STRING_length(&number))};
  return {view.begin(), view.end()};
}

std::uint64_t number_of(const X509_CRL& list) {
  const std::unique_ptr<ASN1_INTEGER, decltype(&ASN1_INTEGER_free)> number{
      static_cast<ASN1_INTEGER*>(X509_CRL_get_ext_d2i(&list, NID_crl_number, nullptr, nullptr)),
      &ASN1_INTEGER_free};
  std::uint64_t value = 0;
  if (number != nullptr) ASN1_INTEGER_get_uint64(&value, number.get());
  ERR_clear_error();
  return value;
}

/// Errors: not_found, io, limit_exceeded, malformed, mismatch (another authority's).
Result<Revocations> read_revocations(const std::filesystem::path& path, const x509_st& authority) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(path, max_pem_bytes));
  HIPPOCRYPT_TRY(const auto list, in_file(path, parse_revocation_list(bytes)));
  const bool is_signed = X509_CRL_verify(list.get(), X509_get0_pubkey(&authority)) == 1;
  ERR_clear_error();
  if (!is_signed) {
    return Error{Errc::mismatch, path.string() +
                                     ": the authority did not sign this list; restore the "
                                     "authority's own list from a backup"};
  }
  Revocations revocations;
  revocations.number = number_of(*list);
  STACK_OF(X509_REVOKED)* const entries = X509_CRL_get_REVOKED(list.get());
  for (int i = 0; i < sk_X509_REVOKED_num(entries); ++i) {
    const X509_REVOKED* const entry = sk_X509_REVOKED_value(entries, i);
    HIPPOCRYPT_TRY(const auto at, time_of(X509_REVOKED_get0_revocationDate(entry)));
    revocations.revoked.push_back({serial_bytes(*X509_REVOKED_get0_serialNumber(entry)), at});
  }
  return revocations;
}

}  // namespace

Result<Authority> Authority::create(const std::filesystem::path& folder,
                                    const std::string& federation, unsigned days, Time now,
                                    RandomSource& random) {
  if (!is_plain_name(federation) || federation == "signing-key") {
    return Error{Errc::out_of_range,
                 "a federation's name consists of letters, digits, '-', '_' and '.', at most 64, "
                 "and is not 'signing-key'"};
  }
  if (days == 0 || days > max_life_days) {
    return Error{Errc::out_of_range, "an authority is valid for 1 to " +
                                         std::to_string(max_life_days) +
                                         " days; choose at least the length of the study"};
  }
  std::error_code failure;
  std::filesystem::create_directories(folder / "issued", failure);
  if (failure) return Error{Errc::io, folder.string() + ": cannot create: " + failure.message()};
  HIPPOCRYPT_TRY(const auto locked, lock(folder));
  auto key = KeyPair::create(random);
  auto certificate = write_authority(
      federation, draw_serial(random),
      {now - clock_slack, now + std::chrono::hours{24} * static_cast<int>(days)}, key.handle());
  HIPPOCRYPT_TRY(auto facts, authority_facts(*certificate));
  HIPPOCRYPT_TRY_VOID(key.save(folder / authority_key_file));  // fails if there is one
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(folder / authority_file, as_bytes(to_pem(*certificate))));
  Authority authority{folder, std::move(facts), std::move(certificate), std::move(key)};
  HIPPOCRYPT_TRY_VOID(authority.write_list({}, 1, now));
  return authority;
}

Result<Authority> Authority::open(const std::filesystem::path& folder) {
  const auto path = folder / authority_file;
  HIPPOCRYPT_TRY(const Bytes pem, read_file(path, max_pem_bytes));
  HIPPOCRYPT_TRY(auto certificate, in_file(path, parse_certificate(pem)));
  HIPPOCRYPT_TRY(auto facts, in_file(path, authority_facts(*certificate)));
  HIPPOCRYPT_TRY(auto key, KeyPair::load(folder / authority_key_file));
  const bool belongs = X509_check_private_key(certificate.get(), &key.handle()) == 1;
  ERR_clear_error();
  if (!belongs) {
    return Error{Errc::mismatch, folder.string() + ": " + authority_key_file +
                                     " is not the key of " + authority_file +
                                     "; both come from one 'hippocrypt provision init'"};
  }
  return Authority{folder, std::move(facts), std::move(certificate), std::move(key)};
}

Result<Issued> Authority::sign(const Request& request, std::optional<unsigned> days, Time now,
                               RandomSource& random) const {
  HIPPOCRYPT_TRY_VOID(check_names(request.names));
  const auto& identity = request.names.identity;
  if (identity.federation != facts_.federation) {
    return Error{Errc::mismatch, "the request is for the federation " + identity.federation +
                                     ", but this authority is for " + facts_.federation};
  }
  if (now >= facts_.not_after) {
    return Error{Errc::stale,
                 "the authority has expired; make another with 'hippocrypt provision init'"};
  }
  const Time end = days ? now + std::chrono::hours{24} * static_cast<int>(*days) : facts_.not_after;
  if (end > facts_.not_after || (days && (*days == 0 || *days > max_life_days))) {
    const auto left = std::chrono::duration_cast<std::chrono::hours>(facts_.not_after - now) / 24;
    return Error{
        Errc::out_of_range,
        "a certificate is valid for at least a day and no longer than its authority, which has " +
            std::to_string(left.count()) + " days left"};
  }
  CertificateSpec spec{request.names, draw_serial(random), {now - clock_slack, end}};
  (identity.role == Role::hospital ? spec.may_be_client : spec.may_be_server) = true;
  const auto certificate = write_certificate(spec, *request.key, *certificate_, key_.handle());
  Issued issued;
  HIPPOCRYPT_TRY(issued.facts, facts_of(*certificate));
  issued.pem = to_pem(*certificate);
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(issued_path(issued.facts.serial), as_bytes(issued.pem)));
  return issued;
}

Result<std::vector<IssuedRecord>> Authority::issued(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const Bytes own_pem, read_file(folder / authority_file, max_pem_bytes));
  HIPPOCRYPT_TRY(const auto own, parse_certificate(own_pem));
  HIPPOCRYPT_TRY(const auto list, read_revocations(folder / revoked_file, *own));
  std::error_code failure;
  std::vector<IssuedRecord> records;
  for (std::filesystem::directory_iterator entry{folder / "issued", failure}, end;
       !failure && entry != end; entry.increment(failure)) {
    if (entry->path().extension() != ".crt") continue;
    HIPPOCRYPT_TRY(const Bytes pem, read_file(entry->path(), max_pem_bytes));
    HIPPOCRYPT_TRY(auto facts, in_file(entry->path(), facts_of_bytes(pem)));
    const bool is_revoked = list.holds(facts.serial);
    records.push_back({std::move(facts), is_revoked});
  }
  if (failure) {
    return Error{Errc::io, (folder / "issued").string() + ": cannot list: " + failure.message()};
  }
  std::sort(records.begin(), records.end(), [](const auto& a, const auto& b) {
    return std::pair{a.facts.not_before, a.facts.serial} <
           std::pair{b.facts.not_before, b.facts.serial};
  });
  return records;
}

Status Authority::revoke(const std::vector<std::string>& serials, Time now) const {
  HIPPOCRYPT_TRY(const auto locked, lock(folder_));
  HIPPOCRYPT_TRY(auto list, read_revocations(revoked_path(), *certificate_));
  for (const auto& serial : serials) {
    const auto bytes = from_hex(serial);
    if (!bytes || !is_there(issued_path(serial))) {
      return Error{Errc::not_found,
                   "the authority has issued no certificate with the serial "
                   "number " +
                       serial + "; 'hippocrypt provision show' lists them"};
    }
    if (!list.holds(serial)) list.revoked.push_back({*bytes, now});
  }
  return write_list(list.revoked, list.number + 1, now);
}

Status Authority::write_list(const std::vector<Revocation>& revoked, std::uint64_t number,
                             Time now) const {
  const auto list =
      write_revocation_list(revoked, number, now - clock_slack, *certificate_, key_.handle());
  return write_file_atomically(revoked_path(), as_bytes(to_pem(*list)));
}

}  // namespace hippocrypt::net
