#pragma once
// A hospital's notes as token sequences, grouped by privacy unit.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/sha256.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note_file.hpp"
#include "task/sequences/note_sequences.hpp"

namespace hippocrypt::federation {

using task::append_sequences;
using task::predicted_tokens;
using task::TextCodec;
using task::TokenSequence;

/// What is sampled and clipped together: all notes of a patient, or one note.
struct DataUnit {
  std::vector<TokenSequence> sequences;
  /// A step takes no more tokens of the unit: it draws among the sequences (window_draw.hpp).
  std::size_t step_tokens = SIZE_MAX;
  /// Nor does it take more tokens that the adapter acts on.
  std::size_t step_adapted_tokens = SIZE_MAX;

  std::size_t token_count() const;
  std::size_t adapted_tokens() const;
  /// Returns the most tokens that the unit takes of a step's capacity.
  std::size_t most_step_tokens() const {
    return std::min({adapted_tokens(), step_tokens, step_adapted_tokens});
  }
};

/// Returns the most tokens that each unit adds to a batch.
std::vector<std::uint32_t> token_counts(const std::vector<DataUnit>& units);

/// What had to be changed on the way; shown to the hospital, never sent.
struct DataReport : task::SequenceReport {
  std::vector<std::string> reading;     ///< how the file was read: notes::describe
  std::vector<std::string> highlights;  ///< those of them that even a brief output shows
  std::vector<Notice> warnings;         ///< what makes a training worse than it need be
  std::size_t patients_beyond = 0;      ///< left out, because privacy.patients is lower
  std::size_t outside_share = 0;        ///< patients left out by the hospital's share
  std::size_t dropped_notes = 0;        ///< beyond max_patient_tokens of their unit
  std::size_t invalid_utf8_lines = 0;
  std::size_t identifiers_masked = 0;
  std::size_t heldout_notes_unused = 0;  ///< beyond the evaluation's capacity
};

/// What the data had to lose, in one line: "421 training units, 500 notes, ...".
std::string describe(const DataReport& report, std::size_t training_units);

struct HospitalData {
  std::vector<DataUnit> train;
  std::vector<TokenSequence> heldout;
  Hash256 fingerprint;  ///< of the training patients and texts
  DataReport report;

  /// Returns the most tokens of a batch that holds every unit.
  std::size_t training_tokens() const {
    std::size_t sum = 0;
    for (const DataUnit& unit : train) sum += unit.most_step_tokens();
    return sum;
  }
  /// Every sequence continues these public tokens of the task's examples.
  task::TokenIds prefix = {};
  /// Numbers the patient of each held-out sequence of a decoder.
  std::vector<std::uint32_t> heldout_patients = {};
};

/// Tokenises and cuts the notes that errors call `name`, and frees each text as it becomes tokens.
/// A text has before it what the tokenizer puts there, and EOS behind
/// it; a prompt and its completion are tokenised apart, then joined; a conversation is in the
/// model's chat format. A sequence has at most max_note_tokens and `max_context` tokens, a unit at
/// most max_patient_tokens. With training.loss = completion only completions and the assistant's
/// turns are learned, and texts whole. With codec.task, see Task::sequences instead. Held-out
/// sequences beyond `eval_capacity_tokens` are sampled. With `may_be_empty`, a unit without
/// sequences stands in for missing training notes, so that the steps hold only noise. Errors: those
/// of render_chat; unsupported (a conversation without a chat format); out_of_range (an empty
/// split); invalid_config (patients as units of notes that name none).
Result<HospitalData> make_hospital_data(notes::NoteFile file, const std::string& name,
                                        TextCodec codec, const TrainingConfig& training,
                                        PrivacyUnit unit, std::size_t max_context,
                                        std::size_t eval_capacity_tokens,
                                        bool may_be_empty = false);

/// Returns how the file's notes form privacy units. Rows with one input, which reading has given
/// one ID, count as a single note, so they stay together as a patient's notes do.
inline PrivacyUnit grouping_of(const notes::NoteFileReport& report, PrivacyUnit unit) {
  return report.has_input_units ? PrivacyUnit::patient : unit;
}

/// Errors: invalid_config (patients as units of the notes `name`, which name none; notes as units,
/// if the split of several depends on another).
Status check_privacy_unit(const notes::NoteFileReport& report, const std::string& name,
                          PrivacyUnit unit);

/// The held-out patients as units, cut as those that are trained on: what an audit compares them
/// with. Errors: those of make_hospital_data.
Result<std::vector<DataUnit>> heldout_units(notes::NoteFile file, TextCodec codec,
                                            const TrainingConfig& training, PrivacyUnit unit,
                                            std::size_t max_context);

/// Returns the held-out notes, masked as for training if `deidentify` is set. Errors:
/// limit_exceeded.
Result<std::vector<notes::Note>> heldout_notes(notes::NoteFile file, bool deidentify,
                                               PrivacyUnit unit = PrivacyUnit::patient,
                                               const task::TaskConfig& task = {});

/// All notes of one split as sequences, in the order of the file; also those that nothing could be
/// learned from.
struct NoteSequences {
  std::vector<TokenSequence> sequences;
  Hash256 fingerprint;        ///< of these patients and texts; that of the training data for train
  std::size_t truncated = 0;  ///< notes longer than max_tokens
  notes::NoteFileReport reading;
  std::vector<notes::Note> notes;  ///< that the sequences were made of, all marked as train
};

/// For uses of notes that are no training. Errors: those of read_notes and render_chat; unsupported
/// (a conversation without a chat format); out_of_range (no note of the split).
Result<NoteSequences> load_note_sequences(const std::filesystem::path& notes, TextCodec codec,
                                          notes::Split split, std::size_t max_tokens,
                                          const notes::ReadOptions& options = {});

}  // namespace hippocrypt::federation
