#pragma once
// Measures how large the weights of each frozen matrix are, from a few of its rows.

#include <string>
#include <vector>

namespace hippocrypt::model {

struct MatrixSize {
  std::size_t block = 0;
  std::string target;  ///< as lora_target_name gives it
  double rms = 0;      ///< the root mean square of its values, above 0
};

/// Lists the matrices of the model that `spec` names, layer by layer. It leaves out what is zero or
/// cannot be read, which is everything for a hospital's part of a model.
std::vector<MatrixSize> measure_matrices(const std::string& spec);

}  // namespace hippocrypt::model
