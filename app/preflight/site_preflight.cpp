#include "app/preflight/site_preflight.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <vector>

#include "actors/processes/members.hpp"
#include "actors/processes/roster_consent.hpp"
#include "app/inference/scoring/count_details.hpp"
#include "app/planning/placement/local_layers.hpp"
#include "app/planning/placement/server_probe.hpp"
#include "app/planning/remaining_run.hpp"
#include "app/planning/run_dependencies.hpp"
#include "app/preflight/budget_checks.hpp"
#include "app/preflight/certificate_checks.hpp"
#include "app/preflight/check.hpp"
#include "app/preflight/forecast.hpp"
#include "app/preflight/line_checks.hpp"
#include "app/preflight/machine_checks.hpp"
#include "app/preflight/model_checks.hpp"
#include "app/settings/network/site_endpoints.hpp"
#include "app/settings/network/status_request.hpp"
#include "app/settings/site_config.hpp"
#include "base/file_lock.hpp"
#include "base/machine_limits.hpp"
#include "base/notice_texts.hpp"
#include "base/shared_bytes.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/client/backend/own_check_key.hpp"
#include "federation/client/backend/run_engine.hpp"
#include "federation/client/data/language_check.hpp"
#include "federation/client/data/loss_check.hpp"
#include "federation/client/data/patient_unit.hpp"
#include "federation/client/data/value_check.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/plan/run_time.hpp"
#include "federation/server/product_server.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

using federation::PartyRole;

OwnFiles own_files(const federation::SiteFile& site) {
  const auto& tls = site.tls;
  return {.authority = tls.authority,
          .certificate = tls.certificate,
          .key = tls.key,
          .revoked = tls.revoked,
          .signing_key = site.hospital.signing_key,
          .role = net::parse_role(to_string(site.role)).value(),
          .name = site.name};
}

/// A ledger grows by some hundred bytes a step.
constexpr std::uint64_t ledger_bytes = 1'000'000;

Result<federation::HospitalData> read_data(federation::RunNotes& notes, std::size_t index) {
  const federation::FederationConfig& config = notes.config();
  const std::string path = config.model.path.string();
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(path));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(path));
  HIPPOCRYPT_TRY(auto plan, federation::make_local_plan(config, index, federation::text_codec(text),
                                                        shape, &notes));
  return std::move(plan.data);
}

/// Shows the join with a label file, which needs attention if anything has found no partner.
std::vector<Check> check_cases(const notes::NoteFileReport& report) {
  constexpr const char* name = "cases";
  std::vector<Check> checks;
  const std::string join = fmt::to_string(fmt::join(notes::describe_join(report), "; "));
  const bool is_whole = report.cases.rows_without_note + report.cases.notes_without_row == 0;
  if (!join.empty()) checks.push_back(is_whole ? passed(name, join) : warning(name, join));
  for (const auto& [code, text] : report.cases.warnings) checks.push_back(warning(name, text));
  return checks;
}

/// Shows what reading the `file` has dropped and changed, and then its cases.
std::vector<Check> check_reading(const notes::NoteFileReport& report, const std::string& file) {
  std::vector<Check> checks;
  for (const Notice& one : notes::losses_and_changes(report, file))
    checks.push_back(one.is_warning ? warning("notes", one.text) : passed("notes", one.text));
  checks.append_range(check_cases(report));
  return checks;
}

/// The notes of the hospital `index`, tokenised and cut, and the privacy constants that follow.
std::vector<Check> check_notes(federation::RunNotes& notes, std::size_t index, bool is_begun,
                               federation::NoteTokens& tokens) {
  constexpr const char* name = "notes";
  const federation::HospitalConfig& hospital = notes.config().hospitals[index];
  const auto own = notes.of(index);
  if (own && !is_begun) {
    const Status is_whole = federation::check_little_is_lost(
        (*own)->file.report, hospital.notes_name(), hospital.note_fields);
    if (!is_whole) return {failed(name, is_whole.error().detail)};
    const Status fits = federation::check_values_fit(notes.config(), **own);
    if (!fits) return {failed(name, fits.error().detail)};
    const Status protects =
        federation::check_unit_fits_notes(notes.config(), index, (*own)->file.report);
    if (!protects) return {failed(name, protects.error().detail)};
    const Status masks = federation::check_masking_fits(notes.config(), **own);
    if (!masks) return {failed(name, masks.error().detail)};
  }
  const auto of_reading =
      own ? check_reading((*own)->file.report, hospital.notes_name()) : std::vector<Check>{};
  const auto data = read_data(notes, index);
  if (!data) return {failed(name, data.error().detail)};
  tokens.add(notes.config(), *data);
  std::vector<Check> checks{passed(name, federation::describe(data->report, data->train.size()))};
  for (const Notice& one : data->report.warnings) checks.push_back(warning(name, one.text));
  checks.append_range(of_reading);
  return checks;
}

