#pragma once
// The one way to start a run. simulate(), train(), join() and every run of a comparison go through
// it, so a check or a warning that is added here reaches every front end.

#include <cstdint>
#include <optional>

#include "actors/run_folder.hpp"
#include "app/records/runs/invocation.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/site_config.hpp"
#include "hippocrypt/run_options.hpp"
#include "task/sequences/token_memo.hpp"

namespace hippocrypt::app {

enum class RunKind : std::uint8_t { simulate, train, join };

struct RunRequest {
  RunKind kind = RunKind::simulate;
  federation::FederationConfig config;
  federation::NoteSupply notes = {};
  std::optional<federation::SiteFile> site = {};  ///< of the hospital that joins
  /// Is saved in the run folder. A run has none if no file says all about it, or if it joins.
  std::optional<Invocation> invocation = {};
  task::TokenMemo* tokens = nullptr;            ///< shared by simulations of a model; may be null
  std::optional<WrittenSettings> written = {};  ///< is saved there too, if files say all about it
  bool is_temporary = false;  ///< The caller deletes the run, so the ledger home does not list it.
};

/// Finds the run to resume, checks the privacy accounts, tells warnings and forecasts, chooses the
/// backend, trains, judges the result, and evaluates the caller's metrics. Errors: invalid_config
/// (an option that does not apply); those of check_overlap, announce_run, place_blocks and
/// RunChannel::close; those of actors::simulate, train_hospital or actors::join_federation.
Result<actors::RunResult> start_run(RunRequest request, const RunOptions& options);

}  // namespace hippocrypt::app
