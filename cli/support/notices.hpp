#pragma once
// Every notice of a command passes through here, so that --json and a parent program get it too.

#include <vector>

#include "hippocrypt/notice.hpp"

namespace hippocrypt::cli {

/// Records a notice that the caller prints itself. Any thread may call it.
void record_notice(const Notice& notice);
/// Returns the recorded notices, each once.
std::vector<Notice> recorded_notices();

/// Record notices and print them to standard error.
void print_notice(const Notice& notice);
void print_notices(const std::vector<Notice>& notices);

}  // namespace hippocrypt::cli
