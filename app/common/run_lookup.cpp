#include "app/common/run_lookup.hpp"

#include "base/folder_entries.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {

Result<std::filesystem::path> find_run_in(const std::filesystem::path& runs,
                                          const std::string& name) {
  if (has_file(runs / name, "run.json")) return runs / name;
  if (auto newest = federation::newest_run_of(runs, name)) return std::move(*newest);
  return federation::find_run_folder(name);
}

Result<std::filesystem::path> find_adapter(const std::filesystem::path& runs,
                                           const std::string& name) {
  if (has_file(name, "adapter_config.json")) return std::filesystem::path{name};
  HIPPOCRYPT_TRY(const auto run, find_run_in(runs, name));
  if (has_file(run / "adapter", "adapter_config.json")) return run / "adapter";
  return Error{Errc::not_found, run.string() + " has no adapter yet: the run has not finished"};
}

}  // namespace hippocrypt::app
