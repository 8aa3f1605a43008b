#include "app/settings/network/aggregator_options.hpp"

#include <fmt/format.h>

#include "actors/processes/study_status.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/network/site_endpoints.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/planned_noise.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/shared_settings.hpp"
#include "app/settings/site_config.hpp"
#include "app/settings/written_changes.hpp"
#include "base/plain_name.hpp"
#include "base/shell_word.hpp"
#include "federation/adapter/agreed_start.hpp"
#include "federation/aggregator/run_journal.hpp"
#include "federation/common/run_name.hpp"

namespace hippocrypt::app {
namespace {

/// Returns what the study's run has stored if the file `now` is unchanged, as its hospitals do. It
/// refuses a change to a run that will resume, in the words of the file.
Result<std::vector<federation::Setting>> begun_settings_of(
    const actors::AggregatorProcessOptions& process, const Document& now) {
  const std::string& name = process.run.empty() ? process.config.run.name : process.run;
  const auto own = process.resume ? process.resume : federation::newest_run_of(process.runs, name);
  const auto run = own ? own : federation::newest_run_of(process.runs, process.config.run.name);
  if (!run) return rules_of_count(now, process.runs);
  const std::vector<federation::Setting> none;
  const auto record = federation::load_run_record(*run);
  const auto kept = federation::RunJournal::settings_in(*run);
  const auto status = actors::load_study_status(*run);
  const auto began = status ? parse_shared_settings(status->settings) : status.error();
  if (!record || !kept || !began) return none;
  const auto changes =
      changes_since_start(now, changed_settings(*began, shared_settings(now.root())));
  if (!changes) return with_planned_noise(*kept, *run);
  const bool resumes = process.resume || (own && record->status != federation::RunStatus::finished);
  if (!resumes || check_same_settings(*kept, federation_settings(process.config))) return none;
  return Error{process.resume ? Errc::mismatch : Errc::invalid_config,
               run->string() + (process.resume ? ": " : " has not finished, and ") +
                   changes->clause +
                   "; restore them, or spend the hospitals' privacy budgets again on a run with a "
                   "new name: --run NAME",
               ErrorReason::changed_setting};
}

/// Refuses an adapter to continue that the study's terms do not name.
Status check_announced_start(const actors::AggregatorProcessOptions& process,
                             const std::filesystem::path& settings_file) {
  const std::string& name = process.run.empty() ? process.config.run.name : process.run;
  HIPPOCRYPT_TRY(const auto start, federation::read_statement(process.continues));
  HIPPOCRYPT_TRY(const bool is_announced,
                 federation::AgreedStart::announced(settings_file)
                     .allows(start, federation::newest_run_of(process.runs, name)));
  if (is_announced) return {};
  return Error{Errc::invalid_config,
               fmt::format("the study's terms do not name {} as the start, so their epsilon leaves "
                           "it out; announce it with `hippocrypt study update --from-adapter {}`",
                           process.continues.string(), shell_word(process.continues.string()))};
}

}  // namespace

Result<actors::AggregatorProcessOptions> aggregator_options(const std::filesystem::path& site_file,
                                                            std::span<const std::string> overrides,
                                                            const AggregateOptions& options) {
  if (!options.name.empty() && !is_plain_name(options.name)) {
    return Error{Errc::invalid_config, std::string{"the run's name "} + plain_name_rule};
  }
  if (!options.resume.empty() && !(options.name.empty() && options.from_adapter.empty())) {
    return Error{Errc::invalid_config,
                 "a resumed run keeps its name and its starting adapter; leave out `name` and "
                 "`from_adapter`"};
  }
  HIPPOCRYPT_TRY(const auto site,
                 load_site_of(federation::PartyRole::aggregator, site_file, overrides));
  actors::AggregatorProcessOptions process;
  HIPPOCRYPT_TRY(Document settings, Document::load(site.federation, {}));
  process.offered_settings = toml_file_text(shared_settings(settings.root()));
  process.counts_first = !count_overrides(settings).empty();
  const Document accepted = settings;
  for (const std::string& text :
       next_run_overrides(accepted, site.aggregator.runs, options.name + options.resume)) {
    HIPPOCRYPT_TRY_VOID(settings.apply(text));
  }
  HIPPOCRYPT_TRY(process.config, read_federation(settings, site.role));
  process.listen = listener_options(site.tls, site.aggregator.listen);
  process.certificates = site.aggregator.certificates;
  process.runs = site.aggregator.runs;
  process.run = options.name;
  process.farewell = options.farewell;
  if (!options.resume.empty()) {
    HIPPOCRYPT_TRY(process.resume, find_run_in(process.runs, options.resume));
  }
  if (!options.from_adapter.empty()) {
    HIPPOCRYPT_TRY(process.continues, find_adapter(process.runs, options.from_adapter));
    process.may_continue = check_announced_start(process, site.federation);
  }
  HIPPOCRYPT_TRY(const auto begun, begun_settings_of(process, accepted));
  if (!begun.empty()) {
    HIPPOCRYPT_TRY(process.config, read_federation(settings, site.role, begun));
  }
  process.config.privacy.allows_not_private = options.allow_not_private;
  return process;
}

}  // namespace hippocrypt::app
