#pragma once
// A LoRA adapter folded into the weights that it adapts: one model instead of two files.

#include "model/core/weights.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::model {

/// W += (alpha/rank)·B·A for every adapted matrix, each value rounded once. The adapter must be one
/// of a model of this shape.
void merge_adapter(const LoraAdapter& adapter, BaseWeights& base);
/// Does the same for one layer, which need not be adapted.
void merge_layer(const LoraAdapter& adapter, std::size_t block, BaseWeights& base);

/// weights += scale·B·A, each value rounded once; A (rank, in), B (out, rank), weights (out, in).
void add_low_rank(double scale, ConstMatrixView a, ConstMatrixView b, MatrixView weights);

}  // namespace hippocrypt::model
