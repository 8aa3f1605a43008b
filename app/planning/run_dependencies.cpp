#include "app/planning/run_dependencies.hpp"

#include "app/inference/pipeline/pipeline_models.hpp"
#include "app/inference/scoring/count_details.hpp"
#include "app/inference/session/model_origin.hpp"
#include "federation/adapter/start_adapter.hpp"

namespace hippocrypt::app {

Result<RunDependencies> find_dependencies(federation::RunNotes& notes,
                                          std::span<const std::size_t> hospitals,
                                          const std::filesystem::path& first_adapter) {
  const federation::FederationConfig& config = notes.config();
  std::vector<privacy::Dependency> used;
  // check_count_details refuses a second model that cannot be found.
  if (const ModelOptions counting = counting_options(config); !counting.assertion.empty()) {
    if (const auto second = assertion_model_options(counting)) {
      HIPPOCRYPT_TRY(auto history, history_of_model(*second));
      used.push_back({"evaluation.assertion (" + counting.assertion + ")", std::move(history)});
    }
  }
  notes::OriginMarks seen;  // The hospitals of a group share their files.
  for (const std::size_t index : hospitals) {
    const auto own = notes.of(index);
    if (!own || (*own)->file.report.origins == seen) continue;
    seen = (*own)->file.report.origins;
    std::ranges::move(models_of_marks(seen, config.hospitals[index].notes_name()),
                      std::back_inserter(used));
  }
  HIPPOCRYPT_TRY(auto all, federation::initial_dependencies(config, first_adapter));
  all.insert(all.end(), used.begin(), used.end());
  return RunDependencies{std::move(all), inherited_history(used)};
}

}  // namespace hippocrypt::app
