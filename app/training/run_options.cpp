#include "app/training/run_options.hpp"

#include "app/planning/placement/local_layers.hpp"
#include "app/training/evaluate_metrics.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text_table.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

Status check_server_place(const RunRequest& request) {
  const federation::FederationConfig& config = request.config;
  const bool is_remote = !config.server.site.empty() && config.encryption.uses_server();
  if (is_remote && request.kind == RunKind::simulate) {
    return Error{Errc::invalid_config,
                 "a simulation cannot use the remote blind server of server.site; use `train`, or "
                 "a local backend such as plain-int8"};
  }
  return check_part_has_server(config);
}

}  // namespace

Status check_run_options(const RunRequest& request, const RunOptions& options) {
  const RunKind kind = request.kind;
  const federation::PrivacyConfig& privacy = request.config.privacy;
  if (privacy.is_public && kind != RunKind::train) {
    return Error{Errc::invalid_config,
                 "privacy.public is for `train` only; for a federation on such notes, give "
                 "`init --practice --epsilon inf`"};
  }
  if (privacy.is_internal && kind != RunKind::train) {
    return Error{Errc::invalid_config,
                 "privacy.internal is for `train` only, because an update without noise must not "
                 "leave its hospital; use `train`, with --hospital NAME if there are several"};
  }
  if (request.config.evaluation.only && kind == RunKind::train) {
    return Error{Errc::invalid_config,
                 "`train` cannot run with evaluation.only or evaluation.count; use `simulate` "
                 "for a private result, or `eval` for an exact one"};
  }
  if (!options.from_adapter.empty() && (kind != RunKind::simulate || !options.resume.empty())) {
    return Error{
        Errc::invalid_config,
        "RunOptions::from_adapter applies only to a new run of simulate(); leave it empty"};
  }
  if (request.config.adapter.awaits_start()) {
    return Error{Errc::invalid_config,
                 "only a new run of `train` or `simulate` trains the start of "
                 "adapter.public_pairs; run one first, and name its start in adapter.start"};
  }
  if (!options.hospital.empty() && kind != RunKind::train) {
    return Error{Errc::invalid_config,
                 "RunOptions::hospital applies only to train(); leave it empty"};
  }
  if (options.allow_not_private && kind == RunKind::join) {
    return Error{Errc::invalid_config,
                 "RunOptions::allow_not_private does not apply to join(); set "
                 "hospital.allow_not_private in the site file"};
  }
  if (kind != RunKind::join) HIPPOCRYPT_TRY_VOID(check_server_place(request));
  return check_metrics(options.metrics);
}

Result<std::size_t> hospital_to_train(const RunRequest& request, const RunOptions& options,
                                      const std::optional<std::filesystem::path>& resumed) {
  const std::vector<std::string> names = request.config.hospital_names();
  std::string name = options.hospital;
  if (name.empty() && names.size() == 1) return std::size_t{0};
  if (name.empty() && resumed) {
    HIPPOCRYPT_TRY(const auto record, federation::load_run_record(*resumed));
    if (record.hospitals.size() == 1) name = record.hospitals.front().name;
  }
  const auto found = std::find(names.begin(), names.end(), name);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  const std::string list = word_list(names, "or");
  if (!options.hospital.empty()) {
    return Error{Errc::invalid_config, "--hospital " + name + ": no such hospital; choose " + list};
  }
  return Error{Errc::invalid_config,
               fmt::format("{} names {} hospitals; choose one with --hospital: {}",
                           request.invocation->config.string(), names.size(), list)};
}

}  // namespace hippocrypt::app
