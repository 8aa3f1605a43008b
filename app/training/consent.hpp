#pragma once
// Holds a hospital's run to the tokenizer, the start and the figures that it has accepted.

#include "app/settings/document.hpp"
#include "app/training/before_charging.hpp"
#include "federation/common/site_config.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {

/// A party's folder keeps the terms that it has last accepted under this name.
inline constexpr const char* accepted_terms_file = "accepted_terms.txt";

/// Keeps, beside the accepted settings, the most that their terms let the account reach. Errors:
/// io.
Status save_consent(const Document& settings, const privacy::Spending& most);

/// Refuses a copy of the model that gives other tokens than `model.tokenizer` says. Errors:
/// mismatch.
Status check_study_tokenizer(const federation::ModelSource& source);

/// Refuses a new run with such a copy, or one that could exceed the saved figures, whatever has
/// changed since. Errors: mismatch, io, malformed, unsupported (a newer format).
Status check_accepted_terms(const IntendedRun& run, const federation::SiteFile& site,
                            RunChannel& channel);

/// Refuses the adapter that the aggregator starts from, unless the accepted terms name it or the
/// run in `resumed` began with it. Errors: mismatch, those of AgreedStart::allows.
Status check_accepted_start(const std::filesystem::path& settings_file,
                            const std::optional<std::filesystem::path>& resumed,
                            const privacy::ModelHistory& start);

}  // namespace hippocrypt::app
