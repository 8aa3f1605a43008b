#pragma once
// Attention that copies, made by hand. A model that repeats words of its context needs two heads in
// a row (Olsson et al. 2022, "In-context learning and induction heads"): the first brings to every
// token the one before it, the second finds where the present token stood before and gives what
// followed. Training takes billions of tokens to find them; a small model on a small corpus that
// starts with them (as Trockman and Kolter 2023 do with other habits of attention) only has to
// learn when to use them.

#include <cstdint>

#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Overwrites the embedding and part of the attention of the first two blocks. false: the model has
/// another shape; it needs two blocks, a tied head, and kv_heads·head_dim of at most half the
/// width.
bool add_copying_heads(Model& model, std::uint64_t seed);

}  // namespace hippocrypt::model
