#include "federation/client/state/stored_shares.hpp"

#include "base/folder_entries.hpp"
#include "base/parse.hpp"
#include "base/secret_file.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* share_suffix = ".share";

Hash256 purpose_of_share(LocalSite& site, const RoundStart& start) {
  const privacy::DpSgdParams& params = site.engine().params();
  Sha256 hash;
  hash.add_field(site.run());
  hash.add(params.roster).add_u64(params.sharing.contributors).add_u64(params.sharing.colluders);
  return hash.add_u64(start.round).add(start.hash()).finish();
}

std::filesystem::path share_file(const std::filesystem::path& folder, const RoundStart& start) {
  return folder / (std::to_string(start.round) + share_suffix);
}

}  // namespace

Status store_share(LocalSite& site, const std::filesystem::path& folder, const RoundStart& start,
                   const privacy::NoiseShare& share) {
  destroy_shares(folder, start.round);
  return share.save(share_file(folder, start), purpose_of_share(site, start));
}

Result<std::shared_ptr<const privacy::NoiseShare>> share_for_round(
    LocalSite& site, const std::filesystem::path& folder, const RoundStart& start) {
  const privacy::DpSgdParams& params = site.engine().params();
  const std::size_t size = site.trainer().round_values().at(start.round).update.count;
  auto share = privacy::NoiseShare::load(share_file(folder, start), purpose_of_share(site, start),
                                         size, params.share_log2_sigma);
  if (!share) {
    site.random().seek("noise alone", start.round, 0, 0);
    share = privacy::NoiseShare{{}, size, site.random(), params.share_log2_sigma};
    HIPPOCRYPT_TRY_VOID(store_share(site, folder, start, *share));
  }
  return std::make_shared<const privacy::NoiseShare>(std::move(*share));
}

void destroy_shares(const std::filesystem::path& folder, std::uint32_t last_round) {
  for (const auto& path : folder_entries(folder)) {
    // A crash may have left a temporary file, whose name goes on after the suffix.
    const std::string name = path.filename().string();
    const std::size_t suffix = name.find(share_suffix);
    if (suffix == std::string::npos) continue;
    if (parse_number<std::uint32_t>(name.substr(0, suffix)).value_or(0) <= last_round)
      static_cast<void>(destroy_secret_file(path));  // The next round tries again.
  }
}

}  // namespace hippocrypt::federation
