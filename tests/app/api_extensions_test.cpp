// Strategies, note sources and metrics of a program's own, through the public API.

#include <future>

#include "app/api/resolve_config.hpp"
#include "app/provision/site_request.hpp"
#include "app/records/runs/invocation.hpp"
#include "base/net/provision/authority.hpp"
#include "federation/aggregator/strategies/saved_state.hpp"
#include "hippocrypt/aggregate.hpp"
#include "hippocrypt/metric.hpp"
#include "hippocrypt/model.hpp"
#include "hippocrypt/strategy.hpp"
#include "tests/app/api_fixture.hpp"
#include "tests/support/open_counter.hpp"

namespace hippocrypt::app {
namespace {

/// Computes FedAvg, counts its rounds as its state, and shows each round to the test.
class CountingStrategy : public hippocrypt::Strategy {
 public:
  using Hook = std::function<void(const Contributions&, int rounds_before)>;
  explicit CountingStrategy(Hook hook) : hook_{std::move(hook)} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    hook_(contributions, rounds_++);
    const std::vector<double> mean = contributions.mean();
    std::vector<float> next(global.size());
    for (std::size_t i = 0; i < next.size(); ++i) next[i] = global[i] + static_cast<float>(mean[i]);
    return next;
  }
  std::string note() const override { return fmt::format("counted {}", rounds_); }
  Bytes save() const override { return {static_cast<std::uint8_t>(rounds_)}; }
  Status restore(ByteView state) override {
    rounds_ = state[0];
    return {};
  }

 private:
  Hook hook_;
  int rounds_ = 0;
};

Status register_counting(const std::string& name, bool needs_each_update,
                         const CountingStrategy::Hook& hook) {
  return register_strategy({.name = name, .needs_each_update = needs_each_update, .make = [hook] {
                              return std::make_unique<CountingStrategy>(hook);
                            }});
}

class LambdaMetric : public Metric {
 public:
  using Function = std::function<Result<double>(Model&, std::span<const hippocrypt::Note>)>;
  LambdaMetric(std::string name, Function function)
      : name_{std::move(name)}, function_{std::move(function)} {}
  std::string name() const override { return name_; }
  Result<double> evaluate(Model& model, std::span<const hippocrypt::Note> heldout) override {
    return function_(model, heldout);
  }

