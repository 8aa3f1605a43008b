#include "cli/python/python_strategies.hpp"

#include <fcntl.h>
#include <sys/socket.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "app/common/interrupt.hpp"
#include "base/bytes.hpp"
#include "hippocrypt/strategy.hpp"

namespace hippocrypt::cli {
namespace {

constexpr const char* strategies_variable = "HIPPOCRYPT_STRATEGIES";
constexpr std::uint64_t most_state_bytes = std::uint64_t{1} << 30;

/// Stops the run as Ctrl-C does. Python then raises the exception that the strategy has met.
Error python_is_gone() {
  if (!app::interrupt_flag()) static_cast<void>(std::raise(SIGINT));
  return {Errc::cancelled, "its Python code has failed"};
}

/// Exchanges parts, each of which is a length of 64 bits and so many bytes.
class PythonChannel {
 public:
  explicit PythonChannel(int socket) : socket_{socket} {}

  Status send(ByteView part) const {
    const std::uint64_t size = part.size();
    HIPPOCRYPT_TRY_VOID(send_all({reinterpret_cast<const std::uint8_t*>(&size), sizeof size}));
    return send_all(part);
  }

  /// Errors: cancelled (Python has closed the socket), limit_exceeded.
  template <class Value>
  Result<std::vector<Value>> receive(std::uint64_t most_values) const {
    std::uint64_t size = 0;
    HIPPOCRYPT_TRY_VOID(receive_all(&size, sizeof size));
    if (size % sizeof(Value) != 0 || size / sizeof(Value) > most_values) return python_is_gone();
    std::vector<Value> values(size / sizeof(Value));
    HIPPOCRYPT_TRY_VOID(receive_all(values.data(), size));
    return values;
  }

 private:
  Status send_all(ByteView bytes) const {
    while (!bytes.empty()) {
      const ssize_t sent = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (sent < 0 && errno != EINTR) return python_is_gone();
      if (sent > 0) bytes = bytes.subspan(static_cast<std::size_t>(sent));
    }
    return {};
  }

  Status receive_all(void* target, std::size_t size) const {
    for (std::size_t done = 0; done < size;) {
      const ssize_t got = ::recv(socket_, static_cast<char*>(target) + done, size - done, 0);
      if (got == 0 || (got < 0 && errno != EINTR)) return python_is_gone();
      if (got > 0) done += static_cast<std::size_t>(got);
    }
    return {};
  }

  int socket_;
};

/// Runs take turns, so one socket serves all of them.
class PythonStrategy final : public Strategy {
 public:
  PythonStrategy(PythonChannel channel, std::string name)
      : channel_{channel}, name_{std::move(name)} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    const nlohmann::json request{{"strategy", name_},
                                 {"is_new", std::exchange(is_new_, false)},
                                 {"round", contributions.round},
                                 {"hospitals", contributions.hospitals},
                                 {"weights", contributions.weights},
                                 {"summed", contributions.summed},
                                 {"updates", contributions.updates.size()}};
    HIPPOCRYPT_TRY_VOID(channel_.send(as_bytes(request.dump())));
    HIPPOCRYPT_TRY_VOID(channel_.send(raw_bytes(global)));
    for (const std::vector<float>& update : contributions.updates)
      HIPPOCRYPT_TRY_VOID(channel_.send(raw_bytes(update)));
    HIPPOCRYPT_TRY(auto next, channel_.receive<float>(global.size()));
    HIPPOCRYPT_TRY(state_, channel_.receive<std::uint8_t>(most_state_bytes));
    return next;
  }

  std::vector<std::uint8_t> save() const override { return state_; }
  /// Asks Python at once, so that a state that it cannot restore costs no round.
  Status restore(std::span<const std::uint8_t> state) override {
    state_.assign(state.begin(), state.end());
    is_new_ = false;
    const nlohmann::json request{{"strategy", name_}, {"restores", true}};
    HIPPOCRYPT_TRY_VOID(channel_.send(as_bytes(request.dump())));
    HIPPOCRYPT_TRY_VOID(channel_.send(state_));
    HIPPOCRYPT_TRY_VOID(channel_.receive<std::uint8_t>(0));
    return {};
  }

 private:
  PythonChannel channel_;
  std::string name_;
  std::vector<std::uint8_t> state_;
  bool is_new_ = true;  ///< Python must copy the user's object.
};

}  // namespace

Status register_python_strategies() {
  const char* const text = std::getenv(strategies_variable);
  if (text == nullptr) return {};
  const auto offer = nlohmann::json::parse(text, nullptr, false);
  ::unsetenv(strategies_variable);
  const bool has_fields = offer.is_object() && offer.contains("socket") &&
                          offer["socket"].is_number_integer() && offer.contains("strategies") &&
                          offer["strategies"].is_object();
  if (!has_fields || ::fcntl(offer["socket"].get<int>(), F_SETFD, FD_CLOEXEC) != 0) {
    return Error{Errc::invalid_config,
                 std::string{strategies_variable} + " is for the Python module; unset it"};
  }
  const PythonChannel channel{offer["socket"].get<int>()};
  for (const auto& entry : offer["strategies"].items()) {
    const auto make = [channel, name = entry.key()] {
      return std::make_unique<PythonStrategy>(channel, name);
    };
    HIPPOCRYPT_TRY_VOID(register_strategy({entry.key(), entry.value() == true, make}));
  }
  return {};
}

}  // namespace hippocrypt::cli
