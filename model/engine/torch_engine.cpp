#include "model/engine/torch_engine.hpp"

#include <fmt/format.h>

#include <array>
#include <cstring>
#include <map>
#include <mutex>

#include "base/file.hpp"
#include "base/guarded_call.hpp"
#include "base/secret.hpp"
#include "model/engine/sent_adapter.hpp"
#include "model/engine/torch_encoder.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/json.hpp"
#include "model/files/model_cache.hpp"
#include "model/files/open_weights.hpp"
#include "model/transformer/answer_states.hpp"

namespace hippocrypt::model {
namespace {

constexpr int worker_protocol = 4;
constexpr std::size_t greeting_bytes = 8192, most_notice_bytes = 500;

Json sequence_json(const WeightedTokens& sequence) {
  return {
      {"tokens", sequence.tokens}, {"weights", sequence.weights}, {"input", sequence.input_tokens}};
}

class TorchEngine final : public DecodingEngine {
 public:
  TorchEngine(std::unique_ptr<WorkerProcess> worker, std::size_t vocab, const Hash256& identity)
      : worker_{std::move(worker)}, vocab_{vocab}, identity_{identity} {}

  Hash256 identity() const override { return identity_; }

  Status gradients(const LoraValues& adapter, std::span<const PatientTokens> patients,
                   const Sink& sink) override {
    const std::lock_guard lock{mutex_};
    Json request{{"kind", "gradients"}, {"patients", Json::array()}};
    for (const PatientTokens& patient : patients) {
      Json& sequences = request["patients"].emplace_back(Json::array());
      for (const WeightedTokens& sequence : patient) {
        sequences.push_back(sequence_json(sequence));
        if (continues_prefix(sequence.tokens, prefix_)) sequences.back()["prefix"] = prefix_.size();
      }
    }
    SecretArray<float> memory(adapter.gradient_size() + 1);
    const std::span<float> answer = memory.reveal();
    HIPPOCRYPT_TRY_VOID(ask(adapter, request));
    for (std::size_t i = 0; i < patients.size(); ++i) {
      HIPPOCRYPT_TRY_VOID(worker_->receive(answer));
      const Status taken = guarded_call("adding a gradient", [&] {
        return sink(static_cast<double>(answer.back()), answer.first(answer.size() - 1));
      });
      // The remaining answers must never be taken for those of another batch.
      if (!taken) return worker_->abandon(taken.error());
    }
    return {};
  }

  Result<std::vector<float>> losses(const LoraValues& adapter,
                                    const WeightedTokens& sequence) override {
    Json request = sequence_json(sequence);
    request["kind"] = "losses";
    std::vector<float> answer(sequence.tokens.size());
    const std::lock_guard lock{mutex_};
    HIPPOCRYPT_TRY_VOID(ask(adapter, request));
    HIPPOCRYPT_TRY_VOID(worker_->receive(answer));
    return answer;
  }

  Result<std::vector<std::vector<float>>> advance(const LoraValues& adapter,
                                                  std::span<const Continuation> next,
                                                  bool scores) override {
    const std::lock_guard lock{mutex_};
    Json request{{"kind", "advance"}, {"scores", scores}, {"kept", caches_in_use()}};
    std::vector<std::shared_ptr<const ExternalCache>> longer;
    std::vector<std::vector<float>> answers;
    for (const Continuation& part : next) {
      const ExternalCache* const parent = part.cache->external();
      const ExternalCache& cache = *longer.emplace_back(continued(part));
      request["sequences"].push_back(
          {{"id", cache.id},
           {"parent", parent != nullptr ? parent->id : 0},
           {"past", part.cache->tokens()},
           {"input",
            adapter.is_activated ? std::min(part.cache->activation(), cache.tokens.size()) : 0},
           {"tokens", cache.tokens}});
      answers.emplace_back(scores ? part.tokens.size() - 1 : vocab_);
    }
    HIPPOCRYPT_TRY_VOID(ask(adapter, request));
    for (std::vector<float>& answer : answers) HIPPOCRYPT_TRY_VOID(worker_->receive(answer));
    for (std::size_t i = 0; i < next.size(); ++i) next[i].cache->commit(std::move(longer[i]));
    return answers;
  }

  Status answer_states(const LoraValues& adapter, const WeightedTokens& sequence,
                       std::span<float> rows) override {
    Json request = sequence_json(sequence);
    request["kind"] = "answer_states";
    request["likeliest"] = PredictionSummary::likeliest;
    const std::lock_guard lock{mutex_};
    HIPPOCRYPT_TRY_VOID(ask(adapter, request));
    return worker_->receive(rows);
  }

  Status output_matrix_rows(std::span<const std::uint32_t> tokens, std::span<float> rows) override {
    const Json request{{"kind", "output_rows"},
                       {"tokens", std::vector<std::uint32_t>{tokens.begin(), tokens.end()}}};
    const std::lock_guard lock{mutex_};
    HIPPOCRYPT_TRY_VOID(worker_->send(json_text(request, JsonLayout::compact)));
    return worker_->receive(rows);
  }

  void detach_prefix(const std::vector<std::uint32_t>& tokens) override {
    const std::lock_guard lock{mutex_};
    prefix_ = tokens;
  }

