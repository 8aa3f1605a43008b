#pragma once
// What the records of a file call their fields, for many records with the same few names.

#include <string>
#include <unordered_map>
#include <vector>

#include "notes/note_report.hpp"
#include "notes/reading/fields.hpp"

namespace hippocrypt::notes {

class FieldCatalogue {
 public:
  explicit FieldCatalogue(ReadOptions names = {}) : finder_{std::move(names)} {}

  /// The same as FieldFinder's, and the name is remembered.
  FieldRole role_of(const std::string& name);
  Result<FieldChoice> choose(const std::vector<std::string>& names);

  /// The fields that notes were made of.
  const FieldNames& used() const { return used_; }
  /// All others, in the order of the file; no more than some hundred.
  std::vector<std::string> ignored() const;
  const FieldFinder& finder() const { return finder_; }
  /// Errors: malformed (a field that the caller names is in no record).
  Status check_given() const;

 private:
  struct Seen {
    FieldRole role;
    std::size_t order;
    bool is_used = false;
  };
  /// The error of a record without a text, with all fields that there are and not just known ones.
  Error explain(const std::vector<std::string>& names, const Error& error);
  void remember_used(const std::vector<std::string>& names);

  FieldFinder finder_;
  std::unordered_map<std::string, Seen> seen_;
  std::vector<std::string> last_names_;
  FieldChoice last_choice_;
  FieldNames used_;
};

}  // namespace hippocrypt::notes
