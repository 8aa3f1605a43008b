// Finds out whose notes they are. A hospital's name is also the name of its privacy account, so the
// same patients must get the same name in every configuration.

#include <fmt/format.h>

#include <algorithm>

#include "app/drafting/steps.hpp"
#include "base/plain_name.hpp"
#include "base/utf8.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/registry_file.hpp"
#include "privacy/statement/spending.hpp"
#include "task/notes/reading/containers/unwrap.hpp"

namespace hippocrypt::app {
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

/// Errors: invalid_config (no usable name, or that of an earlier hospital).
Result<HospitalName> chosen_name(const std::string& text, const HospitalNames& earlier) {
  HospitalName chosen{text, {}};
  if (!is_plain_name(text)) chosen = {hyphenated(text), text};
  if (chosen.name.empty())
    return Error{Errc::invalid_config, "a hospital needs a name, such as st-anna"};
  if (!is_plain_name(chosen.name)) {
    return Error{
        Errc::invalid_config,
        fmt::format("the hospital's name '{}' has more than {} bytes; choose a shorter one",
                    shown(text, 2 * max_plain_name_bytes), max_plain_name_bytes)};
  }
  if (!is_taken(chosen.name, earlier)) return chosen;
  return Error{Errc::invalid_config,
               fmt::format("two sources of notes would have the account '{}'; merge the notes of "
                           "one hospital, and give different hospitals names that differ in their "
                           "letters or digits",
                           chosen.name)};
}

/// Names a hospital that has no account.
HospitalName name_of_file(const NotesSource& source, const HospitalNames& earlier) {
  const std::filesystem::path path{source.path};
  // An export gives the same name whether it is compressed or not.
  const std::filesystem::path unpacked{notes::without_container_endings(source.path)};
  std::string stem = unpacked.stem().string();
  if (stem.empty()) stem = path.parent_path().filename().string();
  const std::string wanted = plain_name_of(stem);
  std::string name = wanted;
  for (int i = 2; is_taken(name, earlier); ++i) name = fmt::format("{}-{}", wanted, i);
  return {name, wanted == stem ? std::string{} : stem};
}

/// Asks until the answer is a name. Errors: those of ask.
Result<HospitalName> ask_for_hospital(const NotesSource& source, const HospitalNames& earlier,
                                      const Dialogue& user) {
  const std::string marked = marked_hospital(source);
  const std::string question = fmt::format(
      "Which hospital does {} belong to? Use the same name for every export of its patients{}",
      source.path, marked.empty() ? "" : " (empty: " + marked + ")");
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, user.ask({"--hospital", question.c_str()}));
    auto chosen = chosen_name(answer.empty() ? marked : answer, earlier);
    if (chosen) return chosen;
    user.explain(chosen.error().detail + '\n');
  }
}

/// A file's name would give next year's export another account. Errors: invalid_config.
Result<HospitalName> marked_name(const NotesSource& source, const HospitalNames& earlier) {
  const std::string marked = marked_hospital(source);
  if (!marked.empty()) return chosen_name(marked, earlier);
  return Error{Errc::invalid_config,
               "this run charges a privacy account, which needs the hospital's name; give "
               "--hospital NAME, the same for every export of its patients, or --practice for "
               "synthetic or public notes"};
}

std::string account_name_text(const HospitalName& hospital) {
  return fmt::format("the privacy account of {} is called '{}'; give that name to other commands",
                     shown(hospital.title, 2 * max_plain_name_bytes), hospital.name);
}

}  // namespace

Result<std::vector<HospitalName>> name_hospitals(const std::vector<NotesSource>& sources,
                                                 const DraftOptions& options,
                                                 const Dialogue& user) {
  const std::vector<std::string>& given = options.hospitals;
  HospitalNames names;
  if (options.is_study) {  // Its parties have these names in their certificates too.
    for (const std::string& name : given) names.push_back({name, {}});
    return names;
  }
  if (!given.empty() && given.size() != sources.size()) {
    return Error{Errc::invalid_config,
                 fmt::format("give --hospital once for each source of notes, in the same order; "
                             "there are {} of the first and {} of the second",
                             given.size(), sources.size())};
  }
  const std::filesystem::path home = options.charged_home();
  const bool asks = given.empty() && !home.empty() && user.has_person;
  if (asks) offer_accounts(home, user);
  for (const NotesSource& source : sources) {
    HospitalName next;
    if (!given.empty()) {
      HIPPOCRYPT_TRY(next, chosen_name(given[names.size()], names));
    } else if (asks) {
      HIPPOCRYPT_TRY(next, ask_for_hospital(source, names, user));
    } else if (!home.empty()) {
      HIPPOCRYPT_TRY(next, marked_name(source, names));
    } else {
      next = name_of_file(source, names);
    }
    if (!home.empty() && !next.title.empty())
      user.note(Notice::info("account", account_name_text(next)));
    names.push_back(std::move(next));
  }
  return names;
}

void offer_accounts(const std::filesystem::path& home, const Dialogue& user) {
  const auto accounts = privacy::list_accounts(home);
  if (!accounts) user.note(Notice::warning("accounts_unreadable", accounts.error().detail));
  if (!accounts || accounts->empty()) return;
  user.explain("These hospitals have a privacy account in " + home.string() + ":\n");
  for (const privacy::AccountSummary& account : *accounts) {
    user.explain(fmt::format("  {} ({}{})\n", account.hospital,
                             privacy::spent_text({account.epsilon, account.collusion}),
                             account.cohorts > 1
                                 ? fmt::format(" in the cohort {}, the costliest of {}",
                                               account.costliest_cohort, account.cohorts)
                                 : ""));
  }
}

}  // namespace hippocrypt::app
