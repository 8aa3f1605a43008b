#include "base/net/http/connection.hpp"

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <limits>

namespace hippocrypt::net {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using Parser = http::request_parser<http::buffer_body>;

/// Most that is read of a client that goes on sending after its last answer, bytes.
constexpr std::size_t most_drained_bytes = std::size_t{32} << 20;

http::response<http::string_body> response_of(const HttpAnswer& answer) {
  http::response<http::string_body> response{static_cast<http::status>(answer.status), 11};
  response.set(http::field::content_type, answer.type);
  response.set(http::field::cache_control, "no-store");
  for (const auto& [name, value] : answer.headers) response.set(name, value);
  response.body() = answer.body;
  return response;
}

Error too_large(std::uint64_t limit_bytes) {
  const char* unit = "bytes";
  for (const char* next : {"KiB", "MiB", "GiB"}) {
    if (limit_bytes == 0 || limit_bytes % 1024 != 0) break;
    limit_bytes /= 1024;
    unit = next;
  }
  return {Errc::limit_exceeded, "this is larger than the limit of " + std::to_string(limit_bytes) +
                                    ' ' + unit + "; send less at once"};
}

class Exchange final : public HttpExchange {
 public:
  Exchange(BlockingStream& stream, const HttpServerOptions& options, beast::flat_buffer& buffer,
           Parser& parser)
      : stream_{stream}, options_{options}, buffer_{buffer}, parser_{parser} {}

  std::string_view method() const override { return text_of(parser_.get().method_string()); }
  std::string_view target() const override { return text_of(parser_.get().target()); }
  std::string_view header(std::string_view name) const override {
    return text_of(parser_.get()[beast::string_view{name.data(), name.size()}]);
  }
  bool has_body() const override { return !parser_.is_done(); }

  Status read_body(std::uint64_t limit_bytes,
                   const std::function<Status(std::string_view)>& take) override {
    if (parser_.content_length().value_or(0) > limit_bytes) return too_large(limit_bytes);
    if (awaits_continue()) write(asio::buffer(std::string_view{"HTTP/1.1 100 Continue\r\n\r\n"}));
    std::array<char, 65536> piece{};
    std::uint64_t read = 0;
    while (!parser_.is_done()) {
      parser_.get().body().data = piece.data();
      parser_.get().body().size = piece.size();
      stream_.allow(options_.body_timeout);
      beast::error_code error;
      http::read(stream_, buffer_, parser_, error);
      if (error && error != http::error::need_buffer) {
        return Error{Errc::unavailable, "the client has gone: " + error.message()};
      }
      const std::size_t size = piece.size() - parser_.get().body().size;
      read += size;
      if (read > limit_bytes) return too_large(limit_bytes);
      HIPPOCRYPT_TRY_VOID(take({piece.data(), size}));
    }
    return {};
  }

  void answer(const HttpAnswer& answer) override {
    auto response = response_of(answer);
    const bool goes_on = options_.keeps_alive && parser_.is_done() && parser_.get().keep_alive();
    response.keep_alive(goes_on);
    response.prepare_payload();
    if (parser_.get().method() == http::verb::head) response.body().clear();
    stream_.allow(options_.body_timeout);
    beast::error_code error;
    http::write(stream_, response, error);
    is_answered_ = true;
    can_go_on_ = goes_on && !error;
  }

  void begin(const HttpAnswer& head) override {
    auto response = response_of(head);
    response.chunked(parser_.get().version() > 10);
    is_chunked_ = response.chunked();
    response.set("X-Accel-Buffering", "no");  // A proxy would hold the pieces back.
    response.keep_alive(false);
    http::response_serializer<http::string_body> serializer{response};
    stream_.allow(options_.body_timeout);
    beast::error_code error;
    http::write_header(stream_, serializer, error);
    is_answered_ = is_begun_ = true;
    is_gone_ = error || parser_.get().method() == http::verb::head;
  }
  bool send(std::string_view piece) override {
    if (piece.empty() || is_gone_) return !is_gone_;
    const asio::const_buffer bytes{piece.data(), piece.size()};
    return is_chunked_ ? write(http::make_chunk(bytes)) : write(bytes);
  }
  bool is_open() const override { return !stream_.is_closed(); }
  bool has_client_left() override { return is_gone_ || !is_open() || stream_.has_peer_left(); }

  /// What is left to do once the handler is back. Whether another request may follow.
  bool finish() {
    if (is_begun_ && is_chunked_ && !is_gone_) write(http::make_chunk_last());
    return can_go_on_;
  }
  bool is_answered() const { return is_answered_; }

 private:
  static std::string_view text_of(beast::string_view text) { return {text.data(), text.size()}; }
  bool awaits_continue() const {
    return has_body() && parser_.get().version() > 10 &&
           beast::iequals(parser_.get()[http::field::expect], "100-continue");
  }
  template <class Buffers>
  bool write(const Buffers& buffers) {
    stream_.allow(options_.body_timeout);
    beast::error_code error;
    asio::write(stream_, buffers, error);
    is_gone_ = static_cast<bool>(error);
    return !is_gone_;
  }

  BlockingStream& stream_;
  const HttpServerOptions& options_;
  beast::flat_buffer& buffer_;
  Parser& parser_;
  bool is_answered_ = false, is_begun_ = false, is_chunked_ = false;
  bool is_gone_ = false, can_go_on_ = false;
};

/// What is no request, or too large a one.
void refuse(BlockingStream& stream, const beast::error_code& error) {
  const bool is_large = error == http::error::header_limit || error == http::error::buffer_overflow;
  auto response =
      response_of({is_large ? 431 : 400, "text/plain; charset=utf-8",
                   is_large ? "the request is too large\n" : "this is not an HTTP request\n"});
  response.keep_alive(false);
  response.prepare_payload();
  beast::error_code ignored;
  http::write(stream, response, ignored);
}

bool is_gone(const beast::error_code& error) {
  return error == http::error::end_of_stream || error == beast::error::timeout ||
         error == asio::error::operation_aborted || error == asio::error::connection_reset ||
         error == asio::error::eof;
}

/// A socket that is closed with bytes unread resets the connection, and the client may never see
/// its answer.
void drain(BlockingStream& stream, std::chrono::milliseconds time) {
  stream.allow(time);
  stream.end_sending();
  std::array<char, 4096> rest{};
  std::size_t drained = 0;
  beast::error_code error;
  while (!error && drained < most_drained_bytes) {
    drained += stream.read_some(asio::buffer(rest), error);
  }
}

}  // namespace

void serve_connection(BlockingStream& stream, const HttpServerOptions& options,
                      const HttpHandler& handler) {
  beast::flat_buffer buffer{options.max_head_bytes + 65536};
  buffer.reserve(16384);  // Beast would otherwise read 512 bytes at a time.
  bool goes_on = true;
  while (goes_on) {
    Parser parser;
    parser.header_limit(static_cast<std::uint32_t>(options.max_head_bytes));
    parser.body_limit(std::numeric_limits<std::uint64_t>::max());  // read_body() has one
    stream.allow(options.timeout);
    beast::error_code error;
    http::read_header(stream, buffer, parser, error);
    if (is_gone(error)) return;
    if (error) {
      refuse(stream, error);
      break;
    }
    Exchange exchange{stream, options, buffer, parser};
    handler(exchange);
    if (!exchange.is_answered()) exchange.answer({404, "text/plain; charset=utf-8", "not found\n"});
    goes_on = exchange.finish();
  }
  drain(stream, options.timeout);
}

}  // namespace hippocrypt::net
