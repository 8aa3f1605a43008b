#include "federation/client/features/packed_rows.hpp"

#include "federation/client/features/whitening.hpp"
#include "model/files/half.hpp"

namespace hippocrypt::federation {

PackedRows pack_rows(ConstMatrixView whitened) {
  const std::size_t hidden = whitened.cols() - 1;
  PackedRows packed(whitened.rows() * hidden);
  for (std::size_t r = 0; r < whitened.rows(); ++r)
    std::ranges::transform(whitened.row(r).first(hidden), &packed[r * hidden],
                           model::float_to_bfloat16);
  return packed;
}

Matrix unpack_rows(const PackedRows& packed, std::size_t hidden) {
  Matrix rows = Matrix::for_overwrite(packed.size() / hidden, hidden + 1);
  const std::uint16_t* from = packed.data();
  for (std::size_t r = 0; r < rows.rows(); ++r, from += hidden) {
    float* const to = rows.row(r).data();
    for (std::size_t h = 0; h < hidden; ++h) to[h] = model::bfloat16_to_float(from[h]);
    to[hidden] = whitened_constant;
  }
  return rows;
}

}  // namespace hippocrypt::federation
