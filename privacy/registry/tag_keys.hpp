#pragma once
// Puts the hashes of patient IDs and of texts under the key of a ledger home, without which nobody
// can test a guess against them.

#include <cstdint>
#include <span>
#include <vector>

#include "base/byte_reader.hpp"
#include "base/sip_hash.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::privacy {

/// Only one thread at a time may use it.
class TagKeys {
 public:
  explicit TagKeys(const HomeKey& key)
      : patients_{key.derive("patient tags").reveal()}, texts_{key.derive("text tags").reveal()} {}

  std::uint64_t patient(std::uint64_t tag) const { return patients_.of(little_endian(tag)); }

  std::vector<std::uint64_t> patients(std::span<const std::uint64_t> tags) const {
    std::vector<std::uint64_t> keyed;
    keyed.reserve(tags.size());
    for (const std::uint64_t tag : tags) keyed.push_back(patient(tag));
    return keyed;
  }

  /// The lowest bit of the result keeps `is_distinctive`, which depends on the text alone.
  std::uint64_t text(std::uint64_t tag, bool is_distinctive) const {
    return (texts_.of(little_endian(tag)) & ~std::uint64_t{1}) | (is_distinctive ? 1U : 0U);
  }

  static bool is_distinctive(std::uint64_t keyed_text) { return (keyed_text & 1U) != 0; }

 private:
  mutable SipHash patients_, texts_;
};

}  // namespace hippocrypt::privacy
