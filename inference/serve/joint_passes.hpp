#pragma once
// Joins the forward passes of concurrent requests (continuous batching). Through a blind server,
// they then share its tiles and round trips.

#include <list>

#include "inference/serve/model_turns.hpp"
#include "model/transformer/decoder.hpp"

namespace hippocrypt::app {

class JointPasses {
 public:
  /// `turns` must outlive this.
  JointPasses(model::Decoder decoder, std::size_t vocab, ModelTurns& turns)
      : decoder_{std::move(decoder)}, vocab_{vocab}, turns_{turns} {}

  /// Does what Decoder::advance does, for the thread whose turn it is. Every waiting thread first
  /// gets a turn, in which it can add its own tokens.
  Result<Matrix> advance(std::span<const model::Continuation> next);

 private:
  struct Request {
    std::span<const model::Continuation> next;
    Matrix logits;
    bool is_done = false;
  };
  Status compute(const std::vector<Request*>& requests) const;

  model::Decoder decoder_;
  std::size_t vocab_;
  ModelTurns& turns_;
  std::list<Request> waiting_;
};

}  // namespace hippocrypt::app
