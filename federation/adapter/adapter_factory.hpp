#pragma once
// The adapter that a federation starts from. Everybody makes it from the configuration, so that
// only what is trained has to travel; the fingerprint shows that they made the same.

#include <vector>

#include "base/sha256.hpp"
#include "federation/common/parts/head_part.hpp"
#include "federation/common/parts/lora_part.hpp"

namespace hippocrypt::federation {

/// FFA-LoRA and RoLoRA: A orthonormal; Fed-SB: the basis of B too, drawn without a look at data
/// (LoRA-SB's own start takes a first gradient, which would have to be paid for); plain LoRA: A
/// Kaiming-uniform. B = 0 in all, unless adapter.start is set. Errors: those of LoraConfig::create
/// and begin_with_start; out_of_range (Fed-SB, a rank above the outputs of a target).
Result<model::LoraAdapter> make_initial_adapter(const FederationConfig& config,
                                                const model::ModelConfig& model_config);

/// Gives a run's first adapter, which was loaded from a file, the room that the run's output
/// adapter has while it is trained. Errors: those of LoraConfig::create.
Result<model::LoraAdapter> with_output_of_run(model::LoraAdapter loaded,
                                              const FederationConfig& config,
                                              const model::ModelConfig& model_config);

/// The trained values in flat order.
std::vector<float> gather_values(const model::LoraAdapter& adapter, model::Trainable trainable,
                                 const model::ModelConfig& model_config);

/// The trained values of an adapter `loaded` from a file, for a run that started from `start`. A
/// file holds A and B; a core is what B is in its basis. Errors: mismatch (other shapes).
Result<std::vector<float>> values_of_file(const model::LoraAdapter& loaded,
                                          const model::LoraAdapter& start, AdapterMode mode,
                                          const model::ModelConfig& model_config);

/// The trained values of the adapter in `folder`, for a run that begins from them. What is not
/// trained must be the same in both, as it is with the same run.seed. Errors: those of
/// load_lora_adapter; mismatch.
Result<std::vector<float>> continued_values(const std::filesystem::path& folder,
                                            const model::LoraAdapter& start, AdapterMode mode,
                                            const model::ModelConfig& model_config);
/// Does the same for an adapter that was loaded from `folder`.
Result<std::vector<float>> continued_values(const model::LoraAdapter& loaded,
                                            const std::filesystem::path& folder,
                                            const model::LoraAdapter& start, AdapterMode mode,
                                            const model::ModelConfig& model_config);

/// Over the mode, the shapes and every value of A, B, the basis and the head.
Hash256 adapter_fingerprint(AdapterMode mode, const model::LoraAdapter& adapter,
                            const model::ModelConfig& model_config);

}  // namespace hippocrypt::federation
