#pragma once
// The long work of one hospital: set-up, training, the last evaluation. Internal to the hospital's
// actor, which stays responsive meanwhile. Spawn detached: it blocks its own thread.

#include <atomic>
#include <memory>
#include <optional>

#include "actors/caf_transport.hpp"
#include "actors/interfaces.hpp"
#include "base/file_lock.hpp"
#include "federation/client/hospital.hpp"
#include "federation/session/hospital_journal.hpp"
#include "federation/session/received_start.hpp"

namespace hippocrypt::actors {

/// What the hospital's actor and its worker both see.
struct WorkerSignals {
  std::atomic<bool> stop{false};  ///< end the training at its next step
};

/// What set-up has made, or why the hospital cannot take part, which may also show later.
struct HospitalReady {
  Result<federation::Join> join{Error{Errc::unavailable, "not set up"}};
  std::optional<federation::HospitalJournal> journal;  ///< where the set-up came as far as that
};
using HospitalReadyPointer = std::shared_ptr<HospitalReady>;

}  // namespace hippocrypt::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::actors::HospitalReadyPointer)
// An update has megabytes, which are moved to the thread beside and not encoded.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::federation::ReceivedStart)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::federation::Update)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::federation::FinalAdapter)

namespace hippocrypt::actors {

using ready_atom = caf::atom_constant<caf::atom("ready")>;
using train_atom = caf::atom_constant<caf::atom("train")>;
using trained_atom = caf::atom_constant<caf::atom("trained")>;
using settle_atom = caf::atom_constant<caf::atom("settle")>;
using finish_atom = caf::atom_constant<caf::atom("finish")>;

/// The hospital's actor as its worker sees it.
using HospitalClientActor = HospitalActor::extend<caf::reacts_to<ready_atom, HospitalReadyPointer>,
                                                  // What became of a round.
                                                  caf::reacts_to<trained_atom, federation::Update>,
                                                  // The final report is with the observer.
                                                  caf::reacts_to<finish_atom>,
                                                  // It is time for a sign of life.
                                                  caf::reacts_to<tick_atom>>;

using HospitalWorkerActor = caf::typed_actor<caf::reacts_to<join_atom>,
                                             caf::reacts_to<train_atom, federation::ReceivedStart>,
                                             // Whether the update of this round is in it.
                                             caf::reacts_to<settle_atom, std::uint32_t, bool>,
                                             caf::reacts_to<finish_atom, federation::FinalAdapter>,
                                             // The run has ended before its last round.
                                             caf::reacts_to<finish_atom>>;

struct HospitalWorkerSpec {
  federation::HospitalOptions options;
  BlindServerActor server;                           ///< empty handle with a plain oracle
  std::shared_ptr<const ServerDirectory> directory;  ///< of servers in other processes
  HospitalClientActor client;
  caf::actor observer;  ///< hears events and Report
  std::chrono::seconds deadline{600};
  const std::atomic<bool>* stop = nullptr;  ///< of the whole run; outlives the actor
  std::shared_ptr<WorkerSignals> signals;
  bool keeps_last_round = false;  ///< In a simulation, the aggregator's copy is in the same folder.
};

struct HospitalWorkerState {
  static constexpr const char* name = "hospital_worker";
  HospitalWorkerSpec spec;
  std::optional<FileLock> lock;  ///< one process of a hospital at a time
  std::unique_ptr<CafTransport> transport;
  std::unique_ptr<federation::Hospital> hospital;  // after the transport that it uses
};

HospitalWorkerActor::behavior_type hospital_worker(
    HospitalWorkerActor::stateful_pointer<HospitalWorkerState> self,
    std::shared_ptr<HospitalWorkerSpec> spec);

}  // namespace hippocrypt::actors
