#include "app/inference/session/remote_model.hpp"

#include <utility>

#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/site_config.hpp"
#include "base/file.hpp"

namespace hippocrypt::app {
namespace {

Result<federation::FederationConfig> read_without_notes(
    const Document& document, std::span<const federation::Setting> begun = {}) {
  return read_config(document, {.all_notes = true, .strategy = true, .begun = begun});
}

Result<RemoteModel> with_its_server(federation::FederationConfig config, const std::string& name) {
  if (config.server.site.empty()) {
    return Error{Errc::invalid_config,
                 name +
                     " names no remote blind server; give --site a hospital's site file, or a "
                     "configuration that `hippocrypt init` has written with --server"};
  }
  HIPPOCRYPT_TRY(auto site, load_site_with_servers(config.server.site));
  config.encryption.oracle = config.encryption.uses_server() ? config.encryption.oracle
                                                             : federation::OracleKind::encrypted;
  config.encryption.engine = {};
  return RemoteModel{std::move(site), std::move(config)};
}

}  // namespace

Result<federation::FederationConfig> config_without_notes_of(const std::filesystem::path& run) {
  HIPPOCRYPT_TRY(const Document document, document_of_run(run));
  return read_without_notes(document, begun_settings(run));
}

Result<RemoteModel> find_remote_model(const ModelOptions& options) {
  const std::filesystem::path given = options.site;
  if (is_there(given / "run.json")) {
    HIPPOCRYPT_TRY(auto config, config_without_notes_of(given));
    return with_its_server(std::move(config), options.site);
  }
  HIPPOCRYPT_TRY(const Document document, Document::load(given, {}));
  if (document.find("site") == nullptr) {
    HIPPOCRYPT_TRY(auto config, read_without_notes(document));
    return with_its_server(std::move(config), options.site);
  }
  HIPPOCRYPT_TRY(auto site, load_site_of(federation::PartyRole::hospital, given, {}));
  if (!site.federation.empty()) {
    HIPPOCRYPT_TRY(auto config, load_federation_of(site));
    return RemoteModel{std::move(site), std::move(config)};
  }
  const auto run = (std::filesystem::path{options.adapter} / "..").lexically_normal();
  if (options.adapter.empty() || !is_there(run / "run.json")) {
    return Error{Errc::invalid_config, options.site +
                                           " names no model; add --run, or give --site the "
                                           "configuration of a run instead"};
  }
  HIPPOCRYPT_TRY(auto config, config_without_notes_of(run));
  config.server.site = given;
  return with_its_server(std::move(config), options.site);
}

}  // namespace hippocrypt::app
