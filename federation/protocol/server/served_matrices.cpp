#include "federation/protocol/server/served_matrices.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/byte_reader.hpp"
#include "base/machine_limits.hpp"
#include "federation/protocol/core/setup_layout.hpp"

namespace hippocrypt::protocol {
namespace {

template <class Entry>
auto& hash_in(Entry& entry, Direction direction) {
  return direction == Direction::forward ? entry.forward_sha256 : entry.backward_sha256;
}

}  // namespace

Result<std::shared_ptr<ServedMatrices>> ServedMatrices::create(SetupSources sources) {
  HIPPOCRYPT_CHECK(sources.threads >= 1);
  HIPPOCRYPT_TRY(auto sites, served_sites(sources.config, sources.weights.offered, sources.blocks));
  const std::size_t bytes = lay_out_setup(sites, sources.params.ring_dim()).body_bytes;
  if (bytes > max_setup_body_bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the hints take {} GiB; the limit is {} GiB: use the parameter set "
                             "rlwe1024 or a smaller model",
                             bytes / gibibyte, max_setup_body_bytes / gibibyte)};
  }
  std::shared_ptr<ServedMatrices> made{new ServedMatrices{std::move(sources)}};
  for (SiteEntry& entry : sites) {
    HIPPOCRYPT_TRY(const model::QuantizedView matrix, read_site(made->sources_.weights, entry));
    const model::LargestNorms norms = largest_norms(matrix);
    entry.forward_bounds = {norms.row_l2, norms.row_l1};
    if (entry.has_backward()) entry.backward_bounds = {norms.column_l2, norms.column_l1};
    const ByteView scales = raw_bytes(matrix.row_scale);
    made->row_scales_.emplace_back(scales.begin(), scales.end());
  }
  made->products_.resize(2 * sites.size());
  made->sites_ = made->hashed_sites_ = std::move(sites);
  return made;
}

std::vector<ServedMatrices::Place> ServedMatrices::places() const {
  std::vector<Place> all;
  for (std::size_t i = 0; i < sites_.size(); ++i) {
    all.push_back({i, Direction::forward});
    if (sites_[i].has_backward()) all.push_back({i, Direction::backward});
  }
  return all;
}

std::size_t ServedMatrices::outputs(Place place) const {
  return is_forward(place) ? sites_[place.site].out : sites_[place.site].in;
}

std::size_t ServedMatrices::inputs(Place place) const {
  return is_forward(place) ? sites_[place.site].in : sites_[place.site].out;
}

std::size_t ServedMatrices::hint_bytes(Place place) const {
  return crypto::lane_polys_words(outputs(place), sources_.params.ring_dim()) *
         sizeof(std::uint32_t);
}

std::string ServedMatrices::file_name(Place place, const std::string& extension) const {
  const SiteEntry& site = sites_[place.site];
  return fmt::format("{}-{}-{}.{}", site.block,
                     model::to_string(static_cast<model::LinearGroup>(site.group)),
                     is_forward(place) ? "forward" : "backward", extension);
}

bool ServedMatrices::has_stored_hints(Place place) const {
  return sources_.stored_hints.has(file_name(place, "hints"));
}

Result<ProductMatrix> ServedMatrices::read(Place place) const {
  HIPPOCRYPT_TRY(model::QuantizedView matrix, read_site(sources_.weights, sites_[place.site]));
  return ProductMatrix{std::move(matrix), place.direction};
}

SetupContents ServedMatrices::table() const {
  const std::scoped_lock lock{mutex_};
  return {sources_.params.name(), sources_.params.fingerprint(), sources_.weights.fingerprint,
          sources_.mask_nonce, hashed_sites_};
}

std::shared_ptr<const crypto::LanePolys> ServedMatrices::masks() {
  const std::scoped_lock lock{mutex_};
  if (!masks_) {
    masks_ = std::make_shared<const crypto::LanePolys>(crypto::make_masks(
        sources_.params, sources_.weights.fingerprint, sources_.mask_nonce, masks_needed(sites_)));
  }
  return masks_;
}

Result<const crypto::PackedWeights*> ServedMatrices::weights(Place place) {
  Product& product = at(place);
  const std::scoped_lock lock{product.mutex};
  if (product.weights) return product.weights.get();
  const std::size_t out = outputs(place), in = inputs(place);
  const std::string layout = sources_.pack ? "" : crypto::stored_layout(out, in);
  const std::string name = file_name(place, layout);
  if (SharedBytes found = layout.empty() ? SharedBytes{} : sources_.stored_weights.find(name))
    product.weights = crypto::view_packed_weights(out, in, std::move(found));
  if (product.weights) return product.weights.get();
  HIPPOCRYPT_TRY(const ProductMatrix matrix, read(place));
  HIPPOCRYPT_TRY(auto packed, sources_.pack ? sources_.pack(matrix.view())
                                            : crypto::pack_weights(matrix.view()));
  if (!layout.empty()) {
    HIPPOCRYPT_TRY(SharedBytes kept, sources_.stored_weights.keep(name, packed->stored_form()));
    packed = crypto::view_packed_weights(out, in, std::move(kept));
  }
  product.weights = std::move(packed);
  return product.weights.get();
}

