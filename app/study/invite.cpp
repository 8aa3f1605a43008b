#include "app/study/invite.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/processes/members.hpp"
#include "app/drafting/draft.hpp"
#include "app/planning/model_advice.hpp"
#include "app/planning/placement/server_probe.hpp"
#include "app/provision/site_request.hpp"
#include "app/provision/site_text.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/site_config.hpp"
#include "app/study/limits.hpp"
#include "app/study/next_run.hpp"
#include "app/training/train_start.hpp"
#include "base/file.hpp"
#include "base/net/provision/authority.hpp"
#include "base/plain_name.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/agreed_start.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_settings.hpp"
#include "model/files/model_sample.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* aggregator_name = "aggregator";

Result<std::string> checked_address(const std::string& text) {
  HIPPOCRYPT_TRY(const net::Place place, read_place(text));
  if (net::is_address(place.host) || net::is_dns_name(place.host))
    return net::place_text(place.host, place.port);
  return Error{Errc::invalid_config, "'" + text + "' is not an address; write HOST or HOST:PORT"};
}

/// Reads the federation's file, and refuses what this study cannot run.
Result<federation::FederationConfig> read_study_file(const Document& document,
                                                     const Invitation& invitation) {
  HIPPOCRYPT_TRY(auto config, read_federation(document, federation::PartyRole::hospital));
  HIPPOCRYPT_TRY_VOID(check_model_for_task(config.model.path.string(), config.task));
  if (config.privacy.is_internal || config.privacy.is_public) {
    return document.problem(config.privacy.is_internal ? "privacy.internal" : "privacy.public",
                            "is for one hospital's `train`, which needs no study even for a remote "
                            "blind server; use `hippocrypt init` instead");
  }
  const auto& backend = config.encryption;
  if (invitation.server.empty() && backend.uses_server() && !backend.is_undecided()) {
    return Error{Errc::invalid_config,
                 "this backend needs a blind server; create the study with --server, or choose the "
                 "backend plain-int8"};
  }
  if (config.evaluation.counting.comes_first) HIPPOCRYPT_TRY_VOID(read_planned_count(document));
  return config;
}

/// Checks the federation's file, and puts its settings, its model and its start into the
/// invitation.
Result<federation::FederationConfig> fill_invitation(const Document& document,
                                                     Invitation& invitation) {
  HIPPOCRYPT_TRY(auto config, read_study_file(document, invitation));
  invitation.settings = toml_file_text(shared_settings(document.root()));
  HIPPOCRYPT_TRY_VOID(invited_settings(invitation));
  HIPPOCRYPT_TRY(invitation.model_fingerprint, study_model_fingerprint(config));
  HIPPOCRYPT_TRY(invitation.start_files, carry_start(config));
  return config;
}

Result<Invited> write_invitation(const CoordinatorFolder& folder, const net::Authority& authority,
                                 Invitation& invitation, federation::FederationConfig config,
                                 WallTime now) {
  HIPPOCRYPT_TRY(invitation.authority,
                 read_text_file(authority.certificate_path(), net::max_pem_bytes));
  HIPPOCRYPT_TRY(invitation.revoked, read_text_file(authority.revoked_path(), net::max_pem_bytes));
  invitation.expires =
      iso_time(std::min<WallTime>(now + study_file_life, authority.facts().not_after));
  const auto sent = folder.root / (authority.facts().federation + ".invitation");
  for (const auto& path : {folder.aggregator() / kept_invitation_file, sent}) {
    HIPPOCRYPT_TRY_VOID(
        write_study_file(path, invitation, folder.authority() / net::authority_key_file));
  }
  return Invited{sent, authority.facts().fingerprint, std::move(config)};
}

