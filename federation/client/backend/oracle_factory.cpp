#include "federation/client/backend/oracle_factory.hpp"

#include "base/byte_reader.hpp"
#include "base/random.hpp"
#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/client/server_setup.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/packed_oracle.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/linear/residual_oracle.hpp"
#include "model/linear/split_oracle.hpp"
#include "model/transformer/external_engine.hpp"

namespace hippocrypt::federation {
namespace {

bool is_scalar(const EncryptionConfig& encryption) {
  return encryption.oracle == OracleKind::encrypted_lwe;
}

class PlainFp32 final : public HospitalOracle {
 public:
  PlainFp32(std::shared_ptr<const model::BaseWeights> base, std::size_t threads)
      : base_{std::move(base)}, oracle_{*base_, threads} {}
  model::LinearOracle& get() override { return oracle_; }
  void identify(Sha256& hash) const override {
    for (const auto& block : base_->blocks) {
      for (const Matrix& matrix : block) hash.add_field(raw_bytes(matrix.values()));
    }
  }

 private:
  std::shared_ptr<const model::BaseWeights> base_;
  model::PlainFp32Oracle oracle_;
};

class Packed final : public HospitalOracle {
 public:
  Packed(const std::shared_ptr<const model::PackedWeights>& weights, std::size_t threads)
      : identity_{weights->identity}, oracle_{weights, threads} {}
  model::LinearOracle& get() override { return oracle_; }
  void identify(Sha256& hash) const override { hash.add_field("packed").add_field(identity_); }

 private:
  Hash256 identity_;
  model::PackedOracle oracle_;
};

/// Carries an engine to those who would otherwise ask for products.
class EngineBackend final : public HospitalOracle, model::LinearOracle {
 public:
  explicit EngineBackend(std::shared_ptr<GradientEngine> engine) : engine_{std::move(engine)} {}
  model::LinearOracle& get() override { return *this; }
  Status verdict() const override {
    const auto* const worker = dynamic_cast<const model::WorkerEngine*>(engine_.get());
    return worker != nullptr ? worker->status() : Status{};
  }
  void identify(Sha256& hash) const override {
    const auto* const worker = dynamic_cast<const model::WorkerEngine*>(engine_.get());
    HIPPOCRYPT_CHECK(worker != nullptr, "only a worker's results are stored");
    hash.add_field(worker->identity());
  }

 private:
  [[noreturn]] static void has_no_products() {
    check_failed(__FILE__, __LINE__, "an engine has no single products");
  }
  GradientEngine* engine() const override { return engine_.get(); }
  Result<Matrix> forward(model::LinearSite, ConstMatrixView) override { has_no_products(); }
  Result<Matrix> backward(model::LinearSite, ConstMatrixView) override { has_no_products(); }

  std::shared_ptr<GradientEngine> engine_;
};

void add_quantized(Sha256& hash, const model::QuantizedView& matrix) {
  hash.add_field(raw_bytes(matrix.row_scale)).add_field(raw_bytes(matrix.values));
}

class PlainInt8 final : public HospitalOracle {
 public:
  PlainInt8(std::shared_ptr<const model::Int8Weights> weights, std::size_t threads)
      : weights_{std::move(weights)}, oracle_{weights_, threads} {}
  model::LinearOracle& get() override { return oracle_; }
  void identify(Sha256& hash) const override {
    for (const auto& block : weights_->blocks) {
      for (const auto& matrix : block) add_quantized(hash, matrix);
    }
  }

 private:
  std::shared_ptr<const model::Int8Weights> weights_;
  model::PlainInt8Oracle oracle_;
};

class Encrypted final : public HospitalOracle {
 public:
  Encrypted(const OracleParts& parts, protocol::ProductTransport& transport,
            const EncryptionConfig& encryption, std::size_t threads,
            std::shared_ptr<StepRandom> random)
      : weights_{parts.setup->model_fingerprint()},
        params_{parts.setup->params().fingerprint()},
        scale_{encryption.scale},
        random_{random ? std::move(random) : std::make_shared<SystemRandom>()},
        oracle_{
            parts.setup,
            transport,
            *random_,
            {.capacity_tokens = encryption.tile_tokens,
             .tile_tokens = encryption.tile_tokens,
             .tiles_in_flight = encryption.tiles_in_flight,
             .pad_bytes = is_scalar(encryption) ? 0 : std::size_t{encryption.pad_mib} << 20,
             .scheme = is_scalar(encryption) ? protocol::Scheme::scalar : protocol::Scheme::packed,
             .threads = threads,
             .check_key = parts.check_key}} {}
  model::LinearOracle& get() override { return oracle_; }
  void set_capacity(std::size_t tokens) override { oracle_.set_capacity(tokens); }
  void set_listener(const ProductListener& listener) override { oracle_.set_listener(listener); }
  void hold_hints(bool is_on) override { oracle_.hold_hints(is_on); }
  std::uint64_t bytes_up() const override { return oracle_.bytes_up(); }
  std::uint64_t bytes_down() const override { return oracle_.bytes_down(); }
  Status verdict() const override { return oracle_.verdict(); }
  protocol::WrapCounts wraps() const override { return oracle_.wraps(); }
  void identify(Sha256& hash) const override {
    hash.add_field(weights_).add_field(params_).add_field(to_string(scale_));
  }

