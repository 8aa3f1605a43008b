// How a connector comes to its peer: through proxies, beside another session, and not too often.

#include <gtest/gtest.h>

#include "tests/net/link/federation_rig.hpp"
#include "tests/net/link/relay.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::net {
namespace {

using std::chrono::milliseconds;
using test_support::LinkRecorder;

using ReachTest = StudyTest;

TEST_F(ReachTest, GoesThroughAConnectProxy) {
  Centre centre{study};
  Relay proxy{centre.port(), Relay::Kind::proxy};
  auto options = reach(study.files(Role::hospital, "st-anna"), centre.port());
  options.host = "localhost";
  options.proxy = "http://127.0.0.1:" + std::to_string(proxy.port());
  Site site{options};
  ASSERT_TRUE(site.events->wait_for_up());
  EXPECT_EQ(proxy.request(), "CONNECT localhost:" + std::to_string(centre.port()) +
                                 " HTTP/1.1\r\nHost: localhost:" + std::to_string(centre.port()) +
                                 "\r\n\r\n");
}

TEST_F(ReachTest, ARefusingProxyIsQuoted) {
  Relay proxy{1, Relay::Kind::refusing_proxy};
  auto options = reach(study.files(Role::hospital, "st-anna"), 443);
  options.proxy = "http://127.0.0.1:" + std::to_string(proxy.port());
  Site site{options};
  expect_error(first_refusal(*site.events), Errc::unavailable, "403 Forbidden");
}

TEST_F(ReachTest, LogsInAtAProxyThatAsks) {
  Centre centre{study};
  Relay proxy{centre.port(), Relay::Kind::guarded_proxy};
  auto options = reach(study.files(Role::hospital, "st-anna"), centre.port());
  options.proxy = "http://127.0.0.1:" + std::to_string(proxy.port());
  Site stranger{options};
  expect_error(first_refusal(*stranger.events), Errc::unavailable, "it wants a login");
  stranger.connector.reset();
  options.proxy = "http://anna:open%20sesame@127.0.0.1:" + std::to_string(proxy.port());
  Site site{options};
  ASSERT_TRUE(site.events->wait_for_up());
  EXPECT_NE(proxy.request().find("Proxy-Authorization: Basic YW5uYTpvcGVuIHNlc2FtZQ==\r\n"),
            std::string::npos)
      << proxy.request();
}

TEST_F(ReachTest, ASessionBesideLeavesTheIdentitysOwnAlone) {
  Centre centre{study};
  Site own{study, "st-anna", centre.port()};
  ASSERT_TRUE(own.events->wait_for_up());
  auto options = reach(study.files(Role::hospital, "st-anna"), centre.port());
  options.is_beside = true;
  std::vector<std::unique_ptr<Site>> others;
  for (std::size_t i = 0; i < 4; ++i) {
    others.push_back(std::make_unique<Site>(options));
    ASSERT_TRUE(others.back()->events->wait_for_up() && centre.events->wait_for_up(i + 2));
    EXPECT_TRUE(centre.events->ups.back()->peer().is_beside);
  }
  Site fifth{options};
  expect_error(first_refusal(*fifth.events), Errc::unavailable, "too many sessions");
  ASSERT_TRUE(own.events->ups[0]->send(Lane::control, {1, 1, {}}));
  ASSERT_TRUE(centre.events->wait_for_messages(1));
  EXPECT_TRUE(own.events->downs.empty() && centre.events->downs.empty());
}

TEST_F(ReachTest, APeerThatEndsEverySessionIsLeftAloneLonger) {
  Centre centre{study};
  auto options = reach(study.files(Role::hospital, "st-anna"), centre.port());
  options.longest_wait = milliseconds{2000};
  Site site{options};
  const auto began = std::chrono::steady_clock::now();
  for (std::size_t i = 1; i <= 8; ++i) {
    ASSERT_TRUE(centre.events->wait_for_up(i));
    centre.events->ups[i - 1]->close("not you");
  }
  // 10 ms, doubled each time, of which half is random: seven waits are 635 ms at least.
  EXPECT_GE(std::chrono::steady_clock::now() - began, milliseconds{635});
}

TEST_F(ReachTest, WrongAddressesAreNamed) {
  Centre centre{study};
  ListenerOptions listening = serving(study);
  listening.port = centre.port();
  EXPECT_EQ(Listener::start(listening, centre.events).error().code, Errc::unavailable);
  listening.address = "everywhere";
  EXPECT_EQ(Listener::start(listening, centre.events).error().code, Errc::out_of_range);
  const auto code = [&](const std::string& host, const std::string& name,
                        const std::string& proxy) {
    auto options = reach(study.files(Role::hospital, "st-anna"), 1);
    options.host = host;
    options.server_name = name;
    options.proxy = proxy;
    const auto started = Connector::start(options, std::make_shared<LinkRecorder>());
    return started ? Errc::budget_exhausted : started.error().code;
  };
  EXPECT_EQ(code("", "", ""), Errc::out_of_range);
  EXPECT_EQ(code("a b", "", ""), Errc::out_of_range);
  EXPECT_EQ(code("localhost", "x y", ""), Errc::out_of_range);
  EXPECT_EQ(code("localhost", "", "socks://x:1"), Errc::out_of_range);
}

}  // namespace
}  // namespace hippocrypt::net
