#include "app/settings/site_config.hpp"

#include <algorithm>
#include <cmath>

#include "app/settings/load_config.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"
#include "app/settings/suggest.hpp"
#include "base/file.hpp"
#include "base/net/http/exchange.hpp"
#include "base/net/identity/certificate.hpp"
#include "base/net/link/place.hpp"
#include "base/text.hpp"
#include "task/config/asked_labels.hpp"

namespace hippocrypt::app {
namespace {

using federation::PartyRole;
using federation::SiteFile;

/// No other machine is meant to reach a party whose certificate names only this one.
void narrow_to_loopback(const federation::TlsConfig& tls, federation::ListenConfig& listen) {
  const auto pem = read_file(tls.certificate, max_config_bytes);
  const auto facts = pem ? net::facts_of_bytes(*pem) : pem.error();
  if (!facts || facts->hosts.empty()) return;  // The listener says what is wrong.
  const auto is_local = [](const std::string& host) {
    return host == "::1" || net::is_this_machine(lower(host));
  };
  if (!std::ranges::all_of(facts->hosts, is_local)) return;
  const std::string host = lower(facts->hosts.front());
  listen.address = host == "localhost" ? "127.0.0.1" : host;
}

/// Returns whether the file is that of a server which pairs with hospitals, or of such a hospital.
bool is_without_study(const Document& document) {
  if (document.find("site.federation") != nullptr) return false;
  if (document.find("pairing") != nullptr) return true;
  return document.find("server") != nullptr && document.find("aggregator") == nullptr;
}

void make_optional(federation::SettingRows& rows, std::string_view key) {
  for (auto& row : rows) {
    if (row.key == key) row.default_text = nullptr;
  }
}

std::vector<std::string> sections_of(PartyRole role, bool has_study = true) {
  switch (role) {
    case PartyRole::hospital:
      return {"site", "tls", "hospital", "aggregator", "server", "engine"};
    case PartyRole::server:
      if (has_study) return {"site", "tls", "listen", "model", "limits"};
      return {"site", "tls", "listen", "model", "limits", "pairing", "encryption", "server"};
    case PartyRole::aggregator:
      break;
  }
  return {"site", "tls", "listen"};
}

Status read_identity(const Document& document, SiteFile& site) {
  SectionReader{document, "site"}.read(settings_of(site));  // the role decides what else there is
  const bool is_aggregator = site.role == PartyRole::aggregator;
  if (is_aggregator) site.aggregator.runs = document.path().parent_path() / "runs";
  SectionReader reader{document, "site"};
  federation::SettingRows rows = settings_of(site);
  if (!is_aggregator && is_without_study(document)) make_optional(rows, "federation");
  reader.read(rows);
  if (is_aggregator) reader.require("certificates", "the folder of the hospitals' certificates");
  return reader.finish();
}

/// How many [[name]] sections there are. Errors: invalid_config (not a list).
Result<std::size_t> count_of(const Document& document, const std::string& name) {
  const toml::node* node = document.find(name);
  if (node == nullptr) return std::size_t{0};
  if (const toml::array* array = node->as_array()) return array->size();
  return document.problem(
      name, "must be a list, not " + kind_text(*node) + ": write [[" + name + "]] before each");
}

Status read_hospital_site(const Document& document, federation::HospitalSite& site,
                          bool has_note_source) {
  federation::SettingRows rows = settings_of(site);
  for (auto& row : rows) {
    auto* const field = std::get_if<federation::settings::Notes>(&row.field);
    if (field == nullptr || !has_note_source) continue;
    field->exists = federation::settings::Exists::unchecked;
    row.default_text = nullptr;  // no longer required
  }
  const bool has_study = !is_without_study(document);
  if (!has_study) make_optional(rows, "notes");
  HIPPOCRYPT_TRY_VOID(read_section(document, "hospital", rows));
  if (has_study)
    HIPPOCRYPT_TRY_VOID(read_section(document, "aggregator", settings_of(site.aggregator)));
  HIPPOCRYPT_TRY(site.engine, read_engine(document));
  HIPPOCRYPT_TRY(const auto servers, count_of(document, "server"));
  for (std::size_t i = 0; i < servers; ++i) {
    const std::string name = "server." + std::to_string(i);
    HIPPOCRYPT_TRY_VOID(read_section(document, name, settings_of(site.servers.emplace_back())));
  }
  return {};
}

Status read_server_site(const Document& document, federation::ServerSite& site) {
  HIPPOCRYPT_TRY_VOID(read_section(document, "listen", settings_of(site.listen)));
  HIPPOCRYPT_TRY(const auto models, count_of(document, "model"));
  if (models == 0) {
    return document.problem("model",
                            "missing: write a [[model]] section with a path for each "
                            "model that the server has");
  }
  for (std::size_t i = 0; i < models; ++i) {
    auto& model = site.models.emplace_back();
    const std::string section = "model." + std::to_string(i);
    SectionReader reader{document, section};
    reader.read(settings_of(model));
    resolve_model_path(reader, document.find(section + ".path"), model.path);
    if (reader.has("path") && !is_there(model.path)) {
      reader.complain("path", "there is no folder or file " + model.path.string());
    }
    HIPPOCRYPT_TRY_VOID(reader.finish());
  }
  HIPPOCRYPT_TRY_VOID(read_section(document, "limits", settings_of(site.limits)));
  if (!is_without_study(document)) return {};
  HIPPOCRYPT_TRY_VOID(read_section(document, "pairing", settings_of(site.pairing)));
  if (net::split_place(site.pairing.address).port == 0)
    return document.problem("pairing.address", "must be HOST:PORT");
  HIPPOCRYPT_TRY(site.encryption, read_encryption(document));
  return read_section(document, "server", settings_of(site.compute));
}

}  // namespace

Result<SiteFile> load_site(const std::filesystem::path& path,
                           std::span<const std::string> overrides,
                           std::span<const std::string> with_note_source) {
  HIPPOCRYPT_TRY(const Document document, Document::load(path, overrides));
  SiteFile site;
  HIPPOCRYPT_TRY_VOID(read_identity(document, site));
  HIPPOCRYPT_TRY_VOID(check_sections(document, sections_of(site.role, !site.federation.empty())));
  HIPPOCRYPT_TRY_VOID(read_section(document, "tls", settings_of(site.tls)));
  if (site.role == PartyRole::hospital) {
    site.tls.party = site.name;
    site.hospital.signing_key = site.tls.key.parent_path() / "signing.key";
    HIPPOCRYPT_TRY_VOID(read_hospital_site(document, site.hospital, !with_note_source.empty()));
  } else if (site.role == PartyRole::server) {
    HIPPOCRYPT_TRY_VOID(read_server_site(document, site.server));
  } else {
    HIPPOCRYPT_TRY_VOID(read_section(document, "listen", settings_of(site.aggregator.listen)));
  }
  if (site.role != PartyRole::hospital && document.find("listen.address") == nullptr) {
    narrow_to_loopback(
        site.tls, site.role == PartyRole::server ? site.server.listen : site.aggregator.listen);
  }
  return site;
}

Result<bool> is_site_file(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const Document document, Document::load(path, {}));
  return document.find("site") != nullptr;
}

