// A decoder's output adapter, which changes the logits of selected tokens. It learns on the stored
// hidden states of the answers.

#include "federation/common/parts/trainable_part.hpp"
#include "model/transformer/answer_states.hpp"

namespace hippocrypt::federation {
namespace {

class OutputPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  std::optional<Stage> stage() const override {
    // The time of a step grows with the square of a unit's tokens, so a unit keeps no further ones.
    StoredRows rows{.name = "hidden states",
                    .description = "hidden states",
                    .passes_prefix = true,
                    .further_values = 2 * model::PredictionSummary::size};
    return Stage{"output adapter",     "an output adapter",         config().head_steps(),
                 "head.learning_rate", config().head.learning_rate, std::move(rows)};
  }

  void change_readout(Readout& readout) const override { readout.loss_ranks_models = false; }
};

}  // namespace

std::unique_ptr<TrainablePart> output_part(const FederationConfig& config) {
  return config.trains_output() ? std::make_unique<OutputPart>(config) : nullptr;
}

}  // namespace hippocrypt::federation
