#pragma once
// What a party is asked to accept. Reviewing it changes nothing, and accept() stores exactly what
// was reviewed.

#include "actors/processes/study_status.hpp"
#include "app/planning/notes_source.hpp"
#include "app/preflight/check.hpp"
#include "app/settings/shared_settings.hpp"
#include "app/study/party.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/statement/dependencies.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {

/// Holds settings from a verified invitation, or from the study's aggregator.
struct StudyOffer {
  std::string study;
  std::string fingerprint;  ///< of an invitation's authority, or of the aggregator's settings
  toml::table settings;
  std::optional<Invitation> invitation = {};
  Bytes invitation_bytes = {};
  std::vector<privacy::Dependency> models = {};  ///< that the aggregator's run depends on
  privacy::ModelHistory start = {};  ///< is the one of these that the aggregator starts from

  /// Errors: those of read_study_file and parse_shared_settings, stale (it has expired), mismatch
  /// (`folder` has another study).
  static Result<StudyOffer> read(const std::filesystem::path& file,
                                 const std::filesystem::path& folder, WallTime now);
  /// Errors: those of load_site, request_status and parse_shared_settings.
  static Result<StudyOffer> fetch(const std::filesystem::path& folder);

  std::string model() const { return settings["model"]["path"].value_or(std::string{}); }
  /// Returns whether model() finds the model on any machine that has it.
  bool has_global_model_name() const;
};

/// Returns what the coordinator and a hospital compare before it accepts the aggregator's settings.
/// Errors: those of ReceivedOrigin::decode.
Result<std::string> settings_fingerprint(const actors::StudyStatus& status);

/// Is one paragraph of what a party agrees to, as wrapped lines under a heading.
struct StudyTerm {
  std::string text;
  std::string summary = {};  ///< empty: the text is short enough
};

/// Holds what a party decides for itself. An empty value keeps what its files have.
struct PartyChoices {
  std::filesystem::path folder;
  std::string role = "hospital", name;
  NotesSource notes;
  std::string model, start;
  std::vector<std::string> overrides;  ///< of the site file
  bool is_practice = false;

  bool names_notes() const {
    return !notes.path.empty() || notes.fields != hippocrypt::notes::ReadOptions{};
  }
};

struct Proposal {
  StudyOffer offer;
  StudyParty party;
  Document site, settings;
  federation::FederationConfig config = {};  ///< with the hospital's own notes and budget
  bool reports_budget = false;
  std::vector<SettingChange> changes = {};  ///< since the settings that were accepted before
  std::vector<Check> checks = {};
  /// It is set once the hospital is approved and the roster has its key.
  std::string roster_fingerprint = {};
  bool needs_consent = false;  ///< The hospital has not consented to that fingerprint yet.
  std::optional<federation::EvaluationConfig> count = {};  ///< that comes before the training
  std::vector<StudyTerm> terms = {};
  std::string accepted_terms = {};                 ///< is the text that the party has last accepted
  std::optional<privacy::Spending> spending = {};  ///< that the terms allow the account to reach
  /// Is a paragraph like a term's, which is not stored because it differs between readings. It is
  /// empty once the party has accepted this kind of adapter.
  std::string time_forecast = {};
  std::optional<ReviewedStart> carried_start = {};  ///< `settings` name it.

  /// Errors: invalid_config, mismatch (another model).
  static Result<Proposal> review(StudyOffer offer, const PartyChoices& choices);
  /// `consent` is the roster fingerprint that the user has confirmed, if any. Errors: mismatch (it
  /// is another one, or is needed), io.
  Status accept(std::string_view consent) const;
};

}  // namespace hippocrypt::app
