#include "app/inference/weights/hospital_part.hpp"

#include "federation/client/backend/own_check_key.hpp"
#include "federation/protocol/client/check_key_file.hpp"
#include "model/files/home_blocks.hpp"
#include "model/files/packed_blocks.hpp"
#include "model/linear/packed_oracle.hpp"
#include "model/source/write_model.hpp"

namespace hippocrypt::app {
namespace {

Status write_local_layers(const model::ModelBundle& bundle, const std::filesystem::path& folder,
                          std::size_t count, const WorkObserver& observer) {
  const model::ConvertedModel& whole = *bundle.converted;
  const model::ModelConfig& shape = bundle.model.config;
  const bool packs = count > 0 && model::packs_local_layers(shape);
  model::remove_packed_blocks(folder);
  HIPPOCRYPT_TRY_VOID(
      model::save_home_blocks(folder, shape, whole.frozen, whole.part.weights, packs ? 0 : count));
  if (!packs) return {};
  HIPPOCRYPT_TRY(const auto local,
                 model::open_model_packed(
                     bundle.name, {.note = observer.note, .is_stopped = observer.is_stopped}));
  return model::save_packed_blocks(folder, shape, *local.packed, count);
}

}  // namespace

Result<model::ModelBundle> open_for_part(const std::string& spec, std::size_t exact_channels,
                                         bool two_trips, const WorkObserver& observer) {
  if (model::is_hospital_part(spec)) return model::open_weights(spec).error();
  return model::open_hospital_model(spec, {{two_trips}, exact_channels, observer});
}

Result<std::vector<std::string>> write_part(const model::ModelBundle& bundle,
                                            const std::filesystem::path& folder,
                                            std::size_t local_layers,
                                            const WorkObserver& observer) {
  HIPPOCRYPT_CHECK(bundle.converted.has_value());
  const model::ConvertedModel& whole = *bundle.converted;
  const model::ModelConfig& shape = bundle.model.config;
  HIPPOCRYPT_TRY(const auto key, federation::draw_check_key(shape, whole.frozen, true, observer));
  HIPPOCRYPT_TRY(auto texts, model::write_hospital_part(bundle, whole.part, folder));
  HIPPOCRYPT_TRY_VOID(
      protocol::save_check_key(folder / protocol::check_key_name, *key, whole.part.weights));
  HIPPOCRYPT_TRY_VOID(write_local_layers(bundle, folder, local_layers, observer));
  return texts;
}

}  // namespace hippocrypt::app
