#pragma once
// Divides all patients of a table among simulated hospitals by their labels, so that the hospitals'
// sizes follow from the labels. task/notes/deal.hpp gives them fixed sizes instead.

#include <span>

#include "task/notes/deal.hpp"

namespace hippocrypt::notes {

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
