#include "hippocrypt/gradient_engine.hpp"

#include "app/common/without_exceptions.hpp"
#include "app/inference/session/model_session.hpp"
#include "model/engine/transformer_engine.hpp"

namespace hippocrypt {

Result<std::shared_ptr<GradientEngine>> GradientEngine::open(const ModelOptions& options) {
  // Without a run's padding, a blind server would see the length of every note.
  if (!options.site.empty() || options.backend.starts_with("encrypted") ||
      !options.adapter.empty() || !options.run.empty()) {
    return Error{Errc::invalid_config,
                 "a gradient engine computes locally and gets its adapter with each call; name no "
                 "site, encrypted backend, adapter or run"};
  }
  return app::without_exceptions([&]() -> Result<std::shared_ptr<GradientEngine>> {
    std::atomic<bool> is_stopped{false};  // A local session reads it only while it opens.
    const std::stop_callback on_stop{options.stop, [&is_stopped] { is_stopped = true; }};
    HIPPOCRYPT_TRY(const std::shared_ptr<app::ModelSession> session,
                   app::ModelSession::open(options, is_stopped));
    if (session->bundle().engine) return session->bundle().engine;
    return std::shared_ptr<GradientEngine>{std::make_shared<model::TransformerEngine>(
        session, session->config(), session->transformer(), session->oracle().oracle())};
  });
}

}  // namespace hippocrypt
