#include "actors/hospital_spec.hpp"

#include "federation/common/ledger_place.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::actors {

std::shared_ptr<HospitalSpec> make_hospital_spec(
    std::shared_ptr<const federation::FederationConfig> config, std::size_t index,
    const std::filesystem::path& run_folder, const RandomFactory& random,
    const SecurePart& secure) {
  const std::string& name = config->hospitals[index].name;
  auto spec = std::make_shared<HospitalSpec>();
  spec->options.index = index;
  spec->options.run = run_folder.filename().string();
  // An absolute path stays.
  spec->options.ledger = run_folder / federation::ledger_of(config->privacy, name);
  spec->options.run_folder = run_folder;
  spec->options.noise_seed = federation::noise_seed_file(run_folder, name);
  spec->options.folder = run_folder / "hospitals" / name;
  spec->options.random = make_random(random, name);
  if (secure.terms) {
    const SecureGroup& group = secure.terms->group_of(index);
    spec->secure = std::make_shared<const federation::SecureRun>(
        federation::SecureRun{secure.terms->run, name, group.params, group.roster, secure.identity,
                              config->hospitals[index].weight});
    spec->secure_random = make_random(random, name + ", secure aggregation");
  }
  spec->options.config = std::move(config);
  return spec;
}

}  // namespace hippocrypt::actors
