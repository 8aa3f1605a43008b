#include "federation/client/evaluation/paired_losses.hpp"

#include <cmath>
#include <map>
#include <unordered_set>

#include "task/scoring/note_blind_model.hpp"

namespace hippocrypt::federation {
namespace {

/// A token is rare if a model without the note gives it less than this probability.
constexpr double rare_token_probability = 0.02;

}  // namespace

PairedLosses::PairedLosses(const HospitalData& data, std::size_t vocabulary) {
  task::NoteBlindModel baseline{vocabulary};
  for (const DataUnit& unit : data.train) {
    for (const TokenSequence& sequence : unit.sequences) baseline.learn(sequence);
  }
  for (std::size_t i = 0; i < data.heldout.size(); ++i) {
    const TokenSequence& sequence = data.heldout[i];
    const std::vector<float> losses = baseline.losses(sequence);
    std::unordered_set<std::uint32_t> of_input;
    for (std::size_t place = 0, learned = 0; place < sequence.size(); ++place) {
      if (!sequence.learned[place]) {
        of_input.insert(sequence.tokens[place]);
        continue;
      }
      const float loss = losses[learned++];
      const bool is_rare = std::exp(-static_cast<double>(loss)) < rare_token_probability;
      tokens_.push_back({data.heldout_patients.at(i), loss,
                         is_rare && of_input.contains(sequence.tokens[place])});
    }
  }
}

std::vector<task::PatientLosses> PairedLosses::by_patient() const {
  if (!before || !after || before->size() != tokens_.size() || after->size() != tokens_.size())
    return {};
  std::map<std::uint32_t, task::PatientLosses> patients;
  for (std::size_t i = 0; i < tokens_.size(); ++i) {
    const task::SummedLosses token{1, (*before)[i], (*after)[i], tokens_[i].loss_without_note};
    if (!std::isfinite(token.before) || !std::isfinite(token.after)) continue;
    task::PatientLosses& patient = patients[tokens_[i].patient];
    patient.answers += token;
    if (tokens_[i].is_copied) patient.copied += token;
  }
  std::vector<task::PatientLosses> all;
  all.reserve(patients.size());
  for (const auto& [number, losses] : patients) all.push_back(losses);
  return all;
}

}  // namespace hippocrypt::federation
