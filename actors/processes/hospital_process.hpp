#pragma once
// A hospital of a real federation: reaches out to the aggregator, takes part in its run, and goes
// on after its own process, the connection or the aggregator was gone.

#include <atomic>

#include "actors/gateways/server_peer.hpp"
#include "actors/run_folder.hpp"
#include "actors/run_setup.hpp"
#include "base/net/link/endpoints.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/local_site.hpp"
#include "federation/common/crash_point.hpp"
#include "federation/protocol/client/server_setup.hpp"

namespace hippocrypt::actors {

struct HospitalProcessOptions : RunSetup {
  std::size_t index = 0;  ///< which of config.hospitals
  net::ConnectorOptions aggregator;
  std::vector<ServerPeer> servers;  ///< needed with an encrypted oracle only
  /// Where hints come from and go to; needed with an encrypted oracle.
  std::shared_ptr<protocol::HintKeeper> hints;
  std::filesystem::path folder;       ///< of the hospital's state; each run has a folder in it
  std::filesystem::path signing_key;  ///< the one whose public part is in its certificate
  bool report_budget = false;         ///< to the aggregator, signed, after every round
  std::string shared_noise;           ///< the roster fingerprint that the hospital has consented to
  /// The user names the run to take part in; empty: the one that this hospital is in, or the
  /// aggregator's if it is in none.
  std::string run;
  std::atomic<bool>* reload = nullptr;  ///< set it to read certificate and key again
  /// True while there is a session with the aggregator.
  std::shared_ptr<std::atomic<bool>> connected = std::make_shared<std::atomic<bool>>(false);
  federation::CrashHook on_point;
  privacy::ModelHistory inherited;  ///< from the models that this hospital uses
  /// Lists the hospitals as this one's statement will; empty: nothing is known of any.
  std::vector<privacy::StatedHospital> stated_hospitals;
  /// Its error refuses the adapter that the aggregator starts from. Another thread calls it.
  std::function<Status(const privacy::ModelHistory& start)> check_start;
  Status may_begin;  ///< Its error refuses a run that this hospital has not begun yet.
  bool is_short_of_budget = false;  ///< It cannot pay for all rounds, which the aggregator is told.
};

/// Takes part until the run is over. The folder of the run, folder/RUN, is laid out as a
/// simulation's with this hospital alone, and goes on where an earlier process was killed. Errors:
/// those of net::Connector, check_consent and check_members; invalid_config (an encrypted oracle
/// without servers; a hospital without an account that is not said to be new; another run than the
/// one that this hospital has not finished); tampered (the ledger is older than what the aggregator
/// has kept); mismatch (the aggregator's settings differ, naming the first and both values; the
/// signing key is not the certificate's); cancelled (stopped by the user; the same call goes on),
/// unavailable (the run ended before its last round, or this hospital could not take part).
Result<RunResult> join_federation(const HospitalProcessOptions& options);

}  // namespace hippocrypt::actors
