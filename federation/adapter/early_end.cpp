#include "federation/adapter/early_end.hpp"

#include "base/file.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* early_end_file = "early_end.json";
constexpr JsonFormat early_end_format{1, 1U << 10, 2, " is damaged; finish the run again"};

}  // namespace

Status mark_early_end(const std::filesystem::path& run_folder, std::uint32_t rounds) {
  const nlohmann::json mark{{"version", early_end_format.version}, {"rounds", rounds}};
  return write_file_atomically(run_folder / early_end_file, as_bytes(mark.dump() + '\n'));
}

std::optional<std::uint32_t> early_end_of(const std::filesystem::path& run_folder) {
  const auto read = [](const nlohmann::json& mark) {
    return mark.at("rounds").get<std::uint32_t>();
  };
  const auto rounds = load_json(run_folder / early_end_file, early_end_format, read);
  return rounds ? *rounds : std::nullopt;
}

}  // namespace hippocrypt::federation
