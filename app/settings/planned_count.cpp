#include "app/settings/planned_count.hpp"

#include "app/settings/load_config.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {

std::string training_name(const Document& settings) {
  return settings.root()["run"]["name"].value_or(federation::RunConfig{}.name);
}

namespace {

std::string count_name(const Document& settings) { return "count-" + training_name(settings); }

}  // namespace

std::vector<std::string> count_overrides(const Document& settings) {
  if (!settings.root()["evaluation"]["count_first"].value_or(false)) return {};
  return {"run.name=" + count_name(settings), "evaluation.count=annotations",
          "evaluation.count_first=false"};
}

std::vector<std::string> next_run_overrides(const Document& settings,
                                            const std::filesystem::path& runs,
                                            const std::string& named) {
  bool is_due =
      federation::is_run_of(std::filesystem::path{named}.filename(), count_name(settings));
  if (named.empty() && !federation::newest_run_of(runs, training_name(settings))) {
    const auto count = federation::newest_run_of(runs, count_name(settings));
    const auto record = federation::load_run_record(count.value_or(runs));
    is_due = !record || record->status != federation::RunStatus::finished;
  }
  return is_due ? count_overrides(settings) : std::vector<std::string>{};
}

std::vector<federation::Setting> rules_of_count(const Document& settings,
                                                const std::filesystem::path& runs) {
  const auto count = federation::newest_run_of(runs, count_name(settings));
  if (!count || settings.find("adapter.start") != nullptr) return {};
  const auto record = federation::read_adapter_record(*count);
  if (!record || !*record) return {};
  const task::TaskConfig& task = (*record)->task;
  if (settings.root()["task"]["type"] != task.type) return {};
  std::vector<federation::Setting> rules;
  for (const auto& [key, is_first] :
       {std::pair{"task.reading", task.writes_answers() && task.reading == 1},
        {"task.structure", task.tagging == task::Tagging::mentions && task.structure == 1}}) {
    if (is_first && settings.find(key) == nullptr) rules.push_back({key, "1"});
  }
  if (task.matches_names() && !task.reads_phrases() && settings.find("task.matching") == nullptr)
    rules.push_back({"task.matching", std::to_string(task.matching)});
  return rules;
}

Result<federation::FederationConfig> read_planned_count(Document settings,
                                                        const std::vector<std::string>& more) {
  for (const auto& overrides : {count_overrides(settings), more}) {
    for (const std::string& text : overrides) HIPPOCRYPT_TRY_VOID(settings.apply(text));
  }
  return read_federation(settings, federation::PartyRole::hospital);
}

}  // namespace hippocrypt::app