Status write_aggregator(const CoordinatorFolder& folder, const net::Authority& authority,
                        const Invitation& invitation, WallTime now) {
  SystemRandom random;
  const net::Place place = net::split_place(invitation.aggregator);
  const net::Identity identity{authority.facts().federation, net::Role::aggregator,
                               aggregator_name};
  HIPPOCRYPT_TRY(const auto made,
                 make_site_request({identity, {place.host}, folder.aggregator()}, random));
  HIPPOCRYPT_TRY(const Bytes pem, read_file(made.request, net::max_pem_bytes));
  HIPPOCRYPT_TRY(const auto request, net::read_request(pem));
  HIPPOCRYPT_TRY(const auto issued, authority.sign(request, std::nullopt, now, random));
  const auto write = [&folder](const std::string& name, const std::string& text) {
    return write_file_atomically(folder.aggregator() / name, as_bytes(text));
  };
  HIPPOCRYPT_TRY_VOID(write(identity.name + ".crt", issued.pem));
  HIPPOCRYPT_TRY_VOID(write(net::authority_file, invitation.authority));
  HIPPOCRYPT_TRY_VOID(write(net::revoked_file, invitation.revoked));
  std::error_code ignored;  // Loading the site file reports a missing folder.
  std::filesystem::create_directory(folder.aggregator() / "hospitals", ignored);
  PartyFlags party;
  party.role = party.name = aggregator_name;
  party.port = place.port;
  HIPPOCRYPT_TRY(const std::string site, site_text(party, folder.site_file(), {}, {}));
  return write_file_atomically(folder.site_file(), as_bytes(site));
}

/// Hospitals that stay keep their sections.
void replace_hospitals(toml::table& file, const std::vector<std::string>& names) {
  toml::array sections;
  for (const std::string& name : names) {
    toml::table section{{"name", name}};
    for (std::size_t i = 0; file["hospital"][i].is_table(); ++i) {
      if (file["hospital"][i]["name"] == name) section = *file["hospital"][i].as_table();
    }
    sections.push_back(std::move(section));
  }
  file.insert_or_assign("hospital", std::move(sections));
}

bool pins_keys(const toml::table& settings) {
  bool pins = asks_for_shared_noise(settings);
  for (std::size_t i = 0; settings["hospital"][i]; ++i)
    pins |= settings["hospital"][i]["public_key"].is_string();
  return pins;
}

/// Returns the newest certificates, whatever is pinned. Errors: not_found (one is not approved).
Result<actors::Members> approved_members(const federation::SiteFile& site,
                                         const toml::table& settings) {
  federation::FederationConfig names;
  for (const std::string& name : listed_hospitals(settings))
    names.hospitals.emplace_back().name = name;
  HIPPOCRYPT_TRY(const auto authority,
                 net::TrustAnchor::load(site.tls.authority, site.tls.revoked));
  return actors::load_members(names, site.aggregator.certificates, authority);
}

/// Writes the approved signing keys into the settings. A run that has begun keeps its roster.
Status pin_signing_keys(const federation::SiteFile& site, Document& settings) {
  const std::string run = settings.root()["run"]["name"].value_or(federation::RunConfig{}.name);
  if (!pins_keys(settings.root()) || federation::newest_run_of(site.aggregator.runs, run))
    return {};
  const auto members = approved_members(site, settings.root());
  if (!members) return members.error().code == Errc::not_found ? Status{} : members.error();
  toml::table file = settings.root();
  for (std::size_t i = 0; i < members->facts.size(); ++i) {
    if (const auto& key = members->facts[i].signing_key)
      file["hospital"][i].as_table()->insert_or_assign("public_key", to_hex(*key));
  }
  if (file == settings.root()) return {};
  HIPPOCRYPT_TRY(settings, Document::parse(toml_file_text(file), site.federation, {}));
  return {};
}

/// Gives `model.tokenizer` the value of the coordinator's new model.
Status renew_tokenizer(Document& settings) {
  if (settings.find("model.tokenizer") == nullptr) return {};
  HIPPOCRYPT_TRY(const auto config, read_federation(settings, federation::PartyRole::hospital));
  const std::string digest =
      model::tokenizer_digest(model::sample_model(config.model.path.string()));
  return settings.apply("model.tokenizer=" + toml_string(digest));
}

/// A run that has begun could not resume with other settings.
Status check_run_is_new(const federation::SiteFile& site,
                        const federation::FederationConfig& next) {
  const auto begun = federation::newest_run_of(site.aggregator.runs, next.run.name);
  if (!begun) return {};
  const auto before = load_federation(site.federation, federation::PartyRole::hospital);
  if (!before || before->run.name != next.run.name ||
      !first_difference(federation_settings(*before), federation_settings(next)))
    return {};
  return Error{Errc::invalid_config,
               fmt::format("the run {} has begun with other settings; name a new run with --run",
                           next.run.name)};
}

