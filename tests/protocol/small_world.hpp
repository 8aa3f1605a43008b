#pragma once
// The small model that most tests of the protocol share, and what a client knows of its server.

#include "protocol/client/server_setup.hpp"
#include "tests/protocol/small_model.hpp"

namespace hippocrypt::protocol {

inline const test::SmallModel& world() {
  static const test::SmallModel made = test::make_small_model();
  return made;
}

inline std::shared_ptr<const ServerSetup> setup() {
  return ServerSetup::parse(world().service->setup_frame(), world().params, world().config).value();
}

}  // namespace hippocrypt::protocol
