// Preloaded into a program, this library makes getrandom() give the same bytes in every run. It is
// never installed. Programs that must draw different bytes get different texts as SEEDED_ENTROPY.

#include <dlfcn.h>
#include <pthread.h>
#include <sys/random.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string_view>

namespace {

/// Returns the next word of SplitMix64.
std::uint64_t next_word(std::uint64_t& state) {
  std::uint64_t word = state += 0x9e3779b97f4a7c15ULL;
  word = (word ^ (word >> 30)) * 0xbf58476d1ce4e5b9ULL;
  word = (word ^ (word >> 27)) * 0x94d049bb133111ebULL;
  return word ^ (word >> 31);
}

std::uint64_t process_seed = 0;
std::atomic<std::uint64_t> threads_started{0};
/// Each thread has its own bytes, so it does not matter which of them draws first.
thread_local std::uint64_t thread_state = 0;

/// Returns the state of the next thread, whichever thread of a pool starts it.
std::uint64_t next_thread_state() {
  std::uint64_t state = process_seed + threads_started++;
  return next_word(state);
}

[[gnu::constructor]] void seed_first_thread() {
  // OpenMP would hand the pieces of a noise vector to whichever thread is free.
  ::setenv("OMP_THREAD_LIMIT", "1", 1);
  const char* const seed = std::getenv("SEEDED_ENTROPY");
  for (const char letter : std::string_view{seed == nullptr ? "" : seed}) {
    const std::uint64_t word = next_word(process_seed);
    process_seed = word + static_cast<unsigned char>(letter);
  }
  thread_state = next_thread_state();
}

struct NewThread {
  void* (*work)(void*) = nullptr;
  void* argument = nullptr;
  std::uint64_t state = 0;
};

void* run_thread(void* handed) {
  const std::unique_ptr<NewThread> thread{static_cast<NewThread*>(handed)};
  thread_state = thread->state;
  return thread->work(thread->argument);
}

}  // namespace

extern "C" ssize_t getrandom(void* buffer, std::size_t length, unsigned /*flags*/) {
  for (std::size_t done = 0; done < length; done += sizeof(std::uint64_t)) {
    const std::uint64_t word = next_word(thread_state);
    std::memcpy(static_cast<char*>(buffer) + done, &word, std::min(sizeof word, length - done));
  }
  return static_cast<ssize_t>(length);
}

extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                              void* (*work)(void*), void* argument) noexcept {
  using Create = int (*)(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*);
  static const auto real = reinterpret_cast<Create>(dlsym(RTLD_NEXT, "pthread_create"));
  NewThread* const handed =
      std::make_unique<NewThread>(NewThread{work, argument, next_thread_state()}).release();
  const int error = real(thread, attributes, run_thread, handed);
  if (error != 0) delete handed;
  return error;
}
