// A federation of processes on this machine: the global adapter is that of the simulation with the
// same seeds, byte for byte, whoever is killed meanwhile.

#include "app/planning/run_plan.hpp"
#include "app/settings/site_config.hpp"
#include "federation/report/metrics_reader.hpp"
#include "federation/report/reported_budgets.hpp"
#include "tests/support/paths.hpp"
#include "tests/testing_program/network_fixture.hpp"

namespace hippocrypt::testing_program {
namespace {

class PlannedRunTest : public NetworkRunTest {
 protected:
  using NetworkRunTest::NetworkRunTest;

  app::RunPlan planned(const std::string& hospital) const {
    const auto site = app::load_site(network_.site(hospital), {}).value();
    app::PlanInputs options;
    options.config = app::load_federation_of(site).value();
    options.site = {app::hospital_index(options.config, site), site};
    return app::plan_run(options).value();
  }
  /// What hospitals and aggregator have counted is what `plan` says with the hospitals' files, to
  /// the byte. Where there are kills it is more.
  void expect_bytes_as_planned() const {
    federation::Traffic round;
    for (const auto& name : network_.hospitals()) {
      const auto plan = planned(name);
      const auto products = plan.server_products(plan.hospitals.front());
      const auto record = federation::load_run_record(state_of(name)).value();
      EXPECT_EQ(record.bytes_up, products.up) << name;
      EXPECT_EQ(record.bytes_down, products.down) << name;
      round += plan.hospitals.front().aggregator.round;
    }
    std::size_t rounds = 0;
    const auto metrics = federation::metrics::read_metrics(run_folder() / "metrics.jsonl").value();
    for (const auto& line : metrics.lines) {
      const auto* counted = std::get_if<federation::metrics::Round>(&line.event);
      if (counted == nullptr) continue;
      ++rounds;
      EXPECT_EQ(counted->bytes_up, round.up) << counted->round;
      if (counted->round == 1) {  // a round's summary leaves with the next one
        EXPECT_LT(counted->bytes_down, round.down);
      } else {
        EXPECT_EQ(counted->bytes_down, round.down) << counted->round;
      }
    }
    EXPECT_EQ(rounds, 3U);
  }
};

TEST_F(PlannedRunTest, ProcessesGetTheSimulationsAdapter) {
  all_hospitals();  // before there is anybody to reach
  aggregator();
  expect_end();
  expect_as_simulated();
  const auto budgets = federation::read_reported_budgets(run_folder(), run_folder().filename());
  ASSERT_TRUE(budgets) << to_string(budgets.error());
  ASSERT_EQ(budgets->statements.size(), 3 * network_.hospitals().size()) << "one a round";
  for (std::size_t i = 0; i < budgets->statements.size(); ++i) {
    const auto& [time, said, key, is_signed] = budgets->statements[i];
    EXPECT_TRUE(is_signed) << said.hospital;
    EXPECT_EQ(said.round, i % 3 + 1);
    EXPECT_EQ(said.steps, said.round);
    const auto own = federation::load_run_record(state_of(said.hospital));
    EXPECT_EQ(said.delta, budgets->statements[i % 3].statement.delta)
        << "no hospital's notes show in it";
    if (said.round == 3) {
      EXPECT_DOUBLE_EQ(said.delta, own->delta + own->hospitals[0].delta_overflow);
      EXPECT_EQ(said.epsilon, own->hospitals[0].epsilon);
    } else {
      EXPECT_LT(said.epsilon, budgets->statements[i + 1].statement.epsilon);
    }
  }
  expect_bytes_as_planned();
  // Nothing that stays at a hospital is in what the aggregator keeps.
  const auto record = federation::load_run_record(run_folder());
  ASSERT_TRUE(record);
  for (const auto& hospital : record->hospitals) {
    EXPECT_TRUE(std::isnan(hospital.loss_before) && std::isnan(hospital.loss_after));
    EXPECT_EQ(hospital.ledger, "");
  }
}

/// The second hospital has its part of the model only.
class EncryptedNetworkRunTest : public PlannedRunTest {
 protected:
  EncryptedNetworkRunTest() : PlannedRunTest{TinyNetwork::encrypted()} {
    network_.leave_only_its_part("oncology");
  }
  std::uintmax_t kept_hints(const std::string& hospital) const {
    std::uintmax_t bytes = 0;
    for (const auto& file :
         std::filesystem::directory_iterator{network_.folder() / hospital / "state/hints"}) {
      EXPECT_NE(file.path().extension(), ".part") << file.path();
      if (file.path().extension() == ".hints") bytes += file.file_size();
    }
    return bytes;
  }
  /// Some of the second hospital's hints lie on its disk; the others, which it cannot compute, have
  /// been streamed.
  void expect_some_hints_streamed() const {
    EXPECT_GT(kept_hints("oncology"), 0U);
    EXPECT_LE(kept_hints("oncology"), 1'000'000U);
    EXPECT_GT(kept_hints("cardiology"), 2'000'000U);
    EXPECT_EQ(kept_hints("neurology"), kept_hints("cardiology"));
  }
};

TEST_F(EncryptedNetworkRunTest, ProcessesGetTheSimulationsAdapter) {
  aggregator();
  all_hospitals();
  server();
  expect_end();
  party("server").signal(SIGTERM);
  EXPECT_TRUE(ends(party("server"), 0));
  expect_as_simulated();
  expect_bytes_as_planned();
  expect_some_hints_streamed();
}

TEST_F(EncryptedNetworkRunTest, AKilledServerAndHospitalGoOn) {
  server();
  aggregator();
  all_hospitals();
  auto& victim = join("oncology", {}, {{"HIPPOCRYPT_KILL", "oncology:noised:2"}});
  ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  party("server").signal(SIGKILL);
  EXPECT_EQ(party("server").wait(patience), 128 + SIGKILL);
  join("oncology");
  server();
  expect_end();
  expect_as_simulated();
  expect_some_hints_streamed();
}

class EncoderNetworkRunTest : public NetworkRunTest {
 protected:
  EncoderNetworkRunTest() : NetworkRunTest{TinyNetwork::encrypted()} {}
};

TEST_F(EncoderNetworkRunTest, AnEncoderResumesAtTheBorderOfItsPhases) {
  network_.use_encoder();
  server();
  aggregator();
  join("cardiology");
  join("neurology");
  auto& victim = join("oncology", {}, {{"HIPPOCRYPT_KILL", "oncology:journalled:2"}});
  ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  join("oncology");
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, AKilledHospitalGoesOn) {
  aggregator();
  all_hospitals();
  auto& victim = join("oncology", {}, {{"HIPPOCRYPT_KILL", "oncology:noised:2"}});
  ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  join("oncology");
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, AHospitalThatIsKilledWhenAllIsOverGetsItsAdapter) {
  aggregator();
  all_hospitals();
  auto& victim = join("oncology", {}, {{"HIPPOCRYPT_KILL", "oncology:final adapter came:3"}});
  ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  join("oncology");
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, AKilledAggregatorGoesOn) {
  auto& victim = aggregator({}, {{"HIPPOCRYPT_KILL", "aggregator:before global:2"}});
  all_hospitals();
  ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  aggregator({"--resume", run_folder().string()});
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, AnAggregatorThatIsKilledBeforeAllKnowTheEndTellsThem) {
  auto& victim = aggregator({}, {{"HIPPOCRYPT_KILL", "aggregator:before the end:0"}});
  all_hospitals();
  ASSERT_TRUE(ends(victim, 128 + SIGKILL));
  aggregator({"--resume", run_folder().string()});
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, AStoppedAggregatorTellsEverybodyAndGoesOn) {
  aggregator();
  join("cardiology");
  ASSERT_TRUE(says(party("aggregator"), "cardiology: connected"));
  party("aggregator").signal(SIGTERM);
  EXPECT_EQ(party("aggregator").wait(patience), 1);
  EXPECT_TRUE(ends(party("cardiology"), 1, "the aggregator was stopped"));
  EXPECT_EQ(federation::load_run_record(run_folder())->status, RunStatus::interrupted);
  aggregator({"--resume", run_folder().string()});
  all_hospitals();
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, TheAggregatorSaysForWhomItWaits) {
  aggregator();
  join("cardiology");
  EXPECT_TRUE(says(party("aggregator"), "waiting for oncology"));
}

TEST_F(NetworkRunTest, ASecondProcessLeavesTheFirstAlone) {
  aggregator();
  auto& first = join("cardiology");
  ASSERT_TRUE(says(first, "connected to the aggregator"));
  ChildProcess second{
      {test_paths::hippocrypt_testing, "join", network_.site("cardiology").string()},
      network_.folder() / "second.log"};
  EXPECT_TRUE(ends(second, 1, "another process already takes part for this hospital"));
  join("oncology");
  join("neurology");
  expect_end();
  expect_as_simulated();
}

TEST_F(NetworkRunTest, AHospitalWithOtherSettingsIsToldWhich) {
  const auto other = network_.folder() / "other.toml";
  fs::copy_file(network_.federation(), other);
  replace(other, "rank = 2", "rank = 3");
  replace(network_.site("oncology"), "../federation.toml", "../other.toml");
  aggregator();
  EXPECT_TRUE(ends(join("oncology"), 1,
                   "the aggregator runs with adapter.rank = 2, but this hospital's file has 3"));
  EXPECT_EQ(state_of("oncology"), "");
}

TEST_F(NetworkRunTest, AHospitalWithAnotherSigningKeyRefuses) {
  copy_over("cardiology/signing.key", "oncology/signing.key");
  aggregator();
  EXPECT_TRUE(ends(join("oncology"), 1, "is not the signing key of this hospital's certificate"));
}

TEST_F(NetworkRunTest, ARenewedCertificateIsLetInOnceItIsInTheFolder) {
  aggregator();
  ASSERT_TRUE(says(party("aggregator"), "listening at"));
  network_.provision(net::Role::hospital, "oncology");  // once more, with the same keys
  all_hospitals();
  EXPECT_TRUE(says(party("aggregator"),
                   "urn:hippocrypt:study:hospital:oncology belongs to no hospital of this run"));
  copy_over("oncology/site.crt", "certificates/oncology.crt");
  party("aggregator").signal(SIGHUP);
  expect_end();
  expect_as_simulated();
  EXPECT_NE(party("aggregator").output().find("revocation list reloaded"), std::string::npos);
}

TEST_F(NetworkRunTest, ARevokedHospitalShutsNobodyElseOut) {
  aggregator();
  ASSERT_TRUE(says(party("aggregator"), "listening at"));
  network_.revoke("oncology");
  network_.provision(net::Role::hospital, "cardiology");  // renewed, with the same keys
  copy_over("cardiology/site.crt", "certificates/cardiology.crt");
  party("aggregator").signal(SIGHUP);
  EXPECT_TRUE(says(party("aggregator"),
                   "hospital oncology may not connect: the authority has revoked the certificate"));
  join("cardiology");
  EXPECT_TRUE(says(party("aggregator"), "cardiology: connected"));
  join("oncology");
  EXPECT_TRUE(says(party("oncology"), "revoked"));
}

TEST_F(NetworkRunTest, PartiesOfAnotherFederationDoNotMeet) {
  const TinyNetwork other{"net_other"};
  aggregator();
  ASSERT_TRUE(says(party("aggregator"), "listening at"));
  replace(other.site("oncology"), "port = " + std::to_string(other.port),
          "port = " + std::to_string(network_.port));
  ChildProcess stranger{{test_paths::hippocrypt_testing, "join", other.site("oncology").string()},
                        other.folder() / "stranger.log"};
  EXPECT_TRUE(says(stranger, "cannot be reached"));
  EXPECT_FALSE(stranger.wait(std::chrono::milliseconds{0}));
}

}  // namespace
}  // namespace hippocrypt::testing_program
