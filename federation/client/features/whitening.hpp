#pragma once
// The public preconditioner of a head. It is computed from text that no patient has influenced.

#include "base/matrix.hpp"
#include "federation/common/parts/head_part.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Maps a raw row x to z = P·[x; 1], which is centred, nearly uncorrelated and about 1 long. A raw
/// head W has the logits (W·P⁻¹)·z, and a step D for z moves it by D·P.
struct Whitening {
  Matrix matrix;   ///< P: (hidden + 1, hidden + 1)
  Matrix inverse;  ///< P⁻¹

  /// Fits raw rows (rows, hidden), with `ridge_share` of the mean eigenvalue added to their
  /// covariance. z is then about `scale` long. Errors: not_finite.
  static Result<Whitening> fit(Matrix rows, double ridge_share, double scale = 1);

  /// Returns z (rows, hidden + 1) for raw rows (rows, hidden). No row's bits depend on another row.
  Matrix apply(ConstMatrixView rows, std::size_t threads = 1) const;
};

}  // namespace hippocrypt::federation
