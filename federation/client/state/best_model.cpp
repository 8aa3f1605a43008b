#include "federation/client/state/best_model.hpp"

#include <fmt/format.h>

#include <cmath>
#include <limits>

#include "base/file.hpp"
#include "base/parse.hpp"
#include "federation/client/state/checkpoint_store.hpp"

namespace hippocrypt::federation {

double mean_loss(const HospitalLosses& losses) {
  if (losses.empty()) return std::numeric_limits<double>::quiet_NaN();
  double sum = 0;
  for (const auto& [hospital, loss] : losses) sum += loss;
  return sum / static_cast<double>(losses.size());
}

Result<BestModel> BestModel::open(const FederationConfig& config,
                                  const std::filesystem::path& run_folder, std::size_t size) {
  HIPPOCRYPT_CHECK(config.keeps_best(), "exact losses must not choose a private model");
  HIPPOCRYPT_TRY(BestModel best, read(run_folder, config.run.steps_per_round));
  if (best.round_ > 0 && best.values_.size() != size)
    return Error{Errc::mismatch, best.file_.string() + " belongs to another adapter; delete it"};
  best.rounds_of_patience_ = std::uint64_t{config.evaluation.patience} * config.evaluation.every;
  return best;
}

/// The file has the format of a checkpoint, whose settings are the hospitals' losses.
Result<BestModel> BestModel::read(const std::filesystem::path& run_folder,
                                  std::uint32_t steps_per_round) {
  BestModel best;
  best.file_ = run_folder / best_model_file;
  best.steps_per_round_ = steps_per_round;
  if (!is_there(best.file_)) return best;
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(best.file_, max_checkpoint_bytes));
  HIPPOCRYPT_TRY(Checkpoint kept, decode_checkpoint(bytes, best.file_.string()));
  best.round_ = static_cast<std::uint32_t>(kept.steps_done / best.steps_per_round_);
  best.values_ = std::move(kept.values);
  for (const auto& [hospital, loss] : kept.settings)
    best.losses_[hospital] = parse_number<double>(loss).value_or(HUGE_VAL);
  return best;
}

Result<bool> BestModel::consider(std::uint32_t round, const HospitalLosses& losses,
                                 const std::vector<float>& values) {
  const double loss = mean_loss(losses);
  if (round == 0 || !std::isfinite(loss)) return true;
  if (round_ > 0 && loss >= mean_loss(losses_))
    return rounds_of_patience_ == 0 || round < round_ + rounds_of_patience_;
  Checkpoint kept;
  kept.steps_done = std::uint64_t{round} * steps_per_round_;
  kept.values = values;
  for (const auto& [hospital, own] : losses)
    kept.settings.push_back({hospital, fmt::to_string(own)});
  HIPPOCRYPT_TRY_VOID(write_file_atomically(file_, encode(kept), Readers::owner));
  round_ = round;
  losses_ = losses;
  values_ = std::move(kept.values);
  return true;
}

}  // namespace hippocrypt::federation
