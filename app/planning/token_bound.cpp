#include "app/planning/token_bound.hpp"

#include <algorithm>
#include <cstddef>

#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/training/local_plan.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::app {

Result<std::uint64_t> suggest_token_bound(federation::FederationConfig config) {
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(config.model.path.string()));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
  // Locally, as under a bound, a patient is not cut to training.max_patient_tokens.
  config.encryption.oracle = federation::OracleKind::plain_int8;
  std::uint64_t most = 0;
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    HIPPOCRYPT_TRY(const auto plan,
                   federation::make_local_plan(config, i, federation::text_codec(text), shape));
    most = std::max(most, federation::stored_tokens(plan.data.train));
  }
  return federation::round_token_bound(most);
}

}  // namespace hippocrypt::app
