#pragma once
// The check that hints belong to a matrix: Σ r_i·H_i = Σ v_j·a_j mod q.

#include "crypto/client/check_vectors.hpp"
#include "crypto/core/lane_polys.hpp"

namespace hippocrypt::crypto {

class HintCheck {
 public:
  /// `masks` are those that the hints claim to be made with. `vectors` must outlive the object.
  HintCheck(const CheckVectors& vectors, LanePolysView masks);

  /// Takes the hints of the next outputs.
  void add(LanePolysView hints);
  /// All hints must have been added.
  bool passes() const;

 private:
  const CheckVectors& vectors_;
  std::size_t outputs_done_ = 0;
  SecretArray<std::uint64_t> sums_;  ///< one for each coefficient, not reduced
};

}  // namespace hippocrypt::crypto
