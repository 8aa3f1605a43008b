#pragma once
// The threads that the actors of a process share, and how actors are ended.

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>
#include <caf/send.hpp>

namespace hippocrypt::actors {

/// Two threads that sleep until there is a message. Those of CAF's default policy look for one
/// every 50 µs for a while after the last: that much later do they see the next one that a link
/// brings, and they keep cores from links and training. Waits for its actors when it dies.
struct ActorThreads {
  caf::actor_system_config config;
  caf::actor_system system{
      config.set("scheduler.policy", caf::atom("sharing")).set("scheduler.max-threads", 2)};
};

/// Tells them to end, in this order; empty handles are passed over.
template <class... Handles>
void end_actors(const Handles&... actors) {
  ((actors ? caf::anon_send_exit(actors, caf::exit_reason::user_shutdown) : void()), ...);
}

}  // namespace hippocrypt::actors
