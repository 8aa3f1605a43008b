#include "app/training/consent.hpp"

#include <fmt/format.h>

#include <cmath>

#include "app/planning/run_dependencies.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/planned_count.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/agreed_start.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/versioned_json.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "model/files/model_sample.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* consent_file = "accepted_terms.json";
constexpr federation::JsonFormat consent_format{
    1, 1U << 16, 4, " is damaged; accept the terms again with `hippocrypt study accept`"};

privacy::Spending consent_in(const nlohmann::json& value) {
  const nlohmann::json& epsilon = value.at("epsilon");
  return {epsilon.is_null() ? HUGE_VAL : epsilon.get<double>(), federation::read_collusion(value)};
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
  nlohmann::ordered_json value{{"version", consent_format.version}, {"epsilon", most.epsilon}};
  federation::write_collusion(value, most.collusion);
  return write_file_atomically(settings.path().parent_path() / consent_file,
                               as_bytes(value.dump(2) + '\n'));
}

Status check_study_tokenizer(const federation::ModelSource& source) {
  if (source.tokenizer.empty()) return {};
  const std::string own = model::tokenizer_digest(model::sample_model(source.path.string()));
  if (own.empty() || own == source.tokenizer) return {};
  return Error{Errc::mismatch,
               fmt::format("the tokenizer of {} is {}, but the study's model.tokenizer is {}, so "
                           "this hospital would cut words differently from the others; use the "
                           "same vocabulary and tokenizer_config.json as they do",
                           source.path.string(), own, shown(source.tokenizer))};
}

Status check_accepted_terms(const IntendedRun& run, const federation::SiteFile& site,
                            RunChannel& channel) {
  if (!run.resumed) HIPPOCRYPT_TRY_VOID(check_study_tokenizer(run.config.model));
  HIPPOCRYPT_TRY(const Document settings, Document::load(site.federation, {}));
  HIPPOCRYPT_TRY(const auto consent,
                 federation::load_json(site.federation.parent_path() / consent_file, consent_format,
                                       &consent_in));
  if (!consent) return correct_earlier_terms(run, settings, channel);
  if (run.resumed) return {};
  const auto forecast = federation::forecast_account(run.notes, run.hospitals.front());
  // The run itself reports an account that is unreadable or exhausted.
  if (!forecast || forecast->steps + forecast->evaluations == 0) return {};
  const privacy::Spending planned{forecast->at_most, forecast->collusion_at_most};
  if (!exceeds_consent(planned, *consent)) return {};
  return Error{Errc::mismatch,
               fmt::format("the accepted terms allow {}, and this run could spend more, because "
                           "the account, the notes, the budget or the settings have changed since; "
                           "review the new figures with `hippocrypt study accept`",
                           spent_text(*consent))};
}

Status check_accepted_start(const std::filesystem::path& settings_file,
                            const std::optional<std::filesystem::path>& resumed,
                            const privacy::ModelHistory& start) {
  HIPPOCRYPT_TRY(const bool is_accepted,
                 federation::AgreedStart::accepted(settings_file).allows(start, resumed));
  if (is_accepted) return {};
  return Error{Errc::mismatch,
               "the aggregator starts from an adapter that the accepted terms do not name, so "
               "their epsilon leaves it out; review the new terms with `hippocrypt study accept`"};
}

}  // namespace hippocrypt::app
