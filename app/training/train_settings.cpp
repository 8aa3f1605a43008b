#include "app/training/train_settings.hpp"

#include <utility>

#include "federation/client/data/task_windows.hpp"
#include "federation/client/data/text_beginning.hpp"

namespace hippocrypt::app {

std::vector<federation::Setting> train_settings(const TrainOptions& options,
                                                const model::ModelBundle& bundle,
                                                const federation::LocalPlan& plan,
                                                const federation::TextCodec& codec) {
  auto settings = federation::run_settings(options.config, options.hospital);
  settings.push_back({"model.path (its weights)", to_hex(model_identity(bundle))});
  settings.push_back({federation::notes_content_key, to_hex(plan.data.fingerprint)});
  if (options.config.task.is_declared()) {
    settings.push_back(federation::windows_setting(plan.data.train));
  }
  for (auto& setting : federation::text_beginning(codec)) settings.push_back(std::move(setting));
  return settings;
}

Hash256 hash_of_settings(const std::vector<federation::Setting>& settings) {
  Sha256 hash;
  for (const auto& setting : settings) hash.add_field(setting.key).add_field(setting.value);
  return hash.finish();
}

}  // namespace hippocrypt::app
