#pragma once
// The notes of a run's hospitals. Each export is read once, when it is first needed, and the
// checks, the plan, the training and the verdict share the result.

#include <map>
#include <mutex>
#include <string>

#include "federation/client/data/dealt_notes.hpp"
#include "federation/client/data/participants.hpp"
#include "federation/client/evaluation/scored_units.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

struct HospitalNotes {
  std::size_t index = 0;  ///< which of config.hospitals
  notes::NoteFile file;   ///< without the patients that its share and privacy.patients leave out
  Participants participants = {};
  ScoredUnits scored = {};  ///< of [evaluation]

  bool is_capped() const { return participants.beyond_cap > 0; }
};

/// Says where notes come from, if not straight from the files that the configuration names.
struct NoteSupply {
  std::map<std::string, notes::NoteFile> by_hospital = {};
  ExportReader read = {};  ///< empty: notes::read_notes
};

class RunNotes {
 public:
  explicit RunNotes(FederationConfig config, NoteSupply supply = {})
      : config_{std::move(config)}, supply_{std::move(supply)} {}

  const FederationConfig& config() const { return config_; }

  /// Returns the hospital's notes, or always the same error. Errors: those of read(),
  /// check_privacy_unit, scored_units and choose_participants.
  Result<const HospitalNotes*> of(std::size_t hospital);

  /// Returns the same for training, which frees each text as it becomes tokens. Of a hospital with
  /// a file of its own, only the held-out notes stay, so one that restarts reads the file again.
  /// Unlike the other functions, it may be called from several threads.
  Result<HospitalNotes> take(std::size_t hospital);

  /// Returns the held-out notes, masked as for training. Errors also: those of heldout_notes.
  Result<std::vector<notes::Note>> heldout(std::size_t hospital);

  /// Hands over the notes of the run's cohorts, unchecked. Call it once, and instead of the
  /// functions above. Errors: those of read_export() and select_cohorts.
  Result<notes::NoteFile> read(std::size_t hospital);
  /// Does the same for all notes, also of other cohorts and of withdrawn patients. Errors: those of
  /// read_notes and deal_notes.
  Result<notes::NoteFile> read_export(std::size_t hospital);

  /// Returns how each [[group]] has divided its patients. Errors: those of deal_notes.
  Result<std::vector<Partition>> partitions();

  /// Lets a run resume although patients of the hospital have withdrawn. `begun` are the settings
  /// that it began with.
  void resume_without_withdrawn(std::size_t hospital, std::vector<Setting> begun) {
    begun_[hospital] = std::move(begun);
  }
  /// Gives the fingerprints of such a hospital's notes in `settings` the values that they had.
  void restore_fingerprints(std::size_t hospital, std::vector<Setting>& settings) const;

 private:
  struct Loaded {
    Result<HospitalNotes> notes;
    bool is_taken = false;
  };
  Result<HospitalNotes> load(std::size_t hospital);
  Result<notes::NoteFile> read_file(const std::filesystem::path& path,
                                    notes::ReadOptions options) const;
  Result<DealtNotes>& dealt();

  FederationConfig config_;
  NoteSupply supply_;
  std::optional<Result<DealtNotes>> dealt_;
  std::map<std::size_t, Loaded> loaded_;
  std::map<std::size_t, std::vector<Setting>> begun_;
  std::mutex mutex_;
};

}  // namespace hippocrypt::federation
