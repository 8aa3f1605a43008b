// hippocrypt provision: an authority, requests of sites, certificates and the revocation list.

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>

#include "app/provision/show.hpp"
#include "app/provision/site_request.hpp"
#include "base/file.hpp"
#include "base/net/provision/authority.hpp"
#include "base/random.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;

struct ProvisionFlags {
  std::string federation, role, name, authority, out, target;
  std::vector<std::string> hosts, whom;
  unsigned days = 0;  ///< 0: none given
  bool json = false;
};

/// Errors about what was typed are usage errors.
Error as_usage(const Error& error) {
  const bool is_usage = error.code == Errc::out_of_range;
  return {is_usage ? Errc::invalid_config : error.code, error.detail};
}

Status init(const ProvisionFlags& flags) {
  SystemRandom random;
  const auto now = WallTime::clock::now();
  const auto made = net::Authority::create(flags.out, flags.federation, flags.days, now, random);
  if (!made) return as_usage(made.error());
  const auto& facts = made->facts();
  if (flags.json) {
    print_result({{"authority", made->certificate_path().string()},
                  {"revoked", made->revoked_path().string()},
                  {"federation", facts.federation},
                  {"fingerprint", facts.fingerprint},
                  {"not_after", iso_time(facts.not_after)}});
    return {};
  }
  std::cout << fmt::format(
      "authority of the federation {}\n"
      "  fingerprint {}\n"
      "  valid until {}: no certificate outlives it\n"
      "send {} and {} to every party, which compares the fingerprint by phone\n"
      "{} decides who can take part: keep it here, and a copy of the folder in a safe\n",
      facts.federation, facts.fingerprint, expiry_text(facts.not_after, now),
      made->certificate_path().string(), made->revoked_path().string(),
      (std::filesystem::path{flags.out} / net::authority_key_file).string());
  return {};
}

Status request(const ProvisionFlags& flags) {
  const auto role = net::parse_role(flags.role);
  if (!role) return Error{Errc::invalid_config, "--role: " + role.error().detail};
  SystemRandom random;
  HIPPOCRYPT_TRY(
      const auto made,
      make_site_request({{flags.federation, *role, flags.name}, flags.hosts, flags.out}, random));
  ordered_json json{{"request", made.request.string()},
                    {"key", made.key.string()},
                    {"fingerprint", made.fingerprint},
                    {"is_new", made.is_new}};
  if (!made.signing_key.empty()) json["signing_key"] = made.signing_key.string();
  const std::string text = fmt::format(
      "request of {}{}\n"
      "  fingerprint {}\n"
      "send {} to the authority, which compares the fingerprint by phone\n"
      "{}{} never leave{} this machine\n",
      member_text({flags.federation, *role, flags.name}), made.is_new ? "" : ", as before",
      made.fingerprint, made.request.string(), made.key.string(),
      made.signing_key.empty() ? "" : " and " + made.signing_key.string(),
      made.signing_key.empty() ? "s" : "");
  print_either(flags.json, json, text);
  return {};
}

Status sign(const ProvisionFlags& flags) {
  const std::filesystem::path source = flags.target;
  HIPPOCRYPT_TRY(const auto authority, net::Authority::open(flags.authority));
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(source, net::max_pem_bytes));
  const auto asked = net::read_request(bytes);
  if (!asked) return asked.error().with_detail(source.string() + ": " + asked.error().detail);
  const auto& identity = asked->names.identity;
  const auto out = flags.out.empty() ? source.parent_path() / (identity.name + ".crt")
                                     : std::filesystem::path{flags.out};
  if (is_there(out)) {
    return Error{Errc::io, out.string() +
                               " already exists and is not overwritten; move it away, or name "
                               "another file with --out"};
  }
  HIPPOCRYPT_TRY(const auto before, net::Authority::issued(flags.authority));
  SystemRandom random;
  const auto now = WallTime::clock::now();
  const auto days = flags.days == 0 ? std::nullopt : std::optional{flags.days};
  const auto issued = authority.sign(*asked, days, now, random);
  if (!issued) return as_usage(issued.error());
  HIPPOCRYPT_TRY_VOID(write_file_atomically(out, as_bytes(issued->pem)));
  for (const auto& [facts, is_revoked] : before) {
    if (facts.identity != identity || is_revoked || facts.not_after <= now) continue;
    print_notice(Notice::warning(
        "second_certificate",
        fmt::format(
            "{} has another certificate that is still valid, serial {}; revoke it unless this one "
            "renews it",
            party_text(identity), facts.serial)));
  }
  ordered_json json = certificate_json(issued->facts);
  json["path"] = out.string();
  json["fingerprint"] = asked->fingerprint;
  const std::string text = fmt::format(
      "{}\n"
      "  fingerprint {} of the request; compare it with the site's by phone\n"
      "  valid until {}\n"
      "{}\n",
      member_text(identity), asked->fingerprint, expiry_text(issued->facts.not_after, now),
      out.string());
  print_either(flags.json, json, text);
  return {};
}

