#include "app/inference/session/model_session.hpp"

#include <utility>

#include "actors/processes/server_line.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/hint_maker.hpp"
#include "app/inference/session/model_origin.hpp"
#include "app/inference/session/remote_model.hpp"
#include "app/settings/network/hospital_servers.hpp"
#include "clinical/heads/window_batch.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/run_engine.hpp"
#include "federation/client/backend/shared_model.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/adapter_fold.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/encoder_head.hpp"
#include "model/files/head_adapter.hpp"
#include "model/linear/packed_oracle.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/chat_template.hpp"
#include "model/transformer/decoder.hpp"
#include "model/transformer/encoding_engine.hpp"
#include "task/config/head_outputs.hpp"
#include "task/heads/head.hpp"
#include "task/heads/head_tasks.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the adapter that --adapter names, or else the head of a merged encoder, if any.
Result<std::optional<model::AdapterFolder>> read_adapter(const ModelOptions& flags) {
  if (flags.adapter.empty()) return model::open_merged_head(flags.model);
  HIPPOCRYPT_TRY(auto adapter, open_adapter(flags));
  return std::optional{std::move(adapter)};
}

/// Warns of weights whose statement says that they were trained without noise.
void warn_of_missing_noise(const ModelOptions& flags, const OnNotice& note) {
  const auto warn = [&](const std::string& name, const Result<federation::AdapterStatement>& said) {
    if (!said || !said->lacks_noise()) return;
    note(Notice::warning("no_noise", privacy::clause("no_noise", name).text));
  };
  if (!flags.model.empty())
    warn(flags.model,
         federation::read_model_statement(flags.model, federation::Binding::unchecked));
  if (!flags.adapter.empty()) warn(flags.adapter, statement_of_adapter(flags));
}

/// Whether the adapter changes more than LoRA can, and so goes into the float weights. A blind
/// server has the weights of their file, so there it must be a LoRA adapter.
bool is_folded(const std::optional<model::AdapterFolder>& adapter,
               const federation::EncryptionConfig& encryption) {
  return adapter && !encryption.uses_server() && !model::is_lora_of_projections(*adapter);
}

/// Returns nothing without an adapter, and where it is in `model` now.
Result<std::optional<model::LoraAdapter>> apply_adapter(
    const std::optional<model::AdapterFolder>& adapter, const ModelOptions& flags,
    const federation::EncryptionConfig& encryption, model::Model& model) {
  if (is_folded(adapter, encryption)) {
    HIPPOCRYPT_TRY_VOID(model::fold_adapter(*adapter, model));
  } else if (adapter) {
    HIPPOCRYPT_TRY(auto lora, model::expect_lora_adapter(*adapter, flags.adapter, model.config));
    return std::optional{std::move(lora)};
  }
  return std::optional<model::LoraAdapter>{};
}

/// Refuses what an encoder cannot do, before any weights are read.
Status check_use(const std::string& spec, const ModelOptions& flags, ModelUse use) {
  if (use == ModelUse::text) return model::expect_decoder(spec, "generate or score text");
  if (!model::is_encoder(spec)) return {};
  if (use == ModelUse::states || !flags.adapter.empty()) return {};
  HIPPOCRYPT_TRY(const auto shape, model::open_config(spec));
  const auto head = model::open_classifier_head(spec, shape);
  if (!head || head->has_value()) return {};  // Opening the model explains a damaged one better.
  if (use == ModelUse::task) return task::encoder_without_head(spec);
  return model::expect_decoder(spec, "generate or score text");
}

}  // namespace

