#pragma once
// What a blind server keeps for each product: packed weights, hints and their hash. Each is made
// when it is first asked for, and stored at once, so that an interrupted start continues.

#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/long_work.hpp"
#include "crypto/lwe/server/lwe_product.hpp"
#include "federation/protocol/core/needed_products.hpp"
#include "federation/protocol/server/setup_sources.hpp"

namespace hippocrypt::protocol {

/// Completes "free some space, or" where the hints do not fit on a server's disk.
inline constexpr const char* hint_disk_remedy =
    "name another folder with server.hint_cache or --hint-cache";

/// Belongs to one set of masks. Any number of threads may use it.
class ServedMatrices {
 public:
  /// Names a product. The site is an index into sites(), and must have that direction.
  struct Place {
    std::size_t site;
    Direction direction;
  };
  /// Holds the bytes of hints that prepare() found stored, and that it computed.
  struct Prepared {
    std::uint64_t found = 0, computed = 0;
  };

  /// Reads each matrix once, for its scales and bounds. Errors: those of served_sites and
  /// read_site; limit_exceeded (hints beyond limits.hpp).
  static Result<std::shared_ptr<ServedMatrices>> create(SetupSources sources);

  /// Makes the weights and hints of these products. With `states_hashes`, table() then has the
  /// hashes of those and of all other stored hints. Errors: limit_exceeded (disk or memory),
  /// cancelled, and those of the functions below.
  Result<Prepared> prepare(const NeededProducts& needed, bool states_hashes,
                           const WorkObserver& observer = {});

  const SetupSources& sources() const { return sources_; }
  /// Their hashes are zero.
  const std::vector<SiteEntry>& sites() const { return sites_; }
  ByteView row_scales(std::size_t site) const { return row_scales_[site]; }
  /// Returns the table with the hashes that have been computed so far.
  SetupContents table() const;

  /// Errors of these four: those of read_site and crypto::pack_weights; io.
  Result<const crypto::PackedWeights*> weights(Place place);
  Result<const crypto::LweWeights*> scalar_weights(Place place);
  Result<SharedBytes> hints(Place place);
  Result<Hash256> hint_hash(Place place);

  /// Returns every product, in the order of the setup.
  std::vector<Place> places() const;

 private:
  struct Product {
    std::mutex mutex;  ///< It is held while one of the three is made.
    std::unique_ptr<crypto::PackedWeights> weights;
    std::unique_ptr<crypto::LweWeights> scalar_weights;
    SharedBytes hints;
    bool was_computed = false;
  };
  explicit ServedMatrices(SetupSources sources) : sources_{std::move(sources)} {}
  Product& at(Place place) { return products_[2 * place.site + (is_forward(place) ? 0 : 1)]; }
  static bool is_forward(Place place) { return place.direction == Direction::forward; }
  std::size_t outputs(Place place) const;
  std::size_t inputs(Place place) const;
  std::size_t hint_bytes(Place place) const;
  std::string file_name(Place place, const std::string& extension) const;
  bool has_stored_hints(Place place) const;
  Result<ProductMatrix> read(Place place) const;
  std::shared_ptr<const crypto::LanePolys> masks();
  Result<double> check_room(const std::vector<Place>& needed) const;

  const SetupSources sources_;
  std::vector<SiteEntry> sites_;
  std::vector<Bytes> row_scales_;
  std::deque<Product> products_;  ///< forward and backward, site after site
  mutable std::mutex mutex_;      ///< It guards the members below.
  std::vector<SiteEntry> hashed_sites_;
  std::shared_ptr<const crypto::LanePolys> masks_;
};

}  // namespace hippocrypt::protocol
