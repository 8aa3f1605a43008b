// Gathers concepts and their terms, and arranges them as a TermIndex.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "base/sha256.hpp"
#include "clinical/terms/term_index.hpp"

namespace hippocrypt::task {

template <class T>
struct GrowingLists {
  std::vector<std::uint32_t> ends = {};
  std::vector<T> values = {};

  void add(std::span<const T> list) {
    values.insert(values.end(), list.begin(), list.end());
    ends.push_back(static_cast<std::uint32_t>(values.size()));
  }
  FlatLists<T> view() const { return {ends, values}; }
};

struct ConceptRow {
  std::string_view code = {}, vocabulary = {}, domain = {};
  std::int32_t id = 0;
  bool is_standard = false;
};

class IndexBuilder {
 public:
  // Returns the concept's number. Errors: limit_exceeded.
  Result<std::uint32_t> add_concept(const ConceptRow& row);
  // Returns false if the term has no word or is too long. Errors: limit_exceeded.
  Result<bool> add_term(std::uint32_t concept_number, std::string_view term,
                        bool is_synonym = false);

  // A concept that maps to several others is mapped to none.
  void add_mapping(std::uint32_t from, std::uint32_t to);
  void warn(std::string_view sentence) { warnings_.add(sentence); }
  bool is_empty() const { return entries_.empty(); }

  // Appends the serialized index; the last call.
  void finish(Bytes& bytes);

 private:
  struct Entry {
    std::uint64_t key = 0, spelling = 0;
    std::uint32_t concept_number = 0, row = 0, weight = 0;
  };

  Status check_size() const;
  void add_entry(Entry entry, std::string_view term, std::string_view folded);
  void merge_entries();
  GrowingLists<std::uint32_t> index_words(GrowingLists<char>& texts,
                                          std::vector<std::uint64_t>& keys);

  std::vector<Entry> entries_;
  GrowingLists<char> texts_, codes_, vocabularies_, domains_, warnings_;
  GrowingLists<std::uint32_t> row_words_;
  std::unordered_map<std::string, std::uint32_t> word_numbers_;
  std::map<std::tuple<std::string, std::string, bool>, std::uint16_t> groups_;
  std::vector<std::int32_t> concept_ids_;
  std::vector<std::uint32_t> maps_to_;
  std::vector<bool> is_mapped_;
  std::vector<std::uint16_t> concept_groups_;
  std::vector<std::uint8_t> is_standard_;
  std::size_t bytes_ = 0;
  Sha256 digest_;
};

}  // namespace hippocrypt::task
