#pragma once
// Pairs the losses of a decoder's held-out tokens before and after training. They have no noise, so
// they stay in the hospital's process.

#include <optional>
#include <vector>

#include "federation/client/data/hospital_data.hpp"
#include "task/scoring/patient_losses.hpp"

namespace hippocrypt::federation {

class PairedLosses {
 public:
  PairedLosses(const HospitalData& data, std::size_t vocabulary);

  /// Both hold the loss of each learned token of HospitalData::heldout, once it is measured.
  std::optional<std::vector<float>> before, after;

  /// Leaves out losses that are not finite. It is empty unless both lists are there.
  std::vector<task::PatientLosses> by_patient() const;

 private:
  struct Token {
    std::uint32_t patient = 0;
    float loss_without_note = 0;
    bool is_copied = false;
  };
  std::vector<Token> tokens_;
};

}  // namespace hippocrypt::federation