/// Whether its privacy account is there, whole and can be written.
Check check_account(const federation::FederationConfig& config, std::size_t index) {
  constexpr const char* name = "privacy account";
  if (config.privacy.ledger == federation::LedgerPlace::run) {
    return passed(name, "kept with the run (privacy.ledger = \"run\")");
  }
  const auto place = federation::account_place(config, index);
  if (!place) return failed(name, place.error().detail);
  if (const auto home = privacy::HospitalAccount::check_home(place->home); !home) {
    return failed(name, home.error().detail);
  }
  const Check disk = check_disk(place->home, ledger_bytes, "the privacy ledger");
  if (disk.state == CheckState::failed) return failed(name, disk.text);
  const auto rows = privacy::HospitalAccount::preview(*place);
  if (!rows) return failed(name, rows.error().detail);
  if (privacy::HospitalAccount::is_known(*place)) {
    return passed(name,
                  fmt::format("{} charges so far, in {}", rows->size(), place->home.string()));
  }
  Check missing =
      warning(name, fmt::format("{} has none of {} yet; if these patients were never trained on, "
                                "start the first time with 'join --first-use'",
                                place->home.string(), place->hospital));
  missing.needs_first_use = true;
  return missing;
}

/// Whether it can check its blind server; nothing where it draws a key from the whole model.
std::vector<Check> check_server_key(const federation::FederationConfig& config) {
  constexpr const char* name = "check key";
  const std::string unchecked = federation::unchecked_server_warning(config);
  if (!unchecked.empty()) return {warning(name, unchecked)};
  if (!model::is_hospital_part(config.model.path)) return {};
  const auto bundle = model::open_hospital_model(config.model.path.string());
  if (!bundle) return {failed(name, bundle.error().detail)};
  const auto key = federation::check_key_for(config.encryption, *bundle);
  if (!key) return {failed(name, key.error().detail)};
  return {passed(name, "fits the model, so the blind server's answers will be checked")};
}

std::vector<Check> check_roster_consent(const PreflightOptions& options) {
  constexpr const char* name = "roster";
  if (!options.config.shares_noise()) return {};
  const auto& own = options.site.hospital;
  const Status agreed =
      actors::check_consent(options.config, hospital_index(options.config, options.site),
                            own.signing_key, own.shared_noise);
  return {agreed ? passed(name, "shared noise is accepted with the fingerprint " + own.shared_noise)
                 : failed(name, agreed.error().detail)};
}

/// Starts the PyTorch worker, if the hospital has chosen it.
std::vector<Check> check_gradient_engine(const federation::FederationConfig& config) {
  constexpr const char* name = "engine";
  const Status fits = federation::check_engine(config);
  if (!fits) return {failed(name, fits.error().detail)};
  if (!config.encryption.engine.is_external()) return {};
  std::string found;
  const auto engine =
      federation::start_engine(config.encryption.engine, config.model.path,
                               {[&found](const Notice& notice) { found = notice.text; }});
  return {engine ? passed(name, found) : failed(name, engine.error().detail)};
}

/// Whether the aggregator at `where` runs with the settings of this site; `greeting` is its
/// Welcome.
Check judge_settings(const std::string& where, const SharedBytes& greeting,
                     const PreflightOptions& options) {
  const std::string name = "settings of " + where;
  if (!greeting) return skipped(name, "the aggregator was not reached");
  const auto welcome = federation::decode<federation::Welcome>(*greeting);
  if (!welcome) return failed(name, welcome.error().detail);
  const Status same = federation::check_settings(*welcome, options.config);
  if (!same) return failed(name, with_offered_changes(same.error(), options.site).detail);
  if (options.config.shares_noise()) {
    const auto authority = net::TrustAnchor::load(options.site.tls.authority, {});
    const auto members =
        authority ? actors::check_members(options.config, welcome->certificates, *authority)
                  : authority.error();
    if (!members) return failed(name, members.error().detail);
  }
  return passed(name, "run " + welcome->run + ", with the settings of this site");
}

