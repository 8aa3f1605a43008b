#include "federation/client/state/best_model.hpp"

#include <fmt/format.h>

#include <cmath>
#include <limits>

#include "base/file.hpp"
#include "base/parse.hpp"
#include "federation/client/state/checkpoint_store.hpp"

namespace hippocrypt::federation {
namespace {

double mean_over(const std::map<std::string, double>& losses) {
  if (losses.empty()) return std::numeric_limits<double>::quiet_NaN();
  double sum = 0;
  for (const auto& [hospital, loss] : losses) sum += loss;
  return sum / static_cast<double>(losses.size());
}

}  // namespace

Result<std::optional<BestModel>> BestModel::open(const FederationConfig& config,
                                                 const std::filesystem::path& run_folder,
                                                 std::size_t size) {
  if (!config.keeps_best()) return std::optional<BestModel>{};
  HIPPOCRYPT_TRY(BestModel best, read(run_folder, config.run.steps_per_round));
  if (best.round_ > 0 && best.values_.size() != size)
    return Error{Errc::mismatch, best.file_.string() + " belongs to another adapter; delete it"};
  best.rounds_of_patience_ = std::uint64_t{config.evaluation.patience} * config.evaluation.every;
  return std::optional{std::move(best)};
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

Status BestModel::take(const MeasuredAdapter& measured, std::size_t hospitals) {
  // An aggregator may hold further rounds before it hears of the end, and they must not count.
  if (has_enough_ || measured.round == 0 || !std::isfinite(measured.loss)) return {};
  incomplete_[measured.round][measured.hospital] = measured.loss;
  if (incomplete_[measured.round].size() < hospitals) return {};
  Losses losses = std::move(incomplete_[measured.round]);
  incomplete_.erase(incomplete_.begin(), incomplete_.upper_bound(measured.round));
  if (round_ == 0 || mean_over(losses) < mean_over(losses_))
    return keep(measured, std::move(losses));
  has_enough_ = rounds_of_patience_ > 0 && measured.round >= round_ + rounds_of_patience_;
  return {};
}

Status BestModel::keep(const MeasuredAdapter& measured, Losses losses) {
  Checkpoint kept;
  kept.steps_done = std::uint64_t{measured.round} * steps_per_round_;
  kept.values = measured.values;
  for (const auto& [hospital, own] : losses)
    kept.settings.push_back({hospital, fmt::to_string(own)});
  HIPPOCRYPT_TRY_VOID(write_file_atomically(file_, encode(kept), Readers::owner));
  round_ = measured.round;
  losses_ = std::move(losses);
  values_ = std::move(kept.values);
  return {};
}

double BestModel::last_loss(const RunRecord& record) const {
  Losses last;
  for (const HospitalRecord& hospital : record.hospitals) {
    if (losses_.contains(hospital.name)) last[hospital.name] = hospital.loss_after;
  }
  return mean_over(last);
}

bool BestModel::choose(double newest_loss, RunRecord& record) const {
  if (!has_enough_ && !(mean_over(losses_) < newest_loss)) return false;
  record.kept_round = round_;
  for (HospitalRecord& hospital : record.hospitals) {
    if (losses_.contains(hospital.name)) hospital.loss_after = losses_.at(hospital.name);
  }
  return true;
}

}  // namespace hippocrypt::federation
