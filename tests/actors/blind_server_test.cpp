// The blind server's actor: what gathers while it works is answered in one go.

#include "actors/blind_server.hpp"

#include <gtest/gtest.h>

#include <caf/all.hpp>
#include <thread>

#include "actors/actor_threads.hpp"
#include "actors/caf_transport.hpp"
#include "tests/actors/server_rig.hpp"

namespace hippocrypt::actors {
namespace {

/// Its first batch waits until it is let go.
struct BlindServerActorTest : testing::Test {
  BlindServerActorTest() { service->hold(true); }
  ~BlindServerActorTest() override {
    service->hold(false);
    end_actors(actor);
  }
  std::shared_ptr<WatchedService> service = std::make_shared<WatchedService>();
  ActorThreads threads;
  BlindServerActor actor = threads.system.spawn<caf::detached>(blind_server, service);
  CafTransport transport{threads.system, actor, std::chrono::seconds{60}, never};
};

TEST_F(BlindServerActorTest, RequestsThatGatherAreAnsweredInOneGo) {
  std::vector<Result<SharedBytes>> replies(20, Error{Errc::unavailable, ""});
  std::vector<std::jthread> clients;
  const auto ask = [&](std::size_t i) {
    clients.emplace_back([&, i] {
      replies[i] = transport.exchange(SharedBytes{Bytes{static_cast<std::uint8_t>(i)}});
    });
  };
  ask(0);
  service->wait_for(1);
  for (std::size_t i = 1; i < replies.size(); ++i) ask(i);
  std::this_thread::sleep_for(std::chrono::milliseconds{300});  // until all are in the mailbox
  service->hold(false);
  clients.clear();
  for (std::size_t i = 0; i < replies.size(); ++i) {
    ASSERT_TRUE(replies[i]) << to_string(replies[i].error());
    EXPECT_TRUE(same_bytes(**replies[i], Bytes{static_cast<std::uint8_t>(i)}));
  }
  std::size_t sum = 0;
  for (const std::size_t size : service->batches) {
    EXPECT_LE(size, BlindServerState::max_batch);
    sum += size;
  }
  EXPECT_EQ(sum, replies.size());
  EXPECT_LT(service->batches.size(), replies.size());
}

TEST_F(BlindServerActorTest, WhoWaitsWhenItEndsIsTold) {
  Result<SharedBytes> first{Error{Errc::cancelled, ""}}, second = first;
  std::jthread one{[&] { first = transport.exchange(SharedBytes{Bytes{1}}); }};
  service->wait_for(1);
  std::jthread two{[&] { second = transport.exchange(SharedBytes{Bytes{2}}); }};
  std::this_thread::sleep_for(std::chrono::milliseconds{100});
  caf::anon_send_exit(actor, caf::exit_reason::kill);
  service->hold(false);
  one.join();
  two.join();
  EXPECT_TRUE(first) << "what was being computed is still delivered";
  if (!second) {
    EXPECT_EQ(second.error().code, Errc::unavailable);
  }
}

}  // namespace
}  // namespace hippocrypt::actors
