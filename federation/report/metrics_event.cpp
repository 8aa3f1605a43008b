#include "federation/report/metrics_event.hpp"

#include <string_view>
#include <utility>

namespace hippocrypt::federation::metrics {

Event note_or_warning(std::string source, std::uint32_t round, std::string text) {
  constexpr std::string_view prefix = "warning: ";
  if (!text.starts_with(prefix)) return Note{std::move(source), round, std::move(text)};
  return Warning{std::move(source), round, text.substr(prefix.size())};
}

}  // namespace hippocrypt::federation::metrics
