#include "app/records/runs/written_settings.hpp"

#include <nlohmann/json.hpp>

#include "app/settings/factor_file.hpp"
#include "app/settings/former_settings.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/site_config.hpp"
#include "base/file.hpp"
#include "federation/common/retired_settings.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* written_settings_file = "settings.json";
constexpr federation::JsonFormat written_settings_format{1, 16U << 20, 16,
                                                         " is damaged; delete the file"};

Result<WrittenFile> read_written(const std::filesystem::path& file,
                                 const std::vector<std::string>& overrides) {
  HIPPOCRYPT_TRY(std::string text, read_config_with_factor(file));
  std::error_code ignored;
  return WrittenFile{std::filesystem::absolute(file, ignored), std::move(text), overrides};
}

Result<Document> parse_written(const WrittenFile& file) {
  return Document::parse(file.text, file.path, file.overrides);
}

nlohmann::json written_json(const WrittenFile& file) {
  return {{"path", file.path.string()}, {"text", file.text}, {"overrides", file.overrides}};
}

WrittenFile written_in(const nlohmann::json& json) {
  return {json.at("path").get<std::string>(), json.at("text"), json.at("overrides")};
}

}  // namespace

Result<WrittenSettings> WrittenSettings::read(const std::filesystem::path& file,
                                              const std::vector<std::string>& overrides,
                                              const std::optional<federation::SiteFile>& site) {
  HIPPOCRYPT_TRY(WrittenFile given, read_written(file, overrides));
  if (!site) return WrittenSettings{std::move(given), std::nullopt};
  HIPPOCRYPT_TRY(WrittenFile shared, read_written(site->federation, site->federation_overrides));
  return WrittenSettings{std::move(shared), std::move(given)};
}

Result<std::optional<WrittenSettings>> WrittenSettings::load(
    const std::filesystem::path& run_folder) {
  const auto decode = [](const nlohmann::json& json) {
    WrittenSettings settings{written_in(json.at("federation")), std::nullopt};
    if (json.contains("site")) settings.site = written_in(json.at("site"));
    settings.has_note_sources = json.value("note_sources", false);
    for (const nlohmann::json& pair : json.value("derived", nlohmann::json::array()))
      settings.derived.push_back({pair.at(0), pair.at(1)});
    return settings;
  };
  return load_json(run_folder / written_settings_file, written_settings_format, decode);
}

Status WrittenSettings::save(const std::filesystem::path& run_folder,
                             const federation::FederationConfig& config) const {
  const auto file = run_folder / written_settings_file;
  nlohmann::json json{{"version", written_settings_format.version},
                      {"federation", written_json(federation)}};
  if (site) json["site"] = written_json(*site);
  if (has_note_sources) json["note_sources"] = true;
  for (const auto& [key, value] : agreed_settings(config))
    json["derived"].push_back(nlohmann::json::array({key, value}));
  const auto text = json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
  return write_file_atomically(file, as_bytes(text), Readers::owner);
}

Result<Document> WrittenSettings::document() const {
  HIPPOCRYPT_TRY(Document file, parse_written(federation));
  for (const federation::RetiredSetting& row : federation::retired_settings()) {
    if (!is_retired_in(file, row)) continue;
    // The other keys of a strategy go with it.
    file.remove(row.key == "aggregation.strategy" ? "aggregation" : row.key);
  }
  return file;
}

Result<federation::FederationConfig> WrittenSettings::config(
    std::span<const federation::Setting> begun) const {
  HIPPOCRYPT_TRY(const Document file, document());
  if (!site) return read_config(file, {.begun = begun});
  HIPPOCRYPT_TRY(const Document own, parse_written(*site));
  federation::SiteFile hospital;
  hospital.name = own.root()["site"]["name"].value_or("");
  hospital.federation = federation.path;
  HIPPOCRYPT_TRY(hospital.hospital, read_hospital_sections(own));
  HIPPOCRYPT_TRY(auto shared, read_federation(file, federation::PartyRole::hospital, begun));
  return with_own_hospital(std::move(shared), hospital);
}

std::optional<ChangesSinceStart> WrittenSettings::changes_since(
    const WrittenSettings& began) const {
  const auto before = began.document(), now = document();
  if (!before || !now) return std::nullopt;
  return changes_since_start(*now, changed_settings(before->root(), now->root()));
}

}  // namespace hippocrypt::app