class Preflight {
 public:
  explicit Preflight(const PreflightOptions& options) : options_{options} {}

  std::vector<Check> run(WallTime now) {
    add(check_certificate(own_files(options_.site), now));
    for (const auto& text : texts_of(federation::setting_warnings(options_.config))) {
      add({warning("protection", text)});
    }
    check_with_model();
    check_members();
    check_listening();
    return std::move(checks_);
  }

 private:
  void add(std::vector<Check> checks) {
    for (auto& check : checks) checks_.push_back(std::move(check));
  }

  /// Checks the model, and then all that needs its shape.
  void check_with_model() {
    const std::string path = options_.config.model.path.string();
    const auto shape = model::open_config(path);
    if (!shape) {
      return add(
          {failed("model", shape.error().detail + "; correct model.path in the federation's file, "
                                                  "or the copy on this machine")});
    }
    const auto& config = *shape;
    add({passed("model",
                fmt::format("{}: {} layers of width {}", path, config->blocks, config->hidden))});
    if (options_.site.role == PartyRole::hospital) {
      add(check_hospital_data(options_.site, options_.config, &feature_rows_));
      add(check_gradient_engine(options_.config));
      add(check_roster_consent(options_));
    }
    check_needs(config);
  }

  /// The hospitals' certificates, as the aggregator takes them.
  void check_members() {
    if (options_.site.role != PartyRole::aggregator) return;
    constexpr const char* name = "hospitals";
    const auto& tls = options_.site.tls;
    const auto authority = net::TrustAnchor::load(tls.authority, tls.revoked);
    if (!authority) return;  // the certificate's check has said so
    const auto members =
        actors::load_members(options_.config, options_.site.aggregator.certificates, *authority);
    if (!members) return add({failed(name, members.error().detail)});
    add({passed(name, fmt::format("{} certificates in {}", members->certificates.size(),
                                  options_.site.aggregator.certificates.string()))});
    for (const std::string& text : members->shut_out_sentences()) add({warning(name, text)});
  }

  bool is_running() const {
    const auto& site = options_.site;
    return site.role == PartyRole::hospital && FileLock::is_held(site.hospital.folder / "lock");
  }

  void check_needs(const model::ModelConfig& shape) {
    const auto forecast = forecast_site(options_.site, options_.config, shape, feature_rows_);
    if (!forecast) {
      add({failed("forecast", forecast.error().detail)});
      return;
    }
    add({is_running() ? skipped("memory", "'join' is running and has its share")
                      : check_memory(forecast->memory_bytes, available_memory())});
    add({check_folder(forecast->disk_bytes)});
    if (options_.site.role != PartyRole::hospital) return;
    add(check_server_key(options_.config));
    const auto& hospital = options_.site.hospital;
    const auto& aggregator = hospital.aggregator;
    const auto greeting =
        check_peer(aggregator, net::Role::aggregator, forecast->aggregator, options_.line).greeting;
    if (options_.reach_out) {
      add({judge_settings(net::place_text(aggregator.host, aggregator.port), greeting, options_)});
    }
    for (std::size_t i = 0; i < hospital.servers.size(); ++i) {
      check_server(hospital.servers[i], shape, forecast->servers[i]);
    }
  }

  void check_server(const federation::BlindServerPeer& server, const model::ModelConfig& shape,
                    const RoundNeeds& needs) {
    if (!options_.config.encryption.uses_server()) {
      return add({skipped("port of " + net::place_text(server.peer.host, server.peer.port),
                          "the run computes locally and does not use this blind server")});
    }
    net::LineProbeOptions line = options_.line;
    if (!own_model_ && options_.reach_out) own_model_ = own_fingerprint(options_.config);
    const Result<Hash256> own = own_model_.value_or(Hash256{});
    const auto question = model_question(options_.config.encryption, shape, server.blocks.first,
                                         own ? *own : Hash256{});
    if (!question) return add({failed("model", question.error().detail)});
    line.question = *question;
    const auto answer = check_peer(server.peer, net::Role::server, needs, line).answer;
    if (!options_.reach_out) return;
    add({judge_model(net::place_text(server.peer.host, server.peer.port), answer, own)});
  }

