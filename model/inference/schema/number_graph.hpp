#pragma once
// Spells the numbers of a range in decimal digits.

#include <limits>
#include <vector>

#include "model/inference/schema/budget.hpp"

namespace hippocrypt::model::schemas {

/// A lower bound. A long double holds every 64-bit integer and every double exactly.
struct NumberBound {
  long double value = -std::numeric_limits<long double>::infinity();
  bool is_exclusive = false;

  bool admits(long double number) const { return is_exclusive ? number > value : number >= value; }
  /// Becomes the stricter of the two bounds.
  void raise(const NumberBound& other) {
    if (admits(other.value)) *this = other;
  }
};

struct NumberRange {
  NumberBound of_number;
  NumberBound of_negation;    ///< holds for -x, and so limits x from above
  std::vector<double> steps;  ///< of which the number is a multiple

  bool admits(long double number) const {
    return of_number.admits(number) && of_negation.admits(-number);
  }
  /// Returns whether each of these numbers is less than each of the other range.
  bool is_below(const NumberRange& other) const {
    return !other.of_number.admits(-of_negation.value) ||
           !of_negation.admits(-other.of_number.value);
  }
};

/// Adds the numbers of `range` to the graph, and returns the node after them. They have up to 15
/// digits on each side of the point; a wider bound allows integers of up to 20.
ByteGraph::Node add_numbers(ByteGraph& graph, ByteGraph::Node from, const NumberRange& range,
                            bool are_integers, Budget& budget);

}  // namespace hippocrypt::model::schemas