 private:
  Hash256 weights_, params_;
  ScaleKind scale_;
  std::shared_ptr<StepRandom> random_;
  protocol::EncryptedOracle oracle_;
};

/// Adds work at home to another oracle, whose traffic it has.
class Wrapping : public HospitalOracle {
 public:
  explicit Wrapping(std::unique_ptr<HospitalOracle> inner) : inner_{std::move(inner)} {}
  void set_capacity(std::size_t tokens) override { inner_->set_capacity(tokens); }
  void set_listener(const ProductListener& listener) override { inner_->set_listener(listener); }
  void hold_hints(bool is_on) override { inner_->hold_hints(is_on); }
  std::uint64_t bytes_up() const override { return inner_->bytes_up(); }
  std::uint64_t bytes_down() const override { return inner_->bytes_down(); }
  Status verdict() const override { return inner_->verdict(); }
  protocol::WrapCounts wraps() const override { return inner_->wraps(); }
  void identify(Sha256& hash) const override { inner_->identify(hash); }

 protected:
  model::LinearOracle& inner() { return inner_->get(); }

 private:
  std::unique_ptr<HospitalOracle> inner_;
};

class SplitByBlocks final : public Wrapping {
 public:
  SplitByBlocks(std::unique_ptr<HospitalOracle> server, std::size_t server_blocks,
                std::unique_ptr<model::LinearOracle> home)
      : Wrapping{std::move(server)},
        home_{std::move(home)},
        oracle_{inner(), server_blocks, *home_} {}
  model::LinearOracle& get() override { return oracle_; }

 private:
  std::unique_ptr<model::LinearOracle> home_;
  model::SplitOracle oracle_;
};

/// Another oracle, made up for in some channels.
class Corrected final : public Wrapping {
 public:
  Corrected(std::unique_ptr<HospitalOracle> rounded,
            std::shared_ptr<const model::ChannelResiduals> residuals, std::size_t threads)
      : Wrapping{std::move(rounded)},
        residuals_{std::move(residuals)},
        oracle_{inner(), residuals_, threads} {}
  model::LinearOracle& get() override { return oracle_; }
  void identify(Sha256& hash) const override {
    Wrapping::identify(hash);
    for (const auto& residual : residuals_->front()) hash.add_u64(residual.channels.size());
  }

