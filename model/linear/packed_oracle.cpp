#include "model/linear/packed_oracle.hpp"

#include "model/linear/plain_oracle.hpp"

namespace hippocrypt::model {

Result<Matrix> PackedOracle::multiply_in_parts(bool is_backward, LinearSite site, ConstMatrixView x,
                                               const PartSinkT<float>& finish) {
  const Transpose transpose = is_backward ? Transpose::yes : Transpose::no;
  if (is_composed(site.group)) {
    return Error{Errc::unsupported, "packed weights offer only the matrices of the layers"};
  }
  const std::size_t layer = site.block - weights_->first_block;
  const PackedMatrix& w =
      weights_->matrices.at(layer * linear_group_count + static_cast<std::size_t>(site.group));
  Matrix y = Matrix::for_overwrite(is_backward ? w.cols() : w.rows(), x.cols());
  const bool is_finite = w.multiply(transpose, x, y.view(), threads_, int8_kernel(), finish);
  if (!is_finite && !tolerates_non_finite()) return not_finite_input(site, transpose);
  return y;
}

}  // namespace hippocrypt::model
