#include "app/provision/site_text.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "federation/common/run_name.hpp"

namespace hippocrypt::app {
namespace {

/// Where the party may write: beside its file, or as a service has it. With a '/' at the end.
std::string state_folder(const std::string& output) {
  std::error_code ignored;
  const auto folder = std::filesystem::absolute(output, ignored).parent_path();
  return folder == "/etc/hippocrypt" ? "/var/lib/hippocrypt/" : "";
}

std::string common_part(const PartyFlags& flags, const std::string& output) {
  std::string of_aggregator;
  if (flags.role == "aggregator") {
    of_aggregator = fmt::format(
        "certificates = \"hospitals\"  # the folder with the hospitals' certificates\nruns = {}\n",
        toml_string(state_folder(output) + "runs"));
  }
  return fmt::format(
      "# This party's own settings. `hippocrypt preflight {0}` checks it, and\n"
      "# `hippocrypt config explain KEY` explains a setting.\n\n"
      "[site]\n"
      "role = \"{1}\"\n"
      "name = \"{2}\"\n"
      "federation = {3}  # all parties have the same\n"
      "{4}\n"
      "[tls]\n"
      "authority = \"authority.crt\"  # the first three come from the authority\n"
      "revoked = \"revoked.crl\"\n"
      "certificate = \"{2}.crt\"\n"
      "key = \"{2}.key\"  # 'hippocrypt provision request' makes it\n",
      std::filesystem::path{output}.filename().string(), flags.role, flags.name,
      toml_string(flags.federation), of_aggregator);
}

Result<std::string> peer_section(const char* header, const std::string& text) {
  HIPPOCRYPT_TRY(const net::Place place, read_place(text));
  return fmt::format("\n{}\nhost = {}\nport = {}\n", header, toml_string(place.host), place.port);
}

Result<std::string> hospital_part(const PartyFlags& flags, const std::string& output,
                                  const NotesSource& notes) {
  std::string text = fmt::format(
      "\n[hospital]\nnotes = {}\nfolder = {}  # runs, hints and journals\n", notes_value(notes),
      toml_string(state_folder(output) + federation::hospital_runs_folder));
  HIPPOCRYPT_TRY(const std::string aggregator, peer_section("[aggregator]", flags.aggregator));
  text += aggregator;
  for (const std::string& each : flags.servers) {
    HIPPOCRYPT_TRY(const std::string server, peer_section("[[server]]", each));
    text += server;
  }
  return text;
}

std::string listening_part(const PartyFlags& flags, const std::string& model) {
  std::string text = fmt::format("\n[listen]\nport = {}  # most proxies allow 443\n", flags.port);
  if (flags.role == "aggregator") return text;
  return text +
         fmt::format("\n[[model]]\npath = {}\n", toml_string(model.empty() ? "model" : model));
}

}  // namespace

Result<net::Place> read_place(const std::string& text) {
  const auto colon = text.rfind(':');
  const bool is_bare_v6 = text.find(':') != colon && text.front() != '[';
  const bool has_port = colon != std::string::npos && !is_bare_v6 && text.back() != ']';
  net::Place place = net::split_place(has_port ? text : text + ":" + std::to_string(usual_port));
  if (place.port > 0) return place;
  return Error{Errc::invalid_config, "'" + text + "' is not an address; write HOST or HOST:PORT"};
}

std::string site_file_name(const std::string& role) {
  return role == "hospital" ? "site.toml" : role + ".toml";
}

Result<std::string> site_text(const PartyFlags& flags, const std::string& output,
                              const NotesSource& notes, const std::string& model) {
  std::string own = listening_part(flags, model);
  if (flags.role == "hospital") {
    HIPPOCRYPT_TRY(own, hospital_part(flags, output, notes));
  }
  return common_part(flags, output) + own;
}

}  // namespace hippocrypt::app
