#pragma once
// The interface of one thing that a run trains. A part is public: every party derives it from the
// settings, and it sees no note.

#include <memory>
#include <optional>

#include "federation/common/federation_config.hpp"
#include "federation/common/parts/stage.hpp"

namespace hippocrypt::federation {

/// Says how a trained model gives its answers, and thus how it can be judged.
struct Readout {
  bool generates = true;          ///< It writes them token by token.
  bool answers_untrained = true;  ///< The model that the run begins with has answers too.
  /// A lower held-out loss means a better model. Clipping makes some parts overconfident, so that
  /// their loss rises while their answers improve.
  bool loss_ranks_models = true;
};

/// The configuration must outlive the part.
class TrainablePart {
 public:
  explicit TrainablePart(const FederationConfig& config) : config_{config} {}
  virtual ~TrainablePart() = default;

  /// Returns the stage that it leads. A part without one learns in the stage of another.
  virtual std::optional<Stage> stage() const { return {}; }
  virtual void change_readout(Readout&) const {}

 protected:
  const FederationConfig& config() const { return config_; }

 private:
  const FederationConfig& config_;
};

/// Each returns null for a run without that part.
std::unique_ptr<TrainablePart> head_part(const FederationConfig& config);
std::unique_ptr<TrainablePart> output_part(const FederationConfig& config);
std::unique_ptr<TrainablePart> lora_part(const FederationConfig& config);

}  // namespace hippocrypt::federation
