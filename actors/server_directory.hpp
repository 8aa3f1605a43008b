#pragma once
// What a hospital's worker knows about the blind servers behind their gateway.

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "federation/protocol/core/block_range.hpp"

namespace hippocrypt::actors {

struct ServerDirectory {
  struct Server {
    std::string name;             ///< for people, "host:port"
    protocol::BlockRange blocks;  ///< that it holds
  };
  std::vector<Server> servers;
  std::atomic<std::uint64_t> connections{0};  ///< made so far, to any of them
};

}  // namespace hippocrypt::actors
