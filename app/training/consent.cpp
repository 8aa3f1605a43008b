#include "app/training/consent.hpp"

#include <fmt/format.h>

#include <cmath>

#include "app/planning/run_dependencies.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/shared_settings.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/versioned_json.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* consent_file = "accepted_terms.json";
constexpr federation::JsonFormat consent_format{
    1, 1U << 16, 4, " is damaged; accept the terms again with `hippocrypt study accept`"};

struct Consent {
  std::string settings_hash;
  privacy::Spending most;
};

Consent consent_in(const nlohmann::json& value) {
  const nlohmann::json& epsilon = value.at("epsilon");
  return {
      value.at("settings_sha256").get<std::string>(),
      {epsilon.is_null() ? HUGE_VAL : epsilon.get<double>(), federation::read_collusion(value)}};
}

std::string hash_of_shared(const Document& settings) {
  return to_hex(sha256(as_bytes(toml_file_text(shared_settings(settings.root())))));
}

bool exceeds_consent(const privacy::Spending& planned, const privacy::Spending& most) {
  constexpr double rounding_error = 1e-5;
  const auto second = [](const privacy::Spending& one) {
    return one.collusion ? one.collusion->epsilon : one.epsilon;
  };
  return planned.epsilon > most.epsilon + rounding_error ||
         second(planned) > second(most) + rounding_error;
}

/// Earlier releases kept no figures, and their terms added a planned count only to the budget.
Status correct_earlier_terms(const IntendedRun& run, const Document& settings,
                             RunChannel& channel) {
  if (count_overrides(settings).empty() ||
      !is_there(settings.path().parent_path() / accepted_terms_file))
    return {};
  HIPPOCRYPT_TRY(const auto training, read_federation(settings, federation::PartyRole::hospital));
  HIPPOCRYPT_TRY(const auto models, find_dependencies(run.notes, run.hospitals));
  channel.note(Notice::warning(
      "terms_corrected",
      fmt::format("{} leaves the count out of the model's epsilon{}. The accepted "
                  "settings and budget are unchanged. {}",
                  accepted_terms_file,
                  training.shares_noise() ? " and out of the second epsilon" : "",
                  planned_headline(planned_statement(training, inherited_history(models.all))))));
  return {};
}

}  // namespace

Status save_consent(const Document& settings, const privacy::Spending& most) {
  nlohmann::ordered_json value{{"version", consent_format.version},
                               {"settings_sha256", hash_of_shared(settings)},
                               {"epsilon", most.epsilon}};
  federation::write_collusion(value, most.collusion);
  return write_file_atomically(settings.path().parent_path() / consent_file,
                               as_bytes(value.dump(2) + '\n'));
}

Status check_accepted_terms(const IntendedRun& run, const federation::SiteFile& site,
                            RunChannel& channel) {
  HIPPOCRYPT_TRY(const Document settings, Document::load(site.federation, {}));
  HIPPOCRYPT_TRY(const auto consent,
                 federation::load_json(site.federation.parent_path() / consent_file, consent_format,
                                       &consent_in));
  if (!consent) return correct_earlier_terms(run, settings, channel);
  if (run.resumed) return {};
  if (consent->settings_hash != hash_of_shared(settings)) {
    channel.note(Notice::warning(
        "terms_outdated",
        fmt::format("{} was edited after the terms were accepted, so only the budget limits this "
                    "run; `hippocrypt study accept` shows the terms of what the aggregator offers",
                    site.federation.string())));
    return {};
  }
  const auto forecast = federation::forecast_account(run.notes, run.hospitals.front());
  // The run itself reports an account that is unreadable or exhausted.
  if (!forecast || forecast->steps + forecast->evaluations == 0) return {};
  const privacy::Spending planned{forecast->at_most, forecast->collusion_at_most};
  if (!exceeds_consent(planned, consent->most)) return {};
  return Error{Errc::mismatch,
               fmt::format("the accepted terms allow {}, and this run could spend more, because "
                           "the account, the notes or the budget have changed since; review the "
                           "new figures with `hippocrypt study accept`",
                           spent_text(consent->most))};
}

}  // namespace hippocrypt::app
