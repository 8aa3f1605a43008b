#include "model/transformer/two_trips.hpp"

#include <algorithm>
#include <future>
#include <limits>
#include <utility>

#include "model/core/norm.hpp"

namespace hippocrypt::model {
namespace {

struct TripSites {
  LinearSite writer, reader, composed;
};

TripSites attention_trip(std::uint32_t block) {
  return {{block, LinearGroup::attention_out},
          {block, LinearGroup::gate_up},
          {block, LinearGroup::out_gate_up}};
}

TripSites ffn_trip(std::uint32_t block) {
  return {
      {block, LinearGroup::down}, {block + 1, LinearGroup::qkv}, {block, LinearGroup::down_qkv}};
}

void add_values(const Matrix& from, Matrix& to) {
  HIPPOCRYPT_CHECK(from.rows() == to.rows() && from.cols() == to.cols());
  for (std::size_t i = 0; i < to.size(); ++i) to.data()[i] += from.data()[i];
}

struct TripAnswer {
  Matrix written;  ///< W·a
  Matrix read;     ///< R·(g⊙(x + W·a))
};

Result<TripAnswer> ask_together(const TripOracles& oracles, const TripSites& sites,
                                const Matrix& input, const Matrix& gained) {
  auto of_stream = std::async([&] { return oracles[1]->forward(sites.reader, gained); });
  auto of_input = std::async([&] { return oracles[2]->forward(sites.composed, input); });
  HIPPOCRYPT_TRY(Matrix written, oracles[0]->forward(sites.writer, input));
  HIPPOCRYPT_TRY(Matrix read, of_stream.get());
  HIPPOCRYPT_TRY(const Matrix rest, of_input.get());
  add_values(rest, read);
  return TripAnswer{std::move(written), std::move(read)};
}

class TwoTripPass {
 public:
  TwoTripPass(const BlockContextT<float>& context, const TripOracles& oracles, Matrix x)
      : context_{context},
        oracles_{oracles},
        x_{std::move(x)},
        normed_{x_.rows(), x_.cols()},
        inverse_rms_(x_.cols()) {}

  Result<Matrix> run() && {
    const ClientWeights& weights = context_.weights;
    normalise(weights.attention_norm.front());
    HIPPOCRYPT_TRY(Matrix qkv, single({0, LinearGroup::qkv}, normed_));
    for (std::uint32_t b = 0;; ++b) {
      add_bias<float>(weights.of(BlockVector::qkv_bias, b), qkv.view(), context_.options.threads);
      const Matrix attended = block_attention<float>(context_, b, qkv, nullptr);
      HIPPOCRYPT_TRY(const Matrix gate_up, trip(attention_trip(b), attended, weights.ffn_norm[b]));
      const Matrix act = gated(gate_up);
      if (b + 1 == context_.config->blocks) {
        HIPPOCRYPT_TRY(Matrix y, single({b, LinearGroup::down}, act));
        add_values(x_, y);
        return y;
      }
      HIPPOCRYPT_TRY(qkv, trip(ffn_trip(b), act, weights.attention_norm[b + 1]));
    }
  }

 private:
  void normalise(const std::vector<float>& gain) {
    rms_norm_forward<float>(x_, gain, context_.config.stream_epsilon(), normed_.view(),
                            inverse_rms_);
  }

  Matrix gated(const Matrix& gate_up) const {
    const std::size_t ffn = context_.config->ffn;
    Matrix act{ffn, gate_up.cols()};
    gated_forward<float>(context_.config->activation, gate_up.view().row_block(0, ffn),
                         gate_up.view().row_block(ffn, ffn), act.view());
    return act;
  }

  void add_adapter(LinearSite site, const Matrix& input, Matrix& output) const {
    if (context_.adapter == nullptr) return;
    lora_forward<float>(*context_.adapter, site.block, site.group, input, output.view(), nullptr, 1,
                        context_.is_input);
  }

  Result<Matrix> single(LinearSite site, const Matrix& input) const {
    HIPPOCRYPT_TRY(Matrix y, oracles_[0]->forward(site, input));
    add_adapter(site, input, y);
    return y;
  }

  /// Adds the writer's output to the stream, and returns the reader's.
  Result<Matrix> trip(const TripSites& sites, const Matrix& input, const std::vector<float>& gain) {
    add_adapter(sites.writer, input, x_);
    Matrix gained = x_;
    for (std::size_t r = 0; r < gained.rows(); ++r) {
      for (float& value : gained.row(r)) value *= gain[r];
    }
    HIPPOCRYPT_TRY(TripAnswer answer, ask_together(oracles_, sites, input, gained));
    add_values(answer.written, x_);
    normalise(gain);
    for (std::size_t r = 0; r < answer.read.rows(); ++r) {
      for (std::size_t t = 0; t < x_.cols(); ++t) answer.read(r, t) *= inverse_rms_[t];
    }
    add_adapter(sites.reader, normed_, answer.read);
    return std::move(answer.read);
  }

  const BlockContextT<float>& context_;
  const TripOracles& oracles_;
  Matrix x_, normed_;
  std::vector<float> inverse_rms_;
};

}  // namespace

Result<Matrix> forward_in_two_trips(const BlockContextT<float>& context, const TripOracles& oracles,
                                    Matrix x) {
  HIPPOCRYPT_CHECK(!context.config->post_norms);
  std::function<Status()> work = [&]() -> Status {
    TwoTripPass pass{context, oracles, x};
    HIPPOCRYPT_TRY(x, std::move(pass).run());
    return {};
  };
  // Within run_whole() no product waits for the check of another.
  for (LinearOracle* const oracle : oracles) {
    work = [oracle, inner = work] { return oracle->run_whole(inner); };
  }
  HIPPOCRYPT_TRY_VOID(work());
  return x;
}

Result<std::size_t> measure_two_trips(const ModelConfig& config, const TripOracles& oracles,
                                      const PhaseTimer::Clock& clock) {
  const TripSites sites = attention_trip(0);
  std::size_t most = 0;
  for (std::size_t tokens = 1; tokens <= 64; tokens *= 8) {
    const Matrix input{config.query_width(), tokens}, stream{config->hidden, tokens};
    double apart = std::numeric_limits<double>::infinity(), together = apart;
    for (int attempt = 0; attempt < 3; ++attempt) {
      const double start = clock();
      HIPPOCRYPT_TRY_VOID(oracles[0]->forward(sites.writer, input));
      HIPPOCRYPT_TRY_VOID(oracles[0]->forward(sites.reader, stream));
      const double middle = clock();
      HIPPOCRYPT_TRY_VOID(ask_together(oracles, sites, input, stream));
      apart = std::min(apart, middle - start);
      together = std::min(together, clock() - middle);
    }
    if (together >= apart) break;
    most = tokens;
  }
  return most;
}

}  // namespace hippocrypt::model
