#pragma once
// The second phase of an output adapter measures a matrix that whitens the hidden states. A few
// directions hold most of their length, and would otherwise use up each patient's clipping norm.

#include <span>

#include "base/matrix.hpp"

namespace hippocrypt::federation {

/// Writes one unit's contribution, of length `norm`, for its states (tokens, hidden) under the
/// current whitening: the upper triangle of their directions' second moments, and two cells for
/// their length. `square` (hidden, hidden) is overwritten.
void write_second_moments(ConstMatrixView states, double norm, Matrix& square,
                          std::span<float> cells);

/// Takes a sum of such contributions, with noise of this standard deviation in each cell. It
/// shrinks the directions that stand out from the noise, and scales whitened states to a length of
/// about 1.
void refine_whitening(std::span<const float> cells, double noise, MatrixView whitening);

}  // namespace hippocrypt::federation
