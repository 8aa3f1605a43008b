#include "actors/processes/roster_consent.hpp"

#include <fmt/format.h>

#include "base/sha256.hpp"
#include "base/text.hpp"
#include "federation/common/run_settings.hpp"
#include "federation/secagg/client/identity_key.hpp"

namespace hippocrypt::actors {

Result<std::string> roster_fingerprint(const federation::FederationConfig& config) {
  for (const auto& hospital : config.hospitals) {
    if (!hospital.public_key.empty()) continue;
    return Error{Errc::invalid_config,
                 fmt::format("shared noise needs every hospital's public_key in the settings, and "
                             "{} has none; once all are approved, give the coordinator's new "
                             "invitation to `hippocrypt study accept`, or add the keys by hand",
                             hospital.name)};
  }
  std::string text = fmt::format("hippocrypt roster 1\n{} {} {}\n", config.run.name,
                                 config.privacy.budget, config.privacy.collusion_budget);
  for (const auto& [key, value] : federation::federation_settings(config))
    text += fmt::format("{} {} {}\n", key, value.size(), value);
  // All 256 bits are kept: the author of two rosters needs only a collision, not a preimage.
  const std::string digits = to_hex(sha256(as_bytes(text)));
  std::vector<std::string> groups;
  for (std::size_t at = 0; at < digits.size(); at += 4) groups.push_back(digits.substr(at, 4));
  return fmt::format("{}", fmt::join(groups, " "));
}

Result<std::string> own_roster_fingerprint(const federation::FederationConfig& config,
                                           std::size_t hospital,
                                           const std::filesystem::path& signing_key) {
  HIPPOCRYPT_TRY(std::string fingerprint, roster_fingerprint(config));
  HIPPOCRYPT_TRY(const auto key, federation::secagg::IdentityKey::load(signing_key));
  const auto& own = config.hospitals[hospital];
  if (own.public_key == to_hex(key.public_part())) return fingerprint;
  return Error{Errc::invalid_config,
               fmt::format("the roster has another key for {} than {}, so somebody else could act "
                           "as this hospital; confirm no fingerprint, and tell the other hospitals "
                           "and the coordinator",
                           own.name, signing_key.string())};
}

bool is_consent_to(const federation::FederationConfig& config, std::string_view consent) {
  const auto fingerprint = roster_fingerprint(config);
  return fingerprint && fingerprint_digits(*fingerprint) == fingerprint_digits(consent);
}

Status check_consent(const federation::FederationConfig& config, std::size_t hospital,
                     const std::filesystem::path& signing_key, std::string_view consent) {
  if (!config.shares_noise()) return {};
  HIPPOCRYPT_TRY(const auto fingerprint, own_roster_fingerprint(config, hospital, signing_key));
  if (is_consent_to(config, consent)) return {};
  return Error{
      Errc::invalid_config,
      fmt::format("this hospital has {}; if every other hospital tells you the roster "
                  "fingerprint {}, consent with `hippocrypt study accept`, or set "
                  "hospital.shared_noise to it in the site file",
                  consent.empty() ? "not consented to shared noise"
                                  : "consented to shared noise only with other keys or settings",
                  fingerprint)};
}

std::string fingerprint_digits(std::string_view fingerprint) {
  std::string digits = lower(std::string{fingerprint});
  std::erase_if(digits, [](char c) { return c == ' ' || c == '-' || c == ':'; });
  return digits;
}

}  // namespace hippocrypt::actors