/// Puts the start into the invitation, and holds the aggregator to it.
Status announce_start(const StudyStart& start, const std::filesystem::path& settings_file,
                      Invitation& invitation) {
  invitation.start = start.name;
  invitation.start_history = federation::history_text(start.history);
  return federation::AgreedStart::announced(settings_file).keep(start.history);
}

/// Trains the draft's public start, and makes it the start of the study. That takes long, so faulty
/// settings are refused first.
Status train_start_of_study(const CoordinatorFolder& folder, const Invitation& invitation,
                            Draft& draft, ProgressListener& progress) {
  HIPPOCRYPT_TRY(const auto config, read_study_file(draft.document, invitation));
  HIPPOCRYPT_TRY_VOID(check_run_fits_limits(config, true));
  HIPPOCRYPT_TRY_VOID(draft.write_invented_pairs());
  HIPPOCRYPT_TRY(const auto start,
                 PublicStart::of(draft.document, draft.config, folder.root / "runs"));
  HIPPOCRYPT_TRY(const auto trained, train_start(start, progress));
  draft.document.remove("adapter.public_pairs");
  return draft.document.apply("adapter.start=" + toml_string(trained.string()));
}

/// Returns the coordinator's settings after the change.
Result<Document> changed_study(const federation::SiteFile& site, const StudyChange& change) {
  HIPPOCRYPT_TRY(const Document present, Document::load(site.federation, {}));
  toml::table file = present.root();
  if (!change.hospitals.empty()) replace_hospitals(file, change.hospitals);
  // An empty key keeps the roster in any mode, because earlier approvals have relied on it.
  toml::table* first = file["hospital"][0].as_table();
  if (first != nullptr && pins_keys(present.root())) first->insert("public_key", "");
  // A run of another name is counted for only if that is asked again.
  const auto is_name = [](const std::string& text) { return text.starts_with("run.name="); };
  toml::table* evaluation = file["evaluation"].as_table();
  if (evaluation != nullptr && std::ranges::any_of(change.overrides, is_name))
    evaluation->erase("count_first");
  HIPPOCRYPT_TRY(Document next,
                 Document::parse(toml_file_text(file), site.federation, change.overrides));
  if (next.root()["model"]["path"].value<std::string>() !=
      present.root()["model"]["path"].value<std::string>())
    HIPPOCRYPT_TRY_VOID(renew_tokenizer(next));
  HIPPOCRYPT_TRY_VOID(pin_signing_keys(site, next));
  return next;
}

}  // namespace

privacy::Statement Invited::model_statement() const {
  const auto models = federation::initial_dependencies(config, {});
  auto inherited = models ? inherited_history(*models) : privacy::ModelHistory{{}, true};
  inherited.depend_on(start.history);
  return planned_statement(config, std::move(inherited));
}

Result<Invitation> CoordinatorFolder::invitation() const {
  const auto kept = aggregator() / kept_invitation_file;
  if (!is_there(kept)) {
    return Error{
        Errc::invalid_config,
        "there is no " + kept.string() +
            "; run this where `hippocrypt study create` ran, or give that place with --folder"};
  }
  if (!is_there(authority() / net::authority_key_file)) {
    return Error{Errc::invalid_config, "there is no authority in " + authority().string() +
                                           "; give its folder with --authority"};
  }
  HIPPOCRYPT_TRY(auto read, read_study_file_as<Invitation>(kept));
  HIPPOCRYPT_TRY_VOID(
      check_same_authority(kept, read.authority, authority() / net::authority_file));
  return read;
}

Result<Invited> create_study(const CoordinatorFolder& folder, NewStudy study, WallTime now,
                             const Dialogue& user) {
  if (!is_plain_name(study.name)) {
    return Error{Errc::invalid_config,
                 "'" + study.name + "' is not a name; use letters, digits, '-', '_' and '.'"};
  }
  Invitation invitation;
  HIPPOCRYPT_TRY(invitation.aggregator, checked_address(study.aggregator));
  if (!study.server.empty()) {
    HIPPOCRYPT_TRY(invitation.server, checked_address(study.server));
  } else if (study.oracle.empty() || study.oracle == "auto") {
    study.oracle = "plain-int8";
  }
  study.invites_server = !study.server.empty();
  study.output = folder.aggregator() / federation_file_name;
  if (study.setting("run.name").empty())
    study.settings.push_back("run.name=" + toml_string(study.name));
  NotesSurvey none;
  HIPPOCRYPT_TRY(Draft draft, draft_config(study, user, none));
  const Document& document = draft.document;
  if (draft.config.adapter.awaits_start())
    HIPPOCRYPT_TRY_VOID(train_start_of_study(folder, invitation, draft, *user.progress));
  HIPPOCRYPT_TRY(auto config, fill_invitation(document, invitation));
  HIPPOCRYPT_TRY_VOID(check_run_fits_limits(config, true));
  SystemRandom random;
  HIPPOCRYPT_TRY(const auto authority,
                 net::Authority::create(folder.authority(), study.name, study.days, now, random));
  HIPPOCRYPT_TRY_VOID(save_toml(document.path(), document.root()));
  HIPPOCRYPT_TRY_VOID(announce_start({}, document.path(), invitation));
  HIPPOCRYPT_TRY(auto invited,
                 write_invitation(folder, authority, invitation, std::move(config), now));
  HIPPOCRYPT_TRY_VOID(write_aggregator(folder, authority, invitation, now));
  return invited;
}

