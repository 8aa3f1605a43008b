#include "base/net/link/channel.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <boost/asio/ssl/error.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/websocket/rfc6455.hpp>
#include <boost/beast/websocket/stream.hpp>

#include "base/net/identity/revoked.hpp"
#include "base/net/identity/subject_names.hpp"
#include "base/net/identity/x509.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::net {
namespace {

namespace beast = boost::beast;
namespace websocket = beast::websocket;

/// What a client masks and sends at a time; also what Beast keeps a connection for it.
constexpr std::size_t write_buffer_bytes = std::size_t{128} << 10;
/// Blocks are checked by their own header; this only keeps Beast's counter from overflowing.
constexpr std::size_t most_message_bytes = std::size_t{1} << 32;
constexpr std::size_t most_reason_bytes = 120;  // 123 fit a close frame
/// Of a client's opening request; ours have some 200.
constexpr std::size_t most_request_bytes = 8192;
/// OpenSSL's reason for an end without a closing alert; OpenSSL 1.1 has no name for it.
#ifdef SSL_R_UNEXPECTED_EOF_WHILE_READING
constexpr int unexpected_eof = SSL_R_UNEXPECTED_EOF_WHILE_READING;
#else
constexpr int unexpected_eof = -1;
#endif
/// What a client asks for: its identity's session, or one beside it. Older programs do not look.
constexpr const char* session_target = "/link";
constexpr const char* beside_target = "/beside";

/// The peer's certificate must be for `name`; the handshake fails otherwise.
void expect_name(SSL* ssl, const std::string& name) {
  X509_VERIFY_PARAM* const parameters = SSL_get0_param(ssl);
  X509_VERIFY_PARAM_set_hostflags(parameters, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  if (is_address(name)) {
    HIPPOCRYPT_CHECK(X509_VERIFY_PARAM_set1_ip_asc(parameters, name.c_str()) == 1);
    return;
  }
  HIPPOCRYPT_CHECK(X509_VERIFY_PARAM_set1_host(parameters, name.c_str(), name.size()) == 1);
  HIPPOCRYPT_CHECK(SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                            const_cast<char*>(name.c_str())) == 1);
}

std::string printable(beast::string_view text) {
  std::string out(text.data(), text.size());
  std::replace_if(
      out.begin(), out.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
  return out;
}

/// Why the peer's certificate was not accepted, and what that mostly means.
std::string refusal(long verified, const std::string& name) {
  if (verified == X509_V_ERR_HOSTNAME_MISMATCH || verified == X509_V_ERR_IP_ADDRESS_MISMATCH) {
    return "the peer's certificate is not for '" + name +
           "'; if this is the right machine, set server_name to a name in its certificate, which "
           "'hippocrypt provision show' lists";
  }
  std::string text = std::string{"the peer's certificate is not accepted: "} +
                     X509_verify_cert_error_string(verified);
  const bool is_foreign = verified == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY ||
                          verified == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN ||
                          verified == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT;
  if (!is_foreign) return text;
  return text +
         "; it is of another authority than tls.authority, as is one that a firewall puts in its "
         "place to look into TLS: exempt this address from that";
}

class BeastChannel final : public Channel {
 public:
  BeastChannel(Socket socket, ssl_ctx_st* context, End end)
      : end_{std::move(end)}, stream_{std::move(socket), context, end_.side} {
    if (is_client()) expect_name(tls().ssl(), end_.name);
    ErrorCode ignored;
    tls().socket().set_option(asio::ip::tcp::no_delay{true}, ignored);
    stream_.binary(true);
    stream_.auto_fragment(false);  // from where the payload lies; our blocks are short already
    stream_.write_buffer_bytes(write_buffer_bytes);
    stream_.read_message_max(most_message_bytes);
    stream_.secure_prng(false);  // masks keep caches of proxies apart; TLS keeps secrets
  }

  void handshake(Done done) override {
    tls().async_handshake([this, done = std::move(done)](ErrorCode error) {
      if (error) return done(error);
      is_authenticated_ = true;
      const Done ready = [this, done](ErrorCode failed) {
        is_ready_ = !failed;
        done(failed);
      };
      if (!is_client()) return accept(ready);
      stream_.async_handshake(is_address(end_.name) ? "link" : end_.name,
                              end_.is_beside ? beside_target : session_target, ready);
    });
  }
  void read_some(std::span<std::uint8_t> into, Count done) override {
    stream_.async_read_some(asio::buffer(into.data(), into.size()), std::move(done));
  }
  bool is_message_done() const override { return stream_.is_message_done(); }
  bool is_binary() const override { return stream_.got_binary(); }
  void write(ByteView header, ByteView payload, Done done) override {
    const std::array<asio::const_buffer, 2> buffers{asio::buffer(header.data(), header.size()),
                                                    asio::buffer(payload.data(), payload.size())};
    stream_.async_write(buffers,
                        [done = std::move(done)](ErrorCode error, std::size_t) { done(error); });
  }
  void ping(Done done) override { stream_.async_ping({}, std::move(done)); }
  void close(CloseCode code, const std::string& reason, Done done) override {
    const auto text = printable(reason).substr(0, most_reason_bytes);
    stream_.async_close(
        websocket::close_reason{static_cast<websocket::close_code>(code), text.c_str()},
        std::move(done));
  }
  void drop() override { tls().close(); }

  std::uint16_t close_code() const override { return stream_.reason().code; }
  std::string close_reason() const override {
    const auto& reason = stream_.reason().reason;
    return printable({reason.data(), reason.size()});
  }
  bool is_closed_by_peer(ErrorCode error) const override {
    return error == websocket::error::closed;
  }
  Error explain(ErrorCode error) const override {
    const long verified = SSL_get_verify_result(stream_.next_layer().ssl());
    if (verified != X509_V_OK) {
      return {Errc::mismatch, refusal(verified, end_.name)};
    }
    const bool is_tls = error.category() == asio::error::get_ssl_category();
    const int reason = is_tls ? ERR_GET_REASON(static_cast<unsigned long>(error.value())) : 0;
    const bool is_cut = reason == unexpected_eof;
    // Anybody on the network could have sent an alert before the peer has proved who it is.
    if (is_authenticated_ && reason == SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED)
      return revoked_error();
    if (is_client() && !is_ready_ && (is_cut || is_end(error))) {
      return {
          Errc::unavailable,
          "the connection was closed while TLS began; mostly that is a firewall that looks into "
          "TLS or does not allow it on this port: exempt this address from that; else the "
          "peer's log says why"};
    }
    if (is_tls && !is_cut) {
      return {Errc::mismatch, "TLS failed: " + error.message() +
                                  "; if that is about a certificate, the peer refused ours"};
    }
    if (is_cut || is_end(error)) return {Errc::unavailable, "the peer closed the connection"};
    return {Errc::unavailable, "the connection failed: " + error.message()};
  }

  std::uint64_t bytes_out() const override { return stream_.next_layer().bytes_out(); }
  std::uint64_t bytes_in() const override { return stream_.next_layer().bytes_in(); }
  bool is_beside() const override { return end_.is_beside; }
  Bytes peer_certificate() const override {
    const CertificatePointer certificate{SSL_get1_peer_certificate(stream_.next_layer().ssl())};
    return certificate == nullptr ? Bytes{} : to_der(*certificate);
  }

 private:
  TlsStream& tls() { return stream_.next_layer(); }
  bool is_client() const { return end_.side == TlsStream::Side::client; }
  static bool is_end(ErrorCode error) {
    return error == asio::error::eof || error == asio::error::connection_reset;
  }
  void accept(const Done& done) {
    beast::http::async_read(tls(), buffer_, request_, [this, done](ErrorCode error, std::size_t) {
      if (error) return done(error);
      end_.is_beside = request_.target() == beside_target;
      stream_.async_accept(request_, done);
    });
  }

  End end_;
  bool is_authenticated_ = false, is_ready_ = false;
  beast::flat_buffer buffer_{most_request_bytes};
  beast::http::request<beast::http::empty_body> request_;
  websocket::stream<TlsStream, false> stream_;  // without compression: ciphertexts have no pattern
};

}  // namespace

std::unique_ptr<Channel> Channel::open(Socket socket, ssl_ctx_st* context, End end) {
  return std::make_unique<BeastChannel>(std::move(socket), context, std::move(end));
}

}  // namespace hippocrypt::net
