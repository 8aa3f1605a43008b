#include "app/hub/listing.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t max_page_bytes = std::size_t{4} << 20;
constexpr int max_listing_pages = 20;
constexpr std::size_t max_file_name_bytes = 200;
constexpr std::uint64_t max_hub_file_bytes = std::uint64_t{1} << 40;

bool is_hex_of_length(const std::string& text, std::size_t length) {
  return text.size() == length && text.find_first_not_of("0123456789abcdef") == text.npos;
}

Error unusable_listing(const HubClient& client, const std::string& what) {
  return {Errc::malformed, origin_of_url(client.endpoint()) + " lists " + client.name() + " " +
                               what + "; check HF_ENDPOINT and the proxy"};
}

struct ListingPage {
  model::Json json;
  std::string next_url;  ///< It is empty on the last page.
};

/// Returns the URL of a Link header's entry <URL>; rel="next".
std::string next_page_url(const std::string& link) {
  const std::size_t relation = link.find("rel=\"next\"");
  if (relation == link.npos) return {};
  const std::size_t begin = link.rfind('<', relation), end = link.rfind('>', relation);
  return begin < end && end != link.npos ? link.substr(begin + 1, end - begin - 1) : "";
}

Result<ListingPage> fetch_listing_page(const HubClient& client, const std::string& url) {
  std::string text;
  const auto append = [&](const HttpReply&, std::string_view piece) -> Status {
    if (text.size() + piece.size() > max_page_bytes) {
      return unusable_listing(client, "in a reply that is too long");
    }
    text += piece;
    return {};
  };
  HIPPOCRYPT_TRY(const HttpReply reply, client.get(url, 0, append));
  auto json = model::parse_json(text, "the listing");
  if (!json) return unusable_listing(client, "in a reply that is not JSON");
  return ListingPage{std::move(*json), next_page_url(reply.header("link"))};
}

Status add_listed_file(const model::Json& entry, HubListing& listing) {
  HIPPOCRYPT_TRY(const auto object, model::JsonObject::of(entry, "a file"));
  HIPPOCRYPT_TRY(const std::string type, object.text("type"));
  if (type != "file") return {};
  HubFile file;
  HIPPOCRYPT_TRY(file.name, object.text("path"));
  HIPPOCRYPT_TRY(file.bytes, object.unsigned_value("size"));
  HIPPOCRYPT_TRY(file.hash, object.text("oid"));
  if (object.find("lfs") != nullptr) {
    HIPPOCRYPT_TRY(const auto large, object.object("lfs"));
    HIPPOCRYPT_TRY(file.hash, large.text("oid"));
  }
  listing.files[file.name] = file;
  return {};
}

}  // namespace

Result<HubListing> fetch_hub_listing(const HubClient& client) {
  const std::string api = client.endpoint() + "/api/models/" + client.name();
  HIPPOCRYPT_TRY(const ListingPage head, fetch_listing_page(client, api + "/revision/main"));
  HubListing listing;
  const auto commit = head.json.find("sha");
  if (commit != head.json.end() && commit->is_string()) listing.commit = commit->get<std::string>();
  if (!is_hex_of_length(listing.commit, 40)) return unusable_listing(client, "without a commit");
  std::string url = api + "/tree/" + listing.commit;
  for (int pages = 0; !url.empty(); ++pages) {
    if (pages == max_listing_pages) return unusable_listing(client, "on too many pages");
    HIPPOCRYPT_TRY(const ListingPage page, fetch_listing_page(client, url));
    if (!page.json.is_array()) return unusable_listing(client, "without its files");
    for (const model::Json& entry : page.json) {
      if (!add_listed_file(entry, listing)) {
        return unusable_listing(client, "with a file that lacks its name, size or hash");
      }
    }
    url = page.next_url;
  }
  return listing;
}

Status check_hub_file(const HubClient& client, const HubFile& file) {
  const auto is_plain = [](char c) {
    return is_lower(c) || is_upper(c) || is_digit(c) || c == '-' || c == '_' || c == '.';
  };
  if (file.name.empty() || file.name.size() > max_file_name_bytes || file.name.front() == '.' ||
      !std::all_of(file.name.begin(), file.name.end(), is_plain)) {
    return unusable_listing(client, "with a file name that is not a plain name");
  }
  if (file.hash.starts_with('*')) return client.gated();
  if (!is_hex_of_length(file.hash, 40) && !is_hex_of_length(file.hash, 64)) {
    return unusable_listing(client, "without a checksum of " + file.name);
  }
  if (file.bytes <= max_hub_file_bytes) return {};
  return unusable_listing(client, "with an impossible size of " + file.name);
}

}  // namespace hippocrypt::app
