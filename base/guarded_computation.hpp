#pragma once
// Keeps an exception from ending more than the requests that it concerns.

#include <exception>
#include <new>

#include "base/allocation.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Returns the Result of `work`, or an error if it throws. That error may be logged, so it lacks
/// the exception's message, which could quote a note.
template <class Work>
auto guarded_computation(const Work& work) -> decltype(work()) {
  try {
    return work();
  } catch (const std::bad_alloc&) {
    return Error{Errc::limit_exceeded, no_memory_text()};
  } catch (const std::exception&) {
    return Error{Errc::io, "the computation was aborted; check that there is enough memory"};
  }
}

}  // namespace hippocrypt
