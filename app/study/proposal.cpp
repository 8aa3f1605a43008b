#include "app/study/proposal.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/processes/roster_consent.hpp"
#include "app/drafting/draft_options.hpp"
#include "app/planning/inherited_reading.hpp"
#include "app/planning/remaining_run.hpp"
#include "app/preflight/site_preflight.hpp"
#include "app/provision/site_request.hpp"
#include "app/provision/site_text.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/network/status_request.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/site_config.hpp"
#include "app/settings/suggest.hpp"
#include "app/settings/written_changes.hpp"
#include "app/study/invite.hpp"
#include "app/study/terms.hpp"
#include "base/file.hpp"
#include "base/net/provision/authority.hpp"
#include "base/plain_name.hpp"
#include "federation/adapter/agreed_start.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/common/config_warnings.hpp"

namespace hippocrypt::app {
namespace {

NotesSource absolute_notes(NotesSource notes) {
  const auto make_absolute = [](std::string& path) {
    if (!path.empty() && path != "none") path = std::filesystem::absolute(path).lexically_normal();
  };
  make_absolute(notes.path);
  for (const auto file : notes::file_options) make_absolute(notes.fields.*file);
  return notes;
}

Result<Document> new_site(const StudyOffer& offer, const PartyChoices& choices) {
  const Invitation& invitation = offer.invitation.value();
  PartyFlags party;
  party.role = choices.role;
  party.name = choices.name;
  party.aggregator = invitation.aggregator;
  if (!invitation.server.empty()) party.servers = {invitation.server};
  const auto invited = listed_hospitals(offer.settings);
  if (choices.role == "server") {
    if (party.servers.empty())
      return Error{Errc::invalid_config, "this study has no blind server; leave out --role"};
    party.name = study_server_name;
    party.port = net::split_place(invitation.server).port;
  } else if (std::ranges::count(invited, party.name) == 0) {
    return Error{Errc::invalid_config, fmt::format("no hospital '{}' is invited; give --name {}",
                                                   party.name, word_list(invited, "or"))};
  }
  const auto path = choices.folder / site_file_name(party.role);
  const std::string model = choices.model.empty() ? offer.model() : absolute_model(choices.model);
  HIPPOCRYPT_TRY(const std::string text,
                 site_text(party, path, absolute_notes(choices.notes), model));
  return Document::parse(text, path, choices.overrides);
}

/// The export may be gone, and its options hold all the same.
Result<NotesSource> notes_of_site(const Document& site) {
  namespace rows = federation::settings;
  std::filesystem::path path;
  notes::ReadOptions fields;
  SectionReader reader{site, "hospital"};
  reader.read(
      {{"notes", rows::Notes{&path, &fields, rows::Exists::unchecked}, rows::Use::other, ""}});
  HIPPOCRYPT_TRY_VOID(reader.first_problem());
  return absolute_notes({path.string(), fields});
}

/// Changes only what the flags name: the export, or some options for reading it.
Status change_notes(Document& site, const NotesSource& given, std::vector<Notice>& notices) {
  NotesSource next = absolute_notes(given);
  HIPPOCRYPT_TRY(const NotesSource before, notes_of_site(site));
  if (next.path.empty()) next.path = before.path;
  notices = inherit_reading(before, next);
  return site.apply("hospital.notes=" + notes_value(next));
}

Result<Document> site_for(const StudyOffer& offer, const PartyChoices& choices,
                          std::vector<Notice>& notices) {
  const auto present = find_site_file(choices.folder);
  if (!present) return new_site(offer, choices);
  HIPPOCRYPT_TRY(Document site, Document::load(*present, choices.overrides));
  const auto identity = site.root()["site"];
  if ((!choices.name.empty() && identity["name"] != choices.name) ||
      (choices.role == "server" && identity["role"] != choices.role)) {
    return site.problem("site.name",
                        "this folder is another party's; choose a new one with --folder");
  }
  if (choices.names_notes() && identity["role"] != "server")
    HIPPOCRYPT_TRY_VOID(change_notes(site, choices.notes, notices));
  if (!choices.model.empty() && identity["role"] == "server") {
    HIPPOCRYPT_TRY_VOID(site.apply("model.0.path=" + toml_string(absolute_model(choices.model))));
  }
  return site;
}

/// Refuses a flag that would have no effect.
Status check_choices_apply(const StudyOffer& offer, const StudyParty& party,
                           const PartyChoices& choices) {
  if (party.role == net::Role::server && (choices.names_notes() || !choices.start.empty())) {
    return Error{Errc::invalid_config,
                 "a blind server reads no notes and no adapter; leave out --notes, --start and "
                 "the options for reading"};
  }
  if (party.role == net::Role::server && !choices.name.empty() && choices.name != party.name)
    return Error{Errc::invalid_config, "--name is for hospitals; leave it out with --role server"};
  if (choices.start.empty() || offer.settings["adapter"]["start"]) return {};
  return Error{Errc::invalid_config,
               "these settings have no adapter.start, and the aggregator itself sends any adapter "
               "that it continues; leave out --start"};
}

/// Returns the start of the invitation, unless the party needs none or has named its own copy.
Result<std::optional<ReviewedStart>> start_of_invitation(const StudyOffer& offer,
                                                         const StudyParty& party,
                                                         const PartyChoices& choices) {
  const std::string name = offer.settings["adapter"]["start"].value_or("");
  if (party.role != net::Role::hospital || !choices.start.empty() || !offer.invitation ||
      offer.invitation->start_files.empty() || !is_plain_name(name))
    return std::optional<ReviewedStart>{};
  HIPPOCRYPT_TRY(auto start, ReviewedStart::unpack(offer.invitation->start_files, name));
  return std::optional{std::move(start)};
}

/// Returns the party's copy of the adapter that the run starts from.
Result<std::string> own_start(const std::string& name, const toml::table& own,
                              const PartyChoices& choices,
                              const std::optional<ReviewedStart>& carried) {
  if (!choices.start.empty()) return std::filesystem::absolute(choices.start).string();
  if (carried) return carried->folder.string();
  if (shared_settings(own)["adapter"]["start"] == name)
    return own["adapter"]["start"].value_or(name);
  const auto earlier = find_run(choices.folder / name);
  if (earlier) return std::filesystem::absolute(*earlier).string();
  return Error{Errc::invalid_config,
               "the run starts from the adapter '" + name +
                   "'; get a copy from the coordinator, and give its folder with --start"};
}

/// Returns the offered settings with the party's own paths.
Result<Document> own_settings(const StudyOffer& offer, const StudyParty& party,
                              const toml::table& own, const PartyChoices& choices,
                              const std::optional<ReviewedStart>& carried) {
  toml::table file = offer.settings;
  keep_own_paths(own, file);
  if (auto* model = file["model"]["path"].as_string()) {
    *model = choices.model.empty() ? own["model"]["path"].value_or(model->get())
                                   : absolute_model(choices.model);
  }
  auto* start = file["adapter"]["start"].as_string();
  if (start != nullptr && party.role == net::Role::hospital) {
    HIPPOCRYPT_TRY(*start, own_start(start->get(), own, choices, carried));
  }
  return Document::parse(toml_file_text(file), party.settings, {});
}

/// Only an invitation can change the model, because only it has the fingerprint.
Result<Check> check_study_model(const Proposal& proposal) {
  const StudyOffer& offer = proposal.offer;
  std::optional<Invitation> invitation = offer.invitation;
  if (!invitation) {
    const auto kept = proposal.party.folder / kept_invitation_file;
    if (!is_there(kept))
      return skipped(
          "model", "no invitation gives its fingerprint; the aggregator calls it " + offer.model());
    HIPPOCRYPT_TRY(invitation, read_study_file_as<Invitation>(kept));
    HIPPOCRYPT_TRY(const toml::table invited, parse_shared_settings(invitation->settings));
    if (invited["model"]["path"] != offer.model()) {
      return Error{Errc::mismatch, "the aggregator has changed the model to " + offer.model() +
                                       "; ask the coordinator for a new invitation"};
    }
  }
  HIPPOCRYPT_TRY(const std::string own, study_model_fingerprint(proposal.config));
  if (own == invitation->model_fingerprint)
    return passed("model", "fingerprint " + own.substr(0, 16) + ", as in the invitation");
  return Error{
      Errc::mismatch,
      fmt::format(
          "{} has other weights than the study's model {}; give the right copy with --model",
          proposal.config.model.path.string(), offer.model())};
}

/// The fingerprint waits for the certificate, so that it also confirms the hospital's TLS key.
Check review_roster(Proposal& proposal, const federation::SiteFile& site) {
  constexpr const char* name = "roster";
  const auto& own = site.hospital;
  if (!is_there(proposal.party.certificate) || !actors::roster_fingerprint(proposal.config)) {
    return warning(
        name, "this is not yet a consent to shared noise, which needs the keys of all hospitals");
  }
  const auto fingerprint = actors::own_roster_fingerprint(
      proposal.config, hospital_index(proposal.config, site),
      own.signing_key.empty() ? proposal.party.key.parent_path() / signing_key_file
                              : own.signing_key);
  if (!fingerprint) return failed(name, fingerprint.error().detail);
  proposal.roster_fingerprint = *fingerprint;
  proposal.needs_consent =
      proposal.config.shares_noise() && !actors::is_consent_to(proposal.config, own.shared_noise);
  return passed(name,
                fmt::format("{} keys, with this hospital's own", proposal.config.hospitals.size()));
}

/// Reads the count that comes first, and adds what the checks of the training cannot know.
Status review_count(Proposal& proposal, const federation::SiteFile& site) {
  if (next_run_overrides(proposal.settings, site.hospital.folder, {}).empty()) return {};
  HIPPOCRYPT_TRY(auto shared, read_planned_count(proposal.settings));
  HIPPOCRYPT_TRY(const auto count, with_own_hospital(std::move(shared), site));
  for (const Check& check : check_hospital_data(site, count)) {
    const auto same = std::ranges::find(proposal.checks, check.text, &Check::text);
    if (check.state != CheckState::passed && same == proposal.checks.end())
      proposal.checks.push_back(check);
  }
  proposal.count = count.evaluation;
  return {};
}

Status review_hospital(Proposal& proposal) {
  federation::SiteFile site;
  site.name = proposal.party.name;
  site.federation = "the study";
  HIPPOCRYPT_TRY(site.hospital, read_hospital_sections(proposal.site));
  HIPPOCRYPT_TRY(proposal.config, with_own_hospital(std::move(proposal.config), site));
  keep_reading_of_site(site.hospital.folder, proposal.config);
  proposal.reports_budget = site.hospital.report_budget;
  HIPPOCRYPT_TRY_VOID(check_study_tokenizer(proposal.config.model));
  auto& checks = proposal.checks;
  std::ranges::move(check_hospital_data(site, proposal.config), std::back_inserter(checks));
  HIPPOCRYPT_TRY_VOID(review_count(proposal, site));
  std::ranges::move(check_models(proposal.config, proposal.offer.models),
                    std::back_inserter(checks));
  for (const Notice& notice : federation::setting_warnings(proposal.config))
    checks.push_back(warning("protection", notice.text));
  if (proposal.config.shares_noise() ||
      (is_there(proposal.party.certificate) && actors::roster_fingerprint(proposal.config)))
    checks.push_back(review_roster(proposal, site));
  const auto unfinished = federation::unfinished_run(site.hospital.folder, site.name);
  if (unfinished && !proposal.changes.empty()) {
    checks.push_back(warning(
        "run",
        *unfinished + " has not finished, and resumes only with the settings that it began with"));
  }
  return {};
}

/// Reads the origin in the aggregator's status. A stored status may have none.
Result<federation::ReceivedOrigin> offered_origin(const std::string& text) {
  if (text.empty()) return federation::ReceivedOrigin{};
  return federation::ReceivedOrigin::decode(as_bytes(text));
}

}  // namespace

Result<std::string> settings_fingerprint(const actors::StudyStatus& status) {
  HIPPOCRYPT_TRY(const auto origin, offered_origin(status.origin));
  // A consent by fingerprint also holds for these models only.
  const bool is_fresh = inherited_history(origin.dependencies()).empty();
  return net::spoken_fingerprint(as_bytes(status.settings + (is_fresh ? "" : status.origin)));
}

Result<StudyOffer> StudyOffer::read(const std::filesystem::path& file,
                                    const std::filesystem::path& folder, WallTime now) {
  HIPPOCRYPT_TRY(auto invitation, read_study_file_as<Invitation>(file));
  HIPPOCRYPT_TRY_VOID(
      check_not_expired(file, invitation.expires, now,
                        "the coordinator writes a new one with `hippocrypt study update`"));
  HIPPOCRYPT_TRY(auto authority,
                 net::in_file(file, net::TrustAnchor::parse(as_bytes(invitation.authority))));
  HIPPOCRYPT_TRY_VOID(net::in_file(file, authority.add_revocations(as_bytes(invitation.revoked))));
  auto trusted = folder / net::authority_file;
  if (const auto site = find_site_file(folder)) {
    HIPPOCRYPT_TRY(const auto party, StudyParty::load(*site));
    trusted = party.authority;
  }
  if (is_there(trusted))
    HIPPOCRYPT_TRY_VOID(check_same_authority(file, invitation.authority, trusted));
  HIPPOCRYPT_TRY(auto settings, net::in_file(file, invited_settings(invitation)));
  HIPPOCRYPT_TRY(Bytes bytes, read_file(file, most_study_file_bytes));
  HIPPOCRYPT_TRY(
      const auto origin,
      net::in_file(file, federation::ReceivedOrigin::of_start(invitation.start_history)));
  const net::AuthorityFacts& facts = authority.authority();
  return StudyOffer{facts.federation,      facts.fingerprint, std::move(settings),
                    std::move(invitation), std::move(bytes),  origin.dependencies(),
                    origin.first_adapter};
}

Result<StudyOffer> StudyOffer::fetch(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto site, load_approved_hospital(folder));
  HIPPOCRYPT_TRY(const auto authority, net::TrustAnchor::load(site.tls.authority, {}));
  HIPPOCRYPT_TRY(const auto status, request_status(site));
  HIPPOCRYPT_TRY(auto settings, parse_shared_settings(status.settings));
  HIPPOCRYPT_TRY(const auto origin, offered_origin(status.origin));
  HIPPOCRYPT_TRY(auto fingerprint, settings_fingerprint(status));
  StudyOffer offer{authority.authority().federation, std::move(fingerprint), std::move(settings)};
  offer.models = origin.dependencies();
  offer.start = origin.first_adapter;
  return offer;
}

