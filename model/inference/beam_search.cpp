// Keeps the likeliest beginnings of an answer, and returns the best ones that have ended.

#include <algorithm>
#include <cmath>

#include "model/inference/sequence_output.hpp"
#include "model/inference/sequence_writer.hpp"
#include "model/inference/token_search.hpp"

namespace hippocrypt::model {
namespace {

class BeamSearch final : public TokenSearch {
 public:
  BeamSearch(const GenerationRequest& request, std::span<KvCache* const> caches,
             NegativeCaches* negative)
      : request_{request}, caches_{caches.begin(), caches.end()}, negative_{negative} {
    running_.push_back({{request, caches.front()->capacity_tokens(), 0}, 0, caches.front()});
  }

  Status take(std::span<const NextLogits> logits) override {
    HIPPOCRYPT_TRY(const std::vector<Proposal> ranked, ranked_proposals(logits));
    std::vector<Beam> continued;
    for (std::size_t rank = 0; rank < ranked.size() && continued.size() < width(); ++rank) {
      Beam beam = *ranked[rank].parent;
      beam.writer.extend(ranked[rank].extension);
      beam.logprob = ranked[rank].logprob;
      if (!beam.writer.done()) {
        continued.push_back(std::move(beam));
      } else if (rank < width()) {
        add_finished(std::move(beam));
      }
    }
    running_ = std::move(continued);
    if (!may_improve()) running_.clear();
    separate_caches();
    return {};
  }

  std::vector<Continuation> next() const override {
    std::vector<Continuation> all;
    all.reserve(running_.size());
    for (const Beam& beam : running_)
      all.push_back({beam.cache, std::span{beam.writer.sequence().tokens}.last(1)});
    return all;
  }

  std::vector<GeneratedSequence> finish() override {
    caches_.front()->truncate(request_.prompt.size());  // It may hold any of the beams.
    const std::vector<Beam>& best = running_.empty() ? finished_ : running_;
    std::vector<GeneratedSequence> all;
    for (std::size_t copy = 0; copy < request_.options.copies; ++copy) {
      // A schema may allow fewer texts than were asked for.
      const Beam& beam = best.at(std::min(copy, best.size() - 1));
      all.push_back(SequenceOutput{request_, copy}.finish(beam.writer.sequence()));
    }
    return all;
  }

 private:
  struct Beam {
    SequenceWriter writer;
    float logprob = 0;
    KvCache* cache = nullptr;
  };
  struct Proposal {
    const Beam* parent = nullptr;
    SequenceWriter::Extension extension;
    float logprob = 0;
  };

  std::size_t width() const { return caches_.size(); }

  double score(const Beam& beam) const {
    const auto length = static_cast<double>(beam.writer.sequence().tokens.size());
    return static_cast<double>(beam.logprob) /
           std::pow(length, request_.options.decoding.length_penalty);
  }

  Result<std::vector<Proposal>> ranked_proposals(std::span<const NextLogits> logits) const {
    // So many leave a full set of beams, even if each stop token is among them.
    const std::size_t count = width() + request_.options.stop.size();
    std::vector<Proposal> all;
    for (std::size_t i = 0; i < running_.size(); ++i) {
      const Beam& beam = running_[i];
      HIPPOCRYPT_TRY(const auto extensions, beam.writer.extensions(logits[i], count));
      for (const auto& one : extensions) all.push_back({&beam, one, beam.logprob + one.logprob});
    }
    std::ranges::stable_sort(all, std::greater{}, &Proposal::logprob);
    return all;
  }

  void add_finished(Beam beam) {
    const auto worse = std::ranges::find_if(
        finished_, [&](const Beam& other) { return score(other) < score(beam); });
    finished_.insert(worse, std::move(beam));
    if (finished_.size() > width()) finished_.pop_back();
  }

  bool may_improve() const {
    if (running_.empty()) return false;
    return finished_.size() < width() || score(running_.front()) > score(finished_.back());
  }

  /// The first child of a beam keeps its cache. The others copy the answer's part into a free one.
  void separate_caches() {
    std::vector<KvCache*> unused = caches_;
    std::vector<Beam*> without_cache;
    for (Beam& beam : running_) {
      if (std::erase(unused, beam.cache) == 0) without_cache.push_back(&beam);
    }
    for (std::size_t i = 0; i < without_cache.size(); ++i) {
      const KvCache& parent = *std::exchange(without_cache[i]->cache, unused[i]);
      unused[i]->copy_after(request_.prompt.size(), parent);
      if (negative_ != nullptr) negative_->copy_answer(parent, *unused[i]);
    }
  }

  const GenerationRequest& request_;
  std::vector<KvCache*> caches_;
  NegativeCaches* negative_;
  std::vector<Beam> running_, finished_;  ///< Both have their best beam first.
};

}  // namespace

std::unique_ptr<TokenSearch> beam_search(const GenerationRequest& request,
                                         std::span<KvCache* const> caches,
                                         NegativeCaches* negative) {
  return std::make_unique<BeamSearch>(request, caches, negative);
}

}  // namespace hippocrypt::model
