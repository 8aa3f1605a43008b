#include "base/format_version.hpp"

#include <string>

#include "base/parse.hpp"

namespace hippocrypt {

Status check_version(std::string_view what, std::uint64_t found, KnownVersions known) {
  if (found >= known.oldest && found <= known.newest) return {};
  const std::string ours =
      known.oldest == known.newest
          ? "version " + std::to_string(known.newest)
          : "versions " + std::to_string(known.oldest) + " to " + std::to_string(known.newest);
  return Error{Errc::unsupported, std::string{what} + " has version " + std::to_string(found) +
                                      ", but this program reads " + ours + "; " +
                                      (found > known.newest ? "update this program"
                                                            : "use the release that wrote it")};
}

std::optional<std::uint64_t> version_in_line(std::string_view line, std::string_view start) {
  if (!line.starts_with(start)) return std::nullopt;
  return parse_number<std::uint64_t>(line.substr(start.size()));
}

}  // namespace hippocrypt