bool StudyOffer::has_global_model_name() const { return is_global_model_name(model()); }

Result<Proposal> Proposal::review(StudyOffer offer, const PartyChoices& choices) {
  std::vector<Notice> of_reading;
  HIPPOCRYPT_TRY(Document site, site_for(offer, choices, of_reading));
  HIPPOCRYPT_TRY(StudyParty party, StudyParty::of(site));
  HIPPOCRYPT_TRY_VOID(check_choices_apply(offer, party, choices));
  HIPPOCRYPT_TRY(const Document own, is_there(party.settings)
                                         ? Document::load(party.settings, {})
                                         : Document::parse("", party.settings, {}));
  HIPPOCRYPT_TRY(auto carried, start_of_invitation(offer, party, choices));
  HIPPOCRYPT_TRY(Document settings, own_settings(offer, party, own.root(), choices, carried));
  const bool is_hospital = party.role == net::Role::hospital;
  Proposal proposal{std::move(offer), std::move(party), std::move(site), std::move(settings)};
  proposal.carried_start = std::move(carried);
  std::vector<federation::Setting> begun;
  if (const auto sections = read_hospital_sections(proposal.site); is_hospital && sections)
    begun = begun_study_settings(proposal.settings, sections->folder);
  HIPPOCRYPT_TRY(proposal.config, read_federation(proposal.settings,
                                                  is_hospital ? federation::PartyRole::hospital
                                                              : federation::PartyRole::server,
                                                  begun));
  const auto& privacy = proposal.config.privacy;
  const auto& encryption = proposal.config.encryption;
  const bool protects = privacy.ledger == federation::LedgerPlace::dataset &&
                        federation::is_private(privacy) && !encryption.insecure_test &&
                        encryption.oracle != federation::OracleKind::encrypted_lwe;
  if (is_hospital && !protects && !choices.is_practice) {
    return Error{
        Errc::invalid_config,
        "these settings turn off the privacy account, the noise, the encryption or the "
        "checks of the blind server; add --practice only if your notes are synthetic or public"};
  }
  for (const Notice& notice : of_reading) proposal.checks.push_back(warning("notes", notice.text));
  proposal.changes = offered_changes(own, proposal.offer.settings);
  HIPPOCRYPT_TRY(proposal.checks.emplace_back(), check_study_model(proposal));
  if (is_hospital) HIPPOCRYPT_TRY_VOID(review_hospital(proposal));
  add_study_terms(proposal);
  return proposal;
}

