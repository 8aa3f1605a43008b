#pragma once
// How long a step takes on this machine, and how much memory: a hospital is set up as the run would
// set it up, on a ledger of its own in a scratch folder, and takes real steps.

#include <cstdint>
#include <filesystem>
#include <string>

#include "federation/client/training/local_plan.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct CalibrationOptions {
  federation::FederationConfig config;
  std::size_t hospital = 0;           ///< which of config.hospitals
  const federation::LocalPlan& plan;  ///< of that hospital
  std::size_t threads = 1;            ///< of the hospital's own work, as the run will have
  double seconds = 8;                 ///< no step is begun that would end later, after the set-up
  std::filesystem::path scratch;      ///< for ledgers that charge for nobody
  double batch_tokens = 0;            ///< of the step whose time is wanted, where compute is local
};

struct Timing {
  double seconds = 0, processor_seconds = 0;

  Timing operator*(double factor) const { return {seconds * factor, processor_seconds * factor}; }
};

/// Of one hospital that has the machine to itself.
struct Calibration {
  double set_up_seconds = 0;      ///< weights opened and hints made
  double site_seconds = 0;        ///< its notes read and its ledger opened
  Timing token, row_step;         ///< of storing one token's rows, and of a step that reads them
  Timing model_step, evaluation;  ///< of those that pass the model
  std::uint64_t steps = 0;        ///< how many were measured
  double share = 1;               ///< of a step's tokens that were; below 1 the figures are scaled
  std::uint64_t base_bytes = 0;   ///< resident before the hospital was set up
  std::uint64_t hospital_bytes = 0;  ///< that it took at its peak
  std::uint64_t idle_bytes = 0;      ///< that one holds which waits for its turn
  bool is_reused = false;            ///< an earlier plan has measured all this (recent_timing.hpp)

  const Timing& last_step() const { return model_step.seconds > 0 ? model_step : row_step; }
};

/// Errors: those of opening the model, of OracleSession, LocalSite and LocalTrainer; limit_exceeded
/// (a model whose set-up alone would take too long).
Result<Calibration> calibrate(const CalibrationOptions& options);

}  // namespace hippocrypt::app