Result<std::unique_ptr<ModelSession>> ModelSession::open_at_site(const ModelOptions& flags,
                                                                 const OnNotice& note,
                                                                 const std::atomic<bool>& stop,
                                                                 ModelUse use) {
  HIPPOCRYPT_TRY(const RemoteModel remote, find_remote_model(flags));
  const federation::SiteFile& site = remote.site;
  const federation::FederationConfig& federation = remote.config;
  federation::EncryptionConfig encryption = federation.encryption;
  const std::string spec = federation.model.path.string();
  HIPPOCRYPT_TRY_VOID(check_use(spec, flags, use));
  HIPPOCRYPT_TRY_VOID(check_base_model(flags.adapter, spec));
  encryption.server_blocks = federation::left_open;  // all of them
  if (!encryption.uses_server()) {
    return Error{Errc::invalid_config,
                 flags.site + ": the hospitals of this federation compute locally; use --model " +
                     spec + " --backend " + to_string(encryption.oracle)};
  }
  for (const auto& warning : federation::encryption_warnings(encryption)) note(warning);
  encryption.tile_tokens = federation::most_tile_tokens(encryption);
  encryption.local_layers = 0;
  const WorkObserver observer{note, [&stop] { return stop.load(); }};
  HIPPOCRYPT_TRY(model::ModelBundle bundle,
                 model::open_hospital_model(
                     spec, {{encryption.two_trips}, encryption.exact_channels, observer}));
  ModelOptions with_model = flags;
  with_model.model = spec;
  HIPPOCRYPT_TRY(const auto files, read_adapter(with_model));
  HIPPOCRYPT_TRY(task::TaskConfig task, recorded_task(with_model));
  HIPPOCRYPT_TRY(auto adapter, apply_adapter(files, flags, encryption, bundle.model));
  const std::string unchecked = federation::unchecked_server_warning(federation);
  if (!unchecked.empty()) note(Notice::warning("unchecked_server", unchecked));
  auto servers = server_peers(site);
  if (servers.empty())
    return Error{Errc::invalid_config, flags.site + " has no [[server]] section"};
  for (auto& each : servers) each.connector.is_beside = true;  // a run may be under way
  HIPPOCRYPT_TRY(auto server, actors::ask_servers(servers, stop, note));
  const auto hints = site_hints(site.hospital, federation, HintUse::inference, observer);
  HIPPOCRYPT_TRY(const auto parts, federation::take_oracle_parts(
                                       encryption, bundle, {server.get(), hints, false, observer}));
  const auto head = encryption.head_place();
  std::unique_ptr<ModelSession> session{
      new ModelSession{std::move(bundle), {threads_of(flags), nullptr, head}}};
  session->adapter_ = std::move(adapter);
  session->task_ = std::move(task);
  session->oracle_ = OracleSession::over(std::move(server), encryption, parts, threads_of(flags));
  session->oracle_->pad_for_inference();
  if (encryption.two_trips) HIPPOCRYPT_TRY_VOID(session->choose_trips(note));
  return session;
}

Status ModelSession::choose_trips(const OnNotice& note) {
  const auto oracles = oracle_->trip_oracles();
  if (!oracles || config()->post_norms) {
    note(Notice::warning(
        "four_round_trips",
        "each layer needs four round trips to the server; two require one server for all "
        "layers that also sets encryption.two_trips, and a model part made with --two-trips"));
    return {};
  }
  HIPPOCRYPT_TRY(two_trip_tokens_, model::measure_two_trips(config(), *oracles, steady_seconds));
  note(Notice::info("round_trips", std::string{two_trip_tokens_ > 0 ? "two" : "four"} +
                                       " round trips per layer are faster on this network link"));
  return {};
}

Result<std::unique_ptr<ModelSession>> ModelSession::open(const ModelOptions& flags,
                                                         const std::atomic<bool>& stop,
                                                         ModelUse use) {
  const OnNotice say = flags.on_notice ? flags.on_notice : [](const Notice&) {};
  HIPPOCRYPT_TRY(ModelOptions settled, with_base_model(flags));
  if (std::exchange(settled.without_adapter, false)) {
    if (settled.adapter.empty())
      return Error{Errc::invalid_config,
                   "--without-adapter needs an adapter; add --run or --adapter"};
    HIPPOCRYPT_TRY(task::TaskConfig learned, recorded_task(settled));
    settled.adapter.clear();
    HIPPOCRYPT_TRY(auto base, open(settled, stop, ModelUse::text));
    base->task_ = std::move(learned);
    return base;
  }
  HIPPOCRYPT_TRY_VOID(check_use(settled.model, settled, use));
  warn_of_missing_noise(settled, say);
  HIPPOCRYPT_TRY(const auto engine, engine_of(flags));
  HIPPOCRYPT_TRY(auto session, engine.is_external()   ? open_in_engine(settled, engine, say, stop)
                               : settled.site.empty() ? open_locally(settled, say, stop)
                                                      : open_at_site(settled, say, stop, use));
  session->source_.model = settled.site.empty() ? settled.model : session->bundle_.name;
  session->source_.adapter = settled.adapter;
  session->row_mark_ = not_private_mark(session->source_);
  session->pads_windows_ = engine.is_external() && session->config()->is_encoder();
  HIPPOCRYPT_TRY_VOID(tokenize_as_trained(settled, session->bundle_.tokenizer));
  HIPPOCRYPT_TRY_VOID(session->open_head(say));
  return session;
}

Result<std::unique_ptr<ModelSession>> ModelSession::untrained_encoder(
    const ModelOptions& flags, const task::TaskConfig& task) {
  std::string spec = flags.model;
  if (!flags.site.empty()) {
    HIPPOCRYPT_TRY(const RemoteModel remote, find_remote_model(flags));
    spec = remote.config.model.path.string();
  }
  if (!takes_head(task) || !model::is_encoder(spec)) return std::unique_ptr<ModelSession>{};
  HIPPOCRYPT_TRY(const auto shape, model::open_config(spec));
  HIPPOCRYPT_TRY(auto text, model::open_model_text(spec));
  std::unique_ptr<ModelSession> session{
      new ModelSession{{spec, {shape, {}, {}}, std::move(text.tokenizer), text.special, {}}, {}}};
  HIPPOCRYPT_TRY_VOID(session->use_untrained_head(task, 1));
  return session;
}