Status Proposal::accept(std::string_view consent) const {
  if ((needs_consent || !consent.empty()) &&
      actors::fingerprint_digits(consent) != actors::fingerprint_digits(roster_fingerprint)) {
    return Error{
        Errc::mismatch,
        roster_fingerprint.empty()
            ? "there is no roster to consent to; leave out --shared-noise, or accept your answer "
              "and then the invitation that has all keys"
            : "the roster fingerprint is not the one that you gave, so the other hospitals may "
              "have other keys or settings; do not take part until all have the same"};
  }
  toml::table own = site.root();
  if (toml::table* hospital = own["hospital"].as_table()) {
    if (needs_consent) hospital->insert_or_assign("shared_noise", roster_fingerprint);
    if (!config.shares_noise()) hospital->erase("shared_noise");
  }
  if (offer.invitation) {
    HIPPOCRYPT_TRY_VOID(
        write_file_atomically(party.authority, as_bytes(offer.invitation->authority)));
    HIPPOCRYPT_TRY_VOID(keep_revocations(party, offer.invitation->revoked));
    HIPPOCRYPT_TRY_VOID(
        write_file_atomically(party.folder / kept_invitation_file, offer.invitation_bytes));
  }
  Document agreed = settings;
  if (carried_start && offer.invitation) {
    HIPPOCRYPT_TRY(const auto kept,
                   carried_start->keep(offer.invitation->start_files, party.folder / "starts"));
    HIPPOCRYPT_TRY_VOID(agreed.apply("adapter.start=" + toml_string(kept.string())));
  }
  if (spending) HIPPOCRYPT_TRY_VOID(save_consent(agreed, *spending));
  if (party.role == net::Role::hospital)
    HIPPOCRYPT_TRY_VOID(federation::AgreedStart::accepted(settings.path()).keep(offer.start));
  HIPPOCRYPT_TRY_VOID(save_toml(agreed.path(), agreed.root()));
  HIPPOCRYPT_TRY_VOID(save_toml(site.path(), own));
  return write_file_atomically(party.folder / accepted_terms_file,
                               as_bytes(stored_terms_text(*this)));
}

}  // namespace hippocrypt::app
