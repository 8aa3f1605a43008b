// hippocrypt-testing: a simulation whose every secret follows from a seed and that can be killed at
// a named point; never installed. HIPPOCRYPT_KILL=who:point:round[:count] ends the process there,
// HIPPOCRYPT_KILL_ACTOR=1 only the hospital's actor, which is then started again.
//
// Usage: hippocrypt-testing CONFIG RUNS | hippocrypt-testing CONFIG --resume RUN_FOLDER, or one
// party of a real federation: hippocrypt-testing aggregator SITE [--resume RUN] | join SITE

#include <algorithm>
#include <cstdio>

#include "actors/processes/aggregator_process.hpp"
#include "actors/processes/hospital_process.hpp"
#include "actors/processes/server_process.hpp"
#include "actors/simulation.hpp"
#include "app/common/interrupt.hpp"
#include "app/inference/scoring/count_details.hpp"
#include "app/inference/scoring/unit_counts.hpp"
#include "app/inference/session/hint_maker.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/network/hospital_servers.hpp"
#include "app/settings/network/site_endpoints.hpp"
#include "app/settings/site_config.hpp"
#include "federation/protocol/core/messages.hpp"
#include "federation/server/served_models.hpp"
#include "tests/support/event_line.hpp"
#include "tests/testing_program/kill_switch.hpp"
#include "tests/testing_program/step_prf.hpp"

namespace hippocrypt::testing_program {
namespace {

using federation::PartyRole;

/// HIPPOCRYPT_KILL, where it names this party.
federation::CrashHook kill_hook(const std::string& who) {
  const char* kill = std::getenv("HIPPOCRYPT_KILL");
  if (kill == nullptr) return {};
  const auto kill_switch = std::make_shared<KillSwitch>(parse_kill_point(kill), true);
  return [kill_switch, who](std::string_view point, std::uint64_t round) {
    kill_switch->reach(who, point, round);
  };
}

federation::UnitScorer scorer_of(const federation::FederationConfig& config) {
  return app::unit_scorer(app::check_count_details(config).value().coder);
}

/// At once, as tests wait for lines.
void say(const std::string& text) {
  std::printf("%s\n", text.c_str());
  std::fflush(stdout);
}

void tell(const Event& event) {
  if (const auto line = test_support::event_line(event); !line.empty()) say(line);
}

/// What the programs' flags of the same names say; empty where it is not there.
std::string value_of(const std::vector<std::string>& words, const std::string& flag) {
  const auto at = std::find(words.begin(), words.end(), flag);
  return at == words.end() || at + 1 == words.end() ? std::string{} : *(at + 1);
}

Status aggregate(const std::string& file, const std::vector<std::string>& words) {
  HIPPOCRYPT_TRY(const auto site, app::load_site_of(PartyRole::aggregator, file, {}));
  actors::AggregatorProcessOptions options;
  HIPPOCRYPT_TRY(options.config, app::load_federation_of(site));
  options.listen = app::listener_options(site.tls, site.aggregator.listen);
  options.certificates = site.aggregator.certificates;
  options.runs = site.aggregator.runs;
  const std::string resume = value_of(words, "--resume");
  if (!resume.empty()) options.resume = resume;
  options.run = value_of(words, "--run");
  options.stop = &app::install_interrupt_handler();
  options.reload = &app::install_reload_handler();
  options.on_event = tell;
  options.on_listening = [](std::uint16_t port) { say("listening at " + std::to_string(port)); };
  options.on_point = kill_hook("aggregator");
  const auto result = actors::run_aggregator(options);
  return result ? Status{} : Status{result.error()};
}

Status join(const std::string& file, const std::vector<std::string>& words) {
  HIPPOCRYPT_TRY(const auto site, app::load_site_of(PartyRole::hospital, file, {}));
  actors::HospitalProcessOptions options;
  HIPPOCRYPT_TRY(options.config, app::load_federation_of(site));
  options.index = app::hospital_index(options.config, site);
  options.aggregator =
      app::connector_options(site.tls, site.hospital.aggregator, net::Role::aggregator);
  options.aggregator.longest_wait = std::chrono::seconds{1};
  options.servers = app::server_peers(site);
  options.hints = app::site_hints(site.hospital, options.config);
  options.folder = site.hospital.folder;
  options.signing_key = site.hospital.signing_key;
  options.shared_noise = site.hospital.shared_noise;
  options.report_budget = site.hospital.report_budget;
  options.config.privacy.is_first_use =
      std::find(words.begin(), words.end(), "--first-use") != words.end();
  options.run = value_of(words, "--run");
  options.stop = &app::install_interrupt_handler();
  options.reload = &app::install_reload_handler();
  options.random = prf_factory(options.config.run.seed);
  options.resources.scorer = scorer_of(options.config);
  options.on_event = tell;
  options.on_point = kill_hook(site.name);
  const auto result = actors::join_federation(options);
  return result ? Status{} : Status{result.error()};
}

/// Changes one value of every backward product, so that it lies only once training has begun.
class LyingService final : public protocol::FrameService {
 public:
  explicit LyingService(std::shared_ptr<const FrameService> honest) : honest_{std::move(honest)} {}
  void answer_all(std::span<const ByteView> requests,
                  const Deliver& deliver) const noexcept override {
    honest_->answer_all(requests, [&](std::size_t index, const SharedBytes& truth) {
      Bytes reply{truth->begin(), truth->end()};
      const auto product = protocol::decode<protocol::ProductReply>(*protocol::open_frame(reply));
      if (product && product->ids.direction == protocol::Direction::backward) reply.back() ^= 0x40;
      deliver(index, SharedBytes{std::move(reply)});
    });
  }

