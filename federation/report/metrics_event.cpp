#include "federation/report/metrics_event.hpp"

#include <string_view>
#include <utility>

namespace hippocrypt::federation::metrics {

Event event_of(Notice notice, std::string source, std::uint32_t round) {
  auto [code, text, is_warning] = std::move(notice);
  if (is_warning) return Warning{std::move(source), round, std::move(text), std::move(code)};
  return Note{std::move(source), round, std::move(text), std::move(code)};
}

std::optional<Notice> notice_of(const Event& event) {
  if (const auto* warning = std::get_if<Warning>(&event))
    return Notice::warning(warning->code, warning->message());
  const auto* note = std::get_if<Note>(&event);
  if (note == nullptr) return std::nullopt;
  return Notice::info(note->code,
                      note->source.empty() ? note->text : note->source + ": " + note->text);
}

}  // namespace hippocrypt::federation::metrics
