#include "federation/client/state/first_adapter.hpp"

#include "base/file.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* first_adapter_folder = "first_adapter";

}  // namespace

std::filesystem::path kept_first_adapter(const std::filesystem::path& run_folder) {
  auto folder = run_folder / first_adapter_folder;
  if (run_folder.empty() || !is_there(folder / adapter_record_file)) folder.clear();
  return folder;
}

Status keep_first_adapter(const FederationConfig& config, const model::LoraAdapter& adapter,
                          const std::filesystem::path& run_folder) {
  const auto folder = run_folder / first_adapter_folder;
  const std::string base = config.model.path.string();
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, base, folder));
  // The record comes last, and so marks a complete folder.
  return write_adapter_record(make_adapter_record(config.task, base), folder);
}

Status copy_first_adapter(const FederationConfig& config, const std::filesystem::path& folder,
                          const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
  HIPPOCRYPT_TRY(const auto adapter, adapter_to_continue(config, folder, shape));
  return keep_first_adapter(config, adapter, run_folder);
}

}  // namespace hippocrypt::federation
