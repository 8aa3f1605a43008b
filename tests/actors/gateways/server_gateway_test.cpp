// A hospital's oracle through gateway, link and ingress to a blind server, and what the oracle sees
// when they fail.

#include "actors/gateways/server_connections.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <caf/all.hpp>
#include <thread>

#include "actors/actor_threads.hpp"
#include "actors/caf_transport.hpp"
#include "actors/gateways/product_ingress.hpp"
#include "tests/actors/blind_products.hpp"
#include "tests/actors/server_rig.hpp"
#include "tests/support/fake_link.hpp"

namespace hippocrypt::actors {
namespace server_gateway_test {

using namespace std::chrono_literals;
using protocol::BlockRange;
using test_support::FakeEnd;
using test_support::FakeLinks;
using test_support::peer_info;
using ::testing::Contains;
using ::testing::HasSubstr;

/// A server's process: its actor system, blind server and ingress.
struct ServerMachine {
  explicit ServerMachine(std::shared_ptr<const protocol::FrameService> service)
      : actors{threads.system, std::move(service)} {}
  ActorThreads threads;
  ServerActors actors;
};

/// A hospital's process.
struct HospitalMachine {
  explicit HospitalMachine(std::vector<ServerRoutes::Server> servers,
                           std::chrono::milliseconds deadline = 60s)
      : gateway{spawn_server_gateway(threads.system, {std::move(servers), deadline, 8, {}})} {}
  ~HospitalMachine() { end_actors(gateway); }

  std::unique_ptr<FakeLinks> connect(std::size_t line, const ServerMachine& server) {
    return std::make_unique<FakeLinks>(FakeEnd{peer_info(net::Role::server, "products"),
                                               std::make_shared<LinkRelay>(gateway, line)},
                                       FakeEnd{peer_info(net::Role::hospital, "anna"),
                                               std::make_shared<LinkRelay>(server.actors.ingress)});
  }

  ActorThreads threads;
  ServerGatewayActor gateway;
  CafTransport transport{threads.system, gateway, 60s, never};
};

TEST(ServerGatewayTest, ProductsAreThoseOfTheSameProcessToTheLastBit) {
  const ServerMachine server{service_of({})};
  HospitalMachine hospital{{{"one:1", {}}}};
  const auto link = hospital.connect(0, server);
  expect_same_as_in_process(products(hospital.transport));
}

TEST(ServerGatewayTest, TwoServersOfHalfTheBlocksGiveTheSame) {
  const ServerMachine low{service_of({0, 0})}, high{service_of({1, 1})};
  HospitalMachine hospital{{{"low:1", {0, 0}}, {"high:1", {1, 1}}}};
  const auto to_low = hospital.connect(0, low), to_high = hospital.connect(1, high);
  expect_same_as_in_process(products(hospital.transport));
}

TEST(ServerGatewayTest, AServerThatDiesInTheMiddleIsAskedAgainWithTheSameBytes) {
  const auto first = std::make_shared<WatchedService>(service_of({}));
  const auto second = std::make_shared<WatchedService>(service_of({}));
  HospitalMachine hospital{{{"one:1", {}}}};
  auto before = std::make_unique<ServerMachine>(first);
  auto link = hospital.connect(0, *before);
  Result<std::vector<Matrix>> got{Error{Errc::unavailable, ""}};
  std::jthread training{[&] { got = products(hospital.transport); }};
  first->wait_for(9);
  first->wait_for(first->hold(true) + 1);
  link->end({Errc::unavailable, "the server was killed"});
  const ServerMachine after{second};
  const auto again = hospital.connect(0, after);
  training.join();
  expect_same_as_in_process(got);
  // What was not answered came again, to the last bit.
  EXPECT_THAT(second->seen, Contains(first->seen.back()));
  first->hold(false);
}

TEST(ServerGatewayTest, AServerThatStaysAwayIsNamedAfterTheDeadline) {
  HospitalMachine hospital{{{"products.example:8443", {}}}, 600ms};
  const auto began = std::chrono::steady_clock::now();
  const auto got = products(hospital.transport);
  EXPECT_GE(std::chrono::steady_clock::now() - began, 600ms);
  ASSERT_FALSE(got);
  EXPECT_EQ(got.error().code, Errc::unavailable);
  EXPECT_THAT(got.error().detail, HasSubstr("the blind server products.example:8443 has not been "
                                            "reachable for 0 s: not reached yet"));
}

TEST(ServerGatewayTest, WhoWaitsWhenItEndsIsTold) {
  HospitalMachine hospital{{{"one:1", {}}}};
  Result<std::vector<Matrix>> got{Error{Errc::cancelled, ""}};
  std::jthread training{[&] { got = products(hospital.transport); }};
  std::this_thread::sleep_for(50ms);  // either way it is told
  end_actors(hospital.gateway);
  training.join();
  ASSERT_FALSE(got);
  EXPECT_EQ(got.error().code, Errc::unavailable);
}

}  // namespace server_gateway_test
}  // namespace hippocrypt::actors
