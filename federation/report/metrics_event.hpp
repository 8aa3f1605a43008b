#pragma once
// The engine's names for the public events, which are the lines of a run's metrics.jsonl (README.md
// has the format).

#include <cstdint>
#include <string>

#include "hippocrypt/events.hpp"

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

/// Turns a line of the engine's log into a Warning if it begins with "warning: ", else a Note.
Event note_or_warning(std::string source, std::uint32_t round, std::string text);

}  // namespace hippocrypt::federation::metrics
