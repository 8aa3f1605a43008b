#include "app/study/study_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "app/settings/config_text.hpp"
#include "base/file.hpp"
#include "base/net/identity/signature.hpp"
#include "base/utf8.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::app {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Invitation, authority, revoked, aggregator, server,
                                                settings, model_fingerprint, expires, start,
                                                start_history, start_files)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StudyRequest, authority, certificate_request, expires)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StudyAnswer, authority, revoked, certificate)

namespace {

constexpr federation::JsonFormat study_file_format{
    1, most_study_file_bytes, 4,
    " is damaged, or is not an invitation, request or answer of a study; ask its sender for it "
    "again"};
/// Names the alternatives of StudyFile in their order.
constexpr std::array study_formats{"hippocrypt invitation", "hippocrypt request",
                                   "hippocrypt answer"};

Result<net::KeyPointer> signer_of(const StudyFile& file) {
  if (const auto* request = std::get_if<StudyRequest>(&file)) {
    HIPPOCRYPT_TRY(auto read, net::read_request(as_bytes(request->certificate_request)));
    return std::move(read.key);
  }
  return std::visit([](const auto& each) { return net::certified_key(as_bytes(each.authority)); },
                    file);
}

/// Returns nothing if the signature does not hold.
std::optional<StudyFile> verified_file(nlohmann::json json) {
  const auto format = json.at("format").get<std::string>();
  federation::require_json(std::ranges::count(study_formats, format) > 0);
  StudyFile file;
  if (format == study_formats[1]) file = StudyRequest{};
  if (format == study_formats[2]) file = StudyAnswer{};
  std::visit([&json](auto& each) { json.get_to(each); }, file);
  const auto signature = from_hex(json.at("signature").get<std::string>());
  json.erase("signature");
  const auto key = signer_of(file);
  if (key && signature && net::verify_message(**key, as_bytes(json.dump()), *signature))
    return file;
  return std::nullopt;
}

}  // namespace

Status write_study_file(const std::filesystem::path& path, const StudyFile& file,
                        const std::filesystem::path& key) {
  nlohmann::json json;
  std::visit([&json](const auto& each) { json = each; }, file);
  json["format"] = study_formats.at(file.index());
  json["version"] = study_file_format.version;
  HIPPOCRYPT_TRY(const auto signer, net::KeyPair::load(key));
  constexpr auto replace = nlohmann::json::error_handler_t::replace;
  HIPPOCRYPT_TRY(const Bytes signature,
                 net::sign_message(signer.handle(), as_bytes(json.dump(-1, ' ', false, replace))));
  json["signature"] = to_hex(signature);
  return write_file_atomically(path, as_bytes(json.dump(1, ' ', true, replace) + '\n'));
}

Result<StudyFile> read_study_file(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const std::string text, read_config_text(path, study_file_format.max_bytes));
  HIPPOCRYPT_TRY(auto file, decode_json(text, path.string(), study_file_format, verified_file));
  if (file) return std::move(*file);
  return Error{Errc::tampered,
               path.string() + " was changed after it was signed; ask its sender for it again"};
}

Error wrong_study_file(const std::filesystem::path& path, const StudyFile& file) {
  constexpr std::array uses{"an invitation; a hospital gives it to `hippocrypt study accept`",
                            "a request; the coordinator gives it to `hippocrypt study approve`",
                            "an answer; its hospital gives it to `hippocrypt join`"};
  return {Errc::invalid_config, path.string() + " is " + uses.at(file.index())};
}

Status check_not_expired(const std::filesystem::path& path, const std::string& expires,
                         WallTime now, const char* remedy) {
  if (iso_time(now) < expires) return {};
  return Error{Errc::stale,
               fmt::format("{} expired at {}; {}", path.string(), shown(expires), remedy)};
}

Status check_same_authority(const std::filesystem::path& path, const std::string& pem,
                            const std::filesystem::path& own) {
  HIPPOCRYPT_TRY(const auto ours, net::TrustAnchor::load(own, {}));
  HIPPOCRYPT_TRY(const auto theirs, net::in_file(path, net::TrustAnchor::parse(as_bytes(pem))));
  if (ours.authority().fingerprint == theirs.authority().fingerprint) return {};
  return Error{
      Errc::mismatch,
      fmt::format("{} belongs to another study ({}, fingerprint {}) than this folder ({}, {}); use "
                  "the folder of that study",
                  path.string(), theirs.authority().federation, theirs.authority().fingerprint,
                  ours.authority().federation, ours.authority().fingerprint)};
}

}  // namespace hippocrypt::app
