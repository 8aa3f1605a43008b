#include "app/hub/http_get.hpp"

#include <curl/curl.h>
#include <dlfcn.h>

#include <charconv>
#include <memory>
#include <optional>

#include "app/settings/network/environment_proxy.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "model/files/hub_cache.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t max_header_bytes = std::size_t{256} << 10;

struct CurlFunctions {
  decltype(&curl_easy_init) init = nullptr;
  decltype(&curl_easy_setopt) set = nullptr;
  decltype(&curl_easy_perform) perform = nullptr;
  decltype(&curl_easy_cleanup) cleanup = nullptr;
  decltype(&curl_easy_strerror) describe = nullptr;
};

std::optional<CurlFunctions> load_curl() {
  void* const library = ::dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) return std::nullopt;
  const auto find = [library]<class Function>(Function& function, const char* name) {
    function = reinterpret_cast<Function>(::dlsym(library, name));
    return function != nullptr;
  };
  CurlFunctions curl;
  const bool is_complete =
      find(curl.init, "curl_easy_init") && find(curl.set, "curl_easy_setopt") &&
      find(curl.perform, "curl_easy_perform") && find(curl.cleanup, "curl_easy_cleanup") &&
      find(curl.describe, "curl_easy_strerror");
  return is_complete ? std::optional{curl} : std::nullopt;
}

/// Returns the file of trusted certificates. The wheel's libcurl also runs on distributions that
/// keep it elsewhere than Debian does.
std::optional<std::filesystem::path> trusted_certificates() {
  for (const char* variable : {"SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"}) {
    if (auto file = model::path_from_environment(variable)) return file;
  }
  for (const char* file : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (is_there(file)) return file;
  }
  return std::nullopt;
}

/// Holds what libcurl's callbacks share during one request.
struct HttpTransfer {
  const HttpSink& sink;
  const std::atomic<bool>& stop;
  HttpReply reply = {};
  std::size_t header_bytes = 0;
  Status outcome = {};
  bool is_body_skipped = false;
};

std::size_t on_http_header(char* data, std::size_t, std::size_t size, void* context) {
  auto& transfer = *static_cast<HttpTransfer*>(context);
  transfer.header_bytes += size;
  if (transfer.header_bytes > max_header_bytes) return 0;
  std::string_view line{data, size};
  while (!line.empty() && is_space(line.back())) line.remove_suffix(1);
  if (line.starts_with("HTTP/")) {
    transfer.reply = {};  // A proxy's reply may have come first.
    cut_at(line, ' ');
    std::from_chars(line.data(), line.data() + line.size(), transfer.reply.status);
  } else {
    const std::string name = lower(cut_at(line, ':'));
    transfer.reply.headers[name] = after_spaces(line);
  }
  return size;
}

std::size_t on_http_body(char* data, std::size_t, std::size_t size, void* context) {
  auto& transfer = *static_cast<HttpTransfer*>(context);
  transfer.is_body_skipped = !transfer.reply.is_success();
  if (transfer.is_body_skipped) return 0;
  transfer.outcome = transfer.sink(transfer.reply, {data, size});
  return transfer.outcome ? size : 0;
}

int on_http_wait(void* context, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<HttpTransfer*>(context)->stop ? 1 : 0;
}

