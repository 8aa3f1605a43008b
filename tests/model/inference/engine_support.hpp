#pragma once
// Runs requests through a generation engine of their own.

#include "model/inference/generation_engine.hpp"
#include "model/transformer/decoder.hpp"

namespace hippocrypt::model {

inline GenerationCall call_for(std::span<const std::vector<std::uint32_t>> prompts,
                               const GenerationOptions& options) {
  GenerationCall call;
  for (const auto& prompt : prompts) call.requests.push_back({prompt, options});
  return call;
}

inline Result<std::vector<GenerationReport>> reports_of(GenerationEngine& engine,
                                                        GenerationCall call) {
  std::vector<GenerationReport> reports(call.requests.size());
  call.on_report = [&](std::size_t i, GenerationReport own) { reports[i] = std::move(own); };
  HIPPOCRYPT_TRY_VOID(engine.run(call));
  return reports;
}

inline Result<GenerationReport> generate_alone(const Decoder& decoder, GenerationRequest request,
                                               std::uint64_t cache_limit_bytes = 1 << 26) {
  GenerationEngine engine{decoder, ComputePlace::local};
  HIPPOCRYPT_TRY(auto reports, reports_of(engine, {{std::move(request)}, 1, cache_limit_bytes}));
  return std::move(reports.front());
}

}  // namespace hippocrypt::model
