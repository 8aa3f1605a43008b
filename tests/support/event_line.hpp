#pragma once

#include "federation/report/metrics_event.hpp"

namespace hippocrypt::test_support {

/// Returns "SOURCE: TEXT" for a note, a warning or a round that is over, and else an empty text.
inline std::string event_line(const Event& event) {
  if (const auto* note = std::get_if<events::Note>(&event)) return note->source + ": " + note->text;
  if (const auto* warning = std::get_if<events::Warning>(&event))
    return warning->source + ": warning: " + warning->text;
  const auto* round = std::get_if<events::Round>(&event);
  if (round == nullptr || round->outcome == "retried") return {};
  std::string line = "aggregator: " + std::to_string(round->contributed.size()) + " contributed";
  for (const auto& [name, absence] : round->absent) {
    line.append("; ").append(name).append(" absent: ").append(absence.cause);
    if (!absence.detail.empty()) line.append(", ").append(absence.detail);
  }
  return round->note.empty() ? line : line + "; " + round->note;
}

}  // namespace hippocrypt::test_support