/// The serial numbers that `who` means: one itself, a certificate's file, or all of a name.
Result<std::vector<std::string>> serials_of(const std::string& who,
                                            const std::vector<net::IssuedRecord>& issued) {
  std::error_code ignored;
  if (std::filesystem::is_regular_file(who, ignored)) {
    HIPPOCRYPT_TRY(const Bytes bytes, read_file(who, net::max_pem_bytes));
    const auto facts = net::facts_of_bytes(bytes);
    if (!facts) return facts.error().with_detail(who + ": " + facts.error().detail);
    return std::vector{facts->serial};
  }
  std::vector<std::string> serials;
  std::optional<net::Role> role;
  for (const auto& [facts, is_revoked] : issued) {
    if (facts.serial == who) return std::vector{who};
    if (facts.identity.name != who) continue;
    if (role && *role != facts.identity.role) {
      return Error{Errc::invalid_config,
                   who +
                       " names parties of two roles; give a serial number or a certificate's "
                       "file"};
    }
    role = facts.identity.role;
    serials.push_back(facts.serial);
  }
  if (!serials.empty()) return serials;
  return Error{Errc::not_found, "the authority has signed nothing for " + who +
                                    "; give a name, a serial number or a certificate's file, as "
                                    "listed by 'hippocrypt provision show'"};
}

Status revoke(const ProvisionFlags& flags) {
  HIPPOCRYPT_TRY(const auto authority, net::Authority::open(flags.authority));
  HIPPOCRYPT_TRY(const auto issued, net::Authority::issued(flags.authority));
  std::vector<std::string> serials;
  for (const auto& who : flags.whom) {
    HIPPOCRYPT_TRY(const auto some, serials_of(who, issued));
    serials.insert(serials.end(), some.begin(), some.end());
  }
  HIPPOCRYPT_TRY_VOID(authority.revoke(serials, WallTime::clock::now()));
  const std::string list = authority.revoked_path().string();
  if (flags.json) {
    print_result({{"revoked", serials}, {"list", list}});
    return {};
  }
  for (const auto& serial : serials) {
    const auto record = std::find_if(issued.begin(), issued.end(),
                                     [&](const auto& each) { return each.facts.serial == serial; });
    std::cout << "revoked: " << party_text(record->facts.identity) << ", serial " << serial << '\n';
  }
  std::cout << "send " << list
            << " to every party, and a SIGHUP to its program, which accepts the certificate until "
               "then\n";
  return {};
}

Status show(const ProvisionFlags& flags) {
  HIPPOCRYPT_TRY(const Shown shown, show_provisioned(flags.target, WallTime::clock::now()));
  print_notices(shown.warnings);
  print_either(flags.json, shown.json, shown.text);
  return {};
}

void add_authority(CLI::App& command, ProvisionFlags& flags) {
  add_required(command, "--authority", flags.authority, "Folder of the certificate authority");
}

}  // namespace

void add_provision(CLI::App& app, int& exit_code) {
  CLI::App& command =
      add_group(app, "provision", "Create the TLS keys and certificates of a federation");
  const auto flags = std::make_shared<ProvisionFlags>();
  const auto add = [&](const char* name, const char* help,
                       Status (*action)(const ProvisionFlags&)) {
    CLI::App* part = command.add_subcommand(name, help);
    part->add_flag("--json", flags->json, "Print JSON");
    part->callback([flags, action, &exit_code] { exit_code = conclude(action(*flags)); });
    return part;
  };
  CLI::App* part = add("init", "Create the federation's certificate authority", init);
  add_required(*part, "--federation", flags->federation, "Name of the federation");
  add_required(*part, "--days", flags->days,
               "Validity of the authority in days; at least as long as the study");
  add_required(*part, "out,-o,--output,--out", flags->out, "Folder to create for the authority")
      ->type_name("DIR");

  part =
      add("request", "Create a party's keys and certificate request, on its own machine", request);
  add_required(*part, "--federation", flags->federation, "Name of the federation");
  add_required(*part, "--role", flags->role, "Role of the party: hospital, server or aggregator");
  add_required(*part, "--name", flags->name, "Name of the party");
  add_repeatable(
      *part, "--dns", flags->hosts,
      "Host name or address at which hospitals reach this server or aggregator; repeatable");
  add_required(*part, "out,-o,--output,--out", flags->out,
               "Folder to write the keys and the request to")
      ->type_name("DIR");

  part = add("sign", "Sign a certificate request; compare its fingerprint first", sign);
  add_authority(*part, *flags);
  part->add_option("--days", flags->days,
                   "Validity of the certificate in days; default: as long as the authority")
      ->check(positive_number());
  part->add_option("-o,--output,--out", flags->out,
                   "Certificate file to write; default: NAME.crt beside the request");
  add_required(*part, "request", flags->target, "Certificate request (NAME.csr)");

  part = add("revoke", "Put certificates on the revocation list", revoke);
  add_authority(*part, *flags);
  add_required(*part, "party", flags->whom,
               "A party's name, a serial number or a certificate's file");

  part = add("show", "Show certificates or requests, and when they expire", show);
  add_required(*part, "target", flags->target,
               "A certificate, a request, an authority's folder, or a folder of certificates");
  command.footer(
      "Examples:\n"
      "  hippocrypt provision init --federation study --days 400 authority\n"
      "  hippocrypt provision request --federation study --role hospital --name st-anna st-anna\n"
      "  hippocrypt provision sign --authority authority st-anna/st-anna.csr\n"
      "  hippocrypt provision show authority");
}

}  // namespace hippocrypt::cli
