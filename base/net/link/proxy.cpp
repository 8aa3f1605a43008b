#include "base/net/link/proxy.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <memory>

#include "base/file.hpp"
#include "base/net/identity/subject_names.hpp"
#include "base/percent_encoding.hpp"
#include "base/secret_file.hpp"
#include "base/text.hpp"

namespace hippocrypt::net {
namespace {

constexpr std::size_t most_answer_bytes = 8192;
constexpr std::size_t most_password_bytes = 1024;

std::string base64(const std::string& text) {
  std::string out(4 * ((text.size() + 2) / 3) + 1, '\0');
  const int size = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(out.data()),
                                   reinterpret_cast<const unsigned char*>(text.data()),
                                   static_cast<int>(text.size()));
  out.resize(static_cast<std::size_t>(size));
  return out;
}

std::string text_of(const TunnelRequest& request) {
  const std::string target = place_text(request.host, request.port);
  std::string text = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
  if (!request.login.empty()) {
    text += "Proxy-Authorization: Basic " + base64(request.login) + "\r\n";
  }
  return text + "\r\n";
}

std::string way_out(const std::string& status, const TunnelRequest& request) {
  if (status == "407") {
    return request.login.empty()
               ? "; it wants a login: write proxy = \"http://USER@HOST:PORT\", and proxy_password "
                 "with the path of a file that holds the password"
               : "; it does not accept this login";
  }
  return "; ask its operator to allow CONNECT to this address" +
         std::string{request.port == 443 ? "" : " (many proxies allow it for port 443 only)"};
}

/// The answer up to its empty line. A page may follow a refusal. Nothing may follow a consent: the
/// server behind says nothing first.
Status judge(const std::string& answer, std::size_t length, const TunnelRequest& request) {
  const std::string line = answer.substr(0, answer.find("\r\n"));
  const bool is_http = line.rfind("HTTP/1.", 0) == 0 && line.size() >= 12;
  const bool agrees = is_http && line[9] == '2';
  if (!is_http || (agrees && length != answer.size())) {
    return Error{Errc::malformed, "is not an HTTP proxy"};
  }
  if (agrees) return {};
  std::string words = line.substr(9, 80);
  std::replace_if(
      words.begin(), words.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
  return Error{Errc::unavailable, "refuses a connection to " +
                                      place_text(request.host, request.port) + ": " + words +
                                      way_out(line.substr(9, 3), request)};
}

}  // namespace

Result<ProxyAddress> parse_proxy(const std::string& text) {
  const std::string start = "http://";
  std::string rest = text.rfind(start, 0) == 0 ? text.substr(start.size()) : "";
  if (!rest.empty() && rest.back() == '/') rest.pop_back();
  const auto at = rest.rfind('@');
  const std::string place = at == std::string::npos ? rest : rest.substr(at + 1);
  ProxyAddress address{split_place(place)};
  const bool is_place = address.port > 0 && (is_dns_name(address.host) || is_address(address.host));
  if (at != std::string::npos && is_place) {
    std::string_view login = std::string_view{rest}.substr(0, at);  // USER or USER:PASSWORD
    HIPPOCRYPT_TRY(address.user, percent_decoded(cut_at(login, ':')));
    HIPPOCRYPT_TRY(address.password, percent_decoded(login));
  }
  if (is_place && (at == std::string::npos || !address.user.empty())) return address;
  return Error{Errc::out_of_range, "'" + (at == std::string::npos ? text : place) +
                                       "' is not a proxy; write it as http://HOST:PORT"};
}

std::string name_of(const ProxyAddress& proxy) { return place_text(proxy.host, proxy.port); }

Result<std::string> login_for(const ProxyAddress& proxy, const std::filesystem::path& password) {
  if (password.empty()) {
    return proxy.user.empty() ? std::string{} : proxy.user + ":" + proxy.password;
  }
  if (proxy.user.empty()) {
    return Error{Errc::invalid_config,
                 "proxy_password needs a user: write proxy = \"http://USER@HOST:PORT\""};
  }
  HIPPOCRYPT_TRY(std::string secret, read_text_file(password, most_password_bytes));
  HIPPOCRYPT_TRY_VOID(check_private(
      password, Errc::tampered, ": other users can read this password; run chmod 600 on the file"));
  secret.erase(std::min(secret.find_first_of("\r\n"), secret.size()));
  return proxy.user + ":" + secret;
}

void ask_for_tunnel(Socket& socket, const TunnelRequest& request,
                    std::function<void(Status)> done) {
  const auto text = std::make_shared<std::string>(text_of(request));
  const auto failed = [done](ErrorCode error) {
    if (error == asio::error::not_found) {
      return done(Error{Errc::malformed, "is not an HTTP proxy"});
    }
    done(Error{Errc::unavailable, "closed the connection: " + error.message()});
  };
  asio::async_write(socket, asio::buffer(*text), [=, &socket](ErrorCode error, std::size_t) {
    if (error) return failed(error);
    text->clear();
    asio::async_read_until(socket, asio::dynamic_buffer(*text, most_answer_bytes), "\r\n\r\n",
                           [=](ErrorCode read_error, std::size_t length) {
                             if (read_error) return failed(read_error);
                             done(judge(*text, length, request));
                           });
  });
}

}  // namespace hippocrypt::net
