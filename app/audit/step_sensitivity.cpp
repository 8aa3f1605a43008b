#include "app/audit/step_sensitivity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

namespace hippocrypt::app {
namespace {

constexpr std::size_t probe_tokens = 16;
constexpr double huge_size = 100, cancelling_size = 1e8;

using ProbeUnits = std::vector<federation::DataUnit>;

/// Returns the beginnings of the first notes of some patients. Their lengths differ, so that every
/// token changes its place when one of them is left out.
std::vector<federation::DataUnit> probe_units(const std::vector<federation::DataUnit>& all) {
  const std::size_t count = std::min(most_probe_units, all.size());
  std::vector<federation::DataUnit> units;
  for (std::size_t i = 0; i < count; ++i) {
    federation::TokenSequence note = all[i * all.size() / count].sequences.front();
    note.tokens.resize(std::min(note.size(), probe_tokens - 1 - i));
    note.learned.assign(note.size(), true);
    note.learned.front() = false;
    units.push_back({{std::move(note)}});
  }
  return units;
}

/// Searches for a size at which some patients overflow and others do not. Where there is none, it
/// returns one at which all do.
Result<ProbeAdapter> overflowing_adapter(StepProbe& probe, const ProbeUnits& units) {
  double low = huge_size, high = 1e22;
  for (int attempt = 0; attempt < 10; ++attempt) {
    const ProbeAdapter middle{std::sqrt(low * high)};
    HIPPOCRYPT_TRY(const StepSum sum, probe.sum(middle, units));
    if (sum.rejected > 0 && sum.rejected < units.size()) return middle;
    (sum.rejected == 0 ? low : high) = middle.size;
  }
  return ProbeAdapter{high};
}

struct Distances : UnitEffect {
  std::uint64_t overflowed = 0;
};

Status add_distances(StepProbe& probe, const ProbeUnits& units, const ProbeAdapter& adapter,
                     Distances& largest) {
  HIPPOCRYPT_TRY(const StepSum all, probe.sum(adapter, units));
  largest.overflowed = all.rejected;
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

Result<Distances> largest_distances(StepProbe& probe, const ProbeUnits& units) {
  HIPPOCRYPT_TRY(const ProbeAdapter overflowing, overflowing_adapter(probe, units));
  Distances largest;
  for (const ProbeAdapter& adapter : {ProbeAdapter{}, ProbeAdapter{huge_size},
                                      ProbeAdapter{cancelling_size, true}, overflowing}) {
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
                  "others; 4 adapters, the last overflowing for {} of {} patients",
                  found->moved, found->by_others, found->overflowed, units.size())};
}

}  // namespace hippocrypt::app
