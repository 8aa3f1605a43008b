#include "federation/client/training/lot_packing.hpp"

#include "hippocrypt/check.hpp"

namespace hippocrypt::federation {

StepRoom step_room(const TrainingConfig& training, const EncryptionConfig& encryption) {
  return {training.accumulate, std::size_t{encryption.train_tiles} * encryption.tile_tokens,
          training.patient_step_tokens()};
}

std::vector<std::vector<std::size_t>> micro_batches(const std::vector<std::size_t>& members,
                                                    std::span<const std::uint32_t> unit_tokens,
                                                    std::size_t tokens) {
  std::vector<std::vector<std::size_t>> groups;
  std::size_t used = 0;
  for (const std::size_t member : members) {
    if (groups.empty() || used + unit_tokens[member] > tokens) {
      groups.emplace_back();
      used = 0;
    }
    used += unit_tokens[member];
    groups.back().push_back(member);
  }
  return groups;
}

std::vector<std::vector<std::size_t>> split_lot(const std::vector<std::size_t>& members,
                                                std::span<const std::uint32_t> unit_tokens,
                                                const StepRoom& room) {
  auto passes = micro_batches(members, unit_tokens, room.pass_tokens);
  HIPPOCRYPT_CHECK(passes.size() <= room.passes, "a batch above its capacity");
  passes.resize(room.passes);
  return passes;
}

}  // namespace hippocrypt::federation
