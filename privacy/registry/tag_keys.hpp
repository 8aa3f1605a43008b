#pragma once
// Puts the hashes of patient IDs and of texts under the key of a ledger home, without which nobody
// can test a guess against them.

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "base/parallel.hpp"
#include "base/sip_hash.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::privacy {

/// Only one thread at a time may use it.
class TagKeys {
 public:
  explicit TagKeys(const HomeKey& key)
      : TagKeys{key.derive("patient tags"), key.derive("text tags")} {}

  std::uint64_t patient(std::uint64_t tag) const { return patients_.of(little_endian(tag)); }

  /// Release 0.5.0 stored a flag in the lowest bit of a text's tag, which is therefore not used.
  static constexpr std::uint64_t text_mask = ~std::uint64_t{1};
  std::uint64_t text(std::uint64_t tag) const { return texts_.of(little_endian(tag)) & text_mask; }

  /// Calls `work(keys, i)` for every i below `count` on all cores, each with keys of its own.
  template <class Work>
  void for_each_index(std::size_t count, const Work& work) const {
    constexpr std::size_t indices_in_piece = 16'384;
    run_ranges(count, indices_in_piece, machine_threads(), [&](std::size_t first, std::size_t own) {
      const TagKeys keys{copy_of(patient_key_), copy_of(text_key_)};
      for (std::size_t i = first; i < first + own; ++i) work(keys, i);
    });
  }

  std::vector<std::uint64_t> patients(std::span<const std::uint64_t> tags) const {
    std::vector<std::uint64_t> keyed(tags.size());
    for_each_index(tags.size(),
                   [&](const TagKeys& keys, std::size_t i) { keyed[i] = keys.patient(tags[i]); });
    return keyed;
  }

 private:
  TagKeys(SecretBytes patient_key, SecretBytes text_key)
      : patient_key_{std::move(patient_key)},
        text_key_{std::move(text_key)},
        patients_{patient_key_.reveal()},
        texts_{text_key_.reveal()} {}

  static SecretBytes copy_of(const SecretBytes& key) {
    SecretBytes copy(key.size());
    std::ranges::copy(key.reveal(), copy.reveal().begin());
    return copy;
  }

  SecretBytes patient_key_, text_key_;
  mutable SipHash patients_, texts_;
};

}  // namespace hippocrypt::privacy
