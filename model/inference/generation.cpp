#include "model/inference/generation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <numeric>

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

/// Writes the next token of each active copy, and returns false if the sink ends everything.
/// Column i of the logits belongs to copy active[i]; a single column belongs to all.
Result<bool> write_active_copies(const Matrix& logits, const std::vector<std::size_t>& active,
                                 std::vector<SequenceWriter>& writers, const TokenSink& sink) {
  const Matrix rows = transposed<float>(logits);
  for (std::size_t i = 0; i < active.size(); ++i) {
    HIPPOCRYPT_TRY(const std::uint32_t token,
                   writers[active[i]].write(rows.row(rows.rows() == 1 ? 0 : i)));
    if (!sink(active[i], token)) return false;
  }
  return true;
}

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
  HIPPOCRYPT_TRY(prompt, decoder.skip_prefix(cache, prompt));
  const Continuation first{&cache, prompt};
  HIPPOCRYPT_TRY(const Matrix logits, decoder.advance({&first, 1}));
  HIPPOCRYPT_TRY(auto forks, fork(cache, config, options, cache_limit_bytes));
  std::vector<SequenceWriter> writers;
  writers.reserve(options.copies);
  writers.emplace_back(cache, options, writers.size());
  for (KvCache& copy : forks) writers.emplace_back(copy, options, writers.size());
  std::vector<std::size_t> active(options.copies);
  std::iota(active.begin(), active.end(), std::size_t{0});
  HIPPOCRYPT_TRY(bool going_on, write_active_copies(logits, active, writers, sink));

  GenerationReport report;
  report.prompt_time = Clock::now() - begin;
  while (going_on) {
    std::erase_if(active, [&](std::size_t copy) { return writers[copy].done(); });
    if (active.empty()) break;
    std::vector<Continuation> next;
    next.reserve(active.size());
    for (const std::size_t copy : active) next.push_back(writers[copy].next());
    const auto step_begin = Clock::now();
    HIPPOCRYPT_TRY(const Matrix step_logits, decoder.advance(next));
    HIPPOCRYPT_TRY(going_on, write_active_copies(step_logits, active, writers, sink));
    report.step_time += Clock::now() - step_begin;
    ++report.steps;
    report.stepped_tokens += active.size();
  }
  for (SequenceWriter& writer : writers) report.sequences.push_back(writer.take());
  return report;
}

}  // namespace hippocrypt::model
