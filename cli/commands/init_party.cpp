#include "cli/commands/init_party.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "net/link/place.hpp"

namespace hippocrypt::cli {
namespace {

/// Proxies let hospitals through to this port; many to no other.
constexpr std::uint16_t usual_port = 443;

constexpr Question name_question{"--name",
                                 "Name of this party, as it will appear in its certificate"};
constexpr Question aggregator_question{"--aggregator",
                                       "Address of the aggregator: HOST or HOST:PORT"};

/// HOST, HOST:PORT or [ADDRESS]:PORT. Errors: invalid_config.
Result<net::Place> read_place(const std::string& text) {
  const auto colon = text.rfind(':');
  const bool is_bare_v6 = text.find(':') != colon && text.front() != '[';
  const bool has_port = colon != std::string::npos && !is_bare_v6 && text.back() != ']';
  net::Place place = net::split_place(has_port ? text : text + ":" + std::to_string(usual_port));
  if (place.port > 0) return place;
  return Error{Errc::invalid_config, "'" + text + "' is not an address; write HOST or HOST:PORT"};
}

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
        toml_text(state_folder(output) + "runs"));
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
      toml_text(flags.federation), of_aggregator);
}

Result<std::string> peer_section(const char* header, const std::string& text) {
  HIPPOCRYPT_TRY(const net::Place place, read_place(text));
  return fmt::format("\n{}\nhost = {}\nport = {}\n", header, toml_text(place.host), place.port);
}

Result<std::string> hospital_part(const PartyFlags& flags, const std::string& output,
                                  const NotesSource& notes) {
  std::string text =
      fmt::format("\n[hospital]\nnotes = {}\nfolder = {}  # runs, hints and journals\n",
                  notes_value(notes), toml_text(state_folder(output) + "state"));
  HIPPOCRYPT_TRY(const std::string aggregator, peer_section("[aggregator]", flags.aggregator));
  text += aggregator;
  for (const std::string& each : flags.servers) {
    HIPPOCRYPT_TRY(const std::string server, peer_section("[[server]]", each));
    text += server;
  }
  return text;
}

std::string listening_part(const PartyFlags& flags, const std::string& model) {
  std::string text = fmt::format("\n[listen]\nport = {}  # most proxies allow it\n", usual_port);
  if (flags.role == "aggregator") return text;
  return text + fmt::format("\n[[model]]\npath = {}\n", toml_text(model.empty() ? "model" : model));
}

void say_next(const PartyFlags& flags, const std::string& output) {
  const std::string more = flags.role == "hospital" ? "" : " --dns HOST";
  std::cout << fmt::format(
      "wrote {0}\n"
      "next: hippocrypt provision request --federation STUDY --role {1} --name {2}{3} .\n"
      "      send {2}.csr to the authority, and put its answer and the federation's file here\n"
      "      hippocrypt preflight {0}\n",
      output, flags.role, flags.name, more);
}

}  // namespace

Status init_party(PartyFlags flags, std::string output, NotesSource notes,
                  const std::string& model) {
  if (notes.path.empty()) notes.path = "notes.csv";
  if (output.empty()) output = flags.role == "hospital" ? "site.toml" : flags.role + ".toml";
  if (is_there(output)) {
    return Error{Errc::invalid_config,
                 output + " exists already; remove it, or choose another name with --output"};
  }
  if (flags.name.empty()) {
    HIPPOCRYPT_TRY(flags.name, ask(name_question));
  }
  if (!is_plain_name(flags.name)) {
    return Error{Errc::invalid_config,
                 "'" + flags.name + "' is not a name; use letters, digits, '-', '_' and '.'"};
  }
  if (flags.role == "hospital" && flags.aggregator.empty()) {
    HIPPOCRYPT_TRY(flags.aggregator, ask(aggregator_question));
  }
  std::string own = listening_part(flags, model);
  if (flags.role == "hospital") {
    HIPPOCRYPT_TRY(own, hospital_part(flags, output, notes));
  }
  HIPPOCRYPT_TRY_VOID(write_file_atomically(output, as_bytes(common_part(flags, output) + own)));
  say_next(flags, output);
  return {};
}

Result<std::string> ask(const Question& question) {
  std::cerr << question.text << "\n> " << std::flush;
  std::string answer;
  if (std::getline(std::cin, answer)) {
    const auto blank = [](char c) { return c == ' ' || c == '\t' || c == '\r'; };
    answer.erase(std::find_if_not(answer.rbegin(), answer.rend(), blank).base(), answer.end());
    answer.erase(answer.begin(), std::find_if_not(answer.begin(), answer.end(), blank));
    return answer;
  }
  std::cerr << '\n';
  return Error{Errc::invalid_config,
               fmt::format("there is no answer to read; give {}", question.flag)};
}

}  // namespace hippocrypt::cli
