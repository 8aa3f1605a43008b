#include "app/training/public_notes.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "app/records/runs/trained_notes.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/registry/tag_store.hpp"

namespace hippocrypt::app {
namespace {

Ancestors ancestors_of(const IntendedRun& run, const privacy::ModelHistory& inherited) {
  Ancestors ancestors;
  ancestors.public_runs.insert(inherited.public_runs.begin(), inherited.public_runs.end());
  for (const auto& earlier : inherited.runs) {
    if (federation::is_private(earlier) && earlier.ledger == "dataset")
      ancestors.charged_runs.insert(earlier.run);
  }
  for (const auto& adapter : {run.config.adapter.start, run.first_adapter}) {
    if (!adapter.empty()) ancestors.folders.push_back(adapter / ".." / "..");
  }
  return ancestors;
}

/// Reads the checkpoint that a run of `train` keeps.
bool has_trained_on(const std::filesystem::path& run_folder,
                    const std::vector<Hash256>& fingerprints) {
  const auto kept = federation::CheckpointStore{run_folder / "checkpoints", 1}.load_latest();
  return kept && std::ranges::any_of(fingerprints, [&kept](const Hash256& fingerprint) {
           const federation::Setting wanted{federation::notes_content_key, to_hex(fingerprint)};
           return std::ranges::count(kept->settings, wanted) > 0;
         });
}

/// Returns those of the runs whose folders show exactly these notes. This needs no ledger home.
std::set<std::string> runs_on_same_notes(const std::set<std::string>& runs,
                                         const Ancestors& ancestors,
                                         const federation::HospitalNotes& own) {
  std::set<std::string> found;
  if (runs.empty()) return found;
  std::vector<Hash256> fingerprints = own.participants.identity.fingerprints;
  fingerprints.push_back(notes::dataset_fingerprint(own.file.notes));
  for (const auto& folder : ancestors.folders) {
    for (const std::string& name : runs) {
      // A statement comes from outside, so a name in it must not lead to another folder.
      if (name.find('/') == std::string::npos && has_trained_on(folder / name, fingerprints))
        found.insert(name);
    }
  }
  return found;
}

Status check_declared_public(const IntendedRun& run, const Ancestors& ancestors,
                             const federation::HospitalNotes& own) {
  const auto earlier = runs_on_same_notes(ancestors.charged_runs, ancestors, own);
  if (earlier.empty()) return {};
  return Error{Errc::mismatch,
               fmt::format("the start descends from run {}, which protected the notes in {}, so "
                           "they are not public; train on them without --public",
                           *earlier.begin(), run.config.hospitals[own.index].notes_name())};
}

Status store_public_tags(const IntendedRun& run, const std::string& name) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home(run.config.privacy.ledger_home));
  HIPPOCRYPT_TRY(const auto* own, run.notes.of(run.hospitals.front()));
  const auto store = privacy::TagStore::of_public_runs(home);
  HIPPOCRYPT_TRY(const FileLock lock, store.lock());
  return store.add(name, own->participants.identity.tags);
}

}  // namespace

Status PublicNotes::check(const IntendedRun& run, const privacy::ModelHistory& inherited,
                          RunChannel& channel) {
  const Ancestors ancestors = run.resumed ? Ancestors{} : ancestors_of(run, inherited);
  for (const std::size_t hospital : run.hospitals) {
    if (channel.stop()) break;
    const auto own = run.notes.of(hospital);
    if (!own) continue;
    HIPPOCRYPT_TRY_VOID(run.config.privacy.is_public ? check_declared_public(run, ancestors, **own)
                                                     : check_start(run, ancestors, **own, channel));
  }
  return {};
}

Status PublicNotes::check_start(const IntendedRun& run, const Ancestors& ancestors,
                                const federation::HospitalNotes& own, RunChannel& channel) {
  if (run.resumed || !is_private(run.config.privacy)) return {};
  const bool has_account = run.config.privacy.ledger == federation::LedgerPlace::dataset;
  const bool may_get_any_start =
      has_account && run.is_joining && !run.config.privacy.allows_overlap;
  if (ancestors.public_runs.empty() && !may_get_any_start) return {};
  auto found = runs_on_same_notes(ancestors.public_runs, ancestors, own);
  HIPPOCRYPT_TRY(const auto tagged, federation::public_runs_on_notes(run.config, own));
  found.insert(tagged.begin(), tagged.end());
  const auto refusal = [&](const std::string& name, const char* consequence) {
    return Error{Errc::mismatch,
                 fmt::format("run {} learned some of the notes in {} with --public, and {}", name,
                             run.config.hospitals[own.index].notes_name(), consequence)};
  };
  const auto inherited = std::ranges::find_first_of(found, ancestors.public_runs);
  if (inherited != found.end()) {
    Error error = refusal(*inherited,
                          "this run depends on its weights, which no later noise protects; train a "
                          "start on public or synthetic notes under a new run name, or use none");
    if (has_account) return error;
    channel.note(Notice::warning("notes_declared_public", error.detail));
    public_starts_[run.config.hospitals[own.index].name].push_back(*inherited);
  }
  if (found.empty() || !may_get_any_start) return {};
  Error error =
      refusal(*found.begin(),
              "the aggregator might start from its weights; if they never left this hospital, "
              "confirm that with --allow-overlap");
  error.reason = ErrorReason::notes_overlap;
  return error;
}

Status PublicNotes::record(const IntendedRun& run, const std::filesystem::path& run_folder,
                           RunChannel& channel) const {
  for (const auto& [hospital, starts] : public_starts_)
    HIPPOCRYPT_TRY_VOID(privacy::record_overlaps(run_folder, hospital, {{}, starts}));
  if (!run.config.privacy.is_public) return {};
  const Status stored = store_public_tags(run, run_name_of(run_folder));
  if (stored) return {};
  channel.note(Notice::warning(
      "not_saved", "a later run may not notice that these notes were declared public: " +
                       stored.error().detail));
  return {};
}

}  // namespace hippocrypt::app
