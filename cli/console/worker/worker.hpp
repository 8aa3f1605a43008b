#pragma once
// The process in which the console reads notes and runs models, so that it stays small itself.

#include <string>
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// This first argument makes the program a worker. It is no command for users.
inline constexpr const char* worker_command = "console-worker";

/// Answers the JSON on standard input with JSON or with {error, code}. The work "job" runs the
/// named job instead. Errors: invalid_config (no such work), those of the job.
Status run_console_worker(const std::string& work, const std::string& job);

}  // namespace hippocrypt::cli
