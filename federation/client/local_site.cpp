#include "federation/client/local_site.hpp"

#include <algorithm>
#include <chrono>

#include "base/file.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/state/own_account.hpp"

namespace hippocrypt::federation {
namespace {

std::int64_t unix_now() {
  return std::chrono::duration_cast<std::chrono::seconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

struct OpenedLedger {
  privacy::Ledger ledger;
  std::shared_ptr<privacy::HospitalAccount> account;  // null: the ledger is the run's alone
};

/// The run's ledger, or the hospital's in the user's ledger home.
Result<OpenedLedger> open_ledger(const LocalSiteOptions& options, privacy::NotesIdentity identity) {
  if (options.config->privacy.ledger == LedgerPlace::run) {
    HIPPOCRYPT_TRY(auto ledger, privacy::Ledger::open(options.ledger, options.ledger_mode));
    return OpenedLedger{std::move(ledger), nullptr};
  }
  HIPPOCRYPT_TRY(auto place, account_place(*options.config, options.index, options.run_folder));
  place.identity = std::move(identity);
  std::error_code ignored;  // whoever writes there says so
  if (!place.head.empty()) std::filesystem::create_directories(place.head.parent_path(), ignored);
  HIPPOCRYPT_TRY(auto account, privacy::HospitalAccount::open(std::move(place)));
  HIPPOCRYPT_TRY(auto ledger, account->open_ledger(options.ledger_mode));
  return OpenedLedger{std::move(ledger), std::move(account)};
}

/// Returns what the ledger's rows call the notes. A run's own ledger is about one data set and has
/// no key, so it gets a random name, which a resumed run keeps. DP-Forward's noise depends on the
/// name, so a seed that exists already is used as the key, and always gives the same release.
Result<Hash256> dataset_in(const OpenedLedger& opened, const LocalSiteOptions& options,
                           const Hash256& fingerprint) {
  if (opened.account) return opened.account->dataset_in(opened.ledger, fingerprint);
  if (!opened.ledger.rows().empty()) return opened.ledger.rows().front().entry.dataset;
  SystemRandom random;
  if (options.config->dp_forward && is_there(options.noise_seed)) {
    HIPPOCRYPT_TRY(const auto seed, privacy::NoiseSeed::load_or_create(options.noise_seed, random));
    return Sha256{}.add_field("notes fingerprint").add(seed.tag()).add(fingerprint).finish();
  }
  Hash256 name{};
  random.fill(name);
  return name;
}

/// Tells the account of every charge.
privacy::ChargeHook charge_hook(const std::shared_ptr<privacy::HospitalAccount>& account) {
  if (!account) return {};
  return
      [account](std::uint64_t rows, const Hash256& hash) { return account->note_head(rows, hash); };
}

}  // namespace

LocalSite::LocalSite(LocalSiteOptions options, const model::ModelConfig& model_config,
                     std::shared_ptr<const model::ClientWeights> weights, const LocalPlan& plan,
                     privacy::Ledger ledger)
    : options_{std::move(options)},
      model_config_{model_config},
      weights_{std::move(weights)},
      start_values_{gather_values(plan.adapter, trainable_of(config().adapter.mode), model_config)},
      adapter_hash_{adapter_fingerprint(config().adapter.mode, plan.adapter, model_config)},
      data_fingerprint_{plan.data.fingerprint},
      data_report_{plan.data.report},
      heldout_{plan.data.heldout},
      public_text_{plan.public_text},
      synthetic_{plan.synthetic},
      train_units_{plan.data.train.size()},
      ledger_{std::move(ledger)},
      random_{options_.random ? options_.random : std::make_shared<SystemRandom>()},
      seeded_{SeededSequence{config().run.seed, "sampling of " + name()}},
      secret_{*random_} {}

privacy::UniformSource& LocalSite::sampler() {
  if (is_private(config().privacy)) return secret_;
  return seeded_;
}

Result<privacy::PrivacyEngine> LocalSite::make_engine(const privacy::DpSgdParams& params,
                                                      std::size_t units) {
  privacy::DatasetId dataset = dataset_;
  dataset.units = units;
  return privacy::PrivacyEngine::create(params, ledger_, dataset,
                                        {options_.run, name(), HIPPOCRYPT_VERSION}, sampler(),
                                        *random_, unix_now);
}

void LocalSite::begin_step(std::uint64_t step) {
  random_->seek("step", step / config().run.steps_per_round + 1, step, 0);
  seeded_ = privacy::SeededUniformSource{SeededSequence{
      config().run.seed, "sampling of " + name() + ", step " + std::to_string(step)}};
}

Status LocalSite::set_up_forward(const LocalPlan& plan, const Hash256& dataset) {
  if (!config().dp_forward) return {};
  random_->seek("dp-forward", 0, 0, 0);
  const DpForwardConfig& forward = *config().dp_forward;
  HIPPOCRYPT_TRY(const auto params, forward_params(config(), model_config_->hidden));
  privacy::ReleaseTerms terms;
  terms.delta = forward.delta;
  terms.budget = forward.budget;
  terms.run = options_.run;
  terms.hospital = name();
  terms.software_version = HIPPOCRYPT_VERSION;
  terms.unix_clock = unix_now;
  auto seed = options_.noise_seed.empty()
                  ? Result<privacy::NoiseSeed>{privacy::NoiseSeed::fresh(*random_)}
                  : privacy::NoiseSeed::load_or_create(options_.noise_seed, *random_);
  if (!seed) return seed.error();
  HIPPOCRYPT_TRY(auto release, privacy::EmbeddingRelease::pay(
                                   params,
                                   {dataset, embedding_fingerprint(weights_->embedding_table()),
                                    identities_of(plan.data.train, plan.data.heldout)},
                                   std::move(seed).value(), terms, ledger_));
  forward_.emplace(std::move(release), *weights_);
  return {};
}

Status LocalSite::set_up_trainer(LocalPlan plan, model::LinearOracle& backend) {
  const model::TransformerOptions how{options_.threads, nullptr, config().encryption.head_place()};
  const model::Transformer transformer{model_config_, *weights_, backend, how};
  // Somebody watches when a step's messages come.
  const bool is_padded = options_.fill_passes && config().encryption.uses_server();
  model_.emplace(LocalModel{config(), model_config_, engine_->params(), backend, transformer,
                            std::move(plan.adapter), options_.threads, is_padded, cache_folder()});
  model_->frozen_prefix.tokens = std::move(plan.data.prefix);
  model_->phases.teach_only(hospital().note_fields.annotated);
  if (forward_) {
    model_->inputs = [this](model::Batch& batch, const HiddenStates::Sequences& sequences) {
      forward_->fill(batch, sequences);
      return Status{};
    };
  }
  HIPPOCRYPT_TRY(auto optimizer,
                 AdapterOptimizer::create(config(), model_->adapter, engine_->params().clip));
  trainer_.emplace(*model_, std::move(optimizer), std::move(plan.data.train), *engine_,
                   [this](std::uint64_t step) { begin_step(step); });
  return {};
}

Result<std::unique_ptr<LocalSite>> LocalSite::create(
    LocalSiteOptions options, const model::ModelConfig& model_config,
    std::shared_ptr<const model::ClientWeights> weights, LocalPlan plan,
    model::LinearOracle& oracle) {
  plan.identity.patients.fingerprint = plan.data.fingerprint;
  HIPPOCRYPT_TRY(auto opened, open_ledger(options, std::move(plan.identity)));
  HIPPOCRYPT_TRY(const Hash256 fingerprint, dataset_in(opened, options, plan.data.fingerprint));
  std::unique_ptr<LocalSite> site{new LocalSite{
      std::move(options), model_config, std::move(weights), plan, std::move(opened.ledger)}};
  if (opened.account) {
    if (opened.account->moves_split()) plan.params.split = privacy::PatientSplit::of_run;
    site->account_note_ = opened.account->explanation(site->ledger_);
    std::ranges::copy(opened.account->warnings(), std::back_inserter(site->data_report_.warnings));
  }
  const auto& config = site->config();
  site->dataset_ = {fingerprint, config.privacy.unit, 0, charge_hook(opened.account)};
  plan.params.roster = site->options_.roster;
  HIPPOCRYPT_TRY(site->engine_, site->make_engine(plan.params, plan.data.train.size()));
  HIPPOCRYPT_TRY_VOID(site->set_up_forward(plan, fingerprint));
  HIPPOCRYPT_TRY_VOID(site->set_up_trainer(std::move(plan), oracle));
  return site;
}

}  // namespace hippocrypt::federation
