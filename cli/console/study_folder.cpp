#include "cli/console/study_folder.hpp"

#include "app/study/invite.hpp"
#include "app/study/party.hpp"
#include "base/file.hpp"
#include "cli/support/app_names.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::cli {
namespace {

/// Adds the party's process, its last run, and whether that is the run of its present settings.
void add_party_run(const BackgroundProcess& process, const std::filesystem::path& runs,
                   Json& party) {
  const std::string run = federation::last_written_run(runs).value_or("").filename().string();
  party["process"] = process.state();
  party["run"] = run;
  const auto record = federation::load_run_record(runs / run);
  party["run_status"] = record ? to_string(record->status) : "";
  party["has_begun"] = federation::is_run_of(run, text_in(party, "next_run"));
}

Result<Json> coordinator_role() {
  const CoordinatorFolder folder;
  if (!is_there(folder.aggregator() / kept_invitation_file)) return Json{};
  HIPPOCRYPT_TRY(Json role, invitation_summary(folder.aggregator() / kept_invitation_file));
  std::vector<std::string> answered = texts_in(role, "hospitals");
  answered.emplace_back(study_server_name);
  std::erase_if(answered, [](const std::string& name) { return !is_there(name + ".answer"); });
  role["answered"] = answered;
  role["has_authority"] = is_there(folder.authority());
  add_party_run(background_aggregator(), aggregator_runs_folder, role);
  return role;
}

Result<Json> hospital_role() {
  if (!is_there(hospital_site_file) || !is_there(kept_invitation_file)) return Json{};
  HIPPOCRYPT_TRY(Json role, invitation_summary(kept_invitation_file));
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(hospital_site_file));
  HIPPOCRYPT_TRY(const auto accepted, Document::load(party.settings, {}));
  role["next_run"] = accepted.root()["run"]["name"].value_or("");
  role["shares_noise"] = asks_for_shared_noise(accepted.root());
  role["has_roster"] =
      !accepted.root()["hospital"][0]["public_key"].value_or(std::string{}).empty();
  role["name"] = party.name;
  role["is_approved"] = is_there(party.certificate);
  if (const auto sent = read_study_file_as<StudyRequest>(party.name + ".request")) {
    HIPPOCRYPT_TRY(const auto request, net::read_request(as_bytes(sent->certificate_request)));
    role["request_fingerprint"] = request.fingerprint;
  }
  add_party_run(background_hospital(), federation::hospital_runs_folder, role);
  return role;
}

}  // namespace

Result<Json> invitation_summary(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const auto invitation, read_study_file_as<Invitation>(file));
  HIPPOCRYPT_TRY(const auto anchor, net::TrustAnchor::parse(as_bytes(invitation.authority)));
  HIPPOCRYPT_TRY(const toml::table settings, invited_settings(invitation));
  return Json{{"study", anchor.authority().federation},
              {"fingerprint", anchor.authority().fingerprint},
              {"aggregator", invitation.aggregator},
              {"model", settings["model"]["path"].value_or("")},
              {"next_run", settings["run"]["name"].value_or("")},
              {"start", invitation.start},
              {"shares_noise", asks_for_shared_noise(settings)},
              {"hospitals", listed_hospitals(settings)}};
}

Result<Json> study_roles() {
  HIPPOCRYPT_TRY(Json coordinator, coordinator_role());
  HIPPOCRYPT_TRY(Json hospital, hospital_role());
  return Json{{"coordinator", std::move(coordinator)}, {"hospital", std::move(hospital)}};
}

}  // namespace hippocrypt::cli
