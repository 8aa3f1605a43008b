// Parts of Listener and Connector that need no socket.

#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <future>

#include "base/net/link/dialer.hpp"
#include "base/net/link/proxy.hpp"
#include "base/net/link/rate_limiter.hpp"
#include "base/net/link/strangers.hpp"
#include "base/secret_file.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::net {
namespace {

using std::chrono::milliseconds;

TEST(ProxyTest, ReadsItsAddress) {
  EXPECT_EQ(parse_proxy("http://proxy.example:3128/").value().host, "proxy.example");
  EXPECT_EQ(parse_proxy("http://proxy.example:3128").value().port, 3128);
  EXPECT_EQ(parse_proxy("http://[::1]:8080").value().host, "::1");
  for (const char* text : {"", "proxy:3128", "http://proxy", "http://proxy:0", "http://proxy:70000",
                           "http://:80", "https://proxy:80", "http://@b:80", "http://p:80/x"}) {
    EXPECT_FALSE(parse_proxy(text).has_value()) << text;
  }
}

TEST(ProxyTest, TakesALoginWithItOrFromAFile) {
  const auto proxy = parse_proxy("http://DOM%5Canna:a%40b@proxy:3128").value();
  EXPECT_EQ(login_for(proxy, {}).value(), "DOM\\anna:a@b");
  EXPECT_EQ(name_of(proxy), "proxy:3128");
  EXPECT_EQ(parse_proxy("http://u:secret@proxy").error().detail.find("secret"), std::string::npos);
  const test_support::TemporaryFolder folder;
  const auto file = folder.path() / "password";
  ASSERT_TRUE(create_secret_file(file, as_bytes("other\r\n")).value());
  EXPECT_EQ(login_for(proxy, file).value(), "DOM\\anna:other");
  EXPECT_EQ(login_for(parse_proxy("http://proxy:1").value(), file).error().code,
            Errc::invalid_config);
  std::filesystem::permissions(file, std::filesystem::perms{0644});
  EXPECT_EQ(login_for(proxy, file).error().code, Errc::tampered);
}

/// Runs a dialer to its end. Whom it reached, or the error's value.
std::string reached(const std::vector<Dialer::Endpoint>& endpoints) {
  const auto loop = std::make_shared<Loop>();
  std::promise<std::string> result;
  const auto dialer = std::make_shared<Dialer>(loop, [&](ErrorCode error, const Socket& socket) {
    result.set_value(error ? error.message() : socket.remote_endpoint().address().to_string());
  });
  loop->post([&] { dialer->dial(endpoints); });
  loop->start();
  auto future = result.get_future();
  const bool is_there = future.wait_for(std::chrono::seconds{20}) == std::future_status::ready;
  loop->post([&] { dialer->cancel(); });
  loop->finish();
  return is_there ? future.get() : "nobody in time";
}

TEST(DialerTest, TakesFamiliesInTurn) {
  const auto v4 = asio::ip::make_address("10.0.0.1"), v6 = asio::ip::make_address("fd00::1");
  const std::vector<Dialer::Endpoint> found{{v6, 1}, {v6, 2}, {v6, 3}, {v4, 1}};
  const std::vector<Dialer::Endpoint> expected{{v6, 1}, {v4, 1}, {v6, 2}, {v6, 3}};
  EXPECT_EQ(in_turn(found), expected);
  EXPECT_TRUE(in_turn({}).empty());
}

/// As an IPv6 address whose packets are lost on the way.
TEST(DialerTest, AnAddressThatLeadsNowhereHoldsNobodyUp) {
  asio::io_context context;
  const auto hole = asio::ip::make_address("127.0.0.2"), good = asio::ip::make_address("127.0.0.1");
  asio::ip::tcp::acceptor full{context}, listener{context, {good, 0}};
  const Dialer::Endpoint there{hole, listener.local_endpoint().port()};
  full.open(there.protocol());
  full.bind(there);
  full.listen(0);
  std::vector<Socket> waiting;  // they fill its queue, and what comes next is not answered
  for (int i = 0; i < 4; ++i) {
    waiting.emplace_back(context).async_connect(there, [](ErrorCode) {});
  }
  EXPECT_EQ(reached({there, listener.local_endpoint()}), "127.0.0.1");
}

TEST(DialerTest, SaysWhyNobodyAnswers) {
  EXPECT_EQ(reached({{asio::ip::make_address("127.0.0.1"), 1}}), "Connection refused");
}

TEST(StrangersTest, TheOldestOfTheFullestAddressGoes) {
  Strangers strangers{5, 3};
  EXPECT_FALSE(strangers.add(1, "a") || strangers.add(2, "b") || strangers.add(3, "b"));
  EXPECT_FALSE(strangers.add(4, "b"));
  EXPECT_EQ(strangers.add(5, "b"), 2U);  // its address is full
  EXPECT_FALSE(strangers.add(6, "c"));
  EXPECT_EQ(strangers.add(7, "d"), 3U);  // the pool is full; "a" and "c" stay
  EXPECT_EQ(strangers.size(), 5U);
  strangers.remove(1);
  EXPECT_FALSE(strangers.add(8, "a"));
}

TEST(RateLimiterTest, AllowsABurstAndThenTheRate) {
  const RateLimiter::Clock::time_point start{};
  RateLimiter limiter{10, start};
  for (int i = 0; i < 10; ++i) EXPECT_EQ(limiter.take(start).count(), 0);
  EXPECT_NEAR(static_cast<double>(limiter.take(start).count()), 100, 1);
  EXPECT_EQ(limiter.take(start + milliseconds{101}).count(), 0);
  EXPECT_GT(limiter.take(start + milliseconds{101}).count(), 0);
  RateLimiter open{0, start};
  for (int i = 0; i < 1000; ++i) EXPECT_EQ(open.take(start).count(), 0);
}

}  // namespace
}  // namespace hippocrypt::net
