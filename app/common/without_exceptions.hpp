#pragma once
// Keeps exceptions from leaving the public API.

#include <exception>
#include <filesystem>
#include <new>

#include "base/allocation.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns the Result of `work`, or what it has thrown as an Error.
template <class Work>
auto without_exceptions(const Work& work) -> decltype(work()) {
  try {
    return work();
  } catch (const std::bad_alloc&) {
    return Error{Errc::limit_exceeded, no_memory_text()};
  } catch (const std::filesystem::filesystem_error& refused) {
    const std::string path = refused.path1().empty() ? "a path" : refused.path1().string();
    return Error{Errc::io, path + ": " + refused.code().message()};
  } catch (const std::exception& exception) {
    return Error{Errc::io, exception.what()};
  } catch (...) {
    return Error{Errc::io, "a callback has thrown an exception"};
  }
}

}  // namespace hippocrypt::app
