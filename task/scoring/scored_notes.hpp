#pragma once
// The notes on which a model is scored.

#include <filesystem>
#include <map>
#include <set>
#include <span>

#include "hippocrypt/notice.hpp"
#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/same_input.hpp"

namespace hippocrypt::task {

/// Holds the cells patient and note of a table's row.
using NoteKey = std::pair<std::string, std::string>;

struct ScoredNotes {
  /// A note's patient_id here also names its file, so that patients of two files differ.
  std::vector<notes::Note> notes;
  std::vector<NoteKey> keys;                     ///< one for each note
  bool are_heldout = true;                       ///< false: some file is scored whole
  std::size_t passed_over = 0;                   ///< notes of the training split
  std::set<std::string> kinds_passed_over = {};  ///< of the facts of those notes
  std::string remarks;  ///< lines that say which part of each file is scored
  std::vector<Notice> warnings;
  notes::OriginMarks origins = {};  ///< name the files' accounts, and the models that touched them
  std::vector<std::string> fields = {};      ///< as which the labels were read
  notes::TrainedInputs trained_inputs = {};  ///< as far as they are known, if inputs are read
  std::filesystem::path run = {};            ///< It is set if these are the notes of that run.
  std::size_t unknown_answers = 0;           ///< counts the files' inputs whose answer is not known
};

/// Returns how many inputs of a file have no known answer, so that no score includes them.
std::size_t count_unknown_answers(const notes::NoteFileReport& report);

/// Sets the member `patient` of each item to the rank of its `note`'s patient among theirs, and
/// returns the number of patients.
template <class Item>
std::size_t number_patients(std::vector<Item>& items, std::span<const notes::Note> notes) {
  std::map<std::string_view, std::size_t> ranks;
  for (const Item& item : items) ranks[notes[item.note].patient_id] = 0;
  std::size_t count = 0;
  for (auto& [patient, rank] : ranks) rank = count++;
  for (Item& item : items) item.patient = ranks[notes[item.note].patient_id];
  return count;
}

}  // namespace hippocrypt::task
