#pragma once
// The products of neighbouring matrices with which a block takes two trips (two_trips.hpp).

#include "hippocrypt/result.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Errors: unsupported (an encoder, or a norm stands between the matrices).
Status check_composable(const ModelConfig& config);

/// Returns the composed matrix `site`. Of the model it needs the matrices that are multiplied.
Matrix composed_matrix(const Model& model, LinearSite site, std::size_t threads);

/// Fills model.base.composed. Every machine gets the same bits, because hospitals check a server's
/// matrices against their own. Errors: those of check_composable.
Status offer_composed(Model& model, std::size_t threads);

}  // namespace hippocrypt::model
