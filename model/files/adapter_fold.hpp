#pragma once
// Any adapter that can be read, as a part of its base model.

#include "hippocrypt/result.hpp"
#include "model/core/weights.hpp"
#include "model/files/adapter_file.hpp"

namespace hippocrypt::model {

/// Gives a model with tied embeddings an output head of its own, which is a copy of them.
Status untie_head(Model& model);

/// Errors: unsupported (an activated LoRA).
Status check_mergeable(const AdapterFolder& adapter);

/// Changes the weights of `model` to what they are with the adapter: whole weights take the place
/// of the model's, then W += (alpha/rank)·B·A, and DoRA gives each row of the sum its length. The
/// output head is no longer tied to the embedding where the adapter changes one of them alone.
/// Errors: mismatch (a tensor that does not fit the model), and those of to_lora_adapter.
Status fold_adapter(const AdapterFolder& adapter, Model& model);

}  // namespace hippocrypt::model
