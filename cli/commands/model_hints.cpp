// hippocrypt model hints: lists the stored hints, and removes the unused ones.

#include <ctime>
#include <iostream>

#include "app/common/quantities.hpp"
#include "app/hub/stored_hints.hpp"
#include "base/file.hpp"
#include "base/local_cache.hpp"
#include "base/text_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct HintsFlags {
  std::string folder;
  int days = 30;
  bool removes = false, json = false;
};

/// Removes the hints if the flags ask for that, and returns their status.
Result<std::string> settle_hints(const StoredHints& hints, const HintsFlags& flags) {
  constexpr std::int64_t day = 86'400;
  if (hints.is_in_use) return std::string{"in use"};
  if ((std::time(nullptr) - hints.last_use) / day < flags.days) return std::string{"recent"};
  if (!flags.removes) return std::string{"unused"};
  HIPPOCRYPT_TRY_VOID(remove_stored_hints(hints));
  return std::string{"removed"};
}

Status list_hints(const HintsFlags& flags) {
  std::filesystem::path folder = flags.folder;
  if (folder.empty()) folder = cache_folder_named("hints");
  if (is_there(folder / "hints")) folder /= "hints";
  TextTable table{{{"hints"}, {"size", Align::right}, {"last used (UTC)"}, {"status"}}};
  auto list = nlohmann::ordered_json::array();
  for (const StoredHints& hints : list_stored_hints(folder)) {
    HIPPOCRYPT_TRY(const std::string status, settle_hints(hints, flags));
    const std::string used = utc_text(hints.last_use);
    table.add_row({hints.name, bytes_text(static_cast<double>(hints.bytes)), used, status});
    list.push_back(
        {{"name", hints.name}, {"bytes", hints.bytes}, {"last_used", used}, {"status", status}});
  }
  if (flags.json) {
    print_result({{"folder", folder.string()}, {"hints", std::move(list)}});
  } else if (list.empty()) {
    std::cout << "no hints in " << folder.string() << '\n';
  } else {
    std::cout << folder.string() << '\n' << table.str();
  }
  return {};
}

}  // namespace

void add_model_hints(CLI::App& model, int& exit_code) {
  CLI::App& command =
      *model.add_subcommand("hints", "List or remove the stored hints of blind servers");
  auto& flags = set_work<HintsFlags>(command, list_hints, exit_code);
  command
      .add_option("folder", flags.folder,
                  "A server's hint_cache, or a hospital's state folder; default: the user's cache")
      ->check(CLI::ExistingDirectory);
  command.add_flag("--remove", flags.removes, "Remove the unused hints");
  add_defaulted(command, "--days", flags.days, "Days after which hints count as unused")
      ->check(CLI::Range(0, 100'000));
  command.add_flag("--json", flags.json, "Print the list as JSON");
  command.footer(
      "Hints are precomputed decryption data. Removed hints are made again when they are needed, "
      "and those of a running server are never removed.\n"
      "Example:\n  hippocrypt model hints --days 7");
}

}  // namespace hippocrypt::cli
