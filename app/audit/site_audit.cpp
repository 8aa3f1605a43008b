#include "app/audit/site_audit.hpp"

#include <fmt/format.h>

#include <chrono>
#include <limits>
#include <mutex>

#include "actors/in_process_model.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "base/parallel.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/local_site.hpp"
#include "model/files/adapter_lora.hpp"

namespace hippocrypt::app {
namespace {

using federation::DataUnit;
using privacy::audit::ObservedStep;
using Clock = std::chrono::steady_clock;

/// Passes everything on and counts it.
class CountingTransport final : public protocol::ProductTransport {
 public:
  explicit CountingTransport(protocol::ProductTransport& server) : server_{&server} {}

  Result<SharedBytes> exchange(SharedBytes request) override {
    {
      const std::lock_guard lock{mutex_};
      if (seen_.messages == 0) first_ = Clock::now();
      ++seen_.messages;
      seen_.bytes_up += request->size();
    }
    auto reply = server_->exchange(std::move(request));
    if (reply) {
      const std::lock_guard lock{mutex_};
      seen_.bytes_down += (*reply)->size();
    }
    return reply;
  }

  /// What was seen since the last call, and when its first message came.
  std::pair<ObservedStep, Clock::time_point> take() {
    const std::lock_guard lock{mutex_};
    return {std::exchange(seen_, {}), first_};
  }

