// The linear head on an encoder. It learns alone on stored features, and may then learn beside
// LoRA.

#include "federation/common/parts/head_part.hpp"

#include "base/gemm/gemm.hpp"
#include "federation/common/parts/trainable_part.hpp"
#include "task/config/head_outputs.hpp"
#include "task/config/head_traits.hpp"
#include "task/config/name_layout.hpp"
#include "task/notes/synth/assertion_notes.hpp"

namespace hippocrypt::federation {
namespace {

/// A unit's gradient is clipped, so further text would add time and little else.
constexpr std::size_t most_feature_unit_tokens = 16'384;

class HeadPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  std::optional<Stage> stage() const override {
    StoredRows rows{.name = "features",
                    .description = "features of layer " + std::to_string(config().head.layer),
                    .needs_model = task::head_traits(config().task).encoder_share > 0,
                    .may_be_lazy = true,
                    .unit_tokens = most_feature_unit_tokens,
                    .public_passes = synthetic_assertions_of(config()).empty() ? 1U : 2U,
                    .has_public_whitening = true};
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

  Status add_shape(const model::ModelConfig&, model::LoraLiteral& shape) const override {
    shape.head = head_shape_of(config().task, config().head.layer);
    return {};
  }
  void initialize(model::LoraAdapter& adapter) const override {
    initialize_head(config().task, adapter);
  }

  std::vector<Phase> phases() const override {
    const std::uint64_t rounds = std::min(config().head.rounds, config().run.rounds);
    return {{.part = this,
             .input = Phase::Input::whitened_rows,
             .steps = rounds * config().run.steps_per_round - word_selection_steps(config()),
             .peak_rate = config().head.learning_rate,
             .trains_head = true}};
  }

  /// Beside LoRA, it learns for raw features.
  void join(Phase& phase) const override {
    const PrivacyConfig& settings = config().privacy;
    const bool stays_fixed =
        task::NameLayout{config().task}.weights() > 0 ||
        ((is_private(settings) || settings.keeps_start) && config().head.rounds > 0);
    if (phase.passes_model() && !stays_fixed) phase.trains_head = true;
  }

  std::vector<bool> taught_rows(task::AnnotatedValues annotated) const override {
    return task::taught_outputs(config().task, annotated);
  }

  std::vector<std::size_t> layers(const Phase& phase,
                                  const model::LoraAdapter& adapter) const override {
    return {adapter.head().size() + phase.companion_values};
  }

  ChangedValues changed_values(const Phase&, const model::LoraAdapter& adapter,
                               std::size_t head) const override {
    return {{head, adapter.head().size() + adapter.config().head().name_values}};
  }

  /// The gradient is for whitened features, and the weights are for raw ones.
  void update(const Phase& phase, const NoisyStep& step,
              model::LoraAdapter& adapter) const override {
    Matrix& head = adapter.head();
    HIPPOCRYPT_CHECK(step.whitening.size() == head.cols() * head.cols(),
                     "the whitening is missing");
    const std::vector<float> change = step.change();
    gemm<float>(Transpose::no, {change.data(), head.rows(), head.cols()}, Transpose::no,
                {step.whitening.data(), head.cols(), head.cols()}, head.view(), true);
    phase.move_companion(change, adapter);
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

model::HeadShape head_shape_of(const task::TaskConfig& task, std::size_t layer) {
  using enum model::HeadShape::Kind;
  // Other software must not put the labels of different fields into one softmax.
  const auto of_labels = task.multi_label || !task.fields.empty() ? several_labels : one_label;
  const task::NameLayout names{task};
  return {layer, task::head_layout(task).has_tags() ? tags : of_labels,
          task::head_output_names(task), names.stored(), names.scratch()};
}

void initialize_head(const task::TaskConfig& task, model::LoraAdapter& adapter) {
  const std::vector<float> biases = task::initial_head_biases(task);
  for (std::size_t k = 0; k < biases.size(); ++k) adapter.head().row(k).back() = biases[k];
  initialize_name_values(task, adapter.names().values());
}

std::uint64_t word_selection_steps(const FederationConfig& config) {
  const std::uint64_t rounds =
      std::min({config.head.selection_rounds, config.head.rounds, config.run.rounds});
  return rounds * config.run.steps_per_round;
}

std::unique_ptr<TrainablePart> head_part(const FederationConfig& config) {
  return std::make_unique<HeadPart>(config);
}

}  // namespace hippocrypt::federation
