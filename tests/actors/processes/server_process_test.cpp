// Blind servers that listen, and hospitals that reach them, over TLS on this
// machine.

#include "actors/processes/server_process.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <caf/all.hpp>
#include <thread>

#include "actors/actor_threads.hpp"
#include "actors/caf_transport.hpp"
#include "actors/gateways/server_connections.hpp"
#include "tests/actors/blind_products.hpp"
#include "tests/actors/server_rig.hpp"
#include "tests/net/link/federation_rig.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::actors {
namespace server_process_test {

using namespace std::chrono_literals;
using net::Role;
using net::Study;
using protocol::BlockRange;
using ::testing::Contains;
using ::testing::StartsWith;

using ServerProcessTest = net::StudyTest;

net::LinkLimits limits() {
  net::LinkLimits limits;
  limits.ping = 300ms;
  limits.resume = 60s;
  return limits;
}

/// run_server on a thread of its own.
class ServerThread {
 public:
  explicit ServerThread(Study& study, BlockRange blocks = {}, std::uint16_t port = 0,
                        const std::filesystem::path& certificates = {}) {
    options_.service = service_of(blocks);
    options_.listen.tls = study.files(Role::server, "products");
    options_.listen.address = "127.0.0.1";
    options_.listen.port = port;
    options_.listen.limits = limits();
    options_.hospitals = {"anna", "bert"};
    options_.stop = &stop_;
    options_.reload = &reload_;
    options_.counters = std::make_shared<IngressCounters>();
    options_.log = log.writer();
    options_.on_listening = [this](std::uint16_t at) { port_ = at; };
    options_.certificates = certificates;
    thread_ = std::thread{[this] {
      result_ = run_server(options_);
      is_over_ = true;
    }};
    EXPECT_TRUE(eventually([this] { return port_ != 0 || is_over_; }));
  }
  ~ServerThread() { static_cast<void>(end()); }

  std::uint16_t port() const { return port_; }
  const IngressCounters& counters() const { return *options_.counters; }
  void reload() { reload_ = true; }
  Status end() {
    stop_ = true;
    if (thread_.joinable()) thread_.join();
    return result_;
  }

  Lines log;

 private:
  ServerProcessOptions options_;
  std::atomic<bool> stop_{false}, reload_{false}, is_over_{false};
  std::atomic<std::uint16_t> port_{0};
  Status result_;
  std::thread thread_;
};

ServerPeer way_to(Study& study, const std::string& hospital, std::uint16_t port,
                  BlockRange blocks = {}) {
  net::ConnectorOptions options = net::reach(study.files(Role::hospital, hospital), port);
  options.role = Role::server;
  options.limits = limits();
  return {options, blocks};
}

/// A hospital's process, as far as products go.
struct HospitalMachine {
  explicit HospitalMachine(const std::vector<ServerPeer>& servers,
                           std::chrono::milliseconds deadline = 60s)
      : connections{
            ServerConnections::start(threads.system, servers, {{}, deadline, 8, notes.writer()})
                .value()} {}

