#pragma once
// A hospital's or blind server's certificate: the request for it, and the answer that brings it.

#include <optional>

#include "app/settings/document.hpp"
#include "app/study/study_files.hpp"
#include "federation/common/site_config.hpp"

namespace hippocrypt::app {

/// Holds what a site file says of a party, whose certificate need not exist yet.
struct StudyParty {
  net::Role role = net::Role::hospital;
  std::string name;
  std::filesystem::path folder, settings, authority, revoked, certificate, key;

  /// Errors: invalid_config.
  static Result<StudyParty> of(const Document& site);
  static Result<StudyParty> load(const std::filesystem::path& site_file);
};

/// Returns the site file of the hospital or blind server in `folder`. Errors: invalid_config.
Result<std::filesystem::path> find_site_file(const std::filesystem::path& folder);

struct WrittenRequest {
  std::filesystem::path path;
  std::string fingerprint;
};

/// Makes the keys that are missing, and uses those that are there. Errors: those of
/// make_site_request.
Result<WrittenRequest> write_study_request(const StudyParty& party, WallTime now);

/// Checks the answer, and only then stores its certificate. Errors: those of read_study_file,
/// mismatch (another study, party or key), stale (expired, revoked, older than the present one).
Result<net::CertificateFacts> install_answer(const StudyParty& party,
                                             const std::filesystem::path& file, WallTime now);

/// Stores a verified list, unless the party has a later one. Errors: io.
Status keep_revocations(const StudyParty& party, const std::string& list);

/// Loads the site file in `folder`, whose notes need not exist. Errors: those of load_site_of,
/// invalid_config (no answer was installed yet).
Result<federation::SiteFile> load_approved_hospital(const std::filesystem::path& folder);

}  // namespace hippocrypt::app
