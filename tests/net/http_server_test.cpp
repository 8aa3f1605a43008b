// The server beneath the console: several requests a connection, bodies, answers in pieces.

#include "base/net/http/http_server.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

#include "tests/net/raw_client.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::net {
namespace http_server_test {

std::unique_ptr<HttpServer> serve(HttpHandler handler, const HttpServerOptions& options = {}) {
  auto server = HttpServer::start(options, std::move(handler));
  EXPECT_TRUE(server.has_value()) << to_string(server.error());
  return std::move(server).value();
}

TEST(HttpServerTest, TakesSeveralRequestsFromAConnection) {
  std::atomic<int> asked{0};
  const auto server = serve([&asked](HttpExchange& exchange) {
    exchange.answer({200, "text/plain", "answer " + std::to_string(++asked)});
  });
  const Client client{server->port()};
  client.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  client.send("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  const std::string both = client.receive();
  EXPECT_NE(both.find("answer 1"), std::string::npos);
  EXPECT_NE(both.find("answer 2"), std::string::npos);
}

TEST(HttpServerTest, ReadsABodyUpToItsLimit) {
  const auto server = serve([](HttpExchange& exchange) {
    std::string body;
    const Status read = exchange.read_body(300'000, [&body](std::string_view piece) {
      body += piece;
      return Status{};
    });
    exchange.answer({read ? 200 : 413, "text/plain", std::to_string(body.size())});
  });
  const auto post = [&](std::size_t size) {
    const Client client{server->port()};
    client.send("POST / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: " +
                std::to_string(size) + "\r\n\r\n" + std::string(size, 'x'));
    return client.receive();
  };
  EXPECT_TRUE(post(0).ends_with("\r\n\r\n0"));
  EXPECT_TRUE(post(300'000).ends_with("\r\n\r\n300000"));
  EXPECT_EQ(post(300'001).substr(9, 3), "413");
}

TEST(HttpServerTest, AsksForABodyOnlyIfItsDeclaredLengthFits) {
  const auto server = serve([](HttpExchange& exchange) {
    const Status read = exchange.read_body(2048, [](std::string_view) { return Status{}; });
    exchange.answer({read ? 200 : 413, "text/plain", read ? "taken" : read.error().detail});
  });
  const std::string head =
      "POST / HTTP/1.1\r\nConnection: close\r\nExpect: 100-Continue\r\nContent-Length: ";
  const Client small{server->port()}, large{server->port()};
  small.send(head + "4\r\n\r\n");
  EXPECT_EQ(small.receive_until("\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n");
  small.send("body");
  EXPECT_TRUE(small.receive().ends_with("taken"));
  large.send(head + "2049\r\n\r\n");
  const std::string refusal = large.receive();
  EXPECT_TRUE(refusal.starts_with("HTTP/1.1 413")) << refusal;
  EXPECT_NE(refusal.find("limit of 2 KiB"), std::string::npos) << refusal;
}

TEST(HttpServerTest, AConnectionTooManyNeedNotEndARequest) {
  HttpServerOptions options;
  options.max_connections = 2;
  options.closes_only_idle = true;
  const auto server = serve(
      [](HttpExchange& exchange) {
        if (exchange.read_body(4, [](std::string_view) { return Status{}; }))
          exchange.answer({200, "text/plain", "taken"});
      },
      options);
  const auto begin = [](const Client& client) {
    client.send("POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n");
    return !client.receive_until("\r\n\r\n").empty();
  };
  const Client oldest{server->port()};
  ASSERT_TRUE(begin(oldest));
  const Client idle{server->port()}, next{server->port()};
  EXPECT_TRUE(begin(next));
  EXPECT_EQ(idle.receive(), "");
  EXPECT_FALSE(begin(Client{server->port()}));
  oldest.send("body");
  EXPECT_TRUE(oldest.receive_until("taken").ends_with("taken"));
}

TEST(HttpServerTest, EveryLoopbackAddressIsThisMachine) {
  for (const char* host : {"127.0.0.1", "127.8.9.10:8470", "[::1]:8470", "localhost:1"}) {
    EXPECT_TRUE(is_this_machine(host)) << host;
  }
  for (const char* host : {"127.0.0.1.example", "127.example:80", "192.0.2.1", ""}) {
    EXPECT_FALSE(is_this_machine(host)) << host;
  }
}

TEST(HttpServerTest, ABodyThatNobodyReadsEndsTheConnection) {
  const auto server = serve([](HttpExchange& exchange) {
    exchange.answer({200, "text/plain", "fine"});
  });
  const Client client{server->port()};
  client.send("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4\r\n\r\nGET ");
  const std::string answer = client.receive();
  EXPECT_NE(answer.find("Connection: close"), std::string::npos) << answer;
}

TEST(HttpServerTest, SendsPiecesWhenTheyCome) {
  std::atomic<bool> goes_on{false};
  const auto server = serve([&goes_on](HttpExchange& exchange) {
    exchange.begin({200, "text/event-stream", ""});
    exchange.send("first");
    while (!goes_on) std::this_thread::yield();
    exchange.send("second");
  });
  const Client client{server->port()};
  client.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  const std::string beginning = client.receive_until("first");
  EXPECT_EQ(beginning.find("second"), std::string::npos);
  goes_on = true;
  EXPECT_TRUE(client.receive().ends_with("6\r\nsecond\r\n0\r\n\r\n"));
}

TEST(HttpServerTest, ItsEndReachesHandlersThatWait) {
  std::atomic<bool> was_told{false};
  auto server = serve([&was_told](HttpExchange& exchange) {
    exchange.begin({200, "text/event-stream", ""});
    exchange.send("waiting");
    while (exchange.is_open()) std::this_thread::sleep_for(std::chrono::milliseconds{1});
    was_told = !exchange.send("too late");
  });
  const Client client{server->port()};
  client.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
  client.receive_until("waiting");
  server.reset();
  EXPECT_TRUE(was_told);
}

TEST(HttpServerTest, NamesACertificateThatIsNone) {
  HttpServerOptions options;
  options.tls = HttpServerOptions::Tls{"/nowhere/certificate.pem", "/nowhere/key.pem"};
  expect_error(HttpServer::start(options, [](HttpExchange&) {}), Errc::invalid_config,
               "/nowhere/certificate.pem");
}

}  // namespace http_server_test
}  // namespace hippocrypt::net
