#include "actors/gateways/product_ingress.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <caf/all.hpp>
#include <chrono>
#include <map>

#include "actors/actor_threads.hpp"
#include "base/net/probe/probe_messages.hpp"
#include "federation/protocol/core/messages.hpp"
#include "tests/actors/server_rig.hpp"
#include "tests/support/fake_link.hpp"
#include "tests/support/link_recorder.hpp"

namespace hippocrypt::actors {
namespace product_ingress_test {

using namespace std::chrono_literals;
using test_support::FakeLinks;
using test_support::LinkRecorder;
using test_support::peer_info;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct Rig {
  explicit Rig(std::size_t at_once = 32)
      : server{threads.system, service, {at_once, counters, log.writer()}} {}
  ~Rig() { service->hold(false); }

  std::shared_ptr<WatchedService> service = std::make_shared<WatchedService>();
  std::shared_ptr<IngressCounters> counters = std::make_shared<IngressCounters>();
  Lines log;
  ActorThreads threads;
  ServerActors server;
};

/// A hospital that keeps its replies.
struct Hospital {
  Hospital(const Rig& rig, const std::string& name, const net::LinkLimits& limits = {})
      : links{
            {peer_info(net::Role::hospital, name), std::make_shared<LinkRelay>(rig.server.ingress)},
            {peer_info(net::Role::server, "products"), events},
            limits} {}

  void send(const net::Message& message, net::Lane lane = net::Lane::data) const {
    ASSERT_TRUE(links.right()->send(lane, message));
  }
  void ask(std::uint8_t byte, std::uint64_t id = 0) const {
    send(link_message(LinkMessageType::request, Frame{SharedBytes{Bytes{byte, 0}}}, id));
  }
  /// Waits for so many.
  std::vector<net::Message> replies(std::size_t count) const {
    EXPECT_TRUE(events->wait_for_messages(count));
    std::vector<net::Message> all;
    events->wait([&] {  // for its lock
      for (const auto& reply : events->messages) {
        EXPECT_EQ(reply.lane, net::Lane::data);
        EXPECT_EQ(static_cast<LinkMessageType>(reply.message.type), LinkMessageType::reply);
        all.push_back(reply.message);
      }
      return true;
    });
    EXPECT_EQ(all.size(), count);
    return all;
  }
  std::string wait_for_end() const {
    return events->wait_for_down() ? events->downs[0].detail : "";
  }
  void forget_replies() const {
    events->wait([this] {  // for its lock
      events->messages.clear();
      return true;
    });
  }

