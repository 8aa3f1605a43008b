#include "app/records/runs/begun_settings.hpp"

#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/planned_noise.hpp"
#include "app/settings/site_config.hpp"
#include "federation/aggregator/run_journal.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {

std::vector<federation::Setting> begun_settings(const std::filesystem::path& run_folder) {
  const auto written = WrittenSettings::load(run_folder);
  if (written && *written && !(*written)->derived.empty()) return (*written)->derived;
  // Runs up to release 0.6.0 have their settings only in their journals or checkpoints.
  if (auto listed = federation::RunJournal::settings_in(run_folder))
    return with_planned_noise(std::move(*listed), run_folder);
  const auto record = federation::load_run_record(run_folder);
  for (std::size_t i = 0; record && i < record->hospitals.size(); ++i) {
    auto listed = kept_settings(run_folder, record->hospitals[i].name);
    if (listed) return with_planned_noise(std::move(*listed), run_folder);
  }
  return {};
}

std::vector<federation::Setting> begun_settings(const std::filesystem::path& run_folder,
                                                const Document& file) {
  // Only the first of these opens a run with a note source.
  const auto written = WrittenSettings::load(run_folder);
  const auto began = written && *written ? (*written)->document() : document_of_run(run_folder);
  if (!began || changes_since_start(file, changed_settings(began->root(), file.root()))) return {};
  return begun_settings(run_folder);
}

std::vector<federation::Setting> begun_study_settings(const Document& file,
                                                      const std::filesystem::path& runs,
                                                      const std::string& named) {
  const auto run = federation::newest_run_of(runs, named.empty() ? training_name(file) : named);
  return run ? begun_settings(*run, file) : rules_of_count(file, runs);
}

Result<federation::FederationConfig> config_of_site(const federation::SiteFile& site,
                                                    const std::string& named) {
  if (site.role != federation::PartyRole::hospital || site.federation.empty())
    return load_federation_of(site);
  HIPPOCRYPT_TRY(const Document file, Document::load(site.federation, site.federation_overrides));
  return load_federation_of(site, begun_study_settings(file, site.hospital.folder, named));
}

}  // namespace hippocrypt::app
