// A decoder's output adapter, which changes the logits of selected tokens. Its three phases count
// tokens, measure the second moments of the answers' hidden states, and train the rows.

#include "federation/common/parts/output_part.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "base/gemm/gemm.hpp"
#include "federation/common/parts/second_moments.hpp"
#include "federation/common/parts/trainable_part.hpp"
#include "model/transformer/answer_states.hpp"

namespace hippocrypt::federation {
namespace {

using model::OutputLayout;

/// The class of all other tokens occurs in every context, and its row must keep up with all others.
constexpr float other_tokens_rate = 3;

bool is_filled(std::span<const float> table) {
  return std::ranges::any_of(table, [](float cell) { return cell != 0; });
}

/// Returns the standard deviation of the noise in each cell.
double table_noise(std::span<const float> table) {
  double squares = 0;
  for (const double cell : table.last(OutputLayout::blank_cells)) squares += cell * cell;
  return std::sqrt(squares / OutputLayout::blank_cells);
}

/// Noise alone lifts about a dozen tokens of a large vocabulary above so many standard deviations.
/// Earlier rounds ask for one more, because each of them gives the noise another chance.
double selection_bar(std::size_t vocab, bool is_last_round) {
  const double last = std::sqrt(2 * std::log(std::max(static_cast<double>(vocab) / 100, 100.0)));
  return is_last_round ? last : last + 1;
}

/// Gives the empty slots to the tokens with the largest counts. Patients leave selected tokens out
/// of later counts, so that their rarer tokens weigh more.
void select_tokens(const OutputLayout& layout, bool is_last_round, std::span<float> values) {
  const std::span<float> counts = layout.counts_in(values);
  const double bar = table_noise(counts) * selection_bar(layout.vocab, is_last_round);
  const std::vector<std::uint32_t> selected = layout.tokens_in(values);
  for (const std::uint32_t token : selected) counts[token] = 0;
  std::vector<std::uint32_t> found;
  for (std::uint32_t token = 0; token < layout.vocab; ++token) {
    if (double{counts[token]} > bar) found.push_back(token);
  }
  std::ranges::stable_sort(found, std::greater{},
                           [&](std::uint32_t token) { return counts[token]; });
  found.resize(std::min(found.size(), layout.slots - selected.size()));
  for (std::size_t slot = selected.size(); const std::uint32_t token : found)
    layout.slots_in(values)[slot++] = static_cast<float>(token + 1);
  if (is_last_round) std::ranges::fill(counts, 0.0F);
}

/// Moves the rows by the optimizer's `change`, which is for whitened states.
void move_output_rows(std::span<const float> change, model::LoraAdapter& adapter) {
  const OutputLayout layout = adapter.config().output();
  const std::span<float> values = adapter.output().values();
  const std::size_t hidden = layout.hidden, tokens = layout.tokens_in(values).size();
  // A softmax ignores what all logits share, so the other tokens' change is taken from the
  // selected.
  const std::span<const float> of_others = change.subspan(layout.slots * hidden, hidden);
  Matrix relative = Matrix::for_overwrite(tokens, hidden);
  for (std::size_t slot = 0; slot < tokens; ++slot) {
    for (std::size_t i = 0; i < hidden; ++i)
      relative(slot, i) = change[slot * hidden + i] - other_tokens_rate * of_others[i];
  }
  if (tokens > 0) {
    gemm<float>(Transpose::no, relative, Transpose::no,
                {layout.whitening_in(values).data(), hidden, hidden},
                {layout.rows_in(values).data(), tokens, hidden, hidden}, true);
  }
}

class OutputPart final : public TrainablePart {
 public:
  using TrainablePart::TrainablePart;

  std::optional<Stage> stage() const override {
    // The time of a step grows with the square of a unit's tokens, so a unit keeps no further ones.
    StoredRows rows{.name = "hidden states",
                    .description = "hidden states",
                    .passes_prefix = true,
                    .further_values = model::PredictionSummary::stored_values};
    Stage stage{"output adapter",     "an output adapter",         config().head_steps(),
                "head.learning_rate", config().head.learning_rate, std::move(rows)};
    stage.token_count_steps = steps_of(rounds().counts);
    stage.second_moment_steps = steps_of(rounds().moments());
    return stage;
  }

  void change_readout(Readout& readout) const override { readout.loss_ranks_models = false; }

  void add_training_room(model::LoraLiteral& shape) const override {
    shape.output_slots = std::max<std::size_t>(shape.output_slots, config().head.output_tokens);
    shape.trains_output = true;
  }