  Lines notes;
  ActorThreads threads;
  std::unique_ptr<ServerConnections> connections;
  CafTransport transport{threads.system, connections->actor(), 60s, never};
};

TEST_F(ServerProcessTest, ProductsOverTlsAreThoseOfOneProcessToTheLastBit) {
  ServerThread server{study};
  HospitalMachine anna{{way_to(study, "anna", server.port())}};
  HospitalMachine bert{{way_to(study, "bert", server.port())}};
  Result<std::vector<Matrix>> of_bert{Error{Errc::unavailable, ""}};
  std::jthread beside{[&] { of_bert = products(bert.transport); }};
  expect_same_as_in_process(products(anna.transport));
  beside.join();
  expect_same_as_in_process(of_bert);
  EXPECT_GE(server.counters().products, 2U * 16 * 2);
  EXPECT_EQ(server.counters().refusals, 0U);
  EXPECT_TRUE(server.log.hear("anna (127.0.0.1"));
}

TEST_F(ServerProcessTest, HalfTheBlocksEachAndOneIsRestartedInTheMiddle) {
  ServerThread low{study, {0, 0}};
  auto high = std::make_unique<ServerThread>(study, BlockRange{1, 1});
  const std::uint16_t port = high->port();
  HospitalMachine anna{
      {way_to(study, "anna", low.port(), {0, 0}), way_to(study, "anna", port, {1, 1})}};
  std::atomic<bool> is_back{false};
  std::jthread training{[&] {
    for (bool is_last = false; !is_last && !testing::Test::HasFailure();) {
      is_last = is_back;
      expect_same_as_in_process(products(anna.transport));
    }
  }};
  EXPECT_TRUE(eventually([&] { return high->counters().products >= 20; }));
  high.reset();
  high = std::make_unique<ServerThread>(study, BlockRange{1, 1}, port);
  is_back = true;
  training.join();
  EXPECT_GT(high->counters().products, 0U);
  const auto heard = anna.notes.all();
  const std::string name = "the blind server 127.0.0.1:" + std::to_string(port) + " (layer 1) is ";
  EXPECT_THAT(heard, Contains(StartsWith(name + "no longer reachable")).Times(1));
  EXPECT_THAT(heard, Contains(StartsWith(name + "connected")).Times(1));
}

TEST_F(ServerProcessTest, AServerOfOtherBlocksThanTheSiteSaysIsNoticed) {
  ServerThread server{study};
  HospitalMachine anna{{way_to(study, "anna", server.port(), {0, 0})}};
  expect_error(products(anna.transport), Errc::mismatch,
               "it holds layers 0 to 1, but this site expects layer 0");
}

TEST_F(ServerProcessTest, OnlyTheFederationsHospitalsComeIn) {
  ServerThread server{study};
  HospitalMachine stranger{{way_to(study, "carla", server.port())}, 2s};
  expect_error(products(stranger.transport), Errc::unavailable);
  EXPECT_TRUE(server.log.hear("is not a hospital in this server's federation file"));
  HospitalMachine anna{{way_to(study, "anna", server.port())}};
  EXPECT_TRUE(products(anna.transport));
}

TEST_F(ServerProcessTest, AFolderOfCertificatesIsAnAllowListThatCanChange) {
  const test_support::TemporaryFolder allowed;
  const auto allow = [&](const std::string& name) {
    std::filesystem::copy_file(study.files(Role::hospital, name).certificate,
                               allowed.path() / (name + ".crt"));
  };
  allow("anna");
  ServerThread server{study, {}, 0, allowed.path()};
  HospitalMachine anna{{way_to(study, "anna", server.port())}};
  EXPECT_TRUE(products(anna.transport));
  HospitalMachine bert{{way_to(study, "bert", server.port())}};
  EXPECT_TRUE(server.log.hear("is not among those in"));
  allow("bert");
  server.reload();
  EXPECT_TRUE(server.log.hear("revocation list reloaded"));
  EXPECT_TRUE(products(bert.transport)) << "it kept trying, and comes in now";
}

TEST_F(ServerProcessTest, AListThatCannotBeReadLeavesTheOldOne) {
  const test_support::TemporaryFolder allowed;
  std::filesystem::copy_file(study.files(Role::hospital, "anna").certificate,
                             allowed.path() / "anna.crt");
  ServerThread server{study, {}, 0, allowed.path()};
  HospitalMachine anna{{way_to(study, "anna", server.port())}};
  EXPECT_TRUE(products(anna.transport));
  std::ofstream{allowed.path() / "damaged.crt"} << "no certificate";
  server.reload();
  EXPECT_TRUE(server.log.hear("kept the old certificates: malformed"));
  EXPECT_TRUE(products(anna.transport));
}

TEST_F(ServerProcessTest, WhatCannotStartSaysWhy) {
  ServerThread first{study};
  ServerThread second{study, {}, first.port()};
  expect_error(second.end(), Errc::unavailable);
  ServerThread third{study, {}, 0, study.folder() / "absent"};
  expect_error(third.end(), Errc::not_found, "absent");
}

TEST_F(ServerProcessTest, AHospitalThatSendsGarbageGetsErrorsAndTheOthersProducts) {
  ServerThread server{study};
  net::Site bert{way_to(study, "bert", server.port()).connector};
  ASSERT_TRUE(bert.events->wait_for_up());
  const auto& link = bert.events->ups[0];
  const auto& m = world();
  const protocol::ProductRequest honest{
      {m.params.fingerprint(), m.fingerprint, protocol::test::sample_nonce(), 1, 1, 2}, 48, 3};
  const Bytes frame = encode(honest, Bytes(honest.body_bytes()));
  SeededSequence sequence{1, "mutations"};
  constexpr std::size_t count = 2000;
  for (std::size_t i = 0; i < count; ++i) {
    Bytes mutated = frame;
    const std::size_t changes = 1 + sequence.below(4);
    for (std::size_t k = 0; k < changes; ++k) {
      mutated[sequence.below(300)] = static_cast<std::uint8_t>(sequence.below(256));
    }
    if (sequence.below(4) == 0) mutated.resize(sequence.below(mutated.size()));
    const auto type = sequence.below(8) == 0 ? static_cast<std::uint16_t>(sequence.below(65536))
                                             : std::uint16_t{4};
    ASSERT_TRUE(link->send(net::Lane::data, {type, i, SharedBytes{std::move(mutated)}}));
  }
  HospitalMachine anna{{way_to(study, "anna", server.port())}};
  expect_same_as_in_process(products(anna.transport));
  EXPECT_TRUE(bert.events->wait_for_messages(count)) << "every one has an answer";
  EXPECT_GT(server.counters().refusals, count / 2);
}

TEST_F(ServerProcessTest, AtTheEndHospitalsHearWhy) {
  auto server = std::make_unique<ServerThread>(study);
  HospitalMachine anna{{way_to(study, "anna", server->port())}};
  EXPECT_TRUE(products(anna.transport));
  EXPECT_TRUE(server->end());
  EXPECT_TRUE(anna.notes.hear("the blind server is stopping"));
}

}  // namespace server_process_test
}  // namespace hippocrypt::actors
