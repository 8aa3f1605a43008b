#pragma once
// What the observer of a run hears, by (deliver_atom, HeardPointer): values that never leave the
// process.

#include <cstdint>  // CAF needs it first.

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/send.hpp>
#include <memory>
#include <string>
#include <utility>

#include "actors/messages.hpp"
#include "actors/run_observer.hpp"

namespace hippocrypt::actors {

using HeardPointer = std::shared_ptr<const Heard>;

inline void tell(const caf::actor& observer, Heard heard) {
  caf::anon_send(observer, deliver_atom::value, std::make_shared<const Heard>(std::move(heard)));
}

/// A line for people, from whoever `source` is.
inline void tell_note(const caf::actor& observer, const std::string& source, Notice notice,
                      std::uint32_t round = 0) {
  tell(observer, federation::metrics::event_of(std::move(notice), source, round));
}

/// Tells the observer why a hospital or the aggregator ends early.
inline void tell_failure(const caf::actor& observer, std::string who, std::string why) {
  tell(observer, federation::Report{.hospital = std::move(who),
                                    .loss_before = events::unknown,
                                    .loss_after = events::unknown,
                                    .failure = std::move(why)});
}

}  // namespace hippocrypt::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::actors::HeardPointer)
