#pragma once
// Calls into code that a user of the library has written, which may throw.

#include <exception>
#include <string>

#include "base/utf8.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Returns the Result of `call`. Its error or exception comes back as one printable line that
/// begins with `who`. Errors: those of `call`; unavailable (an exception).
template <class Call>
auto guarded_call(const std::string& who, const Call& call) -> decltype(call()) {
  constexpr std::size_t most_bytes = 400;
  try {
    auto result = call();
    if (result) return result;
    return result.error().with_detail(who + " failed: " + shown(result.error().detail, most_bytes));
  } catch (const std::exception& thrown) {
    return Error{Errc::unavailable,
                 who + " threw an exception: " + shown(thrown.what(), most_bytes)};
  } catch (...) {
    return Error{Errc::unavailable, who + " threw an exception"};
  }
}

}  // namespace hippocrypt
