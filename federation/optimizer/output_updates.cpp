#include "federation/optimizer/output_updates.hpp"

#include <algorithm>
#include <cmath>

#include "base/gemm/gemm.hpp"
#include "federation/optimizer/second_moments.hpp"

namespace hippocrypt::federation {
namespace {

using model::OutputLayout;

/// The class of all other tokens occurs in every context, and its row must keep up with all others.
constexpr float other_tokens_rate = 3;
/// The selector's logits take this share of the rows' rate, up to the largest that is stable.
constexpr double selector_rate_share = 1.0 / 3, largest_selector_rate = 4;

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

}  // namespace

std::size_t released_values(OutputPhase phase, const model::LoraAdapter& adapter) {
  const OutputLayout layout = adapter.config().output();
  if (phase == OutputPhase::token_counts) return layout.count_cells();
  if (phase == OutputPhase::second_moments) return layout.moment_cells();
  return layout.row_gradients() + adapter.head().size();
}

void add_to_table(OutputPhase phase, std::span<const float> sum, float factor,
                  model::LoraAdapter& adapter) {
  const OutputLayout layout = adapter.config().output();
  const std::span<float> values = adapter.output().values();
  const std::span<float> table =
      phase == OutputPhase::token_counts ? layout.counts_in(values) : layout.moments_in(values);
  HIPPOCRYPT_CHECK(table.size() == sum.size());
  for (std::size_t i = 0; i < table.size(); ++i) table[i] += factor * sum[i];
}

void move_output_rows(std::span<const float> change, double peak_rate,
                      model::LoraAdapter& adapter) {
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
  const double share = std::min(selector_rate_share, largest_selector_rate / peak_rate);
  const auto factor = static_cast<float>(share / model::SentenceSelector::weight_scale);
  for (std::size_t i = layout.row_gradients(); float& weight : adapter.head().values())
    weight += factor * change[i++];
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
