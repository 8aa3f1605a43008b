#pragma once
// The programs are thin clients of app/, so they use its names without qualification.

namespace hippocrypt::app {}

namespace hippocrypt::cli {
using namespace app;  // NOLINT(google-build-using-namespace)
}
