#include "app/audit/step_sensitivity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

namespace hippocrypt::app {
namespace {

constexpr std::size_t probe_tokens = 16;
constexpr double huge_size = 100, cancelling_size = 1e8;

using ProbeUnits = std::vector<federation::DataUnit>;

/// Fits a head's rows to tokens that were cut off. The first row always stays.
void cut_rows(federation::TokenSequence& note) {
  const std::size_t width = note.row_targets.size() / note.rows.size();
  const auto tokens = static_cast<std::uint32_t>(note.size());
  while (note.rows.size() > 1 && note.rows.back().begin >= tokens) note.rows.pop_back();
  task::TokenRange& last = note.rows.back();
  last.begin = std::min(last.begin, tokens - 1);
  last.count = std::min(last.count, tokens - last.begin);
  note.row_targets.resize(note.rows.size() * width);
}

/// Returns the beginnings of the first notes of some patients. Their lengths differ, so that every
/// token changes its place when one of them is left out.
std::vector<federation::DataUnit> probe_units(const std::vector<federation::DataUnit>& all) {
  const std::size_t count = std::min(most_probe_units, all.size());
  std::vector<federation::DataUnit> units;
  for (std::size_t i = 0; i < count; ++i) {
    federation::TokenSequence note = all[i * all.size() / count].sequences.front();
    // Rows without targets of their own follow from the learned tokens.
    if (note.row_targets.empty()) note.rows.clear();
    note.tokens.resize(std::min(note.size(), probe_tokens - 1 - i));
    note.learned.assign(note.size(), note.rows.empty());
    note.learned.front() = false;
    if (!note.rows.empty()) cut_rows(note);
    units.push_back({{std::move(note)}});
  }
  return units;
}

/// Searches for a size at which some patients overflow and others do not. Where there is none, it
/// returns one at which all do.
Result<ProbeAdapter> overflowing_adapter(StepProbe& probe, const ProbeUnits& units,
                                         std::uint64_t step) {
  double low = huge_size, high = 1e22;
  for (int attempt = 0; attempt < 10; ++attempt) {
    const ProbeAdapter middle{.size = std::sqrt(low * high), .step = step};
    HIPPOCRYPT_TRY(const StepSum sum, probe.sum(middle, units));
    if (sum.rejected > 0 && sum.rejected < units.size()) return middle;
    (sum.rejected == 0 ? low : high) = middle.size;
  }
  return ProbeAdapter{.size = high, .step = step};
}

struct Distances : UnitEffect {
  std::uint64_t overflowed = 0, adapters = 0;
};

Status add_distances(StepProbe& probe, const ProbeUnits& units, const ProbeAdapter& adapter,
                     Distances& largest) {
  HIPPOCRYPT_TRY(const StepSum all, probe.sum(adapter, units));
  largest.overflowed = all.rejected;
  ++largest.adapters;
  const std::size_t last = units.size() - 1;
  for (const std::size_t patient : std::set<std::size_t>{0, last / 2, last}) {
    ProbeUnits others = units;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(patient));
    HIPPOCRYPT_TRY(const StepSum without, probe.sum(adapter, std::move(others)));
    HIPPOCRYPT_TRY(const StepSum alone, probe.sum(adapter, {units[patient]}));
    largest.add(all, without, alone);
  }
  return {};
}

/// Returns the honest adapter of a phase, and those that a lying aggregator could send in it.
Result<std::vector<ProbeAdapter>> adapters_of_phase(StepProbe& probe, const ProbeUnits& units,
                                                    const ProbeAdapter& honest) {
  const std::uint64_t step = honest.step;
  std::vector<ProbeAdapter> adapters{honest};
  const federation::Parts parts{probe.config()};
  if (parts.stored_rows()) {
    for (const double head : {huge_size, double{federation::max_adapter_value}})
      adapters.push_back({.size = honest.size, .head = head, .step = step});
  }
  if (!parts.model_stage()) return adapters;
  adapters.push_back({.size = huge_size, .step = step});
  adapters.push_back({.size = cancelling_size, .cancels = true, .step = step});
  HIPPOCRYPT_TRY(adapters.emplace_back(), overflowing_adapter(probe, units, step));
  return adapters;
}

Result<Distances> largest_distances(StepProbe& probe, const ProbeUnits& units) {
  Distances largest;
  for (const ProbeAdapter& honest : probe.phases()) {
    HIPPOCRYPT_TRY(const auto adapters, adapters_of_phase(probe, units, honest));
    for (const ProbeAdapter& adapter : adapters)
      HIPPOCRYPT_TRY_VOID(add_distances(probe, units, adapter, largest));
  }
  return largest;
}

}  // namespace

Result<privacy::audit::CheckResult> check_step_sensitivity(StepProbe& probe) {
  const std::string name = "step sensitivity";
  const ProbeUnits units = probe_units(probe.units());
  if (units.size() < 2) {
    return Error{Errc::out_of_range, "the sensitivity of a step needs at least two patients"};
  }
  const Result<Distances> found = largest_distances(probe, units);
  if (!found && found.error().code == Errc::not_finite) {
    return privacy::audit::CheckResult{name, 0, "a step failed: " + found.error().detail};
  }
  if (!found) return found.error();
  return privacy::audit::CheckResult{
      name, found->is_bounded() ? 1.0 : 0.0,
      fmt::format("one patient moves a step by at most {:.6f} clip norms, {:.1g} of it through the "
                  "others; {} adapters{}, the last overflowing for {} of {} patients",
                  found->moved, found->by_others, found->adapters,
                  std::array{"", "", " in both phases", " in all phases"}.at(
                      std::min<std::size_t>(probe.phases().size(), 3)),
                  found->overflowed, units.size())};
}

}  // namespace hippocrypt::app
