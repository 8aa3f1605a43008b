#pragma once
// A hospital asks the aggregator for the state of the run and for its settings, beside any run.

#include "actors/processes/study_status.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

/// Loads the site file in `folder`, whose notes need not exist. Errors: those of load_site_of,
/// invalid_config (no answer was installed yet).
Result<federation::SiteFile> load_approved_hospital(const std::filesystem::path& folder);

/// Tries once. Errors: those of net::Connector::start and decode_study_status, unavailable,
/// unsupported (an aggregator of an earlier release), invalid_config (this hospital is revoked).
Result<actors::StudyStatus> request_status(const federation::SiteFile& site);

}  // namespace hippocrypt::app
