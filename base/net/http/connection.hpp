#pragma once
// Internal to base/net/http: a connection whose reads and writes block, but never for longer than
// allowed, and the requests that are taken from it.

#include <poll.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/beast/core/buffers_prefix.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <chrono>
#include <optional>
#include <vector>

#include "base/net/http/http_server.hpp"

namespace hippocrypt::net {

/// Meets Beast's SyncReadStream and SyncWriteStream. Belongs to one thread; others may close() it.
class BlockingStream {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  using ErrorCode = boost::system::error_code;

  /// The context that the accepted socket must be of.
  boost::asio::io_context& context() { return context_; }
  void accept(Socket socket) { stream_.emplace(std::move(socket)); }
  /// What reads and writes share from now on.
  void allow(std::chrono::milliseconds time) { stream_->expires_after(time); }
  /// Greets the client by TLS.
  ErrorCode secure(boost::asio::ssl::context& tls) {
    secured_.emplace(*stream_, tls);
    ErrorCode error;
    secured_->async_handshake(boost::asio::ssl::stream_base::server,
                              [&error](ErrorCode result) { error = result; });
    run();
    return error;
  }
  /// For any thread: whatever blocks ends with an error, now and later.
  void close() {
    is_closed_ = true;
    boost::asio::post(context_, [this] {
      if (stream_) stream_->close();
    });
  }
  bool is_closed() const { return is_closed_; }
  /// Returns whether the peer has ended or reset the connection, without reading from it.
  bool has_peer_left() {
    pollfd watched{stream_->socket().native_handle(), POLLRDHUP, 0};
    return ::poll(&watched, 1, 0) > 0;
  }
  /// For the thread that it belongs to: nothing follows.
  void end() {
    close();
    run();
  }
  /// Whether the client has had all that it will get.
  bool is_leaving() const { return is_leaving_; }
  /// Says that nothing more will be sent.
  void end_sending() {
    is_leaving_ = true;
    if (secured_) {
      secured_->async_shutdown([](ErrorCode) {});
      run();
      secured_.reset();  // What the client still sends can only be discarded beneath TLS.
    }
    ErrorCode ignored;
    stream_->socket().shutdown(Socket::shutdown_send, ignored);
  }

  // Each kind of buffers would be another copy of Asio's code for TLS, so they become one kind
  // here.
  template <class Buffers>
  std::size_t read_some(const Buffers& buffers, ErrorCode& error) {
    return read_into(boost::beast::buffers_front(buffers), error);
  }
  template <class Buffers>
  std::size_t write_some(const Buffers& buffers, ErrorCode& error) {
    return write_from(
        {boost::asio::buffer_sequence_begin(buffers), boost::asio::buffer_sequence_end(buffers)},
        error);
  }
  // Beast's concepts ask for these two; nobody calls them.
  template <class Buffers>
  std::size_t read_some(const Buffers& buffers) {
    ErrorCode error;
    const std::size_t count = read_some(buffers, error);
    if (error) throw boost::system::system_error{error};
    return count;
  }
  template <class Buffers>
  std::size_t write_some(const Buffers& buffers) {
    ErrorCode error;
    const std::size_t count = write_some(buffers, error);
    if (error) throw boost::system::system_error{error};
    return count;
  }

 private:
  std::size_t read_into(boost::asio::mutable_buffer buffer, ErrorCode& error) {
    return finish(error, [&](auto handler) {
      secured_ ? secured_->async_read_some(buffer, std::move(handler))
               : stream_->async_read_some(buffer, std::move(handler));
    });
  }
  std::size_t write_from(const std::vector<boost::asio::const_buffer>& buffers, ErrorCode& error) {
    return finish(error, [&](auto handler) {
      secured_ ? secured_->async_write_some(buffers, std::move(handler))
               : stream_->async_write_some(buffers, std::move(handler));
    });
  }
  template <class Start>
  std::size_t finish(ErrorCode& error, Start start) {
    if (is_closed_) {
      error = boost::asio::error::operation_aborted;
      return 0;
    }
    std::size_t count = 0;
    start([&error, &count](ErrorCode result, std::size_t bytes) {
      error = result;
      count = bytes;
    });
    run();
    return count;
  }
  void run() {
    context_.restart();
    context_.run();
  }

  boost::asio::io_context context_{1};
  std::optional<boost::beast::tcp_stream> stream_;
  std::optional<boost::asio::ssl::stream<boost::beast::tcp_stream&>> secured_;
  std::atomic<bool> is_closed_{false}, is_leaving_{false};
};

/// Serves until the client has gone, was refused, or somebody closes the stream.
void serve_connection(BlockingStream& stream, const HttpServerOptions& options,
                      const HttpHandler& handler);

}  // namespace hippocrypt::net
