#pragma once
// A hospital asks the aggregator for the state of the run and for its settings, beside any run.

#include "actors/processes/study_status.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

/// Tries once. Errors: those of net::Connector::start and decode_study_status, unavailable,
/// invalid_config (this hospital is revoked).
Result<actors::StudyStatus> request_status(const federation::SiteFile& site);

/// Rewords a refusal by federation::check_settings, which may name a derived setting, with what
/// differs between the two parties' files. Any other error, or one that the files do not explain,
/// stays as it is.
Error with_offered_changes(Error error, const federation::SiteFile& site);

}  // namespace hippocrypt::app
