#pragma once
// The one engine that writes text, locally or through a blind server.
//
// Requests share forward passes and the decoder's public prefix, and nothing else. So an answer
// does not depend on other requests, apart from the noise of a blind server and the rounding of a
// worker, and no cache shows one caller what another has asked.

#include <memory>

#include "model/inference/generation.hpp"
#include "model/transformer/decoder_fwd.hpp"

namespace hippocrypt::model {

enum class ComputePlace : std::uint8_t { local, server, worker };

/// Holds the requests of one caller. Its two functions run on that caller's thread.
struct GenerationCall {
  std::vector<GenerationRequest> requests;
  std::size_t side_by_side = 32;  ///< At most so many of them are under way.
  /// A request begins only if the keys and values of all that are under way then fit into this.
  std::uint64_t cache_limit_bytes = std::uint64_t{4} << 30;
  /// Without a blind server, the tokens with which all these prompts begin are computed once. The
  /// time then shows how far they agree, so they must all come from one client.
  bool shares_beginning = false;
  /// Receives each report, in any order.
  std::function<void(std::size_t request, GenerationReport)> on_report = {};
  /// Is asked between passes. If it returns false, the open requests are reported as interrupted.
  std::function<bool()> continues = {};
};

struct EngineCounts {
  std::uint64_t requests = 0, passes = 0, waiting = 0;
};

class GenerationEngine {
 public:
  /// The decoder must have the positions of the model's whole context.
  GenerationEngine(const Decoder& decoder, ComputePlace place);
  /// No call may be under way.
  ~GenerationEngine();

  /// Returns the error with which run() would refuse the call. Errors: those of check_request.
  Status check(const GenerationCall& call) const;
  /// Returns when all requests have been reported, or after the first error. Errors: those of
  /// check, of Decoder::advance and of SequenceWriter::write.
  Status run(const GenerationCall& call);

  /// Computes the public prefix, and starts a thread that alone uses the model from now on. Any
  /// number of threads may then call run(), and share its passes. Errors: those of
  /// Decoder::advance.
  Status share();
  EngineCounts counts() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace hippocrypt::model
