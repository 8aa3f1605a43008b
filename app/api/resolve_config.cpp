#include "app/api/resolve_config.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/remaining_run.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/settings/document.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/site_config.hpp"
#include "app/settings/suggest.hpp"
#include "base/guarded_call.hpp"
#include "federation/common/ledger_place.hpp"
#include "task/notes/supplied_notes.hpp"

namespace hippocrypt::app {
namespace {

Error refused_source(const std::string& hospital, const std::string& why) {
  return Error{Errc::invalid_config,
               fmt::format("the note source for '{}' cannot be used: {}", shown(hospital), why)};
}

/// Checks all sources before any is read. `local` are the hospitals that may have one.
Status check_note_sources(const NoteSources& sources, const std::vector<std::string>& local,
                          const federation::PrivacyConfig& privacy) {
  for (const auto& [name, source] : sources) {
    if (!source) return refused_source(name, "it is a null pointer");
    if (std::find(local.begin(), local.end(), name) == local.end()) {
      return refused_source(
          name, local.empty() ? "the configuration has no [[hospital]] section"
                              : "no such hospital trains here; use " + word_list(local, "or"));
    }
    if (privacy.ledger == federation::LedgerPlace::run) continue;
    if (federation::is_ledger_home_chosen(privacy.ledger_home)) continue;
    return refused_source(
        name,
        "it has no file that could be marked with its privacy account, so another user or "
        "container would start these patients at epsilon 0; set privacy.ledger_home or "
        "HIPPOCRYPT_HOME to a permanent folder");
  }
  return {};
}

Result<ResolvedRun> with_note_sources(ResolvedRun run, const NoteSources& sources) {
  for (federation::HospitalConfig& hospital : run.config.hospitals) {
    const auto found = sources.find(hospital.name);
    if (found == sources.end()) continue;
    hospital.notes.clear();
    const notes::ReadOptions given = hospital.note_fields;
    hospital.note_fields = {.annotated = given.annotated, .uncoded = given.uncoded};
    const notes::ReadOptions reading{.uncoded = given.uncoded,
                                     .asked = {.reads_inputs = run.config.task.writes_answers()},
                                     .is_of_earlier_run = given.is_of_earlier_run};
    const std::string name = hospital.notes_name();
    HIPPOCRYPT_TRY(auto supplied, guarded_call(name, [&] { return found->second->read(); }));
    HIPPOCRYPT_TRY(run.notes.by_hospital[hospital.name],
                   notes::read_supplied_notes(std::move(supplied), name, reading));
    notes::declare_annotated(run.notes.by_hospital[hospital.name].notes,
                             hospital.note_fields.annotated);
  }
  return run;
}

}  // namespace

std::vector<std::string> hospitals_of(const NoteSources& sources) {
  std::vector<std::string> names;
  names.reserve(sources.size());
  for (const auto& entry : sources) names.push_back(entry.first);
  return names;
}

Result<ResolvedRun> resolve_config(const Config& config, const NoteSources& sources,
                                   const std::filesystem::path& resumed) {
  HIPPOCRYPT_TRY(const Document document, Document::load(config.file(), config.overrides()));
  if (!sources.empty()) {
    // A mistyped name is reported as such, and not as the notes that its hospital then lacks.
    HIPPOCRYPT_TRY(const auto named, read_config(document, {.all_notes = true}));
    std::vector<std::string> local;
    for (const auto& hospital : named.hospitals) {
      if (hospital.deal.pool.empty()) local.push_back(hospital.name);
    }
    HIPPOCRYPT_TRY_VOID(check_note_sources(sources, local, named.privacy));
  }
  std::vector<federation::Setting> begun;
  if (!resumed.empty()) begun = begun_settings(resumed, document);
  HIPPOCRYPT_TRY(auto resolved,
                 read_config(document, {.notes_of = hospitals_of(sources), .begun = begun}));
  if (resolved.evaluation.counting.comes_first) {
    return document.problem("evaluation.count_first",
                            "is for a study; set it to false, and count in a run of its own with "
                            "evaluation.count");
  }
  if (!resumed.empty()) keep_earlier_reading(resumed, resolved);
  return with_note_sources({std::move(resolved), {}, {}}, sources);
}

Result<ResolvedRun> resolve_site(const Config& config, const NoteSources& sources,
                                 const std::optional<std::string>& joined) {
  HIPPOCRYPT_TRY(auto site, load_site_of(federation::PartyRole::hospital, config.file(),
                                         config.overrides(), hospitals_of(sources)));
  if (joined && !site.federation.empty()) {
    HIPPOCRYPT_TRY(const Document shared, Document::load(site.federation, {}));
    site.federation_overrides = next_run_overrides(shared, site.hospital.folder, *joined);
  }
  HIPPOCRYPT_TRY(auto resolved, config_of_site(site, joined.value_or("")));
  HIPPOCRYPT_TRY_VOID(check_note_sources(sources, {site.name}, resolved.privacy));
  keep_reading_of_site(site.hospital.folder, resolved);
  return with_note_sources({std::move(resolved), {}, std::move(site)}, sources);
}

}  // namespace hippocrypt::app
