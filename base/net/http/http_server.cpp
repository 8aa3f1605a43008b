#include "base/net/http/http_server.hpp"

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <list>
#include <thread>
#include <utility>

#include "base/net/http/connection.hpp"

namespace hippocrypt::net {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using ErrorCode = boost::system::error_code;

/// A client's thread.
class Client {
 public:
  ~Client() {
    stream_.close();
    if (thread_.joinable()) thread_.join();
  }
  Client() = default;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  BlockingStream& stream() { return stream_; }
  template <class Serve>
  void run(Serve serve) {
    thread_ = std::thread{[this, serve = std::move(serve)] {
      try {
        serve(stream_);
      } catch (const std::exception&) {  // no memory for a page, say: this connection ends
      }
      stream_.end();
      is_done_ = true;
    }};
  }
  bool is_done() const { return is_done_; }

  using Time = std::chrono::steady_clock::time_point;
  /// Returns Time::max() during a request.
  Time idle_since() const { return idle_since_; }
  void handle(const HttpHandler& handler, HttpExchange& exchange) {
    idle_since_ = Time::max();
    handler(exchange);
    idle_since_ = Time::clock::now();
  }

 private:
  BlockingStream stream_;
  std::atomic<bool> is_done_{false};
  std::atomic<Time> idle_since_{Time::clock::now()};
  std::thread thread_;
};

Result<std::unique_ptr<asio::ssl::context>> tls_of(const HttpServerOptions& options) {
  if (!options.tls) return std::unique_ptr<asio::ssl::context>{};
  auto context = std::make_unique<asio::ssl::context>(asio::ssl::context::tls_server);
  const auto& [certificate, key] = *options.tls;
  ErrorCode error;
  context->set_options(asio::ssl::context::no_tlsv1 | asio::ssl::context::no_tlsv1_1, error);
  const std::filesystem::path* file = &certificate;
  if (!error) context->use_certificate_chain_file(certificate.string(), error);
  if (!error) {
    file = &key;
    context->use_private_key_file(key.string(), asio::ssl::context::pem, error);
  }
  if (!error) return context;
  return Error{Errc::invalid_config, file->string() + ": " + error.message() +
                                         "; give a certificate and its private key as PEM files"};
}

/// All of it is touched by its thread only, but for what start() does before there is one.
class RunningServer final : public HttpServer {
 public:
  RunningServer(HttpServerOptions options, HttpHandler handler)
      : options_{std::move(options)}, handler_{std::move(handler)} {}
  ~RunningServer() override {
    context_.stop();
    if (thread_.joinable()) thread_.join();
    for (Client& client : clients_) client.stream().close();  // all at once, then one by one
  }
  RunningServer(const RunningServer&) = delete;
  RunningServer& operator=(const RunningServer&) = delete;

  Status start() {
    HIPPOCRYPT_TRY(tls_, tls_of(options_));
    ErrorCode error;
    const auto address = asio::ip::make_address(options_.address, error);
    if (error) {
      return Error{Errc::invalid_config, "'" + options_.address + "' is no address of a machine; " +
                                             "give one such as 127.0.0.1 or 0.0.0.0"};
    }
    const tcp::endpoint endpoint{address, options_.port};
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(asio::socket_base::reuse_address{true}, error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (error) {
      return Error{Errc::unavailable, options_.name + " cannot be served on " + options_.address +
                                          ':' + std::to_string(options_.port) + ": " +
                                          error.message() + "; choose another port, or 0 for any"};
    }
    port_ = acceptor_.local_endpoint().port();
    accept();
    thread_ = std::thread{[this] { context_.run(); }};
    return {};
  }
  std::uint16_t port() const override { return port_; }

 private:
  void accept() {
    // A refused socket still refers to the context of the client that was meant for it.
    if (!next_ || next_->empty()) next_ = std::make_unique<std::list<Client>>(1);
    acceptor_.async_accept(next_->front().stream().context(),
                           [this](ErrorCode error, tcp::socket socket) {
                             if (error == asio::error::operation_aborted) return;
                             if (!error) admit(std::move(socket));
                             if (error != asio::error::no_descriptors) return accept();
                             // An accept at once would fail again, for as long as that lasts.
                             retry_.expires_after(std::chrono::milliseconds{100});
                             retry_.async_wait([this](ErrorCode) { accept(); });
                           });
  }
  std::list<Client>::iterator client_to_close() {
    if (options_.closes_only_idle) {
      const auto longest = std::ranges::min_element(clients_, {}, &Client::idle_since);
      return longest->idle_since() == Client::Time::max() ? clients_.end() : longest;
    }
    const auto leaving =
        std::ranges::find_if(clients_, [](Client& client) { return client.stream().is_leaving(); });
    return leaving == clients_.end() ? clients_.begin() : leaving;
  }
  void admit(tcp::socket socket) {
    clients_.remove_if([](const Client& client) { return client.is_done(); });
    if (clients_.size() >= options_.max_connections) {
      const auto evicted = client_to_close();
      if (evicted == clients_.end()) return;
      clients_.erase(evicted);
    }
    ErrorCode ignored;
    socket.set_option(tcp::no_delay{true}, ignored);  // An answer may take several writes.
    clients_.splice(clients_.end(), *next_);
    Client& client = clients_.back();
    client.stream().accept(std::move(socket));
    client.run([this, &client](BlockingStream& stream) {
      stream.allow(options_.timeout);
      if (tls_ && stream.secure(*tls_)) return;
      serve_connection(stream, options_,
                       [&](HttpExchange& exchange) { client.handle(handler_, exchange); });
    });
  }

  const HttpServerOptions options_;
  const HttpHandler handler_;
  std::unique_ptr<asio::ssl::context> tls_;
  std::list<Client> clients_;                ///< the oldest first
  std::unique_ptr<std::list<Client>> next_;  ///< one, for whoever comes next
  asio::io_context context_{1};
  tcp::acceptor acceptor_{context_};
  asio::steady_timer retry_{context_};
  std::uint16_t port_ = 0;
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<HttpServer>> HttpServer::start(const HttpServerOptions& options,
                                                      HttpHandler handler) {
  auto server = std::make_unique<RunningServer>(options, std::move(handler));
  HIPPOCRYPT_TRY_VOID(server->start());
  return std::unique_ptr<HttpServer>{std::move(server)};
}

}  // namespace hippocrypt::net
