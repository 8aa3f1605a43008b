#include "federation/client/backend/run_engine.hpp"

#include <mutex>

#include "base/guarded_call.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/engine/torch_engine.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {
namespace {

class GuardedEngine final : public GradientEngine {
 public:
  explicit GuardedEngine(std::shared_ptr<GradientEngine> inner) : inner_{std::move(inner)} {}

  Status gradients(const LoraValues& adapter, std::span<const PatientTokens> patients,
                   const Sink& sink) override {
    const std::lock_guard lock{mutex_};
    return guarded_call(name, [&] { return inner_->gradients(adapter, patients, sink); });
  }
  Result<std::vector<float>> losses(const LoraValues& adapter,
                                    const WeightedTokens& sequence) override {
    const std::lock_guard lock{mutex_};
    return guarded_call(name, [&] { return inner_->losses(adapter, sequence); });
  }

 private:
  static constexpr const char* name = "the gradient engine";
  std::mutex mutex_;
  std::shared_ptr<GradientEngine> inner_;
};

}  // namespace

Status check_engine(const FederationConfig& config) {
  const Parts parts{config};
  if (parts.readout().generates) {
    HIPPOCRYPT_TRY_VOID(model::expect_decoder(config.model.path.string(), "learn to write text"));
  } else if (config.encryption.engine.type == EngineKind::supplied) {
    return Error{Errc::unsupported,
                 "a gradient engine of your own cannot train an encoder; use the built-in engine "
                 "or the PyTorch engine"};
  }
  if (parts.stored_rows() && config.encryption.engine.type == EngineKind::supplied) {
    return Error{Errc::unsupported,
                 "a gradient engine of your own cannot train an output adapter; set "
                 "head.output_tokens = 0, or use the built-in engine or the PyTorch engine"};
  }
  if (!config.encryption.engine.is_external()) {
    const auto shape = model::open_config(config.model.path.string());
    if (!shape || !(*shape)->is_foreign()) return {};  // Opening the model reports other errors.
    return model::needs_torch_engine(config.model.path.string());
  }
  if (!config.dp_forward && config.training.backprop == Backprop::exact) return {};
  return Error{Errc::unsupported,
               std::string{config.dp_forward ? "privacy.dp_forward" : "training.backprop"} +
                   " works only with the built-in engine; leave it out, or use that engine"};
}

Result<std::shared_ptr<GradientEngine>> start_engine(const EngineConfig& engine,
                                                     const std::string& spec,
                                                     const Watcher& watcher) {
  HIPPOCRYPT_CHECK(engine.type == EngineKind::torch);
  HIPPOCRYPT_TRY(std::shared_ptr<GradientEngine> started,
                 model::start_torch_engine({spec, engine.device, to_string(engine.precision),
                                            engine.timeout_s, engine.threads, watcher.note,
                                            watcher.is_stopped, engine.gradient_checkpointing}));
  return started;
}

Result<model::ModelBundle> open_model_in_engine(const EngineConfig& engine, const std::string& spec,
                                                const Watcher& watcher,
                                                const std::shared_ptr<GradientEngine>& running) {
  HIPPOCRYPT_TRY(model::ModelText text, model::open_model_text(spec));
  HIPPOCRYPT_TRY(const auto config, model::open_config(spec));
  auto bundle = model::bundle_of(spec, {config.with_long_context(), {}, {}}, std::move(text));
  bundle.engine = running;
  if (running) return bundle;
  HIPPOCRYPT_TRY(bundle.engine, start_engine(engine, spec, watcher));
  return bundle;
}

std::shared_ptr<GradientEngine> guarded_engine(std::shared_ptr<GradientEngine> engine) {
  return std::make_shared<GuardedEngine>(std::move(engine));
}

}  // namespace hippocrypt::federation