  std::vector<Phase> phases() const override {
    std::vector<Phase> all;
    std::uint32_t left = rounds().all;
    const auto add = [&](OutputPhase kind, std::uint32_t wanted) {
      const std::uint32_t taken = std::min(wanted, left);
      all.push_back({.part = this,
                     .kind = std::to_underlying(kind),
                     .input = Phase::Input::stored_rows,
                     .steps = steps_of(taken),
                     .fills_table = kind != OutputPhase::rows,
                     .peak_rate = config().head.learning_rate});
      left -= taken;
    };
    add(OutputPhase::token_counts, rounds().counts);
    add(OutputPhase::second_moments, rounds().moments());
    add(OutputPhase::rows, left);
    return all;
  }

  std::vector<std::size_t> layers(const Phase& phase,
                                  const model::LoraAdapter& adapter) const override {
    const OutputLayout layout = adapter.config().output();
    if (OutputPhase{phase.kind} == OutputPhase::token_counts) return {layout.count_cells()};
    if (OutputPhase{phase.kind} == OutputPhase::second_moments) return {layout.moment_cells()};
    return {layout.row_gradients() + phase.companion_values};
  }

  ChangedValues changed_values(const Phase& phase, const model::LoraAdapter& adapter,
                               std::size_t head) const override {
    const OutputLayout layout = adapter.config().output();
    const std::span<const float> values = adapter.output().values();
    const std::size_t slots = head + adapter.head().size();
    const auto place_of = [&](std::span<const float> part) {
      return ValueRange{slots + static_cast<std::size_t>(part.data() - values.data()), part.size()};
    };
    const std::size_t whitening = place_of(layout.whitening_in(values)).first;
    if (!phase.fills_table) return {{head, whitening - head}};
    const bool counts = OutputPhase{phase.kind} == OutputPhase::token_counts;
    const ValueRange table =
        place_of(counts ? layout.counts_in(values) : layout.moments_in(values));
    const std::size_t first = counts ? slots : whitening;
    return {table, {first, table.end() - first}};
  }

  void update(const Phase& phase, const NoisyStep& step,
              model::LoraAdapter& adapter) const override {
    const OutputLayout layout = adapter.config().output();
    const std::span<float> values = adapter.output().values();
    if (OutputPhase{phase.kind} == OutputPhase::token_counts) {
      step.add_to(layout.counts_in(values));
    } else if (OutputPhase{phase.kind} == OutputPhase::second_moments) {
      step.add_to(layout.moments_in(values));
    } else {
      const std::vector<float> change = step.change();
      move_output_rows(change, adapter);
      phase.move_companion(change, adapter);
    }
  }

  void finish_round(std::uint64_t round, std::size_t, const model::LoraConfig& shape,
                    std::span<float> values) const override {
    finish_output_round(rounds(), round, shape.output(), values.last(shape.output().size()));
  }

  /// Gives every slot a token.
  void fill_for_timing(model::LoraAdapter& adapter) const override {
    const std::span<float> slots = adapter.config().output().slots_in(adapter.output().values());
    std::iota(slots.begin(), slots.end(), 1.0F);
  }

  /// Selects every second token. Above 0, `size` is that of the rows and of the whitening.
  void fill_for_audit(double size, SeededSequence& random,
                      model::LoraAdapter& adapter) const override {
    const OutputLayout layout = adapter.config().output();
    const std::span<float> values = adapter.output().values();
    for (std::size_t slot = 0; slot < layout.slots; ++slot)
      layout.slots_in(values)[slot] = static_cast<float>(2 * slot + 1);
    if (size == 0) return;
    for (const std::span<float> part : {layout.rows_in(values), layout.whitening_in(values)}) {
      for (float& value : part) value = static_cast<float>((2 * random.uniform() - 1) * size);
    }
  }

 private:
  OutputRounds rounds() const { return OutputRounds::of(config()); }
  std::uint64_t steps_of(std::uint64_t count) const { return count * config().run.steps_per_round; }
};

}  // namespace

std::unique_ptr<TrainablePart> output_part(const FederationConfig& config) {
  return std::make_unique<OutputPart>(config);
}

void finish_output_round(const OutputRounds& rounds, std::uint64_t round,
                         const OutputLayout& layout, std::span<float> values) {
  const std::uint64_t done = round + 1;
  if (is_filled(layout.counts_in(values))) select_tokens(layout, done >= rounds.counts, values);
  const bool ends_stage = done >= rounds.before_rows() ||
                          (done > rounds.counts && (done - rounds.counts) % rounds.of_stage == 0);
  const std::span<float> moments = layout.moments_in(values);
  if (!ends_stage || !is_filled(moments)) return;
  refine_whitening(
      moments, table_noise(moments),
      {layout.whitening_in(values).data(), layout.hidden, layout.hidden, layout.hidden});
  std::ranges::fill(moments, 0.0F);
}

}  // namespace hippocrypt::federation