  std::shared_ptr<LinkRecorder> events =
      std::make_shared<LinkRecorder>(LinkRecorder::Credits::kept);
  FakeLinks links;
};

TEST(ProductIngressTest, EveryReplyGoesToWhoAskedWithItsId) {
  Rig rig;
  Hospital anna{rig, "anna"}, bert{rig, "bert"};
  for (std::uint8_t i = 0; i < 6; ++i) {
    anna.ask(i, 100U + i);
    bert.ask(static_cast<std::uint8_t>(50 + i), 100U + i);  // the same ids
  }
  for (const auto& [hospital, first] : {std::pair{&anna, 0}, std::pair{&bert, 50}}) {
    for (const auto& reply : hospital->replies(6)) {
      EXPECT_EQ((*reply.body)[0], first + static_cast<int>(reply.id) - 100);
    }
  }
  EXPECT_EQ(rig.counters->requests, 12U);
  EXPECT_EQ(rig.counters->bytes_in, 24U);
  EXPECT_TRUE(eventually([&] { return rig.counters->bytes_out == 24U; }));
  EXPECT_THAT(rig.log.all(), Contains("anna (192.0.2.1) connected, with test"));
}

TEST(ProductIngressTest, ProbesOfTheLineAreAnsweredWithoutTheServer) {
  Rig rig;
  Hospital anna{rig, "anna"};
  anna.send({net::probe_type, 7, net::encode_probe({})});
  ASSERT_TRUE(anna.events->wait_for_messages(1));
  EXPECT_EQ(anna.events->messages[0].message.type, net::probe_reply_type);
  EXPECT_EQ(anna.events->messages[0].message.id, 7U);
  EXPECT_EQ(rig.counters->requests, 0U);
}

TEST(ProductIngressTest, ASetupWithAllHintsIsNotForTheNetwork) {
  Rig rig;
  Hospital anna{rig, "anna"};
  for (const bool with_hints : {true, false}) {
    protocol::SetupRequest request;
    request.with_hints = with_hints;
    anna.send(link_message(LinkMessageType::request, Frame{SharedBytes{protocol::encode(request)}},
                           with_hints));
  }
  for (const auto& reply : anna.replies(2)) {
    if (reply.id == 0) {
      EXPECT_EQ(said(reply.body), "a reply") << "without hints it goes on to the server";
    } else {
      EXPECT_THAT(said(reply.body),
                  HasSubstr("hints cannot be sent over a network in one message"));
    }
  }
  EXPECT_EQ(rig.service->order().size(), 1U);
}

TEST(ProductIngressTest, AHospitalOfManyRequestsDoesNotHoldUpOneOfFew) {
  Rig rig{1};
  rig.service->hold(true);
  net::LinkLimits many;
  many.inbound_messages = 100;
  Hospital busy{rig, "busy", many}, modest{rig, "modest", many};
  for (std::uint8_t i = 0; i < 40; ++i) busy.ask(i);
  rig.service->wait_for(1);
  ASSERT_TRUE(eventually([&] { return rig.counters->queued == 39; }));
  modest.ask(200);
  modest.ask(201);
  ASSERT_TRUE(eventually([&] { return rig.counters->queued == 41; }));
  rig.service->hold(false);
  modest.replies(2);
  busy.replies(40);
  const auto order = rig.service->order();
  const auto place = [&](int byte) {
    return std::find(order.begin(), order.end(), byte) - order.begin();
  };
  EXPECT_LE(place(200), 3);
  EXPECT_LE(place(201), 5);
}

TEST(ProductIngressTest, BeyondItsCreditAHospitalWaitsOnItsOwnMachine) {
  Rig rig;
  rig.service->hold(true);
  net::LinkLimits two;
  two.inbound_messages = 2;
  Hospital hospital{rig, "anna", two};
  for (std::uint8_t i = 0; i < 5; ++i) hospital.ask(i);
  ASSERT_TRUE(eventually([&] { return rig.counters->requests == 2; }));
  rig.service->hold(false);
  // It keeps the replies, so the credit of their requests does not come back.
  hospital.replies(2);
  EXPECT_EQ(rig.counters->requests, 2U) << "replies that are not released hold the credit";
  hospital.forget_replies();
  ASSERT_TRUE(eventually([&] {
    hospital.forget_replies();
    return rig.counters->requests == 5;
  }));
}

TEST(ProductIngressTest, WhatIsNoRequestGetsAnError) {
  Rig rig;
  Hospital hospital{rig, "anna"};
  hospital.send(link_message(LinkMessageType::join, Frame{SharedBytes{Bytes{1}}}, 7));
  hospital.send({9999, 8, SharedBytes{Bytes{1}}}, net::Lane::control);
  hospital.send(link_message(LinkMessageType::request, {}, 9));
  std::map<std::uint64_t, std::string> answers;
  for (const auto& reply : hospital.replies(3)) answers[reply.id] = said(reply.body);
  EXPECT_THAT(answers[7], HasSubstr("unsupported"));
  EXPECT_THAT(answers[8], HasSubstr("not messages of kind 9999"));
  EXPECT_THAT(answers[9], HasSubstr("malformed"));
  EXPECT_TRUE(eventually([&] { return rig.counters->refusals == 3; }));
  hospital.ask(1);
  hospital.replies(4);
}

TEST(ProductIngressTest, WhatAPeerThatWentAwayHadWaitingIsForgotten) {
  Rig rig{1};
  rig.service->hold(true);
  Hospital gone{rig, "gone"}, there{rig, "there"};
  for (std::uint8_t i = 0; i < 4; ++i) gone.ask(i);
  rig.service->wait_for(1);
  ASSERT_TRUE(eventually([&] { return rig.counters->queued == 3; }));
  there.ask(9);
  ASSERT_TRUE(eventually([&] { return rig.counters->queued == 4; }));
  gone.links.end({Errc::unavailable, "no connection for 600 s"});
  ASSERT_TRUE(eventually([&] { return rig.counters->queued == 1; }));
  EXPECT_EQ(rig.counters->peers, 1U);
  rig.service->hold(false);
  there.replies(1);
  EXPECT_THAT(rig.service->order(), ElementsAre(0, 9));
  EXPECT_TRUE(eventually([&] { return rig.counters->dropped == 4; }));
  EXPECT_THAT(rig.log.all(), Contains("gone (192.0.2.1) disconnected: no connection for 600 s"));
}

TEST(ProductIngressTest, CutsAndStrangersAreLogged) {
  Rig rig;
  Hospital hospital{rig, "anna"};
  hospital.links.cut();
  hospital.links.resume();
  LinkRelay relay{rig.server.ingress};
  for (int i = 0; i < 50; ++i) relay.on_refused("198.51.100.7", {Errc::malformed, "no TLS"});
  ASSERT_TRUE(eventually([&] { return rig.log.all().size() >= 4; }));
  const auto log = rig.log.all();
  EXPECT_THAT(log, Contains("anna (192.0.2.1) lost its connection: the test cut it"));
  EXPECT_THAT(log, Contains("anna (192.0.2.1) reconnected"));
  EXPECT_EQ(std::count(log.begin(), log.end(), "198.51.100.7 was turned away: no TLS"), 1);
}

TEST(ProductIngressTest, AtTheEndWhatIsBeingComputedIsFinishedAndTheRestLeft) {
  Rig rig{2};
  rig.service->hold(true);
  Hospital anna{rig, "anna"}, bert{rig, "bert"};
  for (std::uint8_t i = 0; i < 4; ++i) anna.ask(i);
  ASSERT_TRUE(eventually([&] { return rig.counters->queued == 2; }));
  caf::scoped_actor self{rig.threads.system};
  bool is_stopped = false;
  // The request is in the mailbox before any product is finished.
  auto stopping = self->request(rig.server.ingress, 20s, stop_atom::value);
  rig.service->hold(false);
  stopping.receive([&](stop_atom) { is_stopped = true; }, [](const caf::error&) {});
  EXPECT_TRUE(is_stopped);
  EXPECT_THAT(rig.service->order(), ElementsAre(0, 1));
  anna.replies(2);
  EXPECT_EQ(anna.wait_for_end(), "the blind server is stopping");
  EXPECT_EQ(bert.wait_for_end(), "the blind server is stopping");
  Hospital late{rig, "late"};
  EXPECT_EQ(late.wait_for_end(), "the blind server is stopping");
}

TEST(ProductIngressTest, WithoutABlindServerRequestsGetAnError) {
  Rig rig;
  Hospital hospital{rig, "anna"};
  caf::anon_send_exit(rig.server.blind, caf::exit_reason::kill);
  hospital.ask(1);
  const std::string text = said(hospital.replies(1).at(0).body);
  // It may have been answered before the end.
  if (text != "a reply") {
    EXPECT_THAT(text, HasSubstr("unavailable"));
  }
}

}  // namespace product_ingress_test
}  // namespace hippocrypt::actors
