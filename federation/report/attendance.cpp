#include "federation/report/attendance.hpp"

#include <cmath>

namespace hippocrypt::federation::metrics {

void AttendanceList::add(const Event& event) {
  if (const auto* round = std::get_if<Round>(&event)) {
    for (const std::string& name : round->contributed) {
      if (round->is_closed()) hospitals_[name].counted.insert(round->round);
    }
    for (const auto& [name, absence] : round->absent) {
      // When an attempt is given up, nobody has finished it.
      if (absence.cause == "late" && round->outcome != "retried")
        hospitals_[name].late.insert(round->round);
    }
  } else if (const auto* part = std::get_if<Hospital>(&event)) {
    if (std::isfinite(part->seconds)) hospitals_[part->hospital].seconds = part->seconds;
  } else if (const auto* note = std::get_if<Note>(&event)) {
    // A session outlives its connection by ten minutes, and only these notes tell the two apart.
    const bool is_up = note->code == "connected" || note->code == "reconnected";
    if (is_up || note->code == "connection_lost" || note->code == "disconnected")
      hospitals_[note->source].is_connected = is_up;
  }
}

const Attendance& AttendanceList::of(const std::string& hospital) const {
  static const Attendance none;
  const auto found = hospitals_.find(hospital);
  return found == hospitals_.end() ? none : found->second;
}

AttendanceList attendance_in(const Metrics& metrics) {
  AttendanceList list;
  for (const Line& line : metrics.lines) list.add(line.event);
  return list;
}

}  // namespace hippocrypt::federation::metrics
