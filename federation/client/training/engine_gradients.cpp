#include "federation/client/training/engine_gradients.hpp"

#include <fmt/format.h>

#include "base/flush_denormals.hpp"
#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "federation/client/training/gradient_source.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/transformer/encoding_engine.hpp"

namespace hippocrypt::federation {
namespace {

/// With B = P·R, the gradient of the core R is Pᵀ times that of B.
std::vector<float> gradient_of_cores(const model::LoraAdapter& adapter,
                                     std::span<const float> of_b) {
  std::vector<float> cores;
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const Matrix& basis = adapter.at(block, i).basis;
      Matrix b{basis.rows(), basis.cols()}, core{basis.cols(), basis.cols()};
      std::ranges::copy(of_b.first(b.size()), b.data());
      of_b = of_b.subspan(b.size());
      gemm<float>(Transpose::yes, basis, Transpose::no, b, core.view());
      cores.insert(cores.end(), core.values().begin(), core.values().end());
    }
  }
  return cores;
}

/// Clips one patient's gradient as an engine gives it, with that of the head if `lot` has one.
void add_engine_gradient(const model::LoraAdapter& adapter, model::Trainable trained,
                         std::span<const float> of_lora, std::span<const float> of_head,
                         privacy::LotAccumulator& lot, std::size_t threads, double weight = 1) {
  std::vector<float> cores;
  if (model::trains_core(trained)) of_lora = cores = gradient_of_cores(adapter, of_lora);
  HIPPOCRYPT_CHECK(of_lora.size() + of_head.size() == lot.size());
  const FloatMode mode = flush_denormals();
  std::vector<std::span<const float>> layers;
  for (const std::size_t size : lot.layers()) {
    std::span<const float>& rest = of_lora.empty() ? of_head : of_lora;
    layers.push_back(rest.first(size));
    rest = rest.subspan(size);
  }
  std::vector<double> squares(layers.size());
  run_pieces(layers.size(), threads,
             [&](std::size_t i, std::size_t) { squares[i] = model::square_of_layer(layers[i]); });
  const auto layer_of = [&](std::size_t, std::size_t i, std::size_t) { return layers[i]; };
  lot.add_units(
      {1, layers.size(), squares, layer_of, {&weight, 1}, adapter.config().has_selector()},
      threads);
}

/// The engine returns each patient's whole gradient.
class EngineDecoderSource final : public GradientSource {
 public:
  using GradientSource::GradientSource;

  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) override {
    HIPPOCRYPT_TRY_VOID(local().update_prefix());
    std::vector<PatientTokens> patients(batch.units.size());
    for (std::size_t i = 0; i < patients.size(); ++i) {
      const model::Batch own = local().pack(batch.units, {i}).packed;
      for (const auto& span : own.sequences) patients[i].push_back(weighted_tokens(own, span));
    }
    const auto weight = [&](std::size_t patient, double loss) {
      return local().gradient_weight(batch.units[patient].sequences, loss);
    };
    const auto selector = [&](std::size_t patient) {
      return local().selector_gradient(batch.units[patient].sequences, sum.rule().clip);
    };
    auto losses = add_engine_gradients(*local().backend.engine(), local().adapter, phase().factors,
                                       patients, sum, local().threads, weight, selector);
    local().engine_status = losses ? Status{} : losses.error();
    return losses;
  }
};

/// Takes as many of the first units as fit. The limits bound memory and change no result.
MicroBatch encoder_request(std::span<const DataUnit> units) {
  constexpr std::size_t enough_tokens = 8192, most_units = 64;
  MicroBatch request;
  while (request.units < std::min(units.size(), most_units) && request.tokens() < enough_tokens)
    request.append(units[request.units++].sequences, 0);
  return request;
}

/// The engine returns hidden states and takes their gradient. The head is computed in between.
class EngineEncoderSource final : public GradientSource {
 public:
  using GradientSource::GradientSource;

  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) override {
    model::EncodingEngine& engine = model::as_encoding(*local().backend.engine());
    const model::LoraAdapter& adapter = local().adapter;
    const LoraValues values = model::lora_values(&adapter, phase().factors);
    const auto input = model::HeadInput::of(adapter);
    const FloatMode mode = flush_denormals();
    UnitLosses losses;
    while (losses.size() < batch.units.size()) {
      const MicroBatch next = encoder_request(std::span{batch.units}.subspan(losses.size()));
      HIPPOCRYPT_TRY(const Matrix states,
                     engine.states(values, input, next.packed, model::Padding::none));
      const HeadBackward head = head_backward(*local().loaded_head(), adapter.head(), next, states,
                                              phase().trains_head, local().threads);
      std::size_t added = 0;
      const auto add_next = [&](std::span<const float> of_lora) {
        add_engine_gradient(adapter, phase().factors, of_lora, head.gradients.row(added++), sum,
                            local().threads);
      };
      if (values.matrices.empty()) {
        while (added < next.units) add_next({});
      } else {
        HIPPOCRYPT_TRY_VOID(
            engine.backward(values, input, next.packed, next.spans, head.state_gradient, add_next));
      }
      losses.insert(losses.end(), head.losses.begin(), head.losses.end());
    }
    return losses;
  }
};

}  // namespace

std::unique_ptr<GradientSource> engine_source(LocalModel& local, Phase phase) {
  if (local.head) return std::make_unique<EngineEncoderSource>(local, phase);
  return std::make_unique<EngineDecoderSource>(local, phase);
}

Result<UnitLosses> add_engine_gradients(GradientEngine& engine, const model::LoraAdapter& adapter,
                                        model::Trainable trained,
                                        std::span<const PatientTokens> patients,
                                        privacy::LotAccumulator& lot, std::size_t threads,
                                        const PatientWeight& weight,
                                        const SelectorGradient& selector) {
  const LoraValues values = model::lora_values(&adapter, trained);
  Error unfit{Errc::mismatch,
              fmt::format("the gradient engine must return exactly one gradient of {} values for "
                          "each patient; correct the engine",
                          values.gradient_size())};
  UnitLosses losses;
  bool is_unfit = false;  // An engine may ignore the sink's error.
  const auto sink = [&](double loss, std::span<const float> gradient) -> Status {
    is_unfit |= losses.size() == patients.size() || gradient.size() != values.gradient_size();
    if (is_unfit) return unfit;
    const auto of_selector = selector ? selector(losses.size()) : std::vector<float>{};
    add_engine_gradient(adapter, trained, gradient, of_selector, lot, threads,
                        weight ? weight(losses.size(), loss) : 1);
    losses.push_back(loss);
    return {};
  };
  const Status done = engine.gradients(values, patients, sink);
  if (is_unfit || (done && losses.size() < patients.size())) return unfit;
  if (!done) return done.error();
  return losses;
}

}  // namespace hippocrypt::federation
