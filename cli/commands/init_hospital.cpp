#include "cli/commands/init_hospital.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "app/common/quantities.hpp"
#include "app/settings/suggest.hpp"
#include "app/training/account_limits.hpp"
#include "base/plain_name.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/terminal_user.hpp"
#include "federation/client/state/account_check.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/registry_file.hpp"
#include "privacy/statement/spending.hpp"
#include "task/notes/reading/containers/unwrap.hpp"

namespace hippocrypt::cli {
namespace {

using HospitalNames = std::vector<HospitalName>;

bool is_taken(const std::string& name, const HospitalNames& earlier) {
  return std::any_of(earlier.begin(), earlier.end(),
                     [&name](const HospitalName& other) { return other.name == name; });
}

/// Returns the hospital that the notes' mark names; empty if they have none.
std::string marked_hospital(const NotesSource& source) {
  const auto marker = privacy::NotesMarker::read(source.path);
  return marker && *marker ? (*marker)->hospital : std::string{};
}

/// Errors: invalid_config (no name, or that of an earlier hospital).
Result<HospitalName> chosen_name(const std::string& text, const HospitalNames& earlier) {
  if (text.empty()) return Error{Errc::invalid_config, "a hospital needs a name, such as st-anna"};
  HospitalName chosen{text, {}};
  if (!is_plain_name(text)) chosen = {plain_name_of(text), text};
  if (!is_taken(chosen.name, earlier)) return chosen;
  return Error{Errc::invalid_config,
               fmt::format("two sources of notes would have the account '{}'; merge the notes of "
                           "one hospital, and give different hospitals names that differ in their "
                           "ASCII letters or digits",
                           chosen.name)};
}

HospitalName name_of_file(const NotesSource& source, const HospitalNames& earlier) {
  const std::filesystem::path path{source.path};
  // An export names the same account whether it is compressed or not.
  const std::filesystem::path unpacked{notes::without_container_endings(source.path)};
  std::string stem = unpacked.stem().string();
  if (stem.empty()) stem = path.parent_path().filename().string();
  const std::string wanted = plain_name_of(stem);
  std::string name = wanted;
  for (int i = 2; is_taken(name, earlier); ++i) name = fmt::format("{}-{}", wanted, i);
  return {name, wanted == stem ? std::string{} : stem};
}

/// Asks until the answer is a name. Errors: those of ask.
Result<HospitalName> ask_for_hospital(const NotesSource& source, const HospitalNames& earlier) {
  const std::string marked = marked_hospital(source);
  const std::string question = fmt::format(
      "Which hospital does {} belong to? Use the same name for every export of its patients{}",
      source.path, marked.empty() ? "" : " (empty: " + marked + ")");
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, ask({"--hospital", question.c_str()}));
    auto chosen = chosen_name(answer.empty() ? marked : answer, earlier);
    if (chosen) return chosen;
    std::cerr << chosen.error().detail << '\n';
  }
}

HospitalName assume_hospital(const NotesSource& source, const HospitalNames& earlier) {
  HospitalName assumed = name_of_file(source, earlier);
  const std::string marked = marked_hospital(source);
  if (marked == assumed.name) return assumed;
  if (!marked.empty() && !is_taken(marked, earlier)) return {marked, {}};
  print_notice(Notice::warning(
      "name_assumed",
      fmt::format(
          "the hospital and its privacy account are called '{}', after the file; name it with "
          "--hospital, so that all exports of its patients share one account",
          assumed.name)));
  return assumed;
}

/// A run is refused only if no hospital's budget is enough.
void warn_of_hopeless_run(const federation::FederationConfig& config) {
  federation::RunNotes notes{config};
  std::optional<Error> refusal;
  for (const std::size_t hospital : config.all_hospitals()) {
    const auto forecast = federation::forecast_account(notes, hospital);
    if (!forecast || reaches_learning(config, *forecast)) return;
    if (!refusal) refusal = hopeless_run(config, hospital, *forecast);
  }
  if (refusal)
    print_notice(Notice::warning("run_refused", "a run will be refused: " + refusal->detail));
}

}  // namespace

Result<std::vector<HospitalName>> name_hospitals(const std::vector<NotesSource>& sources,
                                                 const std::vector<std::string>& given,
                                                 const std::filesystem::path& home) {
  if (!given.empty() && given.size() != sources.size()) {
    return Error{Errc::invalid_config,
                 fmt::format("give --hospital once for each source of notes, in the same order; "
                             "there are {} of the first and {} of the second",
                             given.size(), sources.size())};
  }
  const bool asks = given.empty() && !home.empty() && has_terminal_user();
  if (asks) offer_accounts(home);
  HospitalNames names;
  for (const NotesSource& source : sources) {
    HospitalName next;
    if (!given.empty()) {
      HIPPOCRYPT_TRY(next, chosen_name(given[names.size()], names));
    } else if (asks) {
      HIPPOCRYPT_TRY(next, ask_for_hospital(source, names));
    } else {
      next = home.empty() ? name_of_file(source, names) : assume_hospital(source, names);
    }
    names.push_back(std::move(next));
  }
  return names;
}

void offer_accounts(const std::filesystem::path& home) {
  const auto accounts = privacy::list_accounts(home);
  if (!accounts) print_notice(Notice::warning("accounts_unreadable", accounts.error().detail));
  if (!accounts || accounts->empty()) return;
  std::cerr << "These hospitals have a privacy account in " << home.string() << ":\n";
  for (const privacy::AccountSummary& account : *accounts) {
    std::cerr << fmt::format("  {} ({}{})\n", account.hospital,
                             privacy::spent_text({account.epsilon, account.collusion}),
                             account.cohorts > 1
                                 ? fmt::format(" in the cohort {}, the costliest of {}",
                                               account.costliest_cohort, account.cohorts)
                                 : "");
  }
}

void report_accounts(const federation::FederationConfig& config) {
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    const std::string bypassed = federation::bypassed_account_warning(config, i);
    if (!bypassed.empty()) print_notice(Notice::warning("account_bypassed", bypassed));
  }
  const auto accounts = federation::check_accounts(config);
  if (!accounts) {
    print_notice(
        Notice::warning("run_refused", "a run will be refused: " + accounts.error().detail));
    return;
  }
  if (!accounts->empty() && std::ranges::none_of(*accounts, &federation::AccountCheck::is_new))
    warn_of_hopeless_run(config);
  for (const federation::AccountCheck& account : *accounts) {
    print_notices(account.of_patients);
    if (!account.is_new) continue;
    if (account.same_ids) print_notice(*account.same_ids);
    std::cerr << account.hospital << ": this account is new";
    if (!account.others.empty()) {
      std::cerr << "; the other accounts are " << word_list(account.others, "and");
    }
    std::cerr << '\n';
  }
}

}  // namespace hippocrypt::cli
