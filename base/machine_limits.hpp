#pragma once
// What of the machine this process may use. A container, a service or a job of a cluster often has
// less than the whole.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Processors that it may run on, no more than its control group's quota is worth; at least 1.
/// `root` is above proc/ and sys/.
std::size_t allowed_processors(const std::filesystem::path& root = "/");

/// Bytes that it could still take: by the machine, by its control groups, in which the page cache
/// does not count, and by its own limit (ulimit -v). Nothing where the system does not say.
std::optional<std::uint64_t> available_memory(const std::filesystem::path& root = "/");

/// Returns the free swap space, as far as the control groups let this process use it.
std::uint64_t available_swap(const std::filesystem::path& root = "/");

/// Before `bytes` are taken for `what`, such as "the weights of the model". Errors: limit_exceeded
/// (they are not available, swap included).
Status check_room_for(const char* what, std::uint64_t bytes);

}  // namespace hippocrypt
