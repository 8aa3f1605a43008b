#include "app/study/study_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "app/config/config_text.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "base/json_nesting.hpp"
#include "base/utf8.hpp"
#include "net/identity/signature.hpp"

namespace hippocrypt::app {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Invitation, authority, revoked, aggregator, server, settings,
                                   model_fingerprint, expires)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StudyRequest, authority, certificate_request, expires)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StudyAnswer, authority, revoked, certificate)

namespace {

constexpr std::size_t max_study_file_bytes = std::size_t{1} << 20;
constexpr std::uint64_t study_file_version = 1;
/// Names the alternatives of StudyFile in their order.
constexpr std::array study_formats{"hippocrypt invitation", "hippocrypt request",
                                   "hippocrypt answer"};

Error no_study_file(const std::filesystem::path& path) {
  return {Errc::malformed, path.string() +
                               " is damaged, or is not an invitation, request or answer of a "
                               "study; ask its sender for it again"};
}

Result<net::KeyPointer> signer_of(const StudyFile& file) {
  if (const auto* request = std::get_if<StudyRequest>(&file)) {
    HIPPOCRYPT_TRY(auto read, net::read_request(as_bytes(request->certificate_request)));
    return std::move(read.key);
  }
  return std::visit([](const auto& each) { return net::certified_key(as_bytes(each.authority)); },
                    file);
}

/// Throws where a field is missing or has another type.
Result<StudyFile> verified_file(const std::filesystem::path& path, nlohmann::json json) {
  const auto format = json.at("format").get<std::string>();
  if (std::ranges::count(study_formats, format) == 0) return no_study_file(path);
  const auto version = json.at("version").get_ref<const nlohmann::json::number_unsigned_t&>();
  HIPPOCRYPT_TRY_VOID(check_version(path.string(), version, study_file_version));
  StudyFile file;
  if (format == study_formats[1]) file = StudyRequest{};
  if (format == study_formats[2]) file = StudyAnswer{};
  std::visit([&json](auto& each) { json.get_to(each); }, file);
  const auto signature = from_hex(json.at("signature").get<std::string>());
  json.erase("signature");
  const auto key = signer_of(file);
  if (key && signature && net::verify_message(**key, as_bytes(json.dump()), *signature))
    return file;
  return Error{Errc::tampered,
               path.string() + " was changed after it was signed; ask its sender for it again"};
}

}  // namespace

Status write_study_file(const std::filesystem::path& path, const StudyFile& file,
                        const std::filesystem::path& key) {
  nlohmann::json json;
  std::visit([&json](const auto& each) { json = each; }, file);
  json["format"] = study_formats.at(file.index());
  json["version"] = study_file_version;
  HIPPOCRYPT_TRY(const auto signer, net::KeyPair::load(key));
  constexpr auto replace = nlohmann::json::error_handler_t::replace;
  HIPPOCRYPT_TRY(const Bytes signature,
                 net::sign_message(signer.handle(), as_bytes(json.dump(-1, ' ', false, replace))));
  json["signature"] = to_hex(signature);
  return write_file_atomically(path, as_bytes(json.dump(1, ' ', true, replace) + '\n'));
}

Result<StudyFile> read_study_file(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const std::string text, read_config_text(path, max_study_file_bytes));
  if (is_nested_deeper(text, 4)) return no_study_file(path);
  try {
    return verified_file(path, nlohmann::json::parse(text));
  } catch (const nlohmann::json::exception&) {
    return no_study_file(path);
  }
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
