// Gives mentions the codes of the user's terminology. No training note is used.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/code_match.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::task {

inline constexpr double default_code_threshold = 0.3;

// Limits a search to a part of the terminology that made it. The default allows everything.
struct CodeFilter {
  std::vector<bool> groups = {};
};

struct ListedTerm {
  std::string_view text, domain, vocabulary;
};

class TermIndex;

// Copies share one index, and any number of threads may use it at once.
class Terminology {
 public:
  // Opens a file of terms and codes, or a download of Athena or SNOMED CT as a folder, an archive
  // or the path of its main file. The index of a large table is kept in `cache`, unless that is
  // empty. With `is_list`, codes and the header may be missing, and a column of kinds gives the
  // domains. Files that are not UTF-8 have `encoding`.
  static Result<Terminology> open(const std::filesystem::path& table,
                                  const std::filesystem::path& cache, bool is_list = false,
                                  const std::string& encoding = {});

  // Each name is a domain or a vocabulary, in any case. A code must be in one of the named domains,
  // if there are any, and in one of the named vocabularies. "standard" allows only
  // OMOP's standard concepts. The error lists the table's names.
  Result<CodeFilter> filter(const std::vector<std::string>& names) const;

  // If several codes fit equally well, the mention gets none, and `rivals` gets them.
  std::optional<CodeMatch> match(std::string_view mention, const CodeFilter& filter = {},
                                 double threshold = default_code_threshold,
                                 std::vector<std::string>* rivals = nullptr) const;

  // Scans all codes.
  bool has_code(std::string_view code) const;
  // Scans all terms.
  std::vector<std::string> terms_of(std::string_view code, const CodeFilter& filter = {}) const;
  void for_each_term(const CodeFilter& filter,
                     const std::function<void(const ListedTerm&)>& take) const;
  std::set<std::string> domains() const;
  bool has_vocabulary(const std::string& name) const;
  bool has_codes() const;
  bool has_concept_ids() const;
  std::size_t term_count() const;
  // Returns a hexadecimal digest of the terms and codes, whatever the file's name or encoding.
  std::string digest() const;
  // Returns sentences for the user about rows that were left out, or a cache that is not writable.
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  Terminology() = default;

  std::shared_ptr<const TermIndex> index_;
  std::vector<std::string> warnings_;
};

}  // namespace hippocrypt::task
