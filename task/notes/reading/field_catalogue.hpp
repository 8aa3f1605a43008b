#pragma once
// What the records of a file call their fields, for many records with the same few names.

#include <string>
#include <unordered_map>
#include <vector>

#include "task/notes/note_report.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::notes {

class FieldCatalogue {
 public:
  explicit FieldCatalogue(ReadOptions names = {}, bool needs_text = true)
      : finder_{std::move(names), needs_text} {}

  /// The same as FieldFinder's, and the name is remembered.
  FieldRole role_of(const std::string& name) { return look_up(name).role; }
  Result<FieldChoice> choose(const std::vector<std::string>& names);
  /// Returns whether a field without a role may identify patients. A record should carry its value
  /// if that is a string or a number, so that the choice of the patient can be checked.
  bool is_watched(const std::string& name);
  IdName id_kind_of(const std::string& name) { return look_up(name).id_kind; }

  /// Returns the names of the last choice, which are the columns of a table.
  const std::vector<std::string>& last_names() const { return last_names_; }
  /// The fields that notes were made of.
  const FieldNames& used() const { return used_; }
  /// Counts the input and the answer of one record.
  void count_pair(const FieldChoice& choice, std::span<const std::string> names);
  /// Returns the fields that were counted, without notices.
  PairReport pair_fields() const;
  /// All others, in the order of the file; at most max_columns.
  std::vector<std::string> ignored() const;
  const FieldFinder& finder() const { return finder_; }
  /// Errors: malformed (a field that the caller names is not among `used`).
  Status check_given(const FieldNames& used) const;

 private:
  struct Seen {
    FieldRole role = FieldRole::other;
    IdName id_kind = IdName::none;
    std::size_t order = 0;
    bool is_used = false;
  };
  Seen look_up(const std::string& name);
  /// The error of a record without a text, with all fields that there are and not just known ones.
  Error explain(const std::vector<std::string>& names, const Error& error);
  void remember_used(const std::vector<std::string>& names);

  FieldFinder finder_;
  std::unordered_map<std::string, Seen> seen_;
  std::vector<std::string> last_names_;
  FieldChoice last_choice_;
  FieldNames used_;
  using FieldCounts = std::vector<std::pair<std::string, std::size_t>>;
  FieldCounts input_counts_, answer_counts_;
  std::size_t pairs_ = 0;
};

}  // namespace hippocrypt::notes
