#pragma once
// The gradient of a linear layer for one privacy unit, as the factors whose product it is.

#include <cstdint>
#include <vector>

#include "base/matrix.hpp"

namespace hippocrypt {

/// Holds a value of a row's sparse input.
struct SparseInput {
  std::uint32_t index = 0, row = 0;
  float value = 0;
};

/// The gradient has three parts, in this order, and is zero elsewhere:
/// - errorsᵀ · features, which is (outputs, width);
/// - `values`, at `places`;
/// - inputsᵀ · errors, which is (inputs, outputs), from `first_input`.
struct FactoredGradient {
  ConstMatrixView errors = {nullptr, 0, 0};    ///< (rows, outputs)
  ConstMatrixView features = {nullptr, 0, 0};  ///< (rows, width)
  std::vector<float> values = {};
  std::vector<std::uint32_t> places = {};  ///< ascending
  std::vector<SparseInput> inputs = {};    ///< ascending by index, and then by row
  std::size_t first_input = 0;
};

}  // namespace hippocrypt
