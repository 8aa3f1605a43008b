#pragma once
// How the process keeps memory, and what it says when there is too little.

#include <cstddef>
#include <cstdint>

namespace hippocrypt {

/// Asks the C library to keep freed blocks instead of returning them to the system. Ciphertexts,
/// answers and pads are blocks of megabytes that come and go with every product; the page faults of
/// getting them anew cost as much as the arithmetic (benchmarks/README.md). Blocks above 32 MiB,
/// the most that glibc allows, are returned all the same. Call it once at the start of a program;
/// no effect with other C libraries.
void keep_freed_memory();

/// From now on no thread's heap shrinks. A training step frees gigabytes at its end, and getting
/// them anew takes a seventh of the next one. The peak stays the same unless threads take turns
/// with their steps, so this is for a process whose hospitals all work at once or in small
/// micro-batches, after it has set up.
void keep_memory_between_steps();

/// Asks for huge pages if a new block is too large to be kept, which saves most of its page faults.
void prefer_huge_pages(void* block, std::size_t bytes);

/// Returns the freed blocks of all heaps to the system, after work whose sizes do not recur.
void return_freed_memory();

/// From now on the process has at most so many heaps. glibc gives every thread one, up to eight a
/// core, and keeps what was once needed in each: a hundred hospitals that train two at a time held
/// 1 GB so, against 0.3 GB.
void limit_heaps(std::size_t count);

/// Tells that `what`, a constant such as "the weights", is about to take so much memory, for
/// no_memory_text(). Of several, the largest counts.
void announce_memory(const char* what, std::uint64_t bytes);

/// One sentence for a process that was refused memory: what it needs, and the way out. Allocates
/// nothing; valid until the next call.
const char* no_memory_text();

}  // namespace hippocrypt
