#include "hippocrypt/aggregate.hpp"

#include <atomic>
#include <optional>

#include "app/common/stop_request.hpp"
#include "app/records/result/result_files.hpp"
#include "app/settings/network/aggregator_options.hpp"
#include "base/guarded_call.hpp"
#include "federation/common/config_warnings.hpp"

namespace hippocrypt {

Result<Run> aggregate(const Config& site, const AggregateOptions& options) {
  HIPPOCRYPT_TRY(auto process, app::aggregator_options(site.file(), site.overrides(), options));
  std::atomic<bool> stop{false};
  const std::stop_callback on_stop{options.stop, [&stop] { stop = true; }};
  Status callbacks;
  const auto call = [&](const char* name, const auto& callback, const auto& argument) {
    if (!callback || !callbacks) return;
    callbacks = guarded_call(name, [&] {
      callback(argument);
      return Status{};
    });
    if (!callbacks) stop = true;
  };
  std::optional<app::StopRequests> stop_requests;
  process.stop = &stop;
  process.on_event = [&](const Event& event) { call("on_event", options.on_event, event); };
  process.on_listening = [&](std::uint16_t port) {
    call("on_listening", options.on_listening, port);
  };
  process.on_run_folder = [&](const std::filesystem::path& folder) {
    stop_requests.emplace(folder, [&stop] { stop = true; });
    return Status{};
  };
  for (const Notice& notice : federation::setting_warnings(process.config)) {
    process.on_event(events::Warning{{}, 0, notice.text, notice.code});
  }
  const auto result = actors::run_aggregator(process);
  HIPPOCRYPT_TRY_VOID(callbacks);
  if (!result) return result.error();
  HIPPOCRYPT_TRY_VOID(app::write_result_files(result->run_folder));
  return Run::open(result->run_folder);
}

}  // namespace hippocrypt
