#include "app/planning/recent_timing.hpp"

#include <unistd.h>

#include <array>
#include <cstdlib>
#include <string>

#include <fmt/format.h>

#include "base/folder_entries.hpp"
#include "base/parallel.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::app {

CachedValue recent_timing(const federation::FederationConfig& config, std::string_view subject) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  const char* const kernel = std::getenv("HIPPOCRYPT_KERNEL");
  std::string key = fmt::format("{}\n{} {} {} {}\n", subject, HIPPOCRYPT_VERSION, host.data(),
                                machine_threads(), kernel != nullptr ? kernel : "");
  for (const federation::Setting& setting : federation::every_setting(config))
    key += fmt::format("{} = {}\n", setting.key, setting.value);
  std::vector<std::filesystem::path> files = folder_entries(config.model.path);
  files.insert(files.end(), {config.model.path, "/proc/self/exe"});
  for (const auto& file : files) {
    std::error_code ignored;
    const auto written = std::filesystem::last_write_time(file, ignored);
    key += fmt::format("{} {}\n", file.string(), written.time_since_epoch().count());
  }
  return {"timings", key, timing_lifetime};
}

}  // namespace hippocrypt::app
