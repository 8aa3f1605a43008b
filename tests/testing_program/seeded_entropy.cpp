// Preloaded into a program, this library makes getrandom() give the same bytes in every run. It is
// never installed. Programs that must draw different bytes get different texts as SEEDED_ENTROPY.

#include <dlfcn.h>
#include <pthread.h>
#include <sys/random.h>

#include <algorithm>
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

/// Each thread has its own bytes, which depend on who started it and not on the scheduler.
struct Streams {
  std::uint64_t bytes = 0, children = 0;
};
thread_local Streams streams;

Streams streams_from(std::uint64_t& state) { return {next_word(state), next_word(state)}; }

[[gnu::constructor]] void seed_first_thread() {
  // OpenMP would hand the pieces of a noise vector to whichever thread is free.
  ::setenv("OMP_THREAD_LIMIT", "1", 1);
  const char* const seed = std::getenv("SEEDED_ENTROPY");
  std::uint64_t state = 0;
  for (const char letter : std::string_view{seed == nullptr ? "" : seed}) {
    state = next_word(state) + static_cast<unsigned char>(letter);
  }
  streams = streams_from(state);
}

struct NewThread {
  void* (*work)(void*) = nullptr;
  void* argument = nullptr;
  Streams streams;
};

void* run_thread(void* handed) {
  const std::unique_ptr<NewThread> thread{static_cast<NewThread*>(handed)};
  streams = thread->streams;
  return thread->work(thread->argument);
}

}  // namespace

extern "C" ssize_t getrandom(void* buffer, std::size_t length, unsigned /*flags*/) {
  for (std::size_t done = 0; done < length; done += sizeof(std::uint64_t)) {
    const std::uint64_t word = next_word(streams.bytes);
    std::memcpy(static_cast<char*>(buffer) + done, &word, std::min(sizeof word, length - done));
  }
  return static_cast<ssize_t>(length);
}

extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                              void* (*work)(void*), void* argument) noexcept {
  using Create = int (*)(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*);
  static const auto real = reinterpret_cast<Create>(dlsym(RTLD_NEXT, "pthread_create"));
  NewThread* const handed =
      std::make_unique<NewThread>(NewThread{work, argument, streams_from(streams.children)})
          .release();
  const int error = real(thread, attributes, run_thread, handed);
  if (error != 0) delete handed;
  return error;
}
