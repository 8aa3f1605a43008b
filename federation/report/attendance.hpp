#pragma once
// In which rounds each hospital has counted, and who is slow or gone, as a run's events show it.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "federation/report/metrics_reader.hpp"

namespace hippocrypt::federation::metrics {

struct Attendance {
  std::set<std::uint32_t> counted = {};   ///< rounds whose sum has the hospital's update
  std::set<std::uint32_t> late = {};      ///< rounds in which it has missed a deadline
  double seconds = unknown;               ///< that its last update took, or was awaited
  std::optional<bool> is_connected = {};  ///< is nothing if it has never connected
};

class AttendanceList {
 public:
  void add(const Event& event);
  const Attendance& of(const std::string& hospital) const;

 private:
  std::map<std::string, Attendance> hospitals_;
};

AttendanceList attendance_in(const Metrics& metrics);

}  // namespace hippocrypt::federation::metrics
