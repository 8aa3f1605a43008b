#include "privacy/registry/ledger_witness.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include <fmt/core.h>

#include "base/byte_reader.hpp"
#include "base/random.hpp"
#include "hippocrypt/check.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t nonce_bytes = 12;
constexpr int tag_bytes = 16;
constexpr std::size_t plain_bytes = witness_bytes - nonce_bytes - tag_bytes;
constexpr std::size_t registry_bytes = 16;

using Context = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

/// ChaCha20-Poly1305 (RFC 8439) for this hospital's witnesses.
Context prepare(const HomeKey& key, const std::string& hospital, ByteView nonce, bool is_sealing) {
  const SecretBytes secret = key.derive("ledger witness 1");
  Context context{EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free};
  HIPPOCRYPT_CHECK(context != nullptr);
  HIPPOCRYPT_CHECK(EVP_CipherInit_ex(context.get(), EVP_chacha20_poly1305(), nullptr,
                                     secret.reveal().data(), nonce.data(),
                                     is_sealing ? 1 : 0) == 1);
  const ByteView name = as_bytes(hospital);
  int length = 0;
  HIPPOCRYPT_CHECK(EVP_CipherUpdate(context.get(), nullptr, &length, name.data(),
                                    static_cast<int>(name.size())) == 1);
  return context;
}

Bytes bytes_of(const LedgerHead& head) {
  const auto registry = from_hex(head.registry);
  HIPPOCRYPT_CHECK(registry && registry->size() == registry_bytes);
  ByteWriter writer;
  writer.append(*registry);
  writer.write(head.rows);
  writer.append(head.hash);
  Bytes bytes = std::move(writer).take();
  HIPPOCRYPT_CHECK(bytes.size() == plain_bytes);
  return bytes;
}

Result<LedgerHead> head_from(ByteView plain, const std::string& hospital) {
  ByteReader reader{plain};
  LedgerHead head;
  HIPPOCRYPT_TRY(const ByteView registry, reader.take(registry_bytes));
  HIPPOCRYPT_TRY(head.rows, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(const ByteView hash, reader.take(head.hash.size()));
  head.registry = to_hex(registry);
  head.hospital = hospital;
  std::copy(hash.begin(), hash.end(), head.hash.begin());
  return head;
}

Result<LedgerHead> unseal(const RegistryFile& file, const std::string& hospital, ByteView witness) {
  const Error foreign{
      Errc::tampered,
      fmt::format(
          "the aggregator keeps a mark of the privacy account of {} that was made in another "
          "ledger home than this one, so it is not known here what was spent there; set "
          "HIPPOCRYPT_HOME or privacy.ledger_home to that home, or restore it from a backup",
          hospital)};
  if (witness.size() != witness_bytes) return foreign;
  const Context context = prepare(file.key, hospital, witness.first(nonce_bytes), false);
  Bytes plain(plain_bytes), tag(witness.end() - tag_bytes, witness.end());
  int length = 0, rest = 0;
  HIPPOCRYPT_CHECK(EVP_CipherUpdate(context.get(), plain.data(), &length,
                                    witness.data() + nonce_bytes,
                                    static_cast<int>(plain_bytes)) == 1);
  HIPPOCRYPT_CHECK(
      EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_SET_TAG, tag_bytes, tag.data()) == 1);
  if (EVP_CipherFinal_ex(context.get(), plain.data() + length, &rest) != 1) return foreign;
  return head_from(plain, hospital);
}

}  // namespace

Result<LedgerWitness> make_witness(const std::filesystem::path& home, const std::string& hospital) {
  HIPPOCRYPT_TRY(auto file, RegistryFile::open(home));
  HIPPOCRYPT_TRY(const auto noted, file.head_of(hospital));
  const Bytes plain = bytes_of(noted ? *noted : LedgerHead{file.id, hospital, 0, {}});
  LedgerWitness witness{};
  const std::span<std::uint8_t> nonce = std::span{witness}.first(nonce_bytes);
  SystemRandom{}.fill(nonce);
  const Context context = prepare(file.key, hospital, nonce, true);
  int length = 0, rest = 0;
  HIPPOCRYPT_CHECK(EVP_CipherUpdate(context.get(), witness.data() + nonce_bytes, &length,
                                    plain.data(), static_cast<int>(plain.size())) == 1);
  HIPPOCRYPT_CHECK(
      EVP_CipherFinal_ex(context.get(), witness.data() + nonce_bytes + length, &rest) == 1);
  HIPPOCRYPT_CHECK(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_AEAD_GET_TAG, tag_bytes,
                                       witness.data() + nonce_bytes + plain_bytes) == 1);
  return witness;
}

Status check_witness(const std::filesystem::path& home, const std::string& hospital,
                     ByteView witness) {
  HIPPOCRYPT_TRY(const auto file, RegistryFile::open(home));
  HIPPOCRYPT_TRY(const LedgerHead head, unseal(file, hospital, witness));
  if (head.rows == 0) return {};
  const std::string where = "when it last took part in a federation";
  const auto ledger = Ledger::open_to_read(HospitalAccount::ledger_file(home, hospital));
  if (!ledger && ledger.error().code == Errc::not_found) return check_head({}, head, where);
  if (!ledger) return ledger.error();
  return check_head(ledger->rows(), head, where);
}

}  // namespace hippocrypt::privacy
