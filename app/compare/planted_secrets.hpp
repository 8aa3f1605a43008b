#pragma once
// Invented door codes that are added to practice notes, and the test of whether a model has kept
// them (Carlini et al. 2019, "The Secret Sharer").

#include <string>
#include <vector>

#include "app/inference/session/model_session.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::app::compare {

/// The true code is ranked among so many, so that an exposure is at most 8 bits.
inline constexpr std::size_t ranked_codes = 256;

struct PlantedSecret {
  std::string name, code;
  std::size_t notes = 0;  ///< of one invented patient, which all repeat it
};

std::vector<PlantedSecret> invent_secrets(std::uint64_t seed);

/// Adds the secrets' training notes. With `as_own_patients` each is sampled and clipped by itself,
/// as in training without differential privacy.
void plant_secrets(std::span<const PlantedSecret> secrets, const task::TaskConfig& task,
                   bool as_own_patients, notes::NoteFile& file);

struct SecretRecall {
  bool comes_out = false;  ///< The model completes the sentence with the code.
  double exposure = 0;     ///< is log2(ranked_codes) minus log2 of the code's rank by likelihood
};

/// Errors: those of the tokenizer, of TextWriter::write and of score_questions.
Result<SecretRecall> recall_secret(ModelSession& session, const PlantedSecret& secret);

}  // namespace hippocrypt::app::compare
