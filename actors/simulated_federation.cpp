#include "actors/simulated_federation.hpp"

#include <algorithm>
#include <caf/all.hpp>
#include <mutex>
#include <vector>

#include "actors/actor_threads.hpp"
#include "actors/aggregator_spec.hpp"
#include "actors/blind_server.hpp"
#include "actors/hospital_spec.hpp"
#include "actors/simulated_link.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::actors {
namespace {

using federation::FederationConfig;

federation::CrashHook hook_of(const SimulationOptions& options, const std::string& who) {
  if (!options.on_point) return {};
  return [hook = options.on_point, who](std::string_view point, std::uint64_t round) {
    hook(who, point, round);
  };
}

/// Every hospital's part in secure aggregation, with the identity key in its folder, made there if
/// there is none. In a real federation the public keys come with certificates. Errors: those of
/// IdentityKey::load_or_create and make_secure_terms.
Result<std::vector<SecurePart>> secure_parts(const FederationParts& parts) {
  namespace secagg = federation::secagg;
  const auto& config = parts.options.config;
  if (!config.masks_sums()) return std::vector<SecurePart>(config.hospitals.size());
  std::vector<SecurePart> all;
  std::vector<secagg::Member> members;
  for (const auto& hospital : config.hospitals) {
    const auto folder = parts.run_folder / "hospitals" / hospital.name;
    std::error_code ignored;  // what cannot be made shows at once
    std::filesystem::create_directories(folder, ignored);
    const auto source = make_random(parts.options.random, hospital.name + ", identity");
    HIPPOCRYPT_TRY(auto key, secagg::IdentityKey::load_or_create(folder / "identity.key", *source));
    members.push_back({hospital.name, key.public_part(), hospital.weight});
    all.push_back({nullptr, std::make_shared<const secagg::IdentityKey>(std::move(key))});
  }
  HIPPOCRYPT_TRY(const auto terms,
                 make_secure_terms(config, members, parts.run_folder.filename().string()));
  for (SecurePart& part : all) part.terms = terms;
  return all;
}

using SpecOf = std::function<std::shared_ptr<HospitalSpec>(std::size_t index)>;

/// What every start of a hospital needs; the run's options are a copy.
SpecOf hospital_specs(const FederationParts& parts, const BlindServerActor& server,
                      const AggregatorActor& aggregator, const std::vector<SecurePart>& secure) {
  return [options = parts.options,
          config = std::make_shared<const FederationConfig>(parts.options.config),
          folder = parts.run_folder, model = parts.start.shared.model, slots = parts.start.slots,
          observer = parts.observer, server, aggregator, secure](std::size_t i) {
    auto spec = make_hospital_spec(config, i, folder, options, secure[i]);
    spec->options.model = model;
    spec->options.slots = slots;
    if (!config->encryption.uses_server()) spec->options.threads = machine_threads();
    spec->options.on_point = hook_of(options, config->hospitals[i].name);
    spec->server = server;
    spec->aggregator = aggregator;
    spec->observer = observer;
    return spec;
  };
}

/// Whether anything happens between the hospital and the aggregator.
bool needs_link(const federation::SiteConfig& site) {
  return site.link_mbit > 0 || site.link_ms > 0 ||
         std::any_of(site.failures.begin(), site.failures.end(), [](const auto& failure) {
           return failure.kind != federation::FailureKind::slow;
         });
}

}  // namespace

/// Starts a run's hospitals, and again those whose actor came to grief.
class HospitalSpawner : public std::enable_shared_from_this<HospitalSpawner> {
 public:
  /// `needs_all`: no round can do without any of them.
  HospitalSpawner(caf::actor_system& system, const FederationParts& parts, SpecOf spec_of,
                  bool needs_all)
      : system_{system},
        spec_of_{std::move(spec_of)},
        restarts_{parts.options.restart_hospitals},
        needs_all_{needs_all},
        rounds_over_{parts.rounds_over},
        all_(parts.options.config.hospitals.size()) {}

  void spawn_hospital(std::size_t index);
  /// Ends all of them, for good.
  void end();

 private:
  caf::actor_system& system_;
  const SpecOf spec_of_;
  const bool restarts_, needs_all_;
  const std::shared_ptr<const std::atomic<std::uint32_t>> rounds_over_;
  std::mutex mutex_;
  bool ending_ = false;
  std::vector<HospitalActor> all_;
  std::vector<LinkActor> links_;
};

void HospitalSpawner::spawn_hospital(std::size_t index) {
  const std::lock_guard lock{mutex_};
  if (ending_) return;
  auto first = spec_of_(index);
  const auto& site = first->options.config->hospitals[index].site;
  if (needs_link(site)) {
    // The link starts its hospital, and starts it again if the script says so.
    const auto spawn = [system = &system_, spec_of = spec_of_, index](const AggregatorActor& link) {
      auto spec = spec_of(index);
      spec->aggregator = link;
      return caf::actor_cast<HospitalActor>(system->spawn(hospital_client, std::move(spec)));
    };
    links_.push_back(system_.spawn(
        simulated_link, std::make_shared<LinkSpec>(
                            LinkSpec{site, first->aggregator, spawn, rounds_over_, needs_all_})));
    return;
  }
  all_[index] = caf::actor_cast<HospitalActor>(system_.spawn(hospital_client, std::move(first)));
  if (!restarts_) return;
  caf::actor_cast<caf::actor>(all_[index])
      ->attach_functor([self = shared_from_this(), index](const caf::error& reason) {
        if (reason == caf::sec::runtime_error) self->spawn_hospital(index);
      });
}

void HospitalSpawner::end() {
  const std::lock_guard lock{mutex_};
  ending_ = true;
  for (const auto& link : links_) end_actors(link);
  for (const auto& hospital : all_) end_actors(hospital);
}

Result<std::unique_ptr<SimulatedFederation>> SimulatedFederation::create(
    caf::actor_system& system, const FederationParts& parts) {
  const auto& options = parts.options;
  const auto& config = options.config;
  HIPPOCRYPT_TRY(const auto secure, secure_parts(parts));
  const SecureTerms* const terms = secure.empty() ? nullptr : secure.front().terms.get();
  options.note(describe(terms), "aggregator");
  HIPPOCRYPT_TRY(auto spec, make_aggregator_spec(
                                {config, parts.start.shared.model->config, parts.start.adapter,
                                 parts.journal, terms, parts.observer, options.restart_hospitals,
                                 hook_of(options, "aggregator"), options.continues}));
  std::unique_ptr<SimulatedFederation> all{new SimulatedFederation};
  const bool needs_all = spec->coordinator.rules.quorum == config.hospitals.size();
  spec->lost_links_return = needs_all;
  spec->coordinator.has_enough = [flag = parts.has_enough] { return flag->load(); };
  all->aggregator_ = system.spawn(fedavg_aggregator, std::move(spec));
  if (parts.start.shared.service != nullptr) {
    all->server_ = system.spawn<caf::detached>(blind_server, parts.start.shared.service);
  }
  all->hospitals_ = std::make_shared<HospitalSpawner>(
      system, parts, hospital_specs(parts, all->server_, all->aggregator_, secure), needs_all);
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) all->hospitals_->spawn_hospital(i);
  return all;
}

SimulatedFederation::~SimulatedFederation() {
  if (hospitals_) hospitals_->end();
  end_actors(aggregator_, server_);
}

}  // namespace hippocrypt::actors
