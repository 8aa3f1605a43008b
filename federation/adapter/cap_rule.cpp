#include "federation/adapter/cap_rule.hpp"

#include <nlohmann/json.hpp>

#include "federation/adapter/planned_bound.hpp"
#include "federation/adapter/statement_json.hpp"

namespace hippocrypt::federation {

Bytes with_cap_rule(ByteView origin, const FederationConfig& config) {
  const privacy::RunBound bound = planned_bound(config);
  auto document = nlohmann::json::parse(origin.begin(), origin.end());
  document["has_cap"] = bound.has_cap;
  document["capped_epsilon"] = bound.capped_epsilon;
  const std::string text = document.dump();
  return Bytes(text.begin(), text.end());
}

Status check_cap_rule(ByteView origin, const FederationConfig& own) {
  const privacy::RunBound bound = planned_bound(own);
  if (!bound.has_cap || !is_private(own.privacy)) return {};
  const auto covers = [&bound](const nlohmann::json& rule) {
    const double stated = rule.at("capped_epsilon").get<double>();
    return rule.at("has_cap").get<bool>() &&
           (stated == 0 || (bound.capped_epsilon > 0 && bound.capped_epsilon <= stated));
  };
  HIPPOCRYPT_TRY(const bool is_covered,
                 decode_json(std::string(origin.begin(), origin.end()),
                             "the aggregator's origin.json", study_origin_format, covers));
  if (is_covered) return {};
  return Error{Errc::mismatch,
               "this hospital has more patients than privacy.patients, and its file differs from "
               "the aggregator's in that setting or in how the noise is set, so the run would cost "
               "it more than the aggregator states; use the same federation file, and limit the "
               "patients with hospital.share"};
}

}  // namespace hippocrypt::federation
