#pragma once
// Internal to cli/console: who may use the console.

#include <optional>
#include <string>

#include "base/net/http/exchange.hpp"
#include "cli/console/password_check.hpp"

namespace hippocrypt::cli {

/// Whoever has the link that the console prints, or knows the password.
class Access {
 public:
  struct Options {
    std::optional<std::string> password;  ///< asked for in place of the link's token
    bool is_encrypted = false;            ///< by TLS
  };
  explicit Access(Options options);

  /// The secret part of the link.
  const std::string& token() const { return token_; }

  /// True: go on. False: the request was answered.
  bool admit(net::HttpExchange& exchange);

 private:
  bool is_from_here(const net::HttpExchange& exchange) const;
  bool is_secure(const net::HttpExchange& exchange) const;
  bool admit_bearer(net::HttpExchange& exchange, std::string_view given);
  bool accept_password(net::HttpExchange& exchange, std::string_view given);
  void log_in(net::HttpExchange& exchange);

  Options options_;
  PasswordCheck password_check_;
  std::string token_;    ///< of the link
  std::string session_;  ///< the cookie's value
  std::string name_;     ///< its name: browsers share cookies among all ports of a machine
};

}  // namespace hippocrypt::cli
