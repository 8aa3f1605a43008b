// hippocrypt study status: who is connected, who is awaited, and who has the final adapter.

#include <fmt/format.h>

#include "actors/processes/roster_consent.hpp"
#include "app/common/quantities.hpp"
#include "app/provision/show.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/settings/network/status_request.hpp"
#include "app/settings/site_config.hpp"
#include "app/settings/suggest.hpp"
#include "app/settings/written_changes.hpp"
#include "app/study/invite.hpp"
#include "app/study/proposal.hpp"
#include "base/file.hpp"
#include "base/net/identity/certificate_folder.hpp"
#include "base/net/identity/revoked.hpp"
#include "base/notice_texts.hpp"
#include "base/text_table.hpp"
#include "cli/study/study_commands.hpp"
#include "cli/support/output.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"
#include "federation/report/attendance.hpp"

namespace hippocrypt::cli {
namespace {

struct StatusFlags {
  std::filesystem::path folder;
  bool json = false;
};

struct StatusView {
  struct Row {
    std::string name, state;
    std::optional<std::int64_t> since = {};
  };
  std::string run, state = "not started";
  std::uint32_t rounds = 0, rounds_planned = 0;
  std::vector<Row> hospitals;
  std::optional<federation::metrics::AttendanceList> attendance;  ///< at the aggregator
  std::vector<Notice> remarks;
  std::optional<std::uint32_t> needed;  ///< With shared noise, every sum has so many hospitals.
  std::optional<std::string> roster_fingerprint;
  std::optional<std::string> settings_fingerprint;  ///< while the aggregator is running

  /// Returns the hospitals whose request or connection is outstanding.
  std::vector<std::string> missing() const {
    std::vector<std::string> names;
    for (const Row& row : hospitals) {
      if (row.state == "invited" || row.state == "awaited") names.push_back(row.name);
    }
    return names;
  }

  void add(const actors::StudyStatus& status, bool is_running) {
    run = status.run;
    rounds = status.rounds;
    rounds_planned = status.rounds_planned;
    if (is_running) {
      // An aggregator may only be serving the adapter of a finished run again.
      if (state != "finished") state = "running";
      if (const auto digits = app::settings_fingerprint(status)) settings_fingerprint = *digits;
    }
    for (const auto& [name, member, since] : status.hospitals) {
      const bool is_outdated = !is_running && (member == actors::MemberState::connected ||
                                               member == actors::MemberState::awaited);
      hospitals.push_back(is_outdated ? Row{name, "not connected"}
                                      : Row{name, to_string(member), since});
    }
  }

  void add(const federation::RunRecord& record) {
    run = record.run;
    state = to_string(record.status);
    rounds = record.rounds;
    rounds_planned = record.rounds_planned;
    if (!record.adapter.empty())
      remarks.push_back(Notice::info("final_adapter", "adapter: " + record.adapter));
  }
};

/// Lists the invited hospitals that the last run does not have, and names unusable certificates.
Status add_invited(const federation::SiteFile& site, StatusView& view) {
  HIPPOCRYPT_TRY(const Document settings, Document::load(site.federation, {}));
  HIPPOCRYPT_TRY(const auto authority,
                 net::TrustAnchor::load(site.tls.authority, site.tls.revoked));
  HIPPOCRYPT_TRY(const auto certificates, net::hospital_certificates(site.aggregator.certificates));
  for (const std::string& name : listed_hospitals(settings.root())) {
    std::string state = "invited";
    for (const auto& [der, facts] : certificates) {
      if (facts.identity.name != name || state == "approved") continue;
      const auto valid = authority.verify(der, WallTime::clock::now());
      state = valid ? "approved" : net::is_revocation(valid.error()) ? "revoked" : "expired";
    }
    const auto row = std::ranges::find(view.hospitals, name, &StatusView::Row::name);
    if (row == view.hospitals.end()) {
      view.hospitals.push_back({name, state});
    } else if (state != row->state && (state == "revoked" || state == "expired")) {
      view.remarks.push_back(Notice::warning(
          "certificate_ends", fmt::format("The certificate of {} is {}.", name, state)));
      if (state == "revoked") *row = {name, state};
    }
  }
  return {};
}

/// With shared noise, says how many hospitals a round needs, and gives the roster fingerprint.
void add_roster(const federation::SiteFile& site, StatusView& view) {
  const auto settings = Document::load(site.federation, {});
  if (!settings || (!asks_for_shared_noise(settings->root()) &&
                    settings->find("hospital.0.public_key") == nullptr))
    return;
  const auto config = config_of_site(site);
  if (!config) return;
  if (config->shares_noise()) view.needed = config->noise_sharing().contributors;
  const auto fingerprint =
      site.role == federation::PartyRole::hospital
          ? actors::own_roster_fingerprint(*config, hospital_index(*config, site),
                                           site.hospital.signing_key)
          : actors::roster_fingerprint(*config);
  if (fingerprint) view.roster_fingerprint = *fingerprint;
}

Result<StatusView> status_at_aggregator(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const auto site, load_site_of(federation::PartyRole::aggregator, file, {}));
  StatusView view;
  if (const auto run = federation::last_written_run(site.aggregator.runs)) {
    HIPPOCRYPT_TRY(const auto record, federation::load_run_record(*run));
    view.add(record);
    HIPPOCRYPT_TRY(const auto metrics, app::read_run_metrics(*run));
    view.attendance = attendance_in(metrics);
    const auto status = actors::load_study_status(*run);
    if (!status && status.error().code != Errc::not_found) return status.error();
    if (status) view.add(*status, federation::is_claimed(*run));
  }
  HIPPOCRYPT_TRY_VOID(add_invited(site, view));
  add_roster(site, view);
  return view;
}

Result<StatusView> status_at_hospital(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto site, load_approved_hospital(folder));
  HIPPOCRYPT_TRY(const Shown certificate,
                 show_provisioned(site.tls.certificate, WallTime::clock::now()));
  StatusView view;
  view.remarks = certificate.warnings;
  add_roster(site, view);
  const auto status = request_status(site);
  if (!status) {
    if (status.error().code != Errc::unavailable) return status.error();
    if (const auto run = federation::last_written_run(site.hospital.folder)) {
      HIPPOCRYPT_TRY(const auto record, federation::load_run_record(*run));
      view.add(record);
    }
    view.remarks.push_back(Notice::info(
        "own_record", "This is the hospital's own record, because " + status.error().detail + '.'));
    return view;
  }
  view.add(*status, true);
  HIPPOCRYPT_TRY(const Document own, Document::load(site.federation, {}));
  HIPPOCRYPT_TRY(const toml::table offered, parse_shared_settings(status->settings));
  if (!offered_changes(own, offered).empty()) {
    view.remarks.push_back(Notice::warning(
        "settings_offered",
        "The aggregator offers other settings; `hippocrypt study accept` shows them."));
  }
  return view;
}

