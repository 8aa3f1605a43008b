#include "app/planning/placement/machine_speeds.hpp"

#include <algorithm>
#include <optional>

#include "base/parallel.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/own_check_key.hpp"
#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/in_process_transport.hpp"
#include "federation/server/product_server.hpp"
#include "model/files/hospital_part.hpp"
#include "model/linear/model_packer.hpp"
#include "model/linear/packed_oracle.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/training/pretrain.hpp"
#include "model/transformer/transformer.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::Speeds;
using model::LinearGroup;

constexpr std::size_t sample_width = 1024, sample_tokens = 2048;

Result<model::ModelConfig> sample_shape(const model::ModelConfig& shape) {
  model::ModelLiteral small = shape.literal();
  small.blocks = 1;
  small.sliding_window = {};
  small.rope_blocks.clear();
  small.vocab = std::min(small.vocab, 4 * sample_width);
  small.hidden = std::min(small.hidden, sample_width);
  small.ffn = std::min(small.ffn, 2 * sample_width);
  if (shape.query_width() > sample_width) {
    small.heads = std::max<std::size_t>(1, sample_width / small.head_dim);
    small.kv_heads = 1;
  }
  return model::ModelConfig::create(small);
}

double weights_of(const model::ModelConfig& shape, LinearGroup group) {
  return static_cast<double>(shape.in_features(group) * shape.out_features(group));
}

/// Returns the number of inputs and outputs of one layer's matrices.
double block_features(const model::ModelConfig& shape) {
  std::size_t sum = 0;
  for (const model::LinearSite site : model::linear_sites(0, 1)) {
    sum += shape.in_features(site.group) + shape.out_features(site.group);
  }
  return static_cast<double>(sum);
}

Result<model::LoraAdapter> sample_adapter(FederationConfig config,
                                          const model::ModelConfig& shape) {
  config.adapter.blocks = "all";
  config.adapter.start.clear();
  config.adapter.frozen_factor = {};
  config.adapter.invocation_tokens.clear();  // The sample's vocabulary may lack them.
  config.head = {.layer = shape->is_encoder() ? 1U : 0U};
  config.adapter.mode = federation::AdapterMode::lora;
  config.adapter.rank = std::min<std::uint32_t>(config.adapter.rank, sample_width / 2);
  HIPPOCRYPT_TRY(auto adapter, federation::make_initial_adapter(config, shape));
  for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
    adapter.at(0, i).b(0, 0) = 1;  // a B of zeros would be skipped
  }
  return adapter;
}

Result<model::LoraTape> sample_tape(const model::Transformer& transformer,
                                    const model::Batch& batch, const model::LoraAdapter& adapter,
                                    const model::ModelConfig& shape) {
  if (shape->is_encoder()) {
    return transformer.backward_from_hidden(
        batch, adapter, model::Trainable::b_only,
        [](const Matrix& states) -> Result<Matrix> { return states; });
  }
  HIPPOCRYPT_TRY(auto step, transformer.forward_backward(batch, adapter, model::Trainable::b_only));
  return std::move(step.tape);
}

Status time_home(const FederationConfig& config, const model::ModelConfig& shape,
                 const model::Model& sample, model::LinearOracle& oracle, Speeds& out) {
  const model::ModelConfig& small = sample.config;
  HIPPOCRYPT_TRY(const auto adapter, sample_adapter(config, small));
  const std::vector<std::uint32_t> note(
      std::min({std::size_t{config.training.max_note_tokens}, small->max_context, sample_tokens}));
  model::Batch batch;
  while (batch.tokens.size() < sample_tokens) model::append_sequence(batch, note, 1);
  std::vector<std::vector<model::SequenceSpan>> units;
  for (const model::SequenceSpan& span : batch.sequences) units.push_back({span});

  PhaseTimer timer{steady_seconds};
  const model::Transformer transformer{
      small, sample.client, oracle, {machine_threads(), &timer, model::HeadPlace::rounded}};
  const double start = steady_seconds();
  HIPPOCRYPT_TRY(const auto tape, sample_tape(transformer, batch, adapter, small));
  const double pass = steady_seconds() - start;
  model::unit_squares(tape, units, machine_threads());
  const double clipping =
      2 * (steady_seconds() - start - pass);  // once for norms, once for the sum

  auto phases = timer.seconds();
  const auto tokens = static_cast<double>(batch.tokens.size());
  const double rest = phases["attention"] + phases["adapter"] + phases["elementwise"];
  const double weights = 2 * static_cast<double>(model::parameter_counts(small).frozen) -
                         weights_of(small, LinearGroup::qkv);
  out.home_weight = (pass - rest - phases["head"]) / tokens / weights;
  out.block_rest = (rest + clipping) / tokens * block_features(shape) / block_features(small);
  out.head = phases["head"] / tokens * static_cast<double>(shape->vocab * shape->hidden) /
             static_cast<double>(small->vocab * small->hidden);
  return {};
}

