#pragma once
// The three kinds of file that set up a study. Each is JSON with a signature over its content, so
// that changed line endings do no harm and every other change is noticed. None is secret.

#include <filesystem>
#include <string>
#include <variant>

#include "app/provision/expiry.hpp"
#include "app/study/carried_start.hpp"
#include "base/net/identity/trust_anchor.hpp"
#include "base/net/provision/request.hpp"

namespace hippocrypt::app {

/// Says how long an invitation or a request may be on its way.
inline constexpr std::chrono::days study_file_life{90};
/// An invitation has its settings, and a start in base64.
inline constexpr std::size_t most_study_file_bytes = (32U << 20) + most_carried_start_bytes / 3 * 4;
/// Every party keeps its invitation under this name.
inline constexpr const char* kept_invitation_file = "invitation.json";
inline constexpr const char* federation_file_name = "federation.toml";
inline constexpr const char* study_server_name = "server";

/// The authority that it holds has signed it, so only that authority's fingerprint proves its
/// origin.
struct Invitation {
  std::string authority, revoked;  ///< PEM
  std::string aggregator, server;  ///< HOST:PORT; there may be no blind server
  std::string settings;            ///< TOML of shared_settings
  std::string model_fingerprint;
  std::string expires;  ///< as iso_time writes it
  /// These hold the name and the history_text of the adapter that the aggregator may start from.
  /// The name is empty if there is none, and both are in an earlier release's invitation.
  std::string start = {}, start_history = {};
  CarriedStart start_files = {};  ///< of adapter.start, if that is public
};

/// The key that it asks a certificate for has signed it.
struct StudyRequest {
  std::string authority;            ///< PEM of the authority that the party has accepted
  std::string certificate_request;  ///< PEM
  std::string expires;
};

/// The authority that it holds has signed it.
struct StudyAnswer {
  std::string authority, revoked, certificate;  ///< PEM
};

using StudyFile = std::variant<Invitation, StudyRequest, StudyAnswer>;

/// Errors: io, those of KeyPair::load.
Status write_study_file(const std::filesystem::path& path, const StudyFile& file,
                        const std::filesystem::path& key);
/// Checks the signature, but not the date. Errors: not_found, io, limit_exceeded, malformed,
/// tampered, unsupported (another version).
Result<StudyFile> read_study_file(const std::filesystem::path& path);

/// Says what the file is and which command takes it.
Error wrong_study_file(const std::filesystem::path& path, const StudyFile& file);

/// Errors: those of read_study_file, invalid_config (another kind).
template <class Kind>
Result<Kind> read_study_file_as(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(StudyFile file, read_study_file(path));
  if (Kind* wanted = std::get_if<Kind>(&file)) return std::move(*wanted);
  return wrong_study_file(path, file);
}

/// Errors: stale, with `remedy`.
Status check_not_expired(const std::filesystem::path& path, const std::string& expires,
                         WallTime now, const char* remedy);

/// Errors: those of TrustAnchor::parse, mismatch (`pem` is not the authority in the file `own`).
Status check_same_authority(const std::filesystem::path& path, const std::string& pem,
                            const std::filesystem::path& own);

}  // namespace hippocrypt::app