void configure_request(const CurlFunctions& curl, CURL* handle, const HttpRequest& request) {
  curl.set(handle, CURLOPT_URL, request.url.c_str());
  curl.set(handle, CURLOPT_USERAGENT, "hippocrypt/" HIPPOCRYPT_VERSION);
  curl.set(handle, CURLOPT_NOSIGNAL, 1L);
  curl.set(handle, CURLOPT_CONNECTTIMEOUT, 30L);
  curl.set(handle, CURLOPT_LOW_SPEED_LIMIT, 1L);
  curl.set(handle, CURLOPT_LOW_SPEED_TIME, request.stall_seconds);
  if (const auto file = trusted_certificates()) curl.set(handle, CURLOPT_CAINFO, file->c_str());
  // libcurl reads the proxy variables itself, but knows no ports in NO_PROXY.
  if (bypasses_proxy(origin_of_url(request.url))) curl.set(handle, CURLOPT_NOPROXY, "*");
  if (request.first_byte > 0) {
    curl.set(handle, CURLOPT_RANGE, (std::to_string(request.first_byte) + "-").c_str());
  }
  if (!request.json.empty()) {
    // libcurl only reads the list, so that it need not come from curl_slist_append.
    static std::string content_type = "Content-Type: application/json";
    static curl_slist headers{content_type.data(), nullptr};
    curl.set(handle, CURLOPT_HTTPHEADER, &headers);
    curl.set(handle, CURLOPT_POSTFIELDS, request.json.c_str());
  }
  if (!request.bearer_token.empty()) {
    curl.set(handle, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl.set(handle, CURLOPT_XOAUTH2_BEARER, request.bearer_token.c_str());
  }
}

void connect_callbacks(const CurlFunctions& curl, CURL* handle, HttpTransfer& transfer) {
  curl.set(handle, CURLOPT_HEADERFUNCTION, &on_http_header);
  curl.set(handle, CURLOPT_HEADERDATA, &transfer);
  curl.set(handle, CURLOPT_WRITEFUNCTION, &on_http_body);
  curl.set(handle, CURLOPT_WRITEDATA, &transfer);
  curl.set(handle, CURLOPT_XFERINFOFUNCTION, &on_http_wait);
  curl.set(handle, CURLOPT_XFERINFODATA, &transfer);
  curl.set(handle, CURLOPT_NOPROGRESS, 0L);
}

Error connection_error(const CurlFunctions& curl, CURLcode code, const std::string& url) {
  if (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE) {
    return {Errc::unsupported, "the certificate of " + origin_of_url(url) +
                                   " could not be verified; if your network has its own "
                                   "certificate authority, name its file in SSL_CERT_FILE"};
  }
  return {Errc::unavailable, "the connection to " + origin_of_url(url) + " failed (" +
                                 curl.describe(code) +
                                 "); check the network and HTTPS_PROXY, and run the command again"};
}

/// Resolves a Location header against the URL that answered with it.
std::string absolute_location(const std::string& url, const std::string& location) {
  if (location.empty() || location.find("://") < location.find_first_of("/?#")) return location;
  const std::size_t scheme_end = url.find("://");
  if (location.starts_with("//")) return url.substr(0, scheme_end + 1) + location;
  const std::string root = url.substr(0, url.find_first_of("/?#", scheme_end + 3));
  if (location.starts_with('/')) return root + location;
  const std::string path = url.substr(0, url.find_first_of("?#"));
  if (location.starts_with('?')) return path + location;
  return (path == root ? root : path.substr(0, path.rfind('/'))) + '/' + location;
}

}  // namespace

std::string HttpReply::header(const std::string& name) const {
  const auto found = headers.find(name);
  return found == headers.end() ? std::string{} : found->second;
}

std::string origin_of_url(std::string_view url) {
  const std::size_t scheme_end = url.find("://");
  if (scheme_end == url.npos) return {};
  std::string_view host = url.substr(scheme_end + 3);
  host = host.substr(0, host.find_first_of("/?#"));
  if (const std::size_t at = host.rfind('@'); at != host.npos) host.remove_prefix(at + 1);
  return lower(url.substr(0, scheme_end + 3)) + lower(host);
}

Result<HttpReply> http_get(const HttpRequest& request, const HttpSink& sink,
                           const std::atomic<bool>& stop) {
  static const std::optional<CurlFunctions> curl = load_curl();
  if (!curl) {
    return Error{Errc::unsupported,
                 "libcurl.so.4 could not be loaded; install libcurl (on Debian: libcurl4)"};
  }
  const std::unique_ptr<CURL, decltype(curl->cleanup)> handle{curl->init(), curl->cleanup};
  if (!handle) return Error{Errc::unsupported, "libcurl could not be started; install it again"};
  HttpTransfer transfer{sink, stop};
  configure_request(*curl, handle.get(), request);
  connect_callbacks(*curl, handle.get(), transfer);
  const CURLcode code = curl->perform(handle.get());
  HIPPOCRYPT_TRY_VOID(transfer.outcome);
  if (stop) return Error{Errc::cancelled, "stopped by the user"};
  if (code != CURLE_OK && !transfer.is_body_skipped) {
    return connection_error(*curl, code, request.url);
  }
  if (transfer.reply.status / 100 == 3) {
    transfer.reply.redirect = absolute_location(request.url, transfer.reply.header("location"));
  }
  return std::move(transfer.reply);
}

}  // namespace hippocrypt::app