Result<SiteFile> load_site_of(PartyRole role, const std::filesystem::path& path,
                              std::span<const std::string> overrides,
                              std::span<const std::string> with_note_source) {
  HIPPOCRYPT_TRY(auto site, load_site(path, overrides, with_note_source));
  if (site.role == role) return site;
  return Error{Errc::invalid_config, path.string() + " has role = \"" + to_string(site.role) +
                                         "\"; this program takes the file of a party with role " +
                                         "= \"" + to_string(role) + "\""};
}

Result<federation::FederationConfig> load_federation_of(
    const SiteFile& site, std::span<const federation::Setting> begun) {
  if (site.federation.empty()) {
    return Error{Errc::invalid_config,
                 "the site file of " + site.name + " belongs to no study; give it to " +
                     (site.role == PartyRole::server ? "hippocrypt-server"
                                                     : "`hippocrypt train` with --server")};
  }
  HIPPOCRYPT_TRY(const Document shared, Document::load(site.federation, site.federation_overrides));
  HIPPOCRYPT_TRY(auto config, read_federation(shared, site.role, begun));
  if (site.role != PartyRole::hospital) return config;
  return with_own_hospital(std::move(config), site);
}

Result<SiteFile> load_site_with_servers(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(auto site, load_site_of(PartyRole::hospital, path, {}));
  if (!site.hospital.servers.empty()) return site;
  return Error{Errc::invalid_config,
               path.string() + " names no blind server; add a [[server]] section to it"};
}

Result<std::optional<SiteFile>> load_remote_server(const federation::FederationConfig& config) {
  if (config.server.site.empty() || !config.encryption.uses_server())
    return std::optional<SiteFile>{};
  if (!is_there(config.server.site)) {
    return Error{Errc::invalid_config,
                 "server.site names " + config.server.site.string() +
                     ", which does not exist; ask the server's operator for a new pairing file, "
                     "and give it to `hippocrypt train` with --server"};
  }
  HIPPOCRYPT_TRY(auto site, load_site_with_servers(config.server.site));
  return std::optional{std::move(site)};
}

Result<federation::HospitalSite> read_hospital_sections(const Document& document) {
  federation::HospitalSite site;
  HIPPOCRYPT_TRY_VOID(check_sections(document, sections_of(PartyRole::hospital)));
  HIPPOCRYPT_TRY_VOID(read_hospital_site(document, site, false));
  return site;
}

Result<federation::FederationConfig> with_own_hospital(federation::FederationConfig config,
                                                       const federation::SiteFile& site) {
  const auto names = config.hospital_names();
  if (std::find(names.begin(), names.end(), site.name) == names.end()) {
    return Error{Errc::invalid_config, site.federation.string() + " lists no hospital '" +
                                           site.name + "'; it has " + word_list(names, "and")};
  }
  auto& own = config.hospitals[hospital_index(config, site)];
  own.notes = site.hospital.notes;
  std::vector<std::string> annotated = std::move(own.note_fields.annotated);
  own.note_fields = site.hospital.note_fields;
  read_for_training(config.task, own.note_fields);
  if (own.note_fields.annotated.empty()) own.note_fields.annotated = std::move(annotated);
  if (const std::string fault = annotated_fault(config, own); !fault.empty())
    return Error{Errc::invalid_config, "hospital.notes: " + fault};
  if (!std::isnan(site.hospital.budget)) own.budget = site.hospital.budget;
  if (!std::isnan(site.hospital.collusion_budget))
    own.collusion_budget = site.hospital.collusion_budget;
  if (!std::isnan(site.hospital.share)) own.share = site.hospital.share;
  if (site.hospital.constant_time) config.privacy.constant_time = true;
  config.privacy.allows_not_private = site.hospital.allow_not_private;
  config.encryption.engine = site.hospital.engine;
  if (config.encryption.is_undecided() && site.hospital.servers.empty()) {
    config.encryption.server_blocks = 0;
  }
  return config;
}

std::size_t hospital_index(const federation::FederationConfig& config, const SiteFile& site) {
  const auto names = config.hospital_names();
  const auto found = std::find(names.begin(), names.end(), site.name);
  HIPPOCRYPT_CHECK(found != names.end());
  return static_cast<std::size_t>(found - names.begin());
}

}  // namespace hippocrypt::app
