#pragma once
// Computes what one patient adds to a count of patients. It depends on no other patient, and its L2
// norm is at most evaluation.clip.

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::federation {

class PatientCounter {
 public:
  /// Returns the code of a fact, or an empty text. It must depend on no other fact.
  using CodeOf = std::function<std::string(const notes::Mention&)>;

  /// `config` must outlive the counter. Only evaluation.codes needs `code_of`.
  explicit PatientCounter(const FederationConfig& config, CodeOf code_of = {});

  std::vector<float> of_annotations(std::span<const notes::Note> unit) const;
  /// Facts with a confidence below `threshold` are left out.
  std::vector<float> of_predictions(std::span<const task::Prediction> unit, double threshold) const;

 private:
  using Entries = std::set<std::size_t>;
  void add_entries_of(const notes::Mention& fact, Entries& found) const;
  std::vector<float> bounded_counts(const Entries& found) const;

  const FederationConfig& config_;
  CodeOf code_of_;
  /// An entry without prefixes is for what the patient has or had. Otherwise kinds are mere names.
  bool heeds_assertions_ = false;
  /// Finds entries by kind, and by value or code; an empty text stands for any.
  std::multimap<std::pair<std::string, std::string>, std::size_t> entries_;
};

}  // namespace hippocrypt::federation
