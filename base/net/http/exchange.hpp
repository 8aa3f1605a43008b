#pragma once
// A request and its answer, as a handler meets them.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::net {

struct HttpAnswer {
  int status = 200;
  std::string type = "text/plain; charset=utf-8";
  std::string body;
  std::map<std::string, std::string> headers = {};  ///< others
};

/// Belongs to the thread that the handler is called on.
class HttpExchange {
 public:
  virtual ~HttpExchange() = default;

  virtual std::string_view method() const = 0;
  virtual std::string_view target() const = 0;  ///< as it was sent
  /// Empty where there is none.
  virtual std::string_view header(std::string_view name) const = 0;
  virtual bool has_body() const = 0;
  /// Hands the body on in pieces. Errors: limit_exceeded (more than `limit_bytes`), unavailable
  /// (the client has gone), those of `take`.
  virtual Status read_body(std::uint64_t limit_bytes,
                           const std::function<Status(std::string_view)>& take) = 0;

  /// Answers; once, and not after begin().
  virtual void answer(const HttpAnswer& answer) = 0;
  /// Begins an answer whose body follows in pieces, for as long as it takes.
  virtual void begin(const HttpAnswer& head) = 0;
  /// A piece of it, at once. False: nobody is there any more.
  virtual bool send(std::string_view piece) = 0;
  /// False once the server ends; a handler that waits looks at this.
  virtual bool is_open() const = 0;
  /// Returns whether the client has closed its end of the connection. It does not wait.
  virtual bool has_client_left() { return !is_open(); }
};

using HttpHandler = std::function<void(HttpExchange& exchange)>;

/// Whether a Host header means this machine: pages of other sites must not read ours through a name
/// of theirs that leads here.
bool is_this_machine(std::string_view host);

/// A target's parts, without their percent signs.
struct HttpTarget {
  std::string path;
  std::map<std::string, std::string> query;  ///< of equal names the last
};
/// Errors: malformed (a percent sign without two hexadecimal digits, a zero byte).
Result<HttpTarget> parse_target(std::string_view target);

}  // namespace hippocrypt::net