  Status status() const override {
    const std::lock_guard lock{mutex_};
    return worker_->status();
  }

 private:
  /// Sends the adapter first, unless the worker has it.
  Status ask(const LoraValues& adapter, const Json& request) {
    HIPPOCRYPT_TRY_VOID(sent_.update(*worker_, adapter));
    return worker_->send(json_text(request, JsonLayout::compact));
  }

  std::shared_ptr<const ExternalCache> continued(const Continuation& part) {
    auto cache = std::make_shared<ExternalCache>();
    if (part.cache->external() != nullptr) cache->tokens = part.cache->external()->tokens;
    HIPPOCRYPT_CHECK(part.cache->tokens() <= cache->tokens.size());
    cache->tokens.resize(part.cache->tokens());
    cache->tokens.insert(cache->tokens.end(), part.tokens.begin(), part.tokens.end());
    cache->id = ++last_cache_;
    caches_[cache->id] = cache;
    return cache;
  }

  Json caches_in_use() {
    std::erase_if(caches_, [](const auto& entry) { return entry.second.expired(); });
    Json ids = Json::array();
    for (const auto& entry : caches_) ids.push_back(entry.first);
    return ids;
  }

  mutable std::mutex mutex_;
  std::unique_ptr<WorkerProcess> worker_;
  std::size_t vocab_;
  Hash256 identity_;
  SentAdapter sent_;
  std::vector<std::uint32_t> prefix_;
  std::map<std::uint64_t, std::weak_ptr<const ExternalCache>> caches_;
  std::uint64_t last_cache_ = 0;
};

/// Refuses a folder from which transformers would unpickle a file.
Status refuse_pickles(const std::filesystem::path& folder) {
  const auto has = [&folder](const std::string& name) {
    return is_there(folder / name) || is_there(folder / (name + ".index.json"));
  };
  const char* pickle = has("adapter_model.bin") || has("model.safetensors") ? "adapter_model.bin"
                                                                            : "pytorch_model.bin";
  if (!has(pickle)) return {};
  return Error{Errc::unsupported, (folder / pickle).string() +
                                      ": the PyTorch engine opens no pickles; use the built-in "
                                      "engine, or a folder with only safetensors"};
}

/// Waits for the answer to `open`, and passes its notices on.
Status hear_greeting(WorkerProcess& worker, const TorchOptions& options) {
  std::array<float, greeting_bytes / sizeof(float)> answer{};
  HIPPOCRYPT_TRY_VOID(worker.receive(answer, options.is_stopped));
  std::string text(greeting_bytes, ' ');
  std::memcpy(text.data(), answer.data(), greeting_bytes);
  HIPPOCRYPT_TRY(const auto greeting, JsonObject::parse(text, "the PyTorch worker's answer"));
  HIPPOCRYPT_TRY(const std::string description, greeting.text("description"));
  options.note(
      Notice::info("engine_device", fmt::format("computing in {} with {}", options.precision,
                                                shown(description, most_notice_bytes))));
  for (Notice notice : {Notice::warning("gpu_unused", ""), Notice::warning("engine_precision", ""),
                        Notice::info("engine_unbatched", "")}) {
    HIPPOCRYPT_TRY(const std::string reason, greeting.text_or(notice.code, ""));
    notice.text = shown(reason, most_notice_bytes);
    if (!reason.empty()) options.note(notice);
  }
  return {};
}

}  // namespace

Result<std::shared_ptr<WorkerEngine>> start_torch_engine(const TorchOptions& options) {
  HIPPOCRYPT_TRY(const auto path, locate_model(options.model));
  if (is_gguf_file(path) || is_hospital_part(path)) {
    return Error{Errc::unsupported,
                 options.model +
                     ": the PyTorch engine needs a whole model in safetensors; give its Hugging "
                     "Face folder or name"};
  }
  HIPPOCRYPT_TRY(const ModelConfig config, open_config(options.model));
  if (!config->is_encoder()) HIPPOCRYPT_TRY_VOID(refuse_pickles(path));
  HIPPOCRYPT_TRY(auto worker, WorkerProcess::start(WorkerProcess::Timeout{options.timeout_s}));
  std::error_code ignored;  // The worker then says that there is no model.
  HIPPOCRYPT_TRY_VOID(
      worker->send(json_text({{"kind", "open"},
                              {"protocol", worker_protocol},
                              {"model", std::filesystem::absolute(path, ignored).string()},
                              {"encoder", config->is_encoder()},
                              {"device", options.device},
                              {"precision", options.precision},
                              {"checkpointing", options.gradient_checkpointing},
                              {"threads", options.threads}})));
  if (config->is_encoder()) {
    HIPPOCRYPT_TRY(const Hash256 identity, send_encoder(*worker, path, config, options));
    HIPPOCRYPT_TRY_VOID(hear_greeting(*worker, options));
    return make_torch_encoder(std::move(worker), config->hidden, identity);
  }
  HIPPOCRYPT_TRY_VOID(hear_greeting(*worker, options));
  Sha256 identity;
  add_weight_file_stamps(std::filesystem::absolute(path, ignored),
                         identity.add_field(options.precision));
  return std::shared_ptr<WorkerEngine>{
      std::make_shared<TorchEngine>(std::move(worker), config->vocab, identity.finish())};
}

}  // namespace hippocrypt::model
