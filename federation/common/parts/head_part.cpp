// The linear head on an encoder. It learns alone on stored features, and may then learn beside
// LoRA.

#include "federation/common/parts/head_part.hpp"

#include "federation/common/parts/trainable_part.hpp"
#include "task/config/head_traits.hpp"
#include "task/notes/synth/assertion_notes.hpp"

namespace hippocrypt::federation {
namespace {

/// A unit's gradient is clipped, so further text would add time and little else.
constexpr std::size_t most_feature_unit_tokens = 16'384;

class HeadPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  std::optional<Stage> stage() const override {
    // Public text gives the whitening, which is stored with its inverse.
    StoredRows rows{.name = "features",
                    .description = "features of layer " + std::to_string(config().head.layer),
                    .needs_model = task::head_traits(config().task).encoder_share > 0,
                    .may_be_lazy = true,
                    .unit_tokens = most_feature_unit_tokens,
                    .public_passes = synthetic_assertions_of(config()).empty() ? 1U : 2U,
                    .square_matrices = 2};
    return Stage{"head",
                 "a head",
                 config().head_steps(),
                 "head.learning_rate",
                 config().head.learning_rate,
                 std::move(rows)};
  }

  void change_readout(Readout& readout) const override {
    readout = {.generates = false,
               .answers_untrained = !config().adapter.start.empty(),
               .loss_ranks_models = false};
  }
};

}  // namespace

std::vector<std::string> synthetic_assertions_of(const FederationConfig& config) {
  std::vector<std::string> taught;
  if (config.task.tagging != task::Tagging::mentions || config.head.rounds == 0) return taught;
  for (const std::string& assertion : config.task.assertions) {
    if (std::ranges::count(notes::synthetic_assertions, assertion) > 0) taught.push_back(assertion);
  }
  return taught;
}

std::unique_ptr<TrainablePart> head_part(const FederationConfig& config) {
  return config.has_head() ? std::make_unique<HeadPart>(config) : nullptr;
}

}  // namespace hippocrypt::federation
