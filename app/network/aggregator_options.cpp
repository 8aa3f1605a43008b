#include "app/network/aggregator_options.hpp"

#include "app/common/run_lookup.hpp"
#include "app/config/load_config.hpp"
#include "app/config/section_reader.hpp"
#include "app/config/shared_settings.hpp"
#include "app/config/site_config.hpp"
#include "app/network/site_endpoints.hpp"
#include "base/plain_name.hpp"

namespace hippocrypt::app {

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
  HIPPOCRYPT_TRY(const Document settings, Document::load(site.federation, {}));
  HIPPOCRYPT_TRY(process.config, read_federation(settings, site.role));
  process.offered_settings = toml_file_text(shared_settings(settings.root()));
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
  }
  return process;
}

}  // namespace hippocrypt::app