 private:
  std::shared_ptr<const model::ChannelResiduals> residuals_;
  model::ResidualOracle oracle_;
};

Result<std::shared_ptr<protocol::ServerSetup>> fetch_setup(
    const EncryptionConfig& encryption, const model::ModelConfig& config,
    protocol::ProductTransport* server, std::shared_ptr<protocol::HintKeeper> keeper,
    const Hash256& weights) {
  if (server == nullptr) {
    return Error{Errc::unavailable,
                 "the encrypted backend needs a blind server, but none was given"};
  }
  HIPPOCRYPT_TRY(const auto params, params_of(encryption));
  return protocol::ServerSetup::fetch(*server, params, config, std::move(keeper), weights);
}

std::unique_ptr<HospitalOracle> make_rounded(const EncryptionConfig& encryption,
                                             const OracleParts& parts,
                                             protocol::ProductTransport* server,
                                             std::size_t threads,
                                             std::shared_ptr<StepRandom> random) {
  if (parts.engine) return std::make_unique<EngineBackend>(parts.engine);
  if (parts.base) return std::make_unique<PlainFp32>(parts.base, threads);
  if (parts.packed) return std::make_unique<Packed>(parts.packed, threads);
  if (!parts.setup) return std::make_unique<PlainInt8>(parts.int8, threads);
  HIPPOCRYPT_CHECK(server != nullptr);
  auto remote = std::make_unique<Encrypted>(parts, *server, encryption, threads, std::move(random));
  if (!parts.int8) return remote;
  return std::make_unique<SplitByBlocks>(
      std::move(remote), encryption.blocks_at_server(parts.int8->blocks.size()),
      std::make_unique<model::PlainInt8Oracle>(parts.int8, threads));
}

}  // namespace

Result<model::ChannelResiduals> residuals_for(const EncryptionConfig& encryption,
                                              const model::Model& model, std::size_t threads,
                                              const model::SequenceFrame& frame) {
  if (encryption.oracle == OracleKind::plain_fp32 || encryption.exact_channels == 0) {
    return model::ChannelResiduals{};
  }
  return model::find_channel_residuals(model, encryption.exact_channels, threads, frame);
}

Result<model::ChannelResiduals> residuals_for(const EncryptionConfig& encryption,
                                              const model::ModelBundle& bundle,
                                              std::size_t threads) {
  if (bundle.packed || bundle.engine) return model::ChannelResiduals{};
  if (bundle.converted) return bundle.converted->part.residuals;
  if (!bundle.part)
    return residuals_for(encryption, bundle.model, threads, model::frame_of(bundle.tokenizer));
  if (encryption.exact_channels == 0) return model::ChannelResiduals{};
  if (bundle.part->exact_channels == encryption.exact_channels) return bundle.part->residuals;
  return Error{Errc::mismatch, bundle.name + ": this hospital's part was made for " +
                                   std::to_string(bundle.part->exact_channels) +
                                   " exact channels, but " +
                                   std::to_string(encryption.exact_channels) +
                                   " are configured; set encryption.exact_channels to the number "
                                   "in the part, or make the part again"};
}

Result<OracleParts> OracleParts::create(const EncryptionConfig& encryption,
                                        const model::ModelConfig& config, model::BaseWeights base,
                                        protocol::ProductTransport* server,
                                        model::ChannelResiduals residuals,
                                        std::shared_ptr<protocol::HintKeeper> keeper,
                                        const Hash256& weights) {
  OracleParts parts;
  if (encryption.oracle == OracleKind::plain_fp32) {
    parts.base = std::make_shared<const model::BaseWeights>(std::move(base));
    return parts;
  }
  if (encryption.uses_server()) {
    HIPPOCRYPT_TRY(parts.setup,
                   fetch_setup(encryption, config, server, std::move(keeper), weights));
  } else {
    HIPPOCRYPT_TRY(parts.int8, model::quantize_base(base));
  }
  if (!residuals.empty()) {
    parts.residuals = std::make_shared<const model::ChannelResiduals>(std::move(residuals));
  }
  return parts;
}

Status OracleParts::check_with(SharedCheckKey key, const protocol::ProductTransport* server) {
  if (!key) return {};
  HIPPOCRYPT_CHECK(setup != nullptr && server != nullptr);
  check_key = std::move(key);
  return check_key->check(*setup, *server);
}

std::unique_ptr<HospitalOracle> HospitalOracle::create(const EncryptionConfig& encryption,
                                                       const OracleParts& parts,
                                                       protocol::ProductTransport* server,
                                                       std::size_t threads,
                                                       std::shared_ptr<StepRandom> random) {
  auto oracle = make_rounded(encryption, parts, server, threads, std::move(random));
  if (parts.residuals)
    oracle = std::make_unique<Corrected>(std::move(oracle), parts.residuals, threads);
  if (!parts.packed_layers) return oracle;
  // Packed weights have exact channels of their own.
  const model::PackedWeights& local = *parts.packed_layers;
  const std::size_t blocks = local.first_block + local.matrices.size() / model::linear_group_count;
  return std::make_unique<SplitByBlocks>(
      std::move(oracle), encryption.blocks_at_server(blocks),
      std::make_unique<model::PackedOracle>(parts.packed_layers, threads));
}

Status identify_unpacked(const EncryptionConfig& encryption, const std::string& spec,
                         Sha256& hash) {
  const auto sink = [&hash](model::Model& read, std::uint32_t block) -> Status {
    for (const Matrix& weights : std::exchange(read.base.blocks[block], {})) {
      HIPPOCRYPT_TRY(auto quantized, model::quantize_rows(weights));
      add_quantized(hash, model::QuantizedView::of(std::move(quantized)));
    }
    return {};
  };
  HIPPOCRYPT_TRY(const model::Model rest, model::open_weights(spec, sink));
  if (encryption.exact_channels == 0) return {};
  for (const model::LinearSite site : model::linear_sites(0, 1)) {
    hash.add_u64(
        std::min<std::size_t>(encryption.exact_channels,
                              rest.config.in_features(site.group) / model::least_inputs_a_channel));
  }
  return {};
}

std::optional<Notice> wrap_warning(const HospitalOracle& oracle) {
  const protocol::WrapCounts counts = oracle.wraps();
  if (counts.dropped * 10'000 <= counts.tokens) return {};
  return Notice::warning(
      "products_wrapped",
      std::to_string(counts.dropped) + " of " + std::to_string(counts.tokens) +
          " products of a token wrapped around and could not be sent again; encryption.scale = "
          "\"guaranteed\" suits this model and these notes better");
}

}  // namespace hippocrypt::federation
