// hippocrypt init: writes the configuration of a training from a few answers.

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "app/drafting/draft.hpp"
#include "app/drafting/split_files.hpp"
#include "app/settings/factor_file.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/draft_flags.hpp"
#include "cli/commands/init_party.hpp"
#include "cli/commands/init_report.hpp"
#include "cli/support/help.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "federation/common/ledger_place.hpp"

namespace hippocrypt::cli {
namespace {

struct InitFlags : DraftOptions {
  PartyFlags party;
};

Status init(const DraftOptions& options) {
  if (is_there(options.output)) {
    return Error{
        Errc::invalid_config,
        options.output + " exists already; remove it, or choose another name with --output"};
  }
  NotesSurvey survey;
  HIPPOCRYPT_TRY(const Draft draft, draft_config(options, terminal_dialogue(), survey));
  HIPPOCRYPT_TRY_VOID(draft.write_invented_pairs());
  HIPPOCRYPT_TRY_VOID(write_config_text(options.output, draft.text));
  report_draft(draft, survey);
  return {};
}

/// Returns whether the file of a party in `role` holds what `option` says.
bool is_flag_of_role(const CLI::Option& option, const std::string& role) {
  const std::string flag = option.get_name();
  const auto is_among = [&flag](std::initializer_list<std::string_view> flags) {
    return std::find(flags.begin(), flags.end(), flag) != flags.end();
  };
  if (is_among({"--role", "--name", "--federation", "--output"})) return true;
  if (role == "server") return flag == "--model";
  return role == "hospital" && (option.get_group() == note_flags_heading ||
                                is_among({"--notes", "--aggregator", "--server"}));
}

/// Writes the file of one party, and refuses a flag that has no place in it.
Status init_role(const CLI::App& command, const InitFlags& flags) {
  const std::string& role = flags.party.role;
  for (const CLI::Option* option : command.get_options()) {
    if (option->count() == 0 || is_flag_of_role(*option, role)) continue;
    return Error{Errc::invalid_config,
                 fmt::format("{} has no effect with --role {}, so leave it out; --name names the "
                             "party, and settings that all parties share belong in {}",
                             option->get_name(), role, flags.party.federation)};
  }
  const std::vector<NotesSource> sources = sources_of_paths(flags.notes);
  NotesSource notes{sources.empty() ? "" : sources.front().path, flags.fields};
  if (!sources.empty()) notes.take_split_files(sources.front());
  if (sources.size() > 1) {
    return Error{Errc::invalid_config,
                 "a hospital has one source of notes; merge the files, or give their folder"};
  }
  if (role == "hospital" && flags.party.name.empty()) {
    if (const auto home = federation::ledger_home({})) offer_accounts(*home, terminal_dialogue());
  }
  PartyFlags party = flags.party;
  party.servers = flags.servers;
  return init_party(party, command.count("--output") > 0 ? flags.output : "", notes, flags.model);
}

}  // namespace

void add_init(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("init", "Create the configuration file of a training run");
  const auto flags = std::make_shared<InitFlags>();
  add_defaulted(command, "-o,--output,--out", flags->output, "Configuration file to write");
  add_draft_flags(command, *flags);
  add_party_flags(command, flags->party);
  add_note_flags(command, flags->fields);
  command.footer(
      "Asks for whatever the flags leave open. With --role it writes site.toml, server.toml or "
      "aggregator.toml.\n"
      "Examples:\n"
      "  hippocrypt init --model HuggingFaceTB/SmolLM2-135M-Instruct --notes pairs.csv \\\n"
      "      --text message --answer summary --hospital st-anna --epsilon 8 --patients 700\n"
      "  hippocrypt init --model HuggingFaceTB/SmolLM2-135M-Instruct --notes pairs.csv \\\n"
      "      --internal --server st-anna.pairing\n"
      "  hippocrypt init --notes reports.csv --label-file registry.csv --label site,grade \\\n"
      "      --names names.csv --effort quick --internal\n"
      "  hippocrypt init --notes public.csv --label topic --practice --epsilon 8 \\\n"
      "      --hospitals 10 --partition-by topic --dirichlet 0.5\n"
      "  hippocrypt init --role hospital --name st-anna --aggregator sums.example.org");
  command.callback([flags, &command, &exit_code] {
    exit_code = conclude(flags->party.role.empty() ? init(*flags) : init_role(command, *flags));
  });
}

}  // namespace hippocrypt::cli