  Check check_folder(std::uint64_t bytes) const {
    const auto& site = options_.site;
    if (site.role == PartyRole::hospital)
      return check_disk(site.hospital.folder, bytes, "hints and state");
    if (site.role == PartyRole::aggregator) return check_disk(site.aggregator.runs, bytes, "runs");
    const auto shape = model::open_config(site.server.models.front().path.string());
    const auto cache = shape ? hint_folder(options_.config.server, *shape) : "";
    if (cache.empty()) return skipped("disk", "no server.hint_cache: nothing is kept");
    return check_disk(cache, bytes, "hints");
  }

  /// What the peer has said; its checks are added.
  LineChecks check_peer(const federation::PeerConfig& peer, net::Role role, const RoundNeeds& needs,
                        const net::LineProbeOptions& line) {
    if (!options_.reach_out) {
      add({skipped("port of " + net::place_text(peer.host, peer.port), "was not tried")});
      return {};
    }
    auto checked = check_line(connector_options(options_.site.tls, peer, role), needs, line);
    add(std::exchange(checked.checks, {}));
    return checked;
  }

  void check_listening() {
    const auto& site = options_.site;
    if (site.role == PartyRole::hospital) return;
    const auto& listen =
        site.role == PartyRole::server ? site.server.listen : site.aggregator.listen;
    add({check_own_port(listen.address, listen.port)});
  }

  const PreflightOptions& options_;
  std::vector<Check> checks_;
  std::uint64_t feature_rows_ = 0;
  std::optional<Result<Hash256>> own_model_;  ///< read once, before a server is asked
};

}  // namespace

std::vector<Check> check_models(const federation::FederationConfig& config,
                                std::span<const privacy::Dependency> models) {
  constexpr const char* name = "models";
  const auto notices = admit_dependencies(models, federation::decision_on_privacy(config, true));
  if (!notices) return {failed(name, notices.error().detail)};
  std::vector<Check> checks;
  for (const Notice& notice : *notices)
    checks.push_back(notice.code == "composed" ? passed(name, notice.text)
                                               : warning(name, notice.text));
  return checks;
}

std::vector<Check> check_hospital_data(const federation::SiteFile& site,
                                       const federation::FederationConfig& config,
                                       std::uint64_t* feature_rows) {
  const std::size_t index = hospital_index(config, site);
  federation::FederationConfig as_begun = config;
  keep_reading_of_site(site.hospital.folder, as_begun);
  federation::RunNotes notes{std::move(as_begun)};
  federation::NoteTokens tokens;
  const bool is_begun = federation::unfinished_run(site.hospital.folder, site.name).has_value();
  auto checks = check_notes(notes, index, is_begun, tokens);
  if (feature_rows != nullptr) *feature_rows = tokens.most_rows;
  checks.push_back(check_account(config, index));
  const auto spending =
      all_passed(checks)
          ? check_spending(notes, index, site.hospital.folder)
          : std::vector{skipped("privacy budget", "it needs the notes and the account")};
  checks.insert(checks.end(), spending.begin(), spending.end());
  const auto models = find_dependencies(notes, {&index, 1});
  std::ranges::move(models ? check_models(config, models->all)
                           : std::vector{failed("models", models.error().detail)},
                    std::back_inserter(checks));
  if (auto misfit = client_part_misfit(config, !site.hospital.servers.empty()); !misfit.empty())
    checks.push_back(warning("client part", std::move(misfit)));
  // It only warns, since a hospital names its terminology after accepting the study.
  if (const auto count = check_count_details(config); !count)
    checks.push_back(warning("count", count.error().detail));
  return checks;
}

std::vector<Check> preflight(const PreflightOptions& options, WallTime now) {
  return Preflight{options}.run(now);
}

}  // namespace hippocrypt::app
