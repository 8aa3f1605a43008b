#include "federation/adapter/early_end.hpp"

#include <algorithm>

#include "base/file.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/common/spare_steps.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* early_end_file = "early_end.json";
constexpr JsonFormat early_end_format{1, 1U << 10, 2, " is damaged; finish the run again"};

constexpr std::uint64_t evaluations_at_both_ends = 2;

std::uint64_t most_steps_taken(const StatedRun& run, const RunRecord& record) {
  const auto has_ledger = [](const HospitalRecord& one) { return !one.ledger.empty(); };
  const bool knows_all_ledgers = record.hospitals.size() == run.hospitals.size() &&
                                 std::ranges::all_of(record.hospitals, has_ledger);
  std::uint64_t steps = std::uint64_t{record.rounds} * record.steps_per_round;
  // Other hospitals may have answered the next round, and repeated batches after crashes.
  if (!knows_all_ledgers) steps += record.steps_per_round + spare_steps;
  for (const StatedHospital& hospital : run.hospitals) steps = std::max(steps, hospital.steps);
  return steps;
}

/// Keeps the steps with the least noise, which bound any others.
privacy::RunBound with_fewer_steps(privacy::RunBound bound, std::uint64_t steps) {
  std::ranges::sort(bound.training);
  for (auto& [noise, count] : bound.training) {
    count = std::min(count, steps);
    steps -= count;
  }
  std::erase_if(bound.training, [](const auto& stretch) { return stretch.second == 0; });
  return bound;
}

/// Returns what the steps cost a hospital above the cap that has this noise.
double capped_epsilon_at(privacy::RunBound bound, double noise) {
  // The noise is derived from the result again, and is rounded up then.
  constexpr double margin = 0.999;
  for (auto& stretch : bound.training) stretch.first = margin * noise;
  bound.capped_epsilon = 0;
  return privacy::bound_epsilon({&bound, 1}, bound.delta);
}

}  // namespace

Status mark_early_end(const std::filesystem::path& run_folder, std::uint32_t rounds) {
  const nlohmann::json mark{{"version", early_end_format.version}, {"rounds", rounds}};
  return write_file_atomically(run_folder / early_end_file, as_bytes(mark.dump() + '\n'));
}

std::optional<std::uint32_t> early_end_of(const std::filesystem::path& run_folder) {
  const auto read = [](const nlohmann::json& mark) {
    return mark.at("rounds").get<std::uint32_t>();
  };
  const auto rounds = load_json(run_folder / early_end_file, early_end_format, read);
  return rounds ? *rounds : std::nullopt;
}

StatedRun ended_early(StatedRun run, const RunRecord& record) {
  if (!run.bound || run.bound->evaluations > evaluations_at_both_ends || run.lacks_noise() ||
      record.rounds >= record.rounds_planned)
    return run;
  privacy::RunBound shorter = with_fewer_steps(*run.bound, most_steps_taken(run, record));
  if (shorter.evaluations > 0) --shorter.evaluations;  // The final one has not taken place.
  if (const double noise = privacy::capped_noise(*run.bound); noise > 0) {
    shorter.capped_epsilon = capped_epsilon_at(shorter, noise);
    if (!shorter.is_valid() || shorter.capped_epsilon >= run.bound->capped_epsilon ||
        privacy::capped_noise(shorter) > noise)
      return run;
  }
  run.bound = std::move(shorter);
  return concluded_run(std::move(run));
}

}  // namespace hippocrypt::federation