void print_status(const StatusView& view, bool as_json) {
  std::vector<TextTable::Column> columns{{"hospital"}, {"state"}, {"since (UTC)"}};
  for (const char* heading : {"rounds counted", "late", "last round"}) {
    if (view.attendance) columns.push_back({heading, Align::right});
  }
  TextTable table{columns};
  auto hospitals = nlohmann::ordered_json::array();
  for (const auto& [name, state, since] : view.hospitals) {
    std::vector<std::string> cells{name, state == "done" ? "has the final adapter" : state,
                                   since ? utc_text(*since) : ""};
    hospitals.push_back({{"name", name}, {"state", state}, {"since", or_null(since)}});
    if (view.attendance) {
      const auto& [counted, late, seconds, is_connected] = view.attendance->of(name);
      cells.insert(cells.end(), {std::to_string(counted.size()), std::to_string(late.size()),
                                 std::isnan(seconds) ? "-" : duration_text(seconds)});
      hospitals.back().update({{"rounds_counted", counted.size()},
                               {"late_rounds", late.size()},
                               {"round_seconds", seconds}});
    }
    table.add_row(std::move(cells));
  }
  std::string text = view.run.empty() ? "No run has started.\n"
                                      : fmt::format("run {}: {}, {} of {} rounds\n", view.run,
                                                    view.state, view.rounds, view.rounds_planned);
  if (!view.hospitals.empty()) text += table.str();
  const auto missing = view.missing();
  if (!missing.empty())
    text += fmt::format("Missing, {} of {}: {}.\n", missing.size(), view.hospitals.size(),
                        without_controls(word_list(missing, "and")));
  if (view.needed)
    text += fmt::format("With shared noise, every round needs {} hospitals.\n", *view.needed);
  if (view.roster_fingerprint)
    text += fmt::format("The roster fingerprint is\n  {}\n", *view.roster_fingerprint);
  if (view.settings_fingerprint)
    text += fmt::format("The fingerprint of these settings is {}.\n", *view.settings_fingerprint);
  for (const Notice& remark : view.remarks) text += without_controls(remark.text) + '\n';
  print_either(as_json,
               {{"run", view.run},
                {"status", view.state},
                {"rounds", view.rounds},
                {"rounds_planned", view.rounds_planned},
                {"hospitals", hospitals},
                {"missing", missing},
                {"needed", or_null(view.needed)},
                {"roster_fingerprint", or_null(view.roster_fingerprint)},
                {"settings_fingerprint", or_null(view.settings_fingerprint)},
                {"remarks", texts_of(view.remarks)},
                {"notices", notices_json(view.remarks)}},
               text);
}

Status run_study_status(const StatusFlags& flags) {
  auto aggregator = CoordinatorFolder{flags.folder}.site_file();
  if (!is_there(aggregator)) aggregator = flags.folder / aggregator.filename();
  HIPPOCRYPT_TRY(const StatusView view, is_there(aggregator) ? status_at_aggregator(aggregator)
                                                             : status_at_hospital(flags.folder));
  print_status(view, flags.json);
  return {};
}

}  // namespace

void add_study_status(CLI::App& study, int& exit_code) {
  CLI::App& command = *study.add_subcommand(
      "status", "Show who is connected, who is awaited and who has the final adapter");
  auto& flags = set_work<StatusFlags>(command, run_study_status, exit_code);
  add_study_folder(command, flags.folder);
  command.add_flag("--json", flags.json, "Print the status as JSON");
}

}  // namespace hippocrypt::cli