Result<Invited> update_study(const CoordinatorFolder& folder, const StudyChange& change,
                             WallTime now) {
  HIPPOCRYPT_TRY(Invitation invitation, folder.invitation());
  HIPPOCRYPT_TRY(const auto authority, net::Authority::open(folder.authority()));
  HIPPOCRYPT_TRY(const toml::table before, parse_shared_settings(invitation.settings));
  HIPPOCRYPT_TRY(const auto site, load_site(folder.site_file(), {}));
  HIPPOCRYPT_TRY(const Document next, changed_study(site, change));
  HIPPOCRYPT_TRY(auto config, fill_invitation(next, invitation));
  if (config.adapter.awaits_start()) {
    return next.problem("adapter.public_pairs",
                        "only `study create` trains a study's start; train it with `train "
                        "--public`, and name it in adapter.start");
  }
  HIPPOCRYPT_TRY_VOID(check_run_is_new(site, config));
  // Approving and revoking change no setting, and must work whatever the settings are.
  if (!change.overrides.empty() || !change.hospitals.empty())
    HIPPOCRYPT_TRY_VOID(check_run_fits_limits(config, false));
  auto changes = changed_settings(before, shared_settings(next.root()));
  HIPPOCRYPT_TRY(auto start, choose_start(site.aggregator.runs, config, change.from_adapter,
                                          invitation, changes));
  HIPPOCRYPT_TRY_VOID(save_toml(site.federation, next.root()));
  HIPPOCRYPT_TRY_VOID(announce_start(start, site.federation, invitation));
  HIPPOCRYPT_TRY(auto invited,
                 write_invitation(folder, authority, invitation, std::move(config), now));
  invited.changes = std::move(changes);
  invited.start = std::move(start);
  return invited;
}

Result<std::optional<Invited>> publish_roster(const CoordinatorFolder& folder, WallTime now) {
  HIPPOCRYPT_TRY(const auto site, load_site(folder.site_file(), {}));
  HIPPOCRYPT_TRY(const Document settings, Document::load(site.federation, {}));
  std::optional<Invited> invited;
  if (!pins_keys(settings.root())) return invited;
  const auto members = approved_members(site, settings.root());
  if (!members && members.error().code == Errc::not_found) return invited;
  HIPPOCRYPT_TRY(invited, update_study(folder, {}, now));
  return invited;
}

bool asks_for_shared_noise(const toml::table& settings) {
  return settings["privacy"]["noise"] == to_string(federation::NoiseMode::shared);
}

Result<toml::table> invited_settings(const Invitation& invitation) {
  HIPPOCRYPT_TRY_VOID(checked_address(invitation.aggregator));
  if (!invitation.server.empty()) HIPPOCRYPT_TRY_VOID(checked_address(invitation.server));
  HIPPOCRYPT_TRY(toml::table settings, parse_shared_settings(invitation.settings));
  for (const std::string& name : listed_hospitals(settings)) {
    if (name != "authority" && name != "signing" && name != study_server_name) continue;
    return Error{Errc::invalid_config,
                 "a hospital cannot be named '" + name +
                     "', because other files of a study are; choose another name"};
  }
  return settings;
}

Result<std::string> study_model_fingerprint(const federation::FederationConfig& config) {
  HIPPOCRYPT_TRY(const Hash256 hash, own_fingerprint(config, /*with_head=*/true));
  return to_hex(hash);
}

}  // namespace hippocrypt::app
