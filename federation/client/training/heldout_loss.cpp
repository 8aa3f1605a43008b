#include "federation/client/training/heldout_loss.hpp"

#include <limits>

namespace hippocrypt::federation {
namespace {

constexpr std::size_t heldout_part_tokens = 512;

/// Groups the sequences in order. Every part but the last has at least `least_tokens`, and none
/// begins with a sequence that predicts nothing, except possibly the first. For a head, a document
/// stays in one part.
std::vector<DataUnit> heldout_parts(const std::vector<TokenSequence>& sequences,
                                    std::size_t least_tokens) {
  std::vector<DataUnit> parts(1);
  std::size_t tokens = 0, predicted = 0;
  for (const TokenSequence& sequence : sequences) {
    const bool continues = !sequence.rows.empty() && tokens > 0 &&
                           sequence.document == parts.back().sequences.back().document;
    if (tokens >= least_tokens && !continues && predicted > 0 && sequence.predicted() > 0) {
      parts.emplace_back();
      tokens = 0;
    }
    parts.back().sequences.push_back(sequence);
    tokens += sequence.size();
    predicted += sequence.predicted();
  }
  return parts;
}

}  // namespace

Result<LossSum> heldout_loss_of(LocalSite& site, const std::vector<float>& values, WorkKind kind,
                                const WorkListener& listener) {
  if (site.config().evaluation.counts_patients()) return LossSum{};
  HIPPOCRYPT_TRY(const auto stored, site.model().stored_heldout_loss(values, site.heldout()));
  if (stored) return *stored;
  const auto parts = heldout_parts(site.heldout(), site.model().asks_server
                                                       ? std::numeric_limits<std::size_t>::max()
                                                       : heldout_part_tokens);
  WorkReport report{kind, site.index()};
  for (const DataUnit& part : parts) report.total += part.token_count();
  if (listener) listener(report);
  LossSum all;
  for (const DataUnit& part : parts) {
    HIPPOCRYPT_TRY(const LossSum sum, site.model().sum_losses(values, part.sequences));
    all.loss += sum.loss;
    all.tokens += sum.tokens;
    all.of_tokens.insert(all.of_tokens.end(), sum.of_tokens.begin(), sum.of_tokens.end());
    report.tokens = part.token_count();
    report.done += report.tokens;
    if (listener) listener(report);
  }
  return all;
}

}  // namespace hippocrypt::federation
