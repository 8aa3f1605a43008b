#pragma once
// Converts a model for a blind server and its hospitals, one layer at a time. A model that
// gains_by_packing() is kept in the cache of model_cache.hpp, and a smaller one in memory.
//
// The server's form ("HPI8") has the row scales and int8 values of each matrix, the output head
// last, and both fingerprints. A hospital's form ("HPHS") has the channels and residuals of each
// matrix, the weights that are in no layer, and model_identity().

#include <filesystem>
#include <string>

#include "base/local_cache.hpp"
#include "base/long_work.hpp"
#include "model/core/frozen_weights.hpp"
#include "model/files/hospital_part.hpp"

namespace hippocrypt::model {

struct ConversionOptions {
  OfferedSites offered = {};
  std::size_t exact_channels = 0;  ///< Only a hospital uses it.
  WorkObserver observer = {};
  std::filesystem::path cache = cache_folder_named("converted");
};

/// Holds what a hospital has of a whole model besides its ClientWeights.
struct ConvertedModel {
  FrozenWeights frozen;
  HospitalPart part;
  Hash256 identity{};  ///< model_identity() of the float model
};

/// Opens the model that `spec` names, whose shape is `config`. Errors: those of locate_model,
/// read_by_layer, open_cached_form and check_composable; not_finite.
Result<FrozenWeights> open_frozen_weights(const std::string& spec, const ModelConfig& config,
                                          const ConversionOptions& options);

/// Does the same for a hospital, and fills `client`, whose tables stay in the form. Only an encoder
/// uses `frame`. Errors: the same.
Result<ConvertedModel> open_converted_model(const std::string& spec, const ModelConfig& config,
                                            const ConversionOptions& options,
                                            const SequenceFrame& frame, ClientWeights& client);

}  // namespace hippocrypt::model