Status ModelSession::use_untrained_head(const task::TaskConfig& task, std::size_t layer) {
  HIPPOCRYPT_TRY(const auto shape,
                 model::LoraConfig::create(
                     {.targets = {}, .head = federation::head_shape_of(task, layer)}, config()));
  model::LoraAdapter untrained{config(), shape};
  federation::initialize_head(task, untrained);
  use_adapter(std::move(untrained), task);
  return {};
}

Status ModelSession::open_head(const OnNotice& note) {
  if (adapter_ && adapter_->config().has_head()) {
    const model::HeadShape& shape = adapter_->config().head();
    if (takes_head(task_) && shape == federation::head_shape_of(task_, shape.layer)) return {};
    return Error{Errc::mismatch,
                 "the record of the head's task is missing, or does not fit its outputs; copy the "
                 "whole folder of the adapter or the merged model again"};
  }
  HIPPOCRYPT_TRY(head_, model::open_classifier_head(bundle_.name, config()));
  if (!head_) return {};
  if (bundle_.packed) finer_ = model::finer_weights(config(), *bundle_.packed);
  HIPPOCRYPT_TRY(task_, task::task_of_head(bundle_, *head_, note));
  return {};
}

Result<task::TaskConfig> ModelSession::settled(const task::TaskConfig& flags,
                                               std::span<const notes::Note> input) const {
  HIPPOCRYPT_TRY(const task::Task* answering, task::task_for(*this, flags));
  HIPPOCRYPT_TRY_VOID(answering->check_input(*this, input));
  return answering->settled(*this, flags);
}

Result<std::unique_ptr<task::Predictor>> ModelSession::predictor(const task::Request& request) {
  const task::TaskConfig& asked = request.flags.is_declared() ? request.flags : request.task;
  HIPPOCRYPT_TRY(const task::Task* answering, task::task_for(*this, asked));
  return answering->predictor(*this, request);
}

Result<Matrix> ModelSession::hidden_states(const model::Batch& batch) {
  if (trained_head() != nullptr && !make_head(task_)->reads_states())
    return Matrix{config()->hidden, batch.tokens.size()};
  auto input = adapter_ ? model::HeadInput::of(*adapter_) : model::HeadInput{config()->blocks};
  if (!pads_windows_) return transformer().hidden(batch, adapter(), input.layers);
  if (head_ && trained_head() == nullptr) input.pooling = head_->pooling;
  HIPPOCRYPT_TRY_VOID(model::check_batch(batch, config()));
  return model::as_encoding(*bundle_.engine)
      .states(model::lora_values(adapter()), input, batch, model::Padding::to_longest);
}

Result<Matrix> ModelSession::finer_hidden_states(const model::Batch& batch) {
  HIPPOCRYPT_CHECK(has_finer_weights());
  model::PackedOracle products{finer_, options_.threads};
  const model::Transformer finer{config(), bundle_.model.client, products, options_};
  return finer.hidden(batch, adapter(), config()->blocks);
}

std::size_t ModelSession::document_threads() {
  const bool is_shared = has_head() && !bundle_.engine && options_.timer == nullptr && oracle_ &&
                         oracle().oracle().is_thread_safe();
  return is_shared ? options_.threads : 1;
}

std::size_t ModelSession::parallel_batches() const {
  return config()->is_encoder() ? task::parallel_window_batches(options_.threads, has_server()) : 1;
}

Result<std::unique_ptr<ModelSession>> ModelSession::of_run(
    const federation::FederationConfig& config, const std::string& adapter,
    const std::atomic<bool>& stop, const std::shared_ptr<GradientEngine>& running) {
  const ModelOptions flags = local_options(config, adapter);
  const OnNotice silent = [](const Notice&) {};
  const federation::EngineConfig& engine = config.encryption.engine;
  const bool has_worker = engine.type == federation::EngineKind::torch;
  const bool is_untrained = config.has_head() && adapter.empty();
  if (!has_worker && !is_untrained) return open(flags, stop, ModelUse::task);
  HIPPOCRYPT_TRY(auto session, has_worker ? open_in_engine(flags, engine, silent, stop, running)
                                          : open_locally(flags, silent, stop, config.head.layer));
  if (is_untrained)
    HIPPOCRYPT_TRY_VOID(session->use_untrained_head(config.task, config.head.layer));
  return session;
}

