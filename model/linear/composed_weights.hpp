#pragma once
// The products of neighbouring matrices with which a block takes two trips (two_trips.hpp).

#include "hippocrypt/result.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Fills model.base.composed. Every machine gets the same bits, because hospitals check a server's
/// matrices against their own. Errors: unsupported (a norm stands between the matrices).
Status offer_composed(Model& model, std::size_t threads);

}  // namespace hippocrypt::model
