#pragma once
// Divides all patients of a table among simulated hospitals by their labels, so that the hospitals'
// sizes follow from the labels. task/notes/deal.hpp gives them fixed sizes instead.

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "task/notes/deal.hpp"

namespace hippocrypt::notes {

/// Gives one spelling to labels that differ only in capitals, in spaces or in how a number is
/// written, such as "North" and "NORTH ", or 7 and 7.0.
class LabelSpellings {
 public:
  /// Returns the first spelling of the label that this object was given, without outer spaces.
  const std::string& first_spelling(std::string_view label);

 private:
  std::map<std::string, std::string> by_plain_spelling_;
};

/// Gives all patients of a label to one hospital: the most frequent label first, each to the
/// hospital that has the fewest patients. Errors: out_of_range (fewer labels than hospitals).
Result<std::vector<Hand>> partition_by_labels(std::span<const DealtPatient> patients,
                                              std::size_t hospitals);

/// Divides each label's patients by shares from a symmetric Dirichlet distribution (Yurochkin et
/// al. 2019), as Flower's DirichletPartitioner does. It draws again until every hospital has ten
/// training patients, or a quarter of the mean if that is less. Errors: out_of_range (no draw
/// does).
Result<std::vector<Hand>> partition_by_dirichlet(std::span<const DealtPatient> patients,
                                                 std::size_t hospitals, double concentration,
                                                 std::uint64_t seed);

}  // namespace hippocrypt::notes
