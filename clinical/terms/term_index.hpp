// A terminology as flat arrays, which are the same in memory and in the cache file.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "base/shared_bytes.hpp"

namespace hippocrypt::task {

// Lists that lie one after the other.
template <class T>
struct FlatLists {
  std::span<const std::uint32_t> ends = {};
  std::span<const T> values = {};

  std::size_t size() const { return ends.size(); }
  std::span<const T> operator[](std::size_t i) const {
    const std::size_t begin = i == 0 ? 0 : ends[i - 1];
    return values.subspan(begin, ends[i] - begin);
  }
  std::string_view text(std::size_t i) const { return {(*this)[i].data(), (*this)[i].size()}; }
};

// Texts in the order of their keys (term_stems.hpp).
struct IndexedTexts {
  FlatLists<char> texts = {};
  std::span<const std::uint64_t> keys = {};
};

class TermIndex {
 public:
  // Returns null unless `stored` holds, from byte `start`, what serialize() has appended.
  static std::shared_ptr<const TermIndex> parse(const SharedBytes& stored, std::size_t start);
  // The size of `bytes` must be a multiple of 8.
  void serialize(Bytes& bytes) const;

  IndexedTexts words, terms;          // the distinct stems, and the terms as the table spells them
  FlatLists<std::uint32_t> postings;  // each word's terms, ascending
  std::span<const std::uint32_t> term_concepts, term_weights;
  std::span<const std::uint32_t> terms_by_code;  // in the order of their codes' spelling_hash
  FlatLists<char> codes;                         // by concept
  std::span<const std::int32_t> concept_ids;
  std::span<const std::uint32_t> maps_to;  // a standard concept, or else the concept itself
  std::span<const std::uint16_t> concept_groups;

  // The concepts of a group agree in these three.
  FlatLists<char> vocabularies, domains;
  std::span<const std::uint8_t> is_standard;

  std::span<const std::uint8_t> digest;
  FlatLists<char> warnings;

 private:
  bool is_consistent() const;

  SharedBytes stored_;
};

}  // namespace hippocrypt::task
