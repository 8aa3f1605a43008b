#include "app/preflight/machine_checks.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "app/common/quantities.hpp"
#include "base/descriptor.hpp"
#include "base/folder_entries.hpp"

namespace hippocrypt::app {
namespace {

struct Address {
  sockaddr_storage storage{};
  socklen_t size = 0;
};

std::optional<Address> address_of(const std::string& text, std::uint16_t port) {
  Address address;
  auto* const v4 = reinterpret_cast<sockaddr_in*>(&address.storage);
  auto* const v6 = reinterpret_cast<sockaddr_in6*>(&address.storage);
  if (::inet_pton(AF_INET, text.c_str(), &v4->sin_addr) == 1) {
    v4->sin_family = AF_INET;
    v4->sin_port = htons(port);
    address.size = sizeof *v4;
  } else if (::inet_pton(AF_INET6, text.c_str(), &v6->sin6_addr) == 1) {
    v6->sin6_family = AF_INET6;
    v6->sin6_port = htons(port);
    address.size = sizeof *v6;
  } else {
    return std::nullopt;
  }
  return address;
}

std::string way_out(int cause) {
  if (cause == EADDRINUSE) return "; another program listens there: stop it, or change listen.port";
  if (cause == EACCES) {
    return "; ports below 1024 are for programs with CAP_NET_BIND_SERVICE, as the services have "
           "it: "
           "check as the service does, or choose another in listen.port";
  }
  return "; correct listen.address and listen.port";
}

}  // namespace

Check check_disk(const std::filesystem::path& folder, std::uint64_t needed_bytes,
                 const std::string& what) {
  constexpr const char* name = "disk";
  const auto nearest = nearest_existing(folder);
  std::error_code failure;
  const auto space = std::filesystem::space(nearest, failure);
  if (failure) return failed(name, nearest.string() + ": cannot examine: " + failure.message());
  if (::access(nearest.c_str(), W_OK | X_OK) != 0) {
    return failed(name,
                  fmt::format("{} cannot be written: {}; give it to the user who runs this program",
                              nearest.string(), std::strerror(errno)));
  }
  const std::string found =
      fmt::format("{} free at {}, {} needed for {}", bytes_text(space.available), nearest.string(),
                  bytes_text(needed_bytes), what);
  if (space.available >= needed_bytes) return passed(name, found);
  return failed(name, found + "; free some, or name a folder on a larger disk");
}

Check check_memory(std::uint64_t needed_bytes, std::optional<std::uint64_t> available) {
  constexpr const char* name = "memory";
  if (!available) return skipped(name, "the system does not say how much is free");
  const std::string found = fmt::format("{} available, about {} needed", bytes_text(*available),
                                        bytes_text(needed_bytes));
  if (*available >= needed_bytes) return passed(name, found);
  return failed(name, found +
                          "; stop other programs, use a larger machine, raise MemoryMax, or "
                          "train in smaller micro-batches (encryption.train_tiles)");
}

Check check_own_port(const std::string& address, std::uint16_t port) {
  const std::string name = fmt::format("port {}", port);
  const auto target = address_of(address, port);
  if (!target) return failed(name, address + " is not an address; correct listen.address");
  const Descriptor socket{::socket(target->storage.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  const bool has_no_v6 = socket.get() < 0 && errno == EAFNOSUPPORT && address == "::";
  if (has_no_v6) return check_own_port("0.0.0.0", port);  // as the listener does
  const int on = 1;
  // As a listener does it: connections of one that has ended do not block it.
  if (socket.get() < 0 ||
      ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&target->storage), target->size) !=
          0 ||
      ::listen(socket.get(), 1) != 0) {
    const int cause = errno;
    return failed(name, fmt::format("cannot listen on {}:{}: {}{}", address, port,
                                    std::strerror(cause), way_out(cause)));
  }
  return passed(name,
                fmt::format("free at {}; firewalls are checked from the hospitals' side", address));
}

}  // namespace hippocrypt::app