Result<std::unique_ptr<ModelSession>> ModelSession::open_in_engine(
    const ModelOptions& flags, const federation::EngineConfig& engine, const OnNotice& say,
    const std::atomic<bool>& stop, const std::shared_ptr<GradientEngine>& running) {
  HIPPOCRYPT_TRY(const auto files, read_adapter(flags));
  const federation::Watcher watcher{say, [&stop] { return stop.load(); }};
  HIPPOCRYPT_TRY(auto bundle,
                 federation::open_model_in_engine(engine, flags.model, watcher, running));
  std::unique_ptr<ModelSession> session{new ModelSession{std::move(bundle), {}}};
  if (files) {
    HIPPOCRYPT_TRY(session->adapter_,
                   model::expect_lora_adapter(*files, flags.adapter, session->config()));
  }
  HIPPOCRYPT_TRY(session->task_, recorded_task(flags));
  session->oracle_ = OracleSession::over(nullptr, {}, {.engine = session->bundle_.engine}, 1);
  return session;
}

Result<std::unique_ptr<ModelSession>> ModelSession::open_locally(const ModelOptions& flags,
                                                                 const OnNotice& say,
                                                                 const std::atomic<bool>& stop,
                                                                 std::size_t layers) {
  HIPPOCRYPT_TRY(OracleSession::Options options, oracle_options(flags));
  for (const auto& warning : federation::encryption_warnings(options.encryption)) say(warning);
  std::optional<model::AdapterFolder> files;
  if (layers == 0) {
    HIPPOCRYPT_TRY(files, read_adapter(flags));
  }
  // A blind server offers the whole model, of which only the head's layers are asked for.
  if (files && files->classifier && !options.encryption.uses_server())
    layers = files->classifier->shape.layer;
  if (is_folded(files, options.encryption) && flags.backend == "auto") {
    options.encryption.oracle = federation::OracleKind::plain_fp32;
  }
  const federation::Watcher watcher{say, [&stop] { return stop.load(); }};
  options.observer = watcher.observer();
  if (files && files->classifier)
    options.needed.layers = static_cast<std::uint32_t>(files->classifier->shape.layer);
  if (const auto shape = model::open_config(flags.model);
      shape && options.encryption.uses_server()) {
    HIPPOCRYPT_TRY_VOID(federation::check_server_disk(options.encryption, options.server, *shape,
                                                      {options.needed}));
  }
  HIPPOCRYPT_TRY(model::ModelBundle bundle,
                 is_folded(files, options.encryption)
                     ? model::open_model(flags.model)
                     : federation::open_unhashed_model_for(options.encryption, flags.model, watcher,
                                                           {}, layers));
  HIPPOCRYPT_TRY(auto adapter, apply_adapter(files, flags, options.encryption, bundle.model));
  const auto head = options.encryption.head_place();
  std::unique_ptr<ModelSession> session{
      new ModelSession{std::move(bundle), {threads_of(flags), nullptr, head}}};
  session->adapter_ = std::move(adapter);
  HIPPOCRYPT_TRY(session->task_, recorded_task(flags));
  HIPPOCRYPT_TRY(session->oracle_, OracleSession::create(options, session->bundle_));
  session->oracle_->pad_for_inference();
  return session;
}

model::Transformer ModelSession::transformer() {
  return model::Transformer{config(), bundle_.model.client, oracle_->oracle(), options_};
}

model::Decoder ModelSession::decoder(std::size_t positions) {
  model::Decoder decoder{config(), bundle_.model.client, oracle_->oracle(), adapter(), positions,
                         options_};
  if (const auto oracles = oracle_->trip_oracles())
    decoder.use_two_trips(*oracles, two_trip_tokens_);
  return decoder;
}

Result<std::vector<std::uint32_t>> ModelSession::encode(std::string_view text) const {
  // What a template puts behind a text would end it, but it is to be continued.
  return task::TextCodec{bundle_.tokenizer, bundle_.special}.start_with(text);
}

std::optional<std::uint32_t> ModelSession::start_token() const {
  const auto prefix = task::TextCodec{bundle_.tokenizer, bundle_.special}.beginning();
  return prefix.empty() ? std::nullopt : std::optional{prefix.front()};
}

std::vector<std::uint32_t> ModelSession::stop_tokens() const {
  std::vector<std::uint32_t> tokens;
  for (const std::uint64_t id : bundle_.special.ends) {
    tokens.push_back(static_cast<std::uint32_t>(id));
  }
  const auto& style = bundle_.chat;
  if (!style) return tokens;
  const auto of_template = style->own ? style->own->end_token() : std::nullopt;
  for (const auto& end : {end_of_turn(*style, bundle_.tokenizer), of_template}) {
    if (end) tokens.push_back(*end);
  }
  return tokens;
}

}  // namespace hippocrypt::app
