#include "privacy/registry/ledger_witness.hpp"

#include <algorithm>

#include <fmt/core.h>

#include "base/aead.hpp"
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

constexpr auto witness_cipher = Aead::Cipher::chacha20_poly1305;
constexpr std::string_view witness_key_use = "ledger witness 1";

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
  Error foreign{
      Errc::tampered,
      fmt::format(
          "the aggregator keeps a mark of the privacy account of {} that was made in another "
          "ledger home than this one, so it is not known here what was spent there; set "
          "HIPPOCRYPT_HOME or privacy.ledger_home to that home, restore it from a backup, or have "
          "the overlap recorded with --allow-overlap",
          hospital),
      ErrorReason::notes_overlap};
  if (witness.size() != witness_bytes) return foreign;
  const SecretBytes key = file.key.derive(witness_key_use);
  const Aead aead{witness_cipher, key.reveal(), witness.first(nonce_bytes), as_bytes(hospital)};
  Bytes plain(witness.begin() + nonce_bytes, witness.end() - tag_bytes);
  if (!aead.open(plain, witness.last(tag_bytes))) return foreign;
  return head_from(plain, hospital);
}

}  // namespace

Result<LedgerWitness> make_witness(const std::filesystem::path& home, const std::string& hospital) {
  HIPPOCRYPT_TRY(auto file, RegistryFile::open(home));
  HIPPOCRYPT_TRY(const auto noted, file.head_of(hospital));
  Bytes content = bytes_of(noted ? *noted : LedgerHead{file.id, hospital, 0, {}});
  LedgerWitness witness{};
  const std::span<std::uint8_t> nonce = std::span{witness}.first(nonce_bytes);
  SystemRandom{}.fill(nonce);
  const SecretBytes key = file.key.derive(witness_key_use);
  const auto tag = Aead{witness_cipher, key.reveal(), nonce, as_bytes(hospital)}.seal(content);
  std::ranges::copy(content, witness.begin() + nonce_bytes);
  std::ranges::copy(tag, witness.end() - tag_bytes);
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
