#include "app/training/train_evaluation.hpp"

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/trailing_hash.hpp"
#include "federation/client/state/checkpoint_store.hpp"

namespace hippocrypt::app {
namespace {

Error damaged_evaluation_state(const std::filesystem::path& file) {
  return {Errc::tampered, file.string() + " is damaged; restore it, or start a new run"};
}

}  // namespace

std::filesystem::path evaluation_state_file(const std::filesystem::path& run_folder) {
  return run_folder / "checkpoints" / "evaluations.state";
}

Result<Bytes> read_evaluation_state(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(file, federation::max_checkpoint_bytes));
  const auto saved = checked_content(bytes);
  if (!saved) return damaged_evaluation_state(file);
  return Bytes(saved->begin(), saved->end());
}

TrainEvaluation::TrainEvaluation(federation::Hospital& hospital, std::filesystem::path file,
                                 OnNotice note)
    : hospital_{hospital},
      file_{std::move(file)},
      note_{std::move(note)},
      tracker_{federation::EvaluationResult::of(hospital.site().config())},
      round_start_{hospital.site().start_values()} {}

Status TrainEvaluation::restore() {
  if (!is_there(file_)) return {};
  HIPPOCRYPT_TRY(const Bytes saved, read_evaluation_state(file_));
  HIPPOCRYPT_TRY(const Bytes values, tracker_.restore(saved));
  HIPPOCRYPT_TRY(round_start_, ByteReader{values}.read_list<float>(round_start_.size()));
  const std::size_t kept = tracker_.result().history.kept_round > 0 ? round_start_.size() : 0;
  return tracker_.kept_adapter().size() == kept ? Status{} : damaged_evaluation_state(file_);
}

Status TrainEvaluation::score(std::uint32_t round, const std::atomic<bool>& stop) {
  const federation::LocalSite& site = hospital_.site();
  const federation::RoundStart start{round, 1, round_start_};
  HIPPOCRYPT_TRY(auto counts, hospital_.evaluator()->answer(start, stop));
  for (const Notice& warning : hospital_.take_warnings()) note_(warning);
  Contributions own{round, {site.name()}, false, {std::move(counts)}, {1}};
  const std::string measure = tracker_.take_counts(own, round_start_);
  if (!measure.empty()) note_(Notice::info("evaluation", measure));
  tracker_.end_round(round, round_start_);
  return {};
}

Result<bool> TrainEvaluation::end_round(std::uint32_t round, const std::vector<float>& values,
                                        const std::atomic<bool>& stop) {
  const std::uint32_t scored = tracker_.result().history.rounds_trained;
  if (round > scored && !tracker_.is_out_of_patience()) {
    HIPPOCRYPT_TRY_VOID(score(round, stop));
    round_start_ = values;
    const Bytes saved = with_hash(tracker_.save(raw_bytes(round_start_)));
    HIPPOCRYPT_TRY_VOID(write_file_atomically(file_, saved));
  }
  return round < scored || !tracker_.is_out_of_patience();
}

Status TrainEvaluation::finish(const std::vector<float>& values, const std::atomic<bool>& stop) {
  const std::uint32_t last = tracker_.result().rounds_planned;
  HIPPOCRYPT_TRY(const bool has_patience, end_round(last, values, stop));
  return has_patience ? score(last + 1, stop) : Status{};
}

}  // namespace hippocrypt::app
