#pragma once
// The engine's names for the public events, which are the lines of a run's metrics.jsonl (README.md
// has the format).

#include <cstdint>
#include <string>

#include <optional>
#include "hippocrypt/events.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::federation::metrics {

/// Of the lines as a whole; every run_start says it.
inline constexpr std::uint64_t format_version = 1;

using events::unknown;

using Event = hippocrypt::Event;
using Absence = events::Absence;
using Evaluation = events::Evaluation;
using Hospital = events::Hospital;
using LogInterval = events::LogInterval;
using MetricValue = events::MetricValue;
using Note = events::Note;
using Round = events::Round;
using RunEnd = events::RunEnd;
using RunStart = events::RunStart;
using Step = events::Step;
using Warning = events::Warning;

/// Returns a Warning or a Note.
Event event_of(Notice notice, std::string source = {}, std::uint32_t round = 0);

/// Returns what a Warning or a Note says, behind its source; nothing for other events.
std::optional<Notice> notice_of(const Event& event);

}  // namespace hippocrypt::federation::metrics
