#pragma once
// What a hospital's held-out loss is measured on. It is private, and has no encoding.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "task/scoring/patient_losses.hpp"

namespace hippocrypt::actors {

struct HeldoutSize {
  std::string hospital;
  std::size_t sequences = 0;  ///< notes, or the windows of a task
  std::size_t learned_tokens = 0;
  std::vector<task::PatientLosses> patients = {};  ///< as Hospital::patient_losses returns them
  std::size_t left_out = 0;  ///< further sequences, which an evaluation has no room for
};
using HeldoutSizes = std::map<std::string, HeldoutSize>;  ///< by hospital

}  // namespace hippocrypt::actors
