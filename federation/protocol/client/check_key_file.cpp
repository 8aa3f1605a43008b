#include "federation/protocol/client/check_key_file.hpp"

#include <cstring>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "base/secret_file.hpp"

namespace hippocrypt::protocol {
namespace {

constexpr std::string_view check_key_magic = "HPCK";
constexpr std::size_t check_key_header = 8 + sizeof(Hash256);

void write_key_product(const CheckKey::Product& product, ByteWriter& out) {
  out.write(product.bounds.max_l2);
  out.write(product.bounds.max_l1);
  out.append(raw_bytes(product.vectors.words()));
}

Result<CheckKey::Product> read_key_product(ByteReader& in, std::size_t outputs,
                                           std::size_t inputs) {
  CheckKey::Product product;
  HIPPOCRYPT_TRY(product.bounds.max_l2, in.read<double>());
  HIPPOCRYPT_TRY(product.bounds.max_l1, in.read<double>());
  HIPPOCRYPT_TRY(const ByteView words,
                 in.take(crypto::CheckVectors::word_count(outputs, inputs) * sizeof(std::int32_t)));
  product.vectors = crypto::CheckVectors{outputs, inputs};
  std::memcpy(product.vectors.words().data(), words.data(), words.size());
  return product;
}

Result<CheckKey> read_key_entries(ByteReader& in, const model::ModelConfig& config, bool composed) {
  CheckKey key = CheckKey::empty(config->blocks, {composed});
  for (CheckKey::Entry& entry : key.entries) {
    const std::size_t rows = config.out_features(entry.site.group);
    const std::size_t cols = config.in_features(entry.site.group);
    HIPPOCRYPT_TRY(const ByteView scales, in.take(sizeof(Hash256)));
    std::memcpy(entry.row_scales.data(), scales.data(), scales.size());
    HIPPOCRYPT_TRY(entry.forward, read_key_product(in, rows, cols));
    if (model::is_composed(entry.site.group)) continue;
    HIPPOCRYPT_TRY(entry.backward, read_key_product(in, cols, rows));
  }
  return key;
}

/// Version 1 ends with an entry for the output head, which no server multiplies by.
std::size_t head_entry_bytes(const model::ModelConfig& config) {
  return sizeof(Hash256) + 2 * sizeof(double) +
         crypto::CheckVectors::word_count(config->vocab, config->hidden) * sizeof(std::int32_t);
}

}  // namespace

Status save_check_key(const std::filesystem::path& path, const CheckKey& key,
                      const Hash256& weights) {
  HIPPOCRYPT_TRY_VOID(destroy_secret_file(path));
  std::size_t room = check_key_header + sizeof(Hash256);  // a buffer that grew would leave copies
  for (const CheckKey::Entry& entry : key.entries) {
    room += sizeof entry + entry.forward.vectors.words().size_bytes() +
            entry.backward.vectors.words().size_bytes();
  }
  ByteWriter out{room};
  out.append(as_bytes(check_key_magic));
  out.write(check_key_version);
  out.append(weights);
  for (const CheckKey::Entry& entry : key.entries) {
    out.append(entry.row_scales);
    write_key_product(entry.forward, out);
    if (!model::is_composed(entry.site.group)) write_key_product(entry.backward, out);
  }
  Bytes bytes = std::move(out).take();
  const Hash256 checksum = sha256(bytes);
  bytes.insert(bytes.end(), checksum.begin(), checksum.end());
  const Result<bool> created = create_secret_file(path, bytes);
  secure_wipe(bytes.data(), bytes.size());
  return created ? Status{} : created.error();
}

Result<CheckKey> load_check_key(const std::filesystem::path& path, const model::ModelConfig& config,
                                const Hash256& weights) {
  const std::string way_out =
      "; copy the hospital's part again, or make a new one (hippocrypt model client-part)";
  const Error damaged{Errc::malformed, path.string() + " is damaged" + way_out};
  HIPPOCRYPT_TRY(const SharedBytes file, map_file(path, max_setup_body_bytes));
  if (file->size() < check_key_header + sizeof(Hash256)) return damaged;
  const ByteView content = file->first(file->size() - sizeof(Hash256));
  ByteReader in{content};
  if (!same_bytes(*in.take(check_key_magic.size()), as_bytes(check_key_magic))) return damaged;
  const std::uint32_t version = *in.read<std::uint32_t>();
  HIPPOCRYPT_TRY_VOID(check_version(path.string(), version, {1, check_key_version}));
  if (!same_bytes(file->last(sizeof(Hash256)), sha256(content))) return damaged;
  if (same_bytes(*in.take(sizeof(Hash256)), weights)) {
    // The length shows whether the composed matrices are among the entries.
    for (const bool composed : {false, true}) {
      ByteReader entries = in;
      Result<CheckKey> key = read_key_entries(entries, config, composed);
      if (key && entries.left() == (version == 1 ? head_entry_bytes(config) : 0)) return key;
    }
  }
  return Error{Errc::mismatch, path.string() + " belongs to another model" + way_out};
}

}  // namespace hippocrypt::protocol
