#pragma once
// Whitened rows in bfloat16, without the constant at their end. Each window has rows of its own, so
// a document may be spread over micro-batches.

#include "task/heads/head.hpp"

namespace hippocrypt::federation {

using PackedRows = std::vector<std::uint16_t>;

/// Takes z (rows, hidden + 1).
PackedRows pack_rows(ConstMatrixView whitened);

/// Returns z again.
Matrix unpack_rows(const PackedRows& packed, std::size_t hidden);

}  // namespace hippocrypt::federation
