#pragma once
// A shuffle that gives the same order for a seed with every standard library, unlike std::shuffle.

#include <cstddef>
#include <utility>
#include <vector>

#include "base/random.hpp"

namespace hippocrypt {

template <typename Value>
void shuffle_with_seed(std::vector<Value>& values, SeededSequence& random) {
  for (std::size_t left = values.size(); left > 1; --left)
    std::swap(values[left - 1], values[random.below(left)]);
}

}  // namespace hippocrypt
