// A decoder's sentence selector (model/lora/sentence_selector.hpp). It takes the place of the
// adapter's head, and learns in every phase that has a gradient.

#include "federation/common/parts/trainable_part.hpp"

namespace hippocrypt::federation {
namespace {

/// Its logits take this share of an output adapter's rate, up to the largest that is stable.
constexpr double selector_rate_share = 1.0 / 3, largest_selector_rate = 4;

class SelectorPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  Status add_shape(const model::ModelConfig&, model::LoraLiteral& shape) const override {
    shape.has_selector = true;
    return {};
  }

  void join(Phase& phase) const override {
    if (phase.fills_table) return;
    phase.trains_head = true;
    phase.companion = this;
    phase.companion_values = model::SentenceSelector::size;
  }

  void follow(const Phase& phase, std::span<const float> change,
              model::LoraAdapter& adapter) const override {
    const double share = std::min(selector_rate_share, largest_selector_rate / phase.peak_rate);
    const auto factor = static_cast<float>(share / model::SentenceSelector::weight_scale);
    for (std::size_t i = 0; float& weight : adapter.head().values()) weight += factor * change[i++];
  }
};

}  // namespace

std::unique_ptr<TrainablePart> selector_part(const FederationConfig& config) {
  return std::make_unique<SelectorPart>(config);
}

}  // namespace hippocrypt::federation