 private:
  std::string name_;
  Function function_;
};

class ApiExtensionsTest : public ApiRunTest {
 protected:
  /// Writes the certificates and site files of the hospital "a" and of the aggregator "sums".
  void write_sites() const {
    SystemRandom random;
    const auto now = std::chrono::system_clock::now();
    const auto authority =
        succeeded(net::Authority::create(folder() / "ca", "study", 30, now, random));
    for (const auto& [role, name] :
         {std::pair{net::Role::hospital, "a"}, std::pair{net::Role::aggregator, "sums"}}) {
      const bool is_hospital = role == net::Role::hospital;
      const auto made = succeeded(make_site_request(
          {{"study", role, name}, is_hospital ? Words{} : Words{"127.0.0.1"}, folder()}, random));
      const auto request = succeeded(net::read_request(as_bytes(read_bytes(made.request))));
      const char* const place = is_hospital ? "hospitals" : ".";
      write(fmt::format("{}/{}.crt", place, name),
            succeeded(authority.sign(request, std::nullopt, now, random)).pem);
      write(
          fmt::format("{}.toml", name),
          fmt::format("[tls]\nauthority = 'ca/authority.crt'\ncertificate = '{0}/{1}.crt'\n"
                      "key = '{1}.key'\n[site]\nname = '{1}'\nfederation = 'federation.toml'\n{2}",
                      place, name,
                      is_hospital ? "role = 'hospital'\n[hospital]\nfolder = 'state'\n"
                                    "[aggregator]\nhost = '127.0.0.1'\nport = 1\n"
                                  : "role = 'aggregator'\ncertificates = 'hospitals'\n"
                                    "[listen]\naddress = '127.0.0.1'\nport = 0\n"));
    }
  }
  /// Runs both sites with a metric, and returns the hospital's run and the aggregator's.
  std::pair<hippocrypt::Run, hippocrypt::Run> federate(const NoteSources& sources,
                                                       const Words& overrides) const {
    std::promise<std::uint16_t> port;
    std::stop_source stop;
    const AggregateOptions serving{
        .on_listening = [&](std::uint16_t open) { port.set_value(open); },
        .stop = stop.get_token()};
    const Config aggregator = succeeded(Config::load(folder() / "sums.toml"));
    Config site = succeeded(Config::load(folder() / "a.toml", overrides));
    auto served = std::async(std::launch::async, [&] { return aggregate(aggregator, serving); });
    auto listening = port.get_future();
    if (listening.wait_for(std::chrono::seconds{60}) != std::future_status::ready)
      throw std::runtime_error{refusal(served.get())};
    EXPECT_TRUE(site.set("aggregator.port", listening.get()));
    RunOptions own;
    own.first_use = true;
    own.note_sources = sources;
    own.metrics = {std::make_shared<LambdaMetric>(
        "own-count", [](Model&, auto) -> Result<double> { return 42.0; })};
    const auto joined = hippocrypt::join(site, own);
    if (!joined) stop.request_stop();
    return {succeeded(joined), succeeded(served.get())};
  }
  void choose_in_file(const std::string& strategy) const {
    write("federation.toml",
          read("federation.toml") + "[aggregation]\nstrategy = '" + strategy + "'\n");
  }
};

TEST_F(ApiExtensionsTest, AStrategyNeedsAFreeNameAndAFactory) {
  const auto hook = [](const Contributions&, int) {};
  expect_error(register_counting("fedavg", false, hook), {"a built-in strategy has that name"});
  expect_error(register_counting("two words", false, hook), {"its name must be"});
  expect_error(register_strategy({"no-factory", false, nullptr}), {"`make` is empty"});
  ASSERT_TRUE(register_counting("taken", false, hook));
  expect_error(register_counting("taken", false, hook), {"already registered"});
}

TEST_F(ApiExtensionsTest, AStrategyThatNeedsEachUpdateGetsThemOrIsRefused) {
  static std::vector<std::size_t> updates;
  ASSERT_TRUE(register_counting("each", true, [](const Contributions& round, int) {
    updates.push_back(round.summed ? 0 : round.updates.size());
    if (round.round == 1) throw std::runtime_error{"not\xff yet"};
  }));
  Config config = config_of({"a", "b", "c"}, "ledger = 'run'\n");
  ASSERT_TRUE(config.set("aggregation.strategy", "each"));
  const auto rounds = stored<events::Round>(succeeded(simulate(config, options_)));
  EXPECT_EQ(updates, (std::vector<std::size_t>{3, 3}));
  ASSERT_EQ(rounds.size(), 2U);
  EXPECT_EQ(rounds[0].outcome, "skipped");
  EXPECT_THAT(rounds[0].note, HasSubstr("the strategy 'each' threw an exception: not"));
  EXPECT_EQ(rounds[1].note, "counted 1") << "the failed round has left no state";
  ASSERT_TRUE(config.set("secagg.enabled", true));
  expect_error(simulate(config, options_),
               {"each needs every hospital's own update", "set secagg.enabled to false"});

  ASSERT_TRUE(register_counting("sum", false, [](const Contributions&, int) {}));
  ASSERT_TRUE(config.set("aggregation.strategy", "sum"));
  ASSERT_TRUE(config.set("adapter.mode", "lora"));
  const hippocrypt::Run masked = succeeded(simulate(config, options_));
  EXPECT_THAT(stored<events::Round>(masked).back().note, HasSubstr("counted 2"));
}

TEST_F(ApiExtensionsTest, AResumedRunRestoresItsStrategyAndRefusesOtherStrategiesAndNotes) {
  static std::stop_source stop;
  static std::vector<std::pair<int, int>> seen;  // the round, and the rounds counted before it
  const auto hook = [](const Contributions& round, int before) {
    EXPECT_TRUE(round.summed);
    seen.emplace_back(round.round, before);
    if (round.round >= 2) stop.request_stop();
  };
  ASSERT_TRUE(register_counting("resumed", false, hook));
  ASSERT_TRUE(register_counting("another", false, hook));
  Config config = config_of({"a", "b"}, "ledger = 'run'\n");
  ASSERT_TRUE(config.set("run.rounds", 200));
  ASSERT_TRUE(config.set("aggregation.strategy", "resumed"));
  const auto until_stopped = [&](const Config& used) {
    stop = {};
    seen.clear();
    options_.stop = stop.get_token();
    return simulate(used, options_);
  };
  ASSERT_EQ(until_stopped(config).error().code, Errc::cancelled);
  options_.resume = "run";
  ASSERT_EQ(until_stopped(config).error().code, Errc::cancelled);
  ASSERT_FALSE(seen.empty());
  EXPECT_GT(seen[0].second, 0);
  EXPECT_EQ(seen[0].second, seen[0].first - 1);

  Config other = config;
  ASSERT_TRUE(other.set("aggregation.strategy", "another"));
  EXPECT_THAT(refusal(until_stopped(other)), HasSubstr("is another, but was resumed"));
  ward("a").notes.back().text += " Changed.";
  ward("b").notes.back().text += " Changed.";
  EXPECT_THAT(refusal(until_stopped(config)), HasSubstr("hospital.notes (their content)"));
}

TEST_F(ApiExtensionsTest, AStateIsSavedUnderItsStrategysName) {
  const Bytes sample{'H', 'P', 'S', 'N', 1, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 'm', 'e', 7};
  EXPECT_EQ(federation::encode_named_state("me", Bytes{7}), sample);
  EXPECT_EQ(succeeded(federation::decode_named_state("me", sample))[0], 7);
  EXPECT_THAT(refusal(federation::decode_named_state("you", sample)), HasSubstr("'me', not to"));
  for (std::size_t size = 0; size + 1 < sample.size(); ++size) {
    EXPECT_FALSE(federation::decode_named_state("me", ByteView{sample}.first(size))) << size;
  }
}

TEST_F(ApiExtensionsTest, SuppliedNotesAreCheckedLikeAFile) {
  const Config config = config_of({"a"});
  const auto resolved = [&] { return resolve_config(config, options_.note_sources); };
  auto& supplied = ward("a").notes;
  supplied[5].text += '\xff';
  supplied[6].text = " ";
  const auto report = succeeded(resolved()).notes.by_hospital.at("a").report;
  EXPECT_EQ(report.replaced_sequences, 1U);
  EXPECT_EQ(report.without_text, 1U);
  EXPECT_EQ(report.heldout_patients, 4U);
  supplied[7].patient_id = supplied[0].patient_id;
  EXPECT_THAT(refusal(resolved()), HasSubstr("all notes of a patient must be in one split"));
  supplied[7].text.assign(notes::max_note_line_bytes + 1, 'x');
  EXPECT_THAT(refusal(resolved()), HasSubstr("the note source of a, note 8: the note has more"));
  supplied[2].patient_id.clear();
  EXPECT_THAT(refusal(resolved()), HasSubstr("note 3: patient_id is empty"));
  supplied.clear();
  EXPECT_THAT(refusal(resolved()), HasSubstr("no notes"));
  expect_error(resolve_config(config, {{"b", std::make_shared<WardNotes>("b")}}), {"'b'", "use a"});
}

TEST_F(ApiExtensionsTest, ANoteSourceIsChargedToItsAccountInANamedLedgerHome) {
  const Config config = config_of({"a"});
  const hippocrypt::Run run = succeeded(train(config, options_));
  const double first = succeeded(run.hospitals())[0].epsilon;
  expect_error(config_of_run(run.folder(), {}), {"read its notes from a note source"});
  EXPECT_EQ(ward("a").reads, 1);
  EXPECT_GT(succeeded(succeeded(train(config, options_)).hospitals())[0].epsilon, first);

  const Config renamed = config_of({"b"});
  options_.note_sources["b"] = std::make_shared<WardNotes>("a");
  EXPECT_THAT(refusal(train(renamed, options_)), HasSubstr("its notes overlap those of"));

  write("federation.toml", fmt::format("[model]\npath = '{}'\n[[hospital]]\nname = 'b'\n",
                                       tiny_.config.model.path.string()));
  expect_error(resolve_config(renamed, options_.note_sources), {"set privacy.ledger_home"});
}

TEST_F(ApiExtensionsTest, MetricsSeeMaskedHeldOutNotesAndStayOutOfWhatIsShared) {
  const Config config = config_of({"a"}, "deidentify = true\n");
  options_.metrics = {
      std::make_shared<LambdaMetric>(
          "own-loss",
          [](Model& model, std::span<const hippocrypt::Note> heldout) -> Result<double> {
            EXPECT_EQ(heldout.size(), 4U);
            EXPECT_THAT(heldout[0].text, Not(HasSubstr("example.org")));
            HIPPOCRYPT_TRY(const Score score, model.score(heldout[0].text));
            return score.mean_nll;
          }),
      std::make_shared<LambdaMetric>(
          "own-failure", [](Model&, auto) -> Result<double> { throw std::logic_error{"bug"}; })};
  const hippocrypt::Run run = succeeded(simulate(config, options_));
  const auto values = stored<events::MetricValue>(run);
  ASSERT_EQ(values.size(), 2U);
  EXPECT_EQ(values[0].round, 0U);
  EXPECT_EQ(values[1].round, 2U);
  EXPECT_NE(values[0].value, values[1].value);
  std::string warnings;
  for (const auto& warning : stored<events::Warning>(run)) warnings += warning.text;
  EXPECT_THAT(warnings, HasSubstr("'own-failure' has no value at a: it threw an exception: bug"));
  EXPECT_THAT(succeeded(run.report({.shareable = true})), Not(HasSubstr("own-")));
  options_.metrics.push_back(options_.metrics[0]);
  expect_error(simulate(config, options_), {"two metrics are named 'own-loss'"});
}

TEST_F(ApiExtensionsTest, OnlyTheAggregatorNeedsToKnowTheStrategy) {
  config_of({"a"});
  choose_in_file("elsewhere");
  write_sites();
  const auto site =
      resolve_site(succeeded(Config::load(folder() / "a.toml")), options_.note_sources);
  EXPECT_EQ(succeeded(site).config.aggregation.strategy_name(), "elsewhere");
  expect_error(aggregate(succeeded(Config::load(folder() / "sums.toml"))), {"elsewhere", "fedavg"});
}

TEST_F(ApiExtensionsTest, AHospitalThatJoinsOpensItsExportOnce) {
  config_of({"a"}, "patients = 6\n");
  write_sites();
  const auto& file = tiny_.config.hospitals[0].notes;
  const test_support::OpenCounter opens{file};
  const auto [joined, served] = federate({}, {"hospital.notes=" + file.string()});
  EXPECT_EQ(stored<events::MetricValue>(joined).size(), 2U);
  EXPECT_EQ(opens.take(), 1);
}

TEST_F(ApiExtensionsTest, AllThreeWorkInARealFederation) {
  ASSERT_TRUE(register_counting("networked", false, [](const Contributions&, int) {}));
  config_of({"a"});
  choose_in_file("networked");
  write_sites();
  const auto [joined, run] = federate(options_.note_sources, {});
  EXPECT_EQ(stored<events::MetricValue>(joined).size(), 2U);
  EXPECT_THAT(stored<events::Round>(run).back().note, HasSubstr("counted 2"));
  EXPECT_THAT(read_bytes(run.folder() / "metrics.jsonl"), Not(HasSubstr("own-count")));
}

}  // namespace
}  // namespace hippocrypt::app
