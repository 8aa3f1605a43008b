#pragma once
// The process of the PyTorch worker, and the bytes that go to and from it.

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "base/descriptor.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::model {

/// The first error ends the process, and every later call repeats it. Not thread-safe.
class WorkerProcess {
 public:
  using Timeout = std::chrono::duration<double>;
  using IsStopped = std::function<bool()>;

  /// Starts the command in HIPPOCRYPT_PYTHON, or python3. `timeout` limits each wait. Errors: io.
  static Result<std::unique_ptr<WorkerProcess>> start(Timeout timeout);
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;
  ~WorkerProcess() { end(); }

  /// Errors of both: io (the worker has ended), deadline.
  Status send(const std::string& json, std::span<const float> values = {});
  /// Errors: also mismatch (an answer of another length), cancelled.
  Status receive(std::span<float> values, const IsStopped& is_stopped = {});

  /// Ends the worker with this error, and returns it.
  Error abandon(Error error);
  const Status& status() const { return status_; }

 private:
  WorkerProcess(int socket, int output, Timeout timeout)
      : socket_{socket}, output_{output}, timeout_{timeout} {}
  Status write(std::span<const std::byte> bytes);
  Status read(std::span<std::byte> bytes, const IsStopped& is_stopped);
  Status wait_until_ready(short events, const IsStopped& is_stopped);
  /// Returns whether there was any.
  bool read_output();
  bool ends_within(std::chrono::milliseconds time);
  void end();
  Error explain_end();

  Descriptor socket_, output_;
  Timeout timeout_;
  pid_t process_ = 0;  ///< 0 once it has been waited for
  int wait_status_ = 0;
  std::string printed_;  ///< the end of its standard output and error
  Status status_;
};

}  // namespace hippocrypt::model
