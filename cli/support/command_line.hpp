#pragma once
// CLI11's name for a command line. Its own header costs seconds in every source that includes it.

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}