 private:
  protocol::ProductTransport* server_;
  std::mutex mutex_;
  ObservedStep seen_;
  Clock::time_point first_{};
};

/// A site whose ledger charges for nobody.
Result<std::unique_ptr<federation::LocalSite>> scratch_site(const SiteAuditOptions& options,
                                                            const federation::SharedModel& shared,
                                                            federation::LocalPlan plan,
                                                            model::LinearOracle& oracle,
                                                            std::size_t threads,
                                                            SentTiles tiles = SentTiles::constant) {
  plan.params.budget = std::numeric_limits<double>::infinity();
  federation::LocalSiteOptions site;
  site.config =
      std::make_shared<const federation::FederationConfig>(without_account(options.config));
  site.index = options.hospital;
  site.ledger = options.scratch / "site.sqlite";
  site.run = "audit";
  site.threads = threads;
  site.fill_passes = tiles == SentTiles::constant;
  return federation::LocalSite::create(std::move(site), shared.config, shared.weights,
                                       std::move(plan), oracle);
}

struct Opened {
  model::ModelBundle bundle;
  federation::LocalPlan plan;
};

Result<Opened> open(const SiteAuditOptions& options, const federation::EncryptionConfig& backend,
                    federation::RunNotes* notes = nullptr) {
  HIPPOCRYPT_TRY(auto bundle,
                 federation::open_unhashed_model_for(backend, options.config.model.path.string()));
  HIPPOCRYPT_TRY(auto plan, federation::make_local_plan(options.config, options.hospital,
                                                        federation::text_codec(bundle),
                                                        bundle.model.config, notes));
  return Opened{std::move(bundle), std::move(plan)};
}

/// Evenly over the whole list, so that no part of the data set is preferred.
std::vector<DataUnit> thinned(std::vector<DataUnit> units, std::size_t most) {
  if (most == 0 || units.size() <= most) return units;
  std::vector<DataUnit> kept;
  for (std::size_t i = 0; i < most; ++i) kept.push_back(std::move(units[i * units.size() / most]));
  return kept;
}

}  // namespace

Status stopped(const SiteAuditOptions& options) {
  if (options.stop == nullptr || !options.stop->load()) return {};
  return Error{Errc::cancelled, "interrupted"};
}

federation::FederationConfig without_account(federation::FederationConfig config) {
  config.privacy.ledger = federation::LedgerPlace::run;
  config.privacy.budget = std::numeric_limits<double>::infinity();
  for (auto& hospital : config.hospitals) hospital.budget = config.privacy.budget;
  return config;
}

Result<MembershipScores> membership_scores(const SiteAuditOptions& options,
                                           const std::filesystem::path& adapter, std::size_t most) {
  HIPPOCRYPT_TRY_VOID(check_base_model(adapter.string(), options.config.model.path.string()));
  federation::RunNotes notes{options.config};
  SiteAuditOptions local = options;
  local.config.encryption.oracle = federation::OracleKind::plain_fp32;
  HIPPOCRYPT_TRY(auto opened, open(options, local.config.encryption, &notes));
  const auto& config = options.config;
  const model::ModelConfig model_config = opened.bundle.model.config;
  auto codec = federation::text_codec(opened.bundle);
  codec.deidentify = config.privacy.deidentify;
  codec.task = config.task;
  codec.invocation_tokens = config.adapter.invocation_tokens.size();
  HIPPOCRYPT_TRY(const auto* own, notes.of(options.hospital));
  HIPPOCRYPT_TRY(auto others,
                 federation::heldout_units(own->file, codec, config.training, config.privacy.unit,
                                           model_config->max_context));
  const auto members = thinned(opened.plan.data.train, most);
  others = thinned(std::move(others), most);
  if (members.size() < 2 || others.size() < 2) {
    return Error{Errc::out_of_range,
                 "membership inference needs at least two patients of each kind, trained on and "
                 "held out"};
  }
  HIPPOCRYPT_TRY(const auto tuned, model::load_lora_adapter(adapter, model_config));
  const auto after =
      federation::values_of_file(tuned, opened.plan.adapter, config.adapter.mode, model_config);
  if (!after) return after.error().with_detail(adapter.string() + ": " + after.error().detail);
  HIPPOCRYPT_TRY(const auto plain,
                 actors::InProcessModel::create(local.config, std::move(opened.bundle)));
  const auto oracle = federation::HospitalOracle::create(
      local.config.encryption, plain.model->oracle, nullptr, machine_threads());
  HIPPOCRYPT_TRY(const auto site, scratch_site(local, *plain.model, std::move(opened.plan),
                                               oracle->get(), machine_threads()));
  const auto score = [&](const std::vector<DataUnit>& units,
                         std::vector<double>& scores) -> Status {
    for (const DataUnit& unit : units) {
      HIPPOCRYPT_TRY_VOID(stopped(options));
      HIPPOCRYPT_TRY(const auto base,
                     site->model().sum_losses(site->start_values(), unit.sequences));
      HIPPOCRYPT_TRY(const auto with, site->model().sum_losses(*after, unit.sequences));
      scores.push_back(base.mean() - with.mean());
    }
    return {};
  };
  MembershipScores scores;
  HIPPOCRYPT_TRY_VOID(score(members, scores.trained_on));
  HIPPOCRYPT_TRY_VOID(score(others, scores.held_out));
  return scores;
}

Result<privacy::audit::CheckResult> check_feature_traffic(const SiteAuditOptions& options,
                                                          SentTiles tiles) {
  HIPPOCRYPT_TRY(auto opened, open(options, options.config.encryption));
  HIPPOCRYPT_TRY(const auto local,
                 actors::InProcessModel::create(options.config, std::move(opened.bundle)));
  std::vector<DataUnit>& units = opened.plan.data.train;
  std::size_t many = 0, tokens = 0;
  while (many < units.size() && tokens <= federation::feature_pass_tokens(options.config))
    tokens += units[many++].token_count();
  SiteAuditOptions bounded = options;
  std::vector<ObservedStep> seen;
  for (const std::size_t count : {many, std::size_t{1}}) {
    units.resize(count);
    const bool follows = tiles == SentTiles::follow_the_lot && count == 1;
    bounded.config.head.tokens = follows ? units.front().token_count() : tokens;
    CountingTransport recorder{*local.server};
    const auto oracle = federation::HospitalOracle::create(
        bounded.config.encryption, local.model->oracle, &recorder, machine_threads());
    HIPPOCRYPT_TRY(const auto site, scratch_site(bounded, *local.model, opened.plan, oracle->get(),
                                                 machine_threads()));
    HIPPOCRYPT_TRY_VOID(site->prepare(*oracle, {.is_stopped = [&] { return !stopped(options); }}));
    seen.push_back(recorder.take().first);
  }
  const auto words = [](const ObservedStep& view) {
    return fmt::format("{} messages, {} bytes up and {} down", view.messages, view.bytes_up,
                       view.bytes_down);
  };
  const std::string all = words(seen[0]), one = words(seen[1]);
  return privacy::audit::CheckResult{
      "feature bytes", all == one ? 1.0 : 0.0,
      fmt::format("{} for {} patients, and {} for one", all, many, all == one ? "the same" : one)};
}

Result<std::vector<ObservedStep>> observe_steps(const SiteAuditOptions& options, std::size_t steps,
                                                SentTiles tiles,
                                                const std::function<void()>& on_step) {
  const auto& config = options.config;
  if (!config.encryption.uses_server()) {
    return Error{Errc::unsupported, "a local backend sends nothing to a server"};
  }
  HIPPOCRYPT_TRY(auto opened, open(options, options.config.encryption));
  HIPPOCRYPT_TRY(const auto local,
                 actors::InProcessModel::create(config, std::move(opened.bundle)));
  CountingTransport recorder{*local.server};
  const auto oracle =
      federation::HospitalOracle::create(config.encryption, local.model->oracle, &recorder, 1);
  HIPPOCRYPT_TRY(const auto site, scratch_site(options, *local.model, std::move(opened.plan),
                                               oracle->get(), 1, tiles));
  const federation::Watcher watcher{.is_stopped = [&] { return !stopped(options); }};
  HIPPOCRYPT_TRY_VOID(federation::Parts{config}.stored_rows() ? site->prepare_scale(*oracle)
                                                              : site->prepare(*oracle, watcher));
  const bool is_constant = tiles == SentTiles::constant;
  oracle->set_capacity(
      is_constant ? federation::step_room(config.training, config.encryption).pass_tokens : 0);
  static_cast<void>(recorder.take());  // what set-up exchanged
  std::vector<ObservedStep> observed;
  std::vector<Clock::time_point> starts;
  std::vector<float> values = site->start_values();
  static const std::atomic<bool> never{false};
  // One step more, whose first message ends the last one's time.
  HIPPOCRYPT_TRY_VOID(site->trainer().take_steps({1, config.head_steps(), steps + 1}, values,
                                                 options.stop != nullptr ? *options.stop : never,
                                                 [&](const federation::StepReport& report) {
                                                   auto [step, first] = recorder.take();
                                                   step.lot = report.tokens;
                                                   observed.push_back(step);
                                                   starts.push_back(first);
                                                   if (on_step) on_step();
                                                 }));
  for (std::size_t i = 0; i + 1 < observed.size(); ++i) {
    observed[i].seconds = std::chrono::duration<double>(starts[i + 1] - starts[i]).count();
  }
  observed.pop_back();
  return observed;
}

}  // namespace hippocrypt::app