/// A blind server in this process, with a hospital's oracle.
class SampleServer {
 public:
  Status start(federation::EncryptionConfig encryption, const model::Model& sample) {
    encryption.oracle = federation::OracleKind::encrypted;
    options_ = {.tile_tokens = encryption.tile_tokens, .threads = machine_threads()};
    const auto weights = model::FrozenWeights::of(sample.config, sample.base);
    HIPPOCRYPT_TRY(options_.check_key, federation::draw_check_key(sample.config, weights));
    HIPPOCRYPT_TRY(auto server, federation::start_product_server(encryption, {}, sample.config,
                                                                 weights, {.may_cache = false}));
    transport_ = std::make_unique<protocol::InProcessTransport>(std::move(server.service));
    HIPPOCRYPT_TRY(const auto params, params_of(encryption));
    HIPPOCRYPT_TRY(setup_,
                   protocol::ServerSetup::fetch(*transport_, params, sample.config,
                                                std::make_shared<protocol::SharedHints>(
                                                    server.hints, protocol::NeededProducts{})));
    return {};
  }

  Status time(Speeds& out) const {
    PhaseTimer timer{steady_seconds};
    auto options = options_;
    options.timer = &timer;
    SystemRandom random;
    protocol::EncryptedOracle oracle{setup_, *transport_, random, options};
    const model::LinearSite site{0, LinearGroup::gate_up};
    const Matrix x{setup_->config()->hidden, options.tile_tokens};
    const double start = steady_seconds();
    HIPPOCRYPT_TRY(const Matrix y, oracle.forward(site, x));
    HIPPOCRYPT_TRY_VOID(oracle.backward(site, y));
    const double products = timer.seconds()["product"];
    out.cipher_value =
        (steady_seconds() - start - products) / static_cast<double>(2 * (x.size() + y.size()));
    out.server_weight = products / static_cast<double>(2 * x.rows() * y.size());
    return {};
  }

 private:
  protocol::EncryptedOracle::Options options_;
  std::unique_ptr<protocol::InProcessTransport> transport_;
  std::shared_ptr<protocol::ServerSetup> setup_;
};

}  // namespace

Result<Speeds> measure_speeds(const FederationConfig& config, const model::ModelConfig& shape) {
  HIPPOCRYPT_TRY(const model::ModelConfig small, sample_shape(shape));
  const model::Model sample = model::initial_model(small, 1);
  SampleServer server;
  HIPPOCRYPT_TRY_VOID(server.start(config.encryption, sample));
  HIPPOCRYPT_TRY(auto unpacked, model::PlainInt8Oracle::create(sample.base, machine_threads()));
  std::optional<model::PackedOracle> packed;
  if (model::is_hospital_part(config.model.path) ? model::packs_local_layers(shape)
                                                 : model::gains_by_packing(shape)) {
    HIPPOCRYPT_TRY(auto made, model::pack_model(sample, machine_threads()));
    packed.emplace(std::make_shared<const model::PackedWeights>(std::move(made.weights)),
                   machine_threads());
  }
  std::array<Speeds, 3> tries;
  for (Speeds& each : tries) {
    if (packed) HIPPOCRYPT_TRY_VOID(time_home(config, shape, sample, *packed, each));
    each.packed_weight = each.home_weight;
    HIPPOCRYPT_TRY_VOID(time_home(config, shape, sample, unpacked, each));
    HIPPOCRYPT_TRY_VOID(server.time(each));
  }
  Speeds median;
  for (const auto field : {&Speeds::home_weight, &Speeds::server_weight, &Speeds::cipher_value,
                           &Speeds::block_rest, &Speeds::head, &Speeds::packed_weight}) {
    const auto [low, high] = std::minmax(tries[0].*field, tries[1].*field);
    median.*field = std::clamp(tries[2].*field, low, high);
  }
  return median;
}

}  // namespace hippocrypt::app
