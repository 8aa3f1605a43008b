// Continues each copy of a prompt by itself, one token in each pass.

#include <algorithm>

#include "model/inference/sequence_output.hpp"
#include "model/inference/sequence_writer.hpp"
#include "model/inference/token_search.hpp"

namespace hippocrypt::model {
namespace {

class SamplingSearch final : public TokenSearch {
 public:
  SamplingSearch(const GenerationRequest& request, std::span<KvCache* const> caches)
      : prompt_tokens_{request.prompt.size()} {
    for (std::size_t i = 0; i < caches.size(); ++i)
      copies_.push_back({caches[i], {request, caches[i]->capacity_tokens(), i}, {request, i}});
  }

  Status take(std::span<const NextLogits> logits) override {
    std::size_t row = 0;
    for (Copy& copy : copies_) {
      if (copy.output.has_ended()) continue;
      HIPPOCRYPT_TRY_VOID(copy.writer.write(logits[row]));
      copy.output.follow(copy.writer.sequence());
      if (logits.size() > 1) ++row;
    }
    return {};
  }

  std::vector<Continuation> next() const override {
    std::vector<Continuation> all;
    for (const Copy& copy : copies_) {
      if (!copy.output.has_ended())
        all.push_back({copy.cache, std::span{copy.writer.sequence().tokens}.last(1)});
    }
    return all;
  }

  std::vector<GeneratedSequence> finish() override {
    std::vector<GeneratedSequence> all;
    for (Copy& copy : copies_) {
      all.push_back(copy.output.finish(copy.writer.sequence()));
      const std::size_t kept = prompt_tokens_ + all.back().tokens.size();
      copy.cache->truncate(std::min(copy.cache->tokens(), kept));
    }
    return all;
  }

 private:
  struct Copy {
    KvCache* cache = nullptr;
    SequenceWriter writer;
    SequenceOutput output;
  };

  std::size_t prompt_tokens_;
  std::vector<Copy> copies_;
};

}  // namespace

std::unique_ptr<TokenSearch> sampling_search(const GenerationRequest& request,
                                             std::span<KvCache* const> caches) {
  return std::make_unique<SamplingSearch>(request, caches);
}

}  // namespace hippocrypt::model
