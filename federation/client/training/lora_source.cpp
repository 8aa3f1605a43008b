// The hospital's half of LoRA. What it keeps between steps is prepared in site_preparation.cpp.

#include "federation/client/data/window_draw.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/inputs/computed_input.hpp"
#include "federation/client/training/gradient_source.hpp"
#include "federation/common/activated_run.hpp"

namespace hippocrypt::federation {
namespace {

class LocalLora final : public LocalPart {
 public:
  using LocalPart::LocalPart;

  Result<PublicSequences> prepare_notes(const TextCodec&, const model::ModelConfig& shape,
                                        HospitalData& data) const override {
    const FederationConfig& run = config();
    // These prepare every sequence in advance, within a public bound for each patient.
    if (run.dp_forward || run.training.hidden_states == StateKeeping::keep || sends_inputs(run))
      draw_windows_once(data);
    if (sends_inputs(run) || (skipped_blocks(run, shape) > 0 && run.token_bound() > 0))
      HIPPOCRYPT_TRY_VOID(check_token_bound(run, stored_tokens(data.train)));
    return PublicSequences{};
  }

  /// The sequence has no answer, so steps that compute only answers get its second half.
  void mark_trial(TokenSequence& sequence) const override {
    if (Parts{config()}.last_stage().skips_inputs)
      take_as_input(sequence, (sequence.size() - 1) / 2);
  }

  std::unique_ptr<GradientSource> source(LocalModel& local, const Phase& phase) const override {
    const bool has_engine = local.backend.engine() != nullptr;
    return has_engine ? engine_source(local, phase) : backward_source(local, phase);
  }

 private:
  void draw_windows_once(HospitalData& data) const {
    for (DataUnit& unit : data.train) {
      const std::size_t before = unit.sequences.size();
      unit = draw_windows(unit, config().run.seed, 0);
      if (!type_of(config().task).has_windows)
        data.report.dropped_notes += before - unit.sequences.size();
    }
  }
};

}  // namespace

std::unique_ptr<LocalPart> local_lora(const FederationConfig& config) {
  return std::make_unique<LocalLora>(config);
}

}  // namespace hippocrypt::federation
