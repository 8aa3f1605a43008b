// The metrics page as raw sockets meet it.

#include "base/net/http/metrics_page.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <vector>

#include "tests/net/raw_client.hpp"

namespace hippocrypt::net {
namespace metrics_page_test {

std::unique_ptr<HttpServer> serve(
    MetricsPageOptions options = {},
    std::function<std::string()> page = [] { return std::string{"answer 42\n"}; }) {
  auto server = serve_metrics_page(options, std::move(page));
  EXPECT_TRUE(server.has_value()) << to_string(server.error());
  return std::move(server).value();
}

std::string ask(const HttpServer& server, const std::string& request) {
  const Client client{server.port()};
  client.send(request);
  return client.receive();
}

const std::string get_metrics = "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n";

TEST(MetricsPageTest, ShowsThePage) {
  const auto server = serve();
  const std::string answer = ask(*server, get_metrics);
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 200 OK\r\n")) << answer;
  EXPECT_NE(answer.find("Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n"),
            std::string::npos);
  EXPECT_NE(answer.find("Content-Length: 10\r\n"), std::string::npos);
  EXPECT_NE(answer.find("Connection: close\r\n"), std::string::npos);
  EXPECT_TRUE(answer.ends_with("\r\n\r\nanswer 42\n")) << answer;
}

TEST(MetricsPageTest, HeadIsThePageWithoutItsBody) {
  const auto server = serve();
  const std::string answer = ask(*server, "HEAD /metrics?x=1 HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 200 OK\r\n")) << answer;
  EXPECT_NE(answer.find("Content-Length: 10\r\n"), std::string::npos);
  EXPECT_TRUE(answer.ends_with("\r\n\r\n")) << answer;
}

TEST(MetricsPageTest, OldClientsWithoutAHostAreServed) {
  const auto server = serve();
  EXPECT_NE(ask(*server, "GET /metrics HTTP/1.0\r\n\r\n").find("answer 42"), std::string::npos);
}

TEST(MetricsPageTest, OtherPathsMethodsAndHostsAreRefused) {
  const auto server = serve();
  const auto status = [&](const std::string& request) {
    return ask(*server, request).substr(9, 3);
  };
  EXPECT_EQ(status("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"), "404");
  EXPECT_EQ(status("GET /metrics2 HTTP/1.1\r\nHost: localhost\r\n\r\n"), "404");
  EXPECT_EQ(status("GET /../metrics HTTP/1.1\r\nHost: localhost\r\n\r\n"), "404");
  EXPECT_EQ(status("DELETE /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n"), "405");
  EXPECT_EQ(status("GET /metrics HTTP/1.1\r\nHost: evil.example\r\n\r\n"), "421");
  EXPECT_EQ(status("GET /metrics HTTP/1.1\r\nHost: localhost.evil.example\r\n\r\n"), "421");
  EXPECT_EQ(status("GET /metrics HTTP/1.1\r\nHost: localhost:" + std::to_string(server->port()) +
                   "\r\n\r\n"),
            "200");
  EXPECT_EQ(status("POST /metrics HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\nhello"),
            "413");
  EXPECT_EQ(status("\x16\x03\x01\x02 this is TLS or worse\r\n\r\n"), "400");
}

TEST(MetricsPageTest, AnOversizedRequestIsRefusedAndReadNoFurther) {
  const auto server = serve();
  const std::string big = "GET /metrics HTTP/1.1\r\nHost: localhost\r\nX: ";
  EXPECT_TRUE(ask(*server, big + std::string(9000, 'x') + "\r\n\r\n").starts_with("HTTP/1.1 431 "));
  EXPECT_TRUE(ask(*server, "GET /" + std::string(9000, 'x')).starts_with("HTTP/1.1 431 "));
  (void)ask(*server, big + std::string(std::size_t{8} << 20, 'x'));  // ends all the same
  EXPECT_TRUE(ask(*server, get_metrics).starts_with("HTTP/1.1 200 "));
}

TEST(MetricsPageTest, ASlowClientDoesNotBlockOthers) {
  const auto server = serve();
  const Client slow{server->port()};
  slow.send("GET /met");
  EXPECT_TRUE(ask(*server, get_metrics).starts_with("HTTP/1.1 200 "));
  slow.send("rics HTTP/1.1\r\nHost: localhost\r\n\r\n");  // late, and still served
  EXPECT_TRUE(slow.receive().starts_with("HTTP/1.1 200 "));
}

TEST(MetricsPageTest, IdleClientsCannotShutOthersOut) {
  MetricsPageOptions options;
  options.max_connections = 4;
  options.timeout = std::chrono::minutes{10};
  const auto server = serve(options);
  std::vector<std::unique_ptr<Client>> idle;
  for (int i = 0; i < 50; ++i) idle.push_back(std::make_unique<Client>(server->port()));
  EXPECT_TRUE(ask(*server, get_metrics).starts_with("HTTP/1.1 200 "));
  EXPECT_EQ(idle.front()->receive(), "");  // closed, without waiting for its timeout
}

TEST(MetricsPageTest, AnIdleClientIsDroppedInTime) {
  MetricsPageOptions options;
  options.timeout = std::chrono::milliseconds{20};
  const auto server = serve(options);
  const Client idle{server->port()};
  idle.send("GET /metrics HTTP/1.1\r\n");
  EXPECT_EQ(idle.receive(), "");
}

TEST(MetricsPageTest, ATakenPortIsNamed) {
  const auto server = serve();
  MetricsPageOptions options;
  options.port = server->port();
  const auto second = serve_metrics_page(options, [] { return std::string{}; });
  ASSERT_FALSE(second.has_value());
  EXPECT_EQ(second.error().code, Errc::unavailable);
  EXPECT_NE(second.error().detail.find(":" + std::to_string(server->port())), std::string::npos);
  EXPECT_NE(second.error().detail.find("in use"), std::string::npos) << second.error().detail;
}

TEST(MetricsPageTest, APageThatThrowsEndsItsConnectionOnly) {
  std::atomic<int> asked{0};
  const auto server = serve({}, [&asked]() -> std::string {
    if (++asked == 1) throw std::bad_alloc{};
    return "fine\n";
  });
  EXPECT_EQ(ask(*server, get_metrics), "");
  EXPECT_NE(ask(*server, get_metrics).find("fine"), std::string::npos);
}

TEST(MetricsPageTest, ManyClientsAtOnceAreAllServed) {
  std::atomic<int> asked{0};
  const auto server = serve({}, [&asked] { return std::to_string(++asked) + "\n"; });
  std::atomic<int> served{0};
  std::vector<std::thread> threads;
  for (int t = 0; t < 8; ++t) {
    threads.emplace_back([&] {
      for (int i = 0; i < 20; ++i) {
        if (ask(*server, get_metrics).starts_with("HTTP/1.1 200 ")) ++served;
      }
    });
  }
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(served, 160);
  EXPECT_EQ(asked, 160);
}

TEST(MetricsPageTest, EndsWithConnectionsOpen) {
  auto server = serve();
  const Client open{server->port()};
  open.send("GET /metrics HT");
  server.reset();
  EXPECT_EQ(open.receive(), "");
}

}  // namespace metrics_page_test
}  // namespace hippocrypt::net
