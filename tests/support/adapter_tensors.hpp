#pragma once
// Reads reference adapters that come without a configuration.

#include <fstream>

#include "model/files/adapter_file.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::test_support {

inline Result<std::vector<model::AdapterTensor>> read_adapter_tensors(
    const std::filesystem::path& file, std::size_t rank) {
  const TemporaryFolder folder;
  std::filesystem::copy_file(file, folder.path() / "adapter_model.safetensors");
  std::ofstream{folder.path() / "adapter_config.json"}
      << R"({"peft_type": "LORA", "lora_alpha": 1, "target_modules": "all-linear", "r": )" << rank
      << '}';
  HIPPOCRYPT_TRY(auto adapter, model::read_adapter_folder(folder.path()));
  return std::move(adapter.tensors);
}

}  // namespace hippocrypt::test_support
