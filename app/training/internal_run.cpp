#include "app/training/internal_run.hpp"

#include <algorithm>
#include <cmath>

#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/common/kept_start.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::app {
namespace {

Status record_internal_run(const IntendedRun& run, const std::string& name) {
  const federation::HospitalConfig& hospital = run.config.hospitals[run.hospitals.front()];
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
  HIPPOCRYPT_TRY(const auto marker, privacy::NotesMarker::read(hospital.notes));
  const bool has_other_name = marker && is_plain_name(marker->hospital);
  HIPPOCRYPT_TRY_VOID(create_private_folder(home));
  return privacy::record_overlaps(home, has_other_name ? marker->hospital : hospital.name,
                                  {.internal_runs = {name}});
}

void shrink_values(std::span<const float> start, double share, std::span<float> values) {
  for (std::size_t i = 0; i < values.size(); ++i)
    values[i] = std::lerp(start[i], values[i], static_cast<float>(share));
}

}  // namespace

void list_internal_run(const IntendedRun& run, const std::filesystem::path& run_folder,
                       RunChannel& channel) {
  if (!run.config.privacy.is_internal) return;
  if (const Status listed = record_internal_run(run, run_name_of(run_folder)); !listed) {
    channel.note(Notice::warning(
        "not_saved", "`budget --accounts` will not list this run: " + listed.error().detail));
  }
}

void shrink_to_start(const federation::FederationConfig& config, const model::LoraAdapter& start,
                     model::LoraAdapter& trained) {
  const double share = own_share(config);
  shrink_values(start.head().values(), share, trained.head().values());
  for (std::size_t block = start.first_block(); block < start.blocks(); ++block) {
    for (std::size_t i = 0; i < start.shapes().size(); ++i) {
      const auto& before = start.at(block, i);
      auto& after = trained.at(block, i);
      shrink_values(before.b.values(), share, after.b.values());
      // Where the start has no update, B alone scales the product exactly.
      if (std::ranges::any_of(before.b.values(), [](float value) { return value != 0; }))
        shrink_values(before.a.values(), share, after.a.values());
    }
  }
}

void shrink_to_start(const federation::FederationConfig& config, federation::LocalSite& site,
                     std::vector<float>& values) {
  model::LoraAdapter trained = site.trainer().adapter_of(values);
  shrink_to_start(config, site.trainer().adapter_of(site.start_values()), trained);
  model::gather<float>(trained, federation::trainable_of(config.adapter.mode), values);
}

}  // namespace hippocrypt::app