 private:
  std::shared_ptr<const FrameService> honest_;
};

/// With the masks that the blind server of a simulation of the same seed has, at every start.
Status serve(const std::string& file, bool lies) {
  HIPPOCRYPT_TRY(const auto site, app::load_site_of(PartyRole::server, file, {}));
  HIPPOCRYPT_TRY(const auto config, app::load_federation_of(site));
  std::vector<federation::ModelToServe> models;
  for (const auto& model : site.server.models)
    models.push_back({model.path.string(), model.blocks});
  HIPPOCRYPT_TRY(auto served,
                 federation::serve_models(
                     config, models, make_random(prf_factory(config.run.seed), "blind server")));
  actors::ServerProcessOptions options;
  options.service = std::move(served.service);
  if (lies) options.service = std::make_shared<LyingService>(options.service);
  options.listen = app::listener_options(site.tls, site.server.listen);
  options.hospitals = config.hospital_names();
  options.stop = &app::install_interrupt_handler();
  options.reload = &app::install_reload_handler();
  options.log = [](const Notice& notice) { say(notice.line()); };
  return actors::run_server(options);
}

/// One party of a real federation, with secrets that follow from the run's seed. Returns the exit
/// code; nothing where the words name no party.
std::optional<int> run_role(const std::vector<std::string>& words) {
  std::optional<Status> status;
  if (words.size() < 2) return std::nullopt;
  if (words[0] == "join") status = join(words[1], words);
  if (words[0] == "server") status = serve(words[1], words.back() == "--lie");
  if (words[0] == "aggregator") status = aggregate(words[1], words);
  if (!status) return std::nullopt;
  if (*status) return 0;
  std::printf("error: %s\n", to_string(status->error()).c_str());
  return 1;
}

}  // namespace
}  // namespace hippocrypt::testing_program

int main(int count, char** arguments) {
  using namespace hippocrypt;
  const std::vector<std::string> words(arguments + 1, arguments + count);
  if (const auto exit_code = testing_program::run_role(words)) return *exit_code;
  if (words.size() != 2 && words.size() != 3) {
    std::fprintf(stderr, "usage: hippocrypt-testing CONFIG RUNS | CONFIG --resume RUN_FOLDER\n");
    return 2;
  }
  actors::SimulationOptions options;
  auto config = app::load_config(words[0], {});
  if (!config) {
    std::fprintf(stderr, "error: %s\n", to_string(config.error()).c_str());
    return 2;
  }
  options.config = std::move(config).value();
  if (words.size() == 3) {
    options.resume = words[2];
  } else {
    options.runs = words[1];
  }
  options.random = testing_program::prf_factory(options.config.run.seed);
  options.resources.scorer = testing_program::scorer_of(options.config);
  const char* kill = std::getenv("HIPPOCRYPT_KILL");
  const bool actor = std::getenv("HIPPOCRYPT_KILL_ACTOR") != nullptr;
  if (kill != nullptr) {
    const auto kill_switch = std::make_shared<testing_program::KillSwitch>(
        testing_program::parse_kill_point(kill), !actor);
    options.on_point = [kill_switch](const std::string& who, std::string_view point,
                                     std::uint64_t round) {
      kill_switch->reach(who, point, round);
    };
    options.restart_hospitals = actor;
  }
  const auto result = actors::simulate(options);
  if (!result) std::fprintf(stderr, "error: %s\n", to_string(result.error()).c_str());
  return result ? 0 : 1;
}
