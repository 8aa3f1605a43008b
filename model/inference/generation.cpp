#include "model/inference/generation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "model/core/transpose.hpp"
#include "model/inference/sequence_writer.hpp"

namespace hippocrypt::model {
namespace {

using Clock = std::chrono::steady_clock;

Status check(const GenerationOptions& options) {
  if (options.copies == 0) return Error{Errc::out_of_range, "there must be at least one sequence"};
  if (options.max_tokens == 0) {
    return Error{Errc::out_of_range, "at least one token must be asked for"};
  }
  return {};
}

/// The caches of the copies beyond the first, which uses the prompt's own.
Result<std::vector<KvCache>> fork(const KvCache& prompt, const ModelConfig& config,
                                  const GenerationOptions& options, std::uint64_t limit_bytes) {
  std::vector<KvCache> forks;
  const std::size_t capacity =
      std::min(prompt.capacity_tokens(), prompt.tokens() + options.max_tokens);
  const std::uint64_t bytes = capacity * KvCache::bytes_per_token(config);
  const std::size_t count = options.copies - 1;
  if (count > 0 && count > limit_bytes / bytes) {
    return Error{
        Errc::limit_exceeded,
        fmt::format("{} sequences of {} tokens need {} MiB of KV cache, above the "
                    "limit of {} MiB; ask for fewer sequences or tokens",
                    options.copies, capacity, options.copies * bytes >> 20, limit_bytes >> 20)};
  }
  forks.reserve(count);
  for (std::size_t i = 0; i < count; ++i) forks.push_back(prompt.fork(capacity));
  return forks;
}

/// All copies of one prompt.
class Run {
 public:
  Run(const Decoder& decoder, const GenerationOptions& options, const TokenSink& sink)
      : decoder_{decoder}, options_{options}, sink_{sink} {
    writers_.reserve(options.copies);
  }

  void add(KvCache& cache) { writers_.emplace_back(cache, options_, writers_.size()); }

  /// Column i of the logits belongs to copy of[i]; one column to all. false: everything has ended.
  Result<bool> choose(const Matrix& logits, const std::vector<std::size_t>& of) {
    const Matrix rows = transposed<float>(logits);
    for (std::size_t i = 0; i < of.size(); ++i) {
      HIPPOCRYPT_TRY(const std::uint32_t token,
                     writers_[of[i]].write(rows.row(rows.rows() == 1 ? 0 : i)));
      if (!sink_(of[i], token)) return false;
    }
    return true;
  }

  Status steps() {
    for (;;) {
      std::vector<std::size_t> active;
      std::vector<Continuation> next;
      for (std::size_t i = 0; i < writers_.size(); ++i) {
        if (writers_[i].done()) continue;
        active.push_back(i);
        next.push_back(writers_[i].next());
      }
      if (active.empty()) return {};
      const auto begin = Clock::now();
      HIPPOCRYPT_TRY(const Matrix logits, decoder_.advance(next));
      HIPPOCRYPT_TRY(const bool going_on, choose(logits, active));
      report_.step_time += Clock::now() - begin;
      ++report_.steps;
      report_.stepped_tokens += active.size();
      if (!going_on) return {};
    }
  }

  void set_prompt_time(std::chrono::duration<double> time) { report_.prompt_time = time; }
  GenerationReport take() {
    for (SequenceWriter& writer : writers_) report_.sequences.push_back(writer.take());
    return std::move(report_);
  }

 private:
  const Decoder& decoder_;
  const GenerationOptions& options_;
  const TokenSink& sink_;
  std::vector<SequenceWriter> writers_;
  GenerationReport report_;
};

}  // namespace

const char* to_string(FinishReason reason) {
  constexpr std::array names{"stop", "max_tokens", "context", "interrupted", "length"};
  return names.at(static_cast<std::size_t>(reason));
}

Result<GenerationReport> generate(const Decoder& decoder, const ModelConfig& config, KvCache& cache,
                                  std::span<const std::uint32_t> prompt,
                                  const GenerationOptions& options, std::uint64_t cache_limit_bytes,
                                  const TokenSink& sink) {
  HIPPOCRYPT_TRY_VOID(check(options));
  const auto begin = Clock::now();
  const Continuation first{&cache, prompt};
  HIPPOCRYPT_TRY(const Matrix logits, decoder.advance({&first, 1}));
  HIPPOCRYPT_TRY(auto forks, fork(cache, config, options, cache_limit_bytes));
  Run run{decoder, options, sink};
  run.add(cache);
  for (KvCache& copy : forks) run.add(copy);
  std::vector<std::size_t> all(options.copies);
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = i;
  HIPPOCRYPT_TRY(const bool going_on, run.choose(logits, all));
  run.set_prompt_time(Clock::now() - begin);
  if (going_on) HIPPOCRYPT_TRY_VOID(run.steps());
  return run.take();
}

}  // namespace hippocrypt::model
