#pragma once
// What travels between actors, even inside one process: immutable frames of bytes
// (federation/protocol/core and federation/common say what is in them), never pointers to each
// other's state. CAF itself cannot serialise a Frame, by intent: whatever crosses a process goes
// over base/net.

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/atom.hpp>
#include <caf/typed_actor.hpp>

#include "actors/frame.hpp"

namespace hippocrypt::actors {

using exchange_atom = caf::atom_constant<caf::atom("exchange")>;
using deliver_atom = caf::atom_constant<caf::atom("deliver")>;
using flush_atom = caf::atom_constant<caf::atom("flush")>;
using join_atom = caf::atom_constant<caf::atom("join")>;
using tick_atom = caf::atom_constant<caf::atom("tick")>;

}  // namespace hippocrypt::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::actors::Frame)