Result<const crypto::LweWeights*> ServedMatrices::scalar_weights(Place place) {
  Product& product = at(place);
  const std::scoped_lock lock{product.mutex};
  if (!product.scalar_weights) {
    HIPPOCRYPT_TRY(const ProductMatrix matrix, read(place));
    HIPPOCRYPT_TRY(auto packed, crypto::LweWeights::create(matrix.view()));
    product.scalar_weights = std::make_unique<crypto::LweWeights>(std::move(packed));
  }
  return product.scalar_weights.get();
}

Result<SharedBytes> ServedMatrices::hints(Place place) {
  Product& product = at(place);
  const std::scoped_lock lock{product.mutex};
  if (product.hints) return product.hints;
  const std::string name = file_name(place, "hints");
  SharedBytes found = sources_.stored_hints.find(name);
  if (!found || found->size() != hint_bytes(place)) {
    HIPPOCRYPT_TRY(const ProductMatrix matrix, read(place));
    const auto made = std::make_shared<const crypto::LanePolys>(
        crypto::compute_hints(matrix.view(), masks()->view(), sources_.threads));
    HIPPOCRYPT_TRY(found,
                   sources_.stored_hints.keep(name, {made, raw_bytes(made->view().words())}));
    product.was_computed = true;
  }
  product.hints = found;
  return found;
}

Result<Hash256> ServedMatrices::hint_hash(Place place) {
  HIPPOCRYPT_TRY(const SharedBytes bytes, hints(place));
  const std::scoped_lock making{at(place).mutex};
  // Only a holder of that mutex writes it.
  Hash256& known = hash_in(hashed_sites_[place.site], place.direction);
  if (known != Hash256{}) return known;
  const std::string name = file_name(place, "sha256");
  Hash256 hash{};
  if (const SharedBytes found = sources_.stored_hints.find(name);
      found && found->size() == hash.size()) {
    std::ranges::copy(*found, hash.begin());
  } else {
    hash = sha256(*bytes);
    release_mapped_pages(*bytes);
    HIPPOCRYPT_TRY_VOID(
        sources_.stored_hints.keep(name, SharedBytes{Bytes{hash.begin(), hash.end()}}));
  }
  const std::scoped_lock lock{mutex_};
  known = hash;
  return hash;
}

/// Returns the weights of the matrices whose hints must be computed.
Result<double> ServedMatrices::check_room(const std::vector<Place>& needed) const {
  std::uint64_t bytes = 0, work = 0;
  for (const Place place : needed) {
    if (has_stored_hints(place)) continue;
    bytes += hint_bytes(place) + outputs(place) * inputs(place);
    work += outputs(place) * inputs(place);
  }
  const char* const what = "the hints and weights of the blind server";
  const std::filesystem::path& folder = sources_.stored_hints.folder();
  HIPPOCRYPT_TRY_VOID(folder.empty() ? check_room_for(what, bytes)
                                     : check_disk_for(what, bytes, folder, hint_disk_remedy));
  return static_cast<double>(work);
}

Result<ServedMatrices::Prepared> ServedMatrices::prepare(const NeededProducts& needed,
                                                         bool states_hashes,
                                                         const WorkObserver& observer) {
  std::optional<FileLock> lock;
  if (const auto& folder = sources_.stored_weights.folder(); !folder.empty()) {
    HIPPOCRYPT_TRY(lock, wait_for_lock(folder / "lock", observer));
    sources_.stored_weights.remove_unfinished();
    sources_.stored_hints.remove_unfinished();
  }
  const auto is_needed = [&](Place place) {
    return needed.has(sites_[place.site].block, sites_[place.site].group, place.direction);
  };
  std::vector<Place> wanted = places();
  // A hospital drops the hints that a table does not name.
  std::erase_if(wanted, [&](Place place) {
    return !is_needed(place) && !(states_hashes && has_stored_hints(place));
  });
  HIPPOCRYPT_TRY(const double work, check_room(wanted));
  WorkMeter meter{observer, "computing hints", work};
  Prepared prepared;
  for (const Place place : wanted) {
    const bool was_stored = has_stored_hints(place);
    if (is_needed(place)) HIPPOCRYPT_TRY_VOID(weights(place));
    HIPPOCRYPT_TRY_VOID(hints(place));
    if (states_hashes) HIPPOCRYPT_TRY_VOID(hint_hash(place));
    (at(place).was_computed ? prepared.computed : prepared.found) += hint_bytes(place);
    HIPPOCRYPT_TRY_VOID(
        meter.advance(was_stored ? 0 : static_cast<double>(outputs(place) * inputs(place))));
  }
  const std::scoped_lock masks_lock{mutex_};
  masks_.reset();
  return prepared;
}

}  // namespace hippocrypt::protocol
