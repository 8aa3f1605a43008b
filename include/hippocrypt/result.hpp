#pragma once
// Errors of the world (peers, files, configs, budgets) travel as values: Result<T> holds a T or an
// Error. Our own mistakes are not errors: they end the process through HIPPOCRYPT_CHECK
// (check.hpp).

#include <cstddef>
#include <new>
#include <string>
#include <type_traits>
#include <utility>

#include "hippocrypt/check.hpp"

namespace hippocrypt {

/// Why something failed. Closed: a new cause is a new enumerator, documented where it is returned.
enum class Errc {
  not_found,         ///< a file, key or entry that must exist does not
  io,                ///< the operating system refused to read, write or sync
  malformed,         ///< bytes or text that do not follow their format
  unsupported,       ///< well formed, but of a kind or version that we do not handle
  out_of_range,      ///< a value outside what is allowed
  mismatch,          ///< two things that must belong together do not (fingerprint, shape, hash)
  limit_exceeded,    ///< larger than a stated maximum
  not_finite,        ///< NaN or infinity where a number is needed
  budget_exhausted,  ///< the privacy budget does not allow this step
  tampered,          ///< a ledger or file whose hashes do not agree
  stale,             ///< made for something that has been replaced since: fetch that anew
  unavailable,       ///< a peer or resource that cannot be reached now
  deadline,          ///< no answer in time
  cancelled,         ///< the user asked to stop
  invalid_config,    ///< a configuration that cannot be run
};

/// Short stable name, for logs and JSON.
const char* to_string(Errc code);

/// Tells apart the few errors that a caller treats differently from others with their code.
enum class ErrorReason {
  none,
  changed_setting,      ///< a run cannot resume, because a setting differs from its start
  other_settings,       ///< the aggregator's settings differ from the hospital's
  no_account,           ///< the hospital has no privacy account, and first use was not stated
  notes_overlap,        ///< the notes were used before, and the overlap was not allowed
  unconfirmed_values,   ///< values that were found in the notes need the user's confirmation
  revoked_certificate,  ///< the authority has revoked the certificate
  unclosed_quote,       ///< a quoted cell of a table does not end
};

/// Returns the enumerator's name, or an empty string for `none`.
const char* to_string(ErrorReason reason);

/// A cause and one sentence that names it and the way out; never contains a secret.
struct Error {
  Errc code;
  std::string detail;  ///< for people; it may be reworded in any release
  ErrorReason reason = ErrorReason::none;

  /// Returns the same code and reason with another sentence, such as one that adds a file's name.
  Error with_detail(std::string text) const { return {code, std::move(text), reason}; }
};

/// "code: detail"
std::string to_string(const Error& error);

namespace detail {
/// An Error whose copies and destruction are calls, so that no `return` carries a string's code.
struct HeldError {
  explicit HeldError(const Error& from);
  explicit HeldError(Error&& from) noexcept;
  ~HeldError();
  [[noreturn]] void fail_as_value() const noexcept;

  Error error;
};
}  // namespace detail

/// A value or an Error. Check has_value() (or use HIPPOCRYPT_TRY) before value().
/// It is a plain union because a std::variant for each of its hundreds of types is slow to compile.
template <class T>
class [[nodiscard]] Result {
 public:
  // NOLINTBEGIN(google-explicit-constructor)
  Result(const T& value) : stored(value), has_value_{true} {}
  Result(T&& value) : stored(std::move(value)), has_value_{true} {}
  Result(const Error& error) : held{error}, has_value_{false} {}
  Result(Error&& error) noexcept : held{std::move(error)}, has_value_{false} {}
  // NOLINTEND(google-explicit-constructor)

  Result(const Result& other) : has_value_{other.has_value_} {
    if (has_value_)
      ::new (&stored) T(other.stored);
    else
      ::new (&held) detail::HeldError{other.held.error};
  }
  Result(Result&& other) noexcept : has_value_{other.has_value_} { take(other); }
  Result& operator=(Result other) noexcept {
    destroy();
    has_value_ = other.has_value_;
    take(other);
    return *this;
  }
  ~Result() { destroy(); }

  bool has_value() const noexcept { return has_value_; }
  explicit operator bool() const noexcept { return has_value_; }
  T& value() & noexcept {
    if (!has_value_) held.fail_as_value();
    return stored;
  }
  const T& value() const& noexcept {
    if (!has_value_) held.fail_as_value();
    return stored;
  }
  T&& value() && noexcept { return std::move(value()); }
  const Error& error() const& noexcept {
    HIPPOCRYPT_CHECK(!has_value());
    return held.error;
  }
  Error&& error() && noexcept {
    HIPPOCRYPT_CHECK(!has_value());
    return std::move(held.error);
  }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

 private:
  void take(Result& other) noexcept {
    if (has_value_)
      ::new (&stored) T(std::move(other.stored));
    else
      ::new (&held) detail::HeldError{std::move(other.held.error)};
  }
  void destroy() noexcept {
    if (has_value_)
      stored.~T();
    else
      held.~HeldError();
  }

  union {
    T stored;
    detail::HeldError held;
  };
  bool has_value_;
};

/// Success without a value.
struct Ok {};

template <>
class [[nodiscard]] Result<void> : public Result<Ok> {
 public:
  using Result<Ok>::Result;
  Result() : Result<Ok>{Ok{}} {}
};

using Status = Result<void>;

}  // namespace hippocrypt

#define HIPPOCRYPT_CONCAT_INNER(a, b) a##b
#define HIPPOCRYPT_CONCAT(a, b) HIPPOCRYPT_CONCAT_INNER(a, b)

/// HIPPOCRYPT_TRY(auto x, f()): x = f()'s value, or return f()'s Error from the enclosing function.
#define HIPPOCRYPT_TRY(declaration, expression)                                \
  auto HIPPOCRYPT_CONCAT(hippocrypt_result_, __LINE__) = (expression);         \
  if (!HIPPOCRYPT_CONCAT(hippocrypt_result_, __LINE__).has_value())            \
    return std::move(HIPPOCRYPT_CONCAT(hippocrypt_result_, __LINE__)).error(); \
  declaration = /* NOLINT(bugprone-macro-parentheses) */                       \
      std::move(HIPPOCRYPT_CONCAT(hippocrypt_result_, __LINE__)).value()

/// The same for a Status, or where the value is not needed.
#define HIPPOCRYPT_TRY_VOID(expression)                                              \
  do {                                                                               \
    auto hippocrypt_status = (expression);                                           \
    if (!hippocrypt_status.has_value()) return std::move(hippocrypt_status).error(); \
  } while (false)
