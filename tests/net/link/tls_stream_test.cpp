#include "base/net/link/tls_stream.hpp"

#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <optional>
#include <vector>

#include "base/net/link/tls_context.hpp"
#include "tests/net/link/federation_rig.hpp"

namespace hippocrypt::net {
namespace {

/// Two ends of a connection on this machine, after the handshake.
struct Pair {
  explicit Pair(Study& study)
      : contexts{
            TlsContext::load(study.files(Role::hospital, "a"), TlsStream::Side::client).value(),
            TlsContext::load(study.files(Role::aggregator, "centre"), TlsStream::Side::server)
                .value()} {
    asio::ip::tcp::acceptor acceptor{context, {asio::ip::make_address("127.0.0.1"), 0}};
    Socket near{context}, far{context};
    near.connect(acceptor.local_endpoint());
    acceptor.accept(far);
    client.emplace(std::move(near), contexts[0]->handle(), TlsStream::Side::client);
    server.emplace(std::move(far), contexts[1]->handle(), TlsStream::Side::server);
    client->async_handshake([](ErrorCode error) { EXPECT_FALSE(error) << error.message(); });
    server->async_handshake([](ErrorCode error) { EXPECT_FALSE(error) << error.message(); });
    run();
  }
  void run() {
    context.run();
    context.restart();
  }

  asio::io_context context;
  std::array<std::shared_ptr<const TlsContext>, 2> contexts;
  std::optional<TlsStream> client, server;
};

void read_all(TlsStream& from, std::vector<std::uint8_t>& data, std::size_t done = 0) {
  if (done == data.size()) return;
  from.async_read_some(asio::buffer(data) + done,
                       [&from, &data, done](ErrorCode error, std::size_t count) {
                         ASSERT_FALSE(error) << error.message();
                         read_all(from, data, done + count);
                       });
}

TEST(TlsStreamTest, TakesNewKeysWhileBothSidesSend) {
  const std::uint64_t limit = std::exchange(TlsStream::records_under_a_key, 4);
  Study study;
  Pair pair{study};
  std::vector<std::uint8_t> sent(1'500'000), answer(sent.size()), there(sent.size()),
      back(sent.size());
  for (std::size_t at = 0; at < sent.size(); ++at) {
    sent[at] = static_cast<std::uint8_t>(at * 31 + at / 251);
    answer[at] = static_cast<std::uint8_t>(at * 17 + at / 241);
  }
  const auto is_written = [](ErrorCode error, std::size_t count) {
    EXPECT_FALSE(error) << error.message();
    EXPECT_EQ(count, 1'500'000U);
  };
  pair.client->async_write_some(asio::buffer(sent), is_written);
  pair.server->async_write_some(asio::buffer(answer), is_written);
  read_all(*pair.server, there);
  read_all(*pair.client, back);
  pair.run();
  TlsStream::records_under_a_key = limit;
  EXPECT_TRUE(there == sent);
  EXPECT_TRUE(back == answer);
  EXPECT_GT(pair.client->key_updates(), 10U);
  EXPECT_GT(pair.server->key_updates(), 10U);
}

}  // namespace
}  // namespace hippocrypt::net
