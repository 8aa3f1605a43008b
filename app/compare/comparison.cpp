#include "app/compare/comparison.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "app/common/shipped_files.hpp"
#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/scoring/scored_notes.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/suggest.hpp"
#include "base/file.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "task/answers/answer_score.hpp"

namespace hippocrypt::app::compare {
namespace {

namespace settings = federation::settings;

settings::Row row(const char* key, settings::Field field) {
  return {key, std::move(field), settings::Use::other, ""};
}

/// A path starts at the comparison's folder. If nothing is there, it may name a shipped file.
std::filesystem::path located(const Document& document, const std::string& name) {
  const auto beside = std::filesystem::absolute(document.path().parent_path() / name);
  const std::string shipped = own_or_example(name);
  if (is_there(beside) || !is_there(shipped)) {
    return beside.lexically_normal();
  }
  return std::filesystem::absolute(shipped);
}

void locate_paths(const Document& document, toml::node& node) {
  if (auto* text = node.as_string()) {
    if (!model::is_reserved_model_name(text->get()))
      *text = located(document, text->get()).string();
  } else if (auto* array = node.as_array()) {
    for (toml::node& entry : *array) locate_paths(document, entry);
  } else if (auto* table = node.as_table(); table != nullptr && table->contains("path")) {
    locate_paths(document, *table->get("path"));
  }
}

/// Returns whether a model's path is a Hub name that no file beside the comparison has.
bool names_hub_model(const Document& document, const toml::node& node) {
  const std::string text = node.value_or(std::string{});
  return model::is_hub_name(text) && !is_there(located(document, text));
}

/// Keys may be dotted, quoted or nested; all become "section.key=value".
void flatten(const Document& document, const std::string& key, toml::node& node,
             std::vector<std::string>& overrides) {
  if (key == "model.path" || key.ends_with(".notes")) {
    if (key != "model.path" || !names_hub_model(document, node)) locate_paths(document, node);
    if (auto* table = node.as_table()) table->is_inline(true);
  } else if (auto* table = node.as_table()) {
    const std::string prefix = key.empty() ? key : key + '.';
    for (auto&& [part, child] : *table)
      flatten(document, prefix + std::string{part.str()}, child, overrides);
    return;
  }
  std::string value = node.is_floating_point() ? value_text(node) : printed_toml(node);
  std::replace(value.begin(), value.end(), '\n', ' ');  // long lists are printed in lines
  overrides.push_back(key + '=' + value);
}

Changes read_changes(const Document& document, SectionReader& reader) {
  Changes changes;
  changes.place = document.place(reader.name("set"));
  reader.read({row("unset", settings::Words{&changes.unset, {}})});
  reader.section("set");
  const toml::node* node = document.find(reader.name("set"));
  if (node != nullptr && node->is_table()) {
    toml::table copy = *node->as_table();
    flatten(document, "", copy, changes.set);
  } else if (node != nullptr) {
    reader.complain("set", "must be a table of settings, such as { adapter.rank = 16 }");
  }
  return changes;
}

std::vector<double> read_epsilons(const Document& document, SectionReader& reader) {
  reader.section("epsilon");
  std::vector<double> epsilons;
  const toml::node* node = document.find("compare.epsilon");
  if (node == nullptr) return epsilons;
  if (const toml::array* list = node->as_array()) {
    for (const toml::node& entry : *list) {
      epsilons.push_back(entry.value<std::string>() == "inf" ? settings::infinite
                                                             : entry.value_or(0.0));
    }
  }
  if (epsilons.empty() ||
      !std::all_of(epsilons.begin(), epsilons.end(), [](double e) { return e > 0; })) {
    reader.complain("epsilon", "must be a list of numbers above 0, such as [1, 4, inf]");
  }
  return epsilons;
}

Status read_head(const Document& document, Comparison& comparison) {
  SectionReader reader{document, "compare"};
  std::string config, questions;
  std::vector<std::string> measures;
  reader.read({row("title", settings::text(comparison.title)),
               row("config", settings::text(config)),
               row("seeds", settings::whole(comparison.seeds, {fewest_seeds, most_seeds})),
               row("measures", settings::Words{&measures, {}}),
               row("questions", settings::text(questions))});
  const bool is_federation = document.find("model") != nullptr;
  if (!is_federation) reader.require("config", "the file of the federation that the arms change");
  if (is_federation && reader.has("config"))
    reader.complain("config", "this file is a federation itself; leave the key out");
  comparison.common = read_changes(document, reader);
  comparison.epsilons = read_epsilons(document, reader);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  if (config.empty() && !is_federation)
    return document.problem("compare.config", "must name a federation's file");
  if (!is_federation) comparison.config = located(document, config);
  if (!questions.empty()) comparison.questions = located(document, questions);
  if (!reader.has("measures")) return {};
  const auto named = measures_named(measures);
  if (!named) return document.problem("compare.measures", named.error().detail);
  comparison.measures = *named;
  comparison.has_default_measures = false;
  return {};
}

Result<std::vector<ArmSection>> read_sections(const Document& document) {
  const toml::node* node = document.find("arm");
  if (node == nullptr) return std::vector<ArmSection>(1);
  if (!node->is_array())
    return document.problem("arm", "must be a list; write [[arm]] above each arm");
  constexpr std::array ways{Hospitals::federated, Hospitals::alone, Hospitals::pooled};
  std::vector<ArmSection> sections;
  for (std::size_t i = 0; i < node->as_array()->size(); ++i) {
    ArmSection arm;
    SectionReader reader{document, "arm." + std::to_string(i)};
    reader.read({row("name", settings::text(arm.name)),
                 row("hospitals", settings::choice(arm.hospitals, ways))});
    const auto is_twin = [&](const ArmSection& other) { return other.name == arm.name; };
    if (arm.name.empty() || std::any_of(sections.begin(), sections.end(), is_twin)) {
      reader.complain("name", "every arm needs a name of its own");
    }
    arm.changes = read_changes(document, reader);
    HIPPOCRYPT_TRY_VOID(reader.finish());
    sections.push_back(std::move(arm));
  }
  return sections;
}

Result<task::AnswerKind> kind_of_heldout_answers(const federation::FederationConfig& base) {
  HIPPOCRYPT_TRY(const auto scored, read_scored_notes(note_sources(base), ScoredPart::heldout));
  HIPPOCRYPT_TRY(auto documents, task_of(base.task).known_documents(scored.notes, base.task));
  return task::answer_kind_of({{base.task}, std::move(documents)});
}

}  // namespace

const char* to_string(Hospitals hospitals) {
  return std::array{"federated", "alone", "pooled"}.at(static_cast<std::size_t>(hospitals));
}

Result<std::vector<Measure>> measures_named(const std::vector<std::string>& keys) {
  std::vector<std::string> known;
  std::vector<Measure> measures;
  for (const Measure& measure : all_measures) {
    known.emplace_back(measure.key);
    if (std::count(keys.begin(), keys.end(), measure.key) > 0) measures.push_back(measure);
  }
  const std::string advice = "; the measures are " + word_list(known, "and");
  const auto unknown = std::find_if(keys.begin(), keys.end(), [&](const std::string& key) {
    return std::count(known.begin(), known.end(), key) == 0;
  });
  if (unknown != keys.end())
    return Error{Errc::invalid_config, "no measure is called '" + *unknown + "'" + advice};
  if (keys.empty()) return Error{Errc::invalid_config, "no measure is named" + advice};
  return measures;
}

Status fit_measures_to_task(const federation::FederationConfig& base, Comparison& comparison) {
  const task::TaskConfig& task = base.task;
  const std::vector<std::string> of_answers{"exact", "rouge", "content"};
  const bool has_answers = type_of(task).has_free_answers;
  const bool adds_own =
      comparison.has_default_measures && task_measure_name(task) != nullptr && task.terms->empty();
  std::vector<std::string> keys;
  for (const Measure& measure : comparison.measures) {
    const std::string& key = keys.emplace_back(measure.key);
    if (!has_answers && std::ranges::contains(of_answers, key))
      return Error{Errc::invalid_config,
                   "the measure " + key + " needs the task generation; use f1 or loss"};
  }
  if (adds_own) keys.emplace_back("f1");
  if (adds_own && has_answers) keys.append_range(of_answers);
  bool has_values = false;
  if (has_answers && std::ranges::contains(keys, "f1")) {
    HIPPOCRYPT_TRY(const task::AnswerKind kind, kind_of_heldout_answers(base));
    has_values = kind == task::AnswerKind::values;
    if (!has_values) std::ranges::replace(keys, "f1", "rouge");
  }
  HIPPOCRYPT_TRY(comparison.measures, measures_named(keys));
  for (Measure& measure : comparison.measures) {
    const std::string_view key = measure.key;
    if (has_values && key == "f1") measure.title = "F1 of items in %";
    if (has_values && adds_own && (key == "rouge" || key == "content")) measure.is_shown = false;
  }
  return {};
}

Result<std::vector<ArmSection>> parse_arms(const std::vector<std::string>& tables) {
  const std::string text = fmt::format("arm = [{}]", fmt::join(tables, ",\n"));
  HIPPOCRYPT_TRY(const Document document, Document::parse(text, "--arm", {}));
  HIPPOCRYPT_TRY_VOID(check_sections(document, {"arm"}));
  return read_sections(document);
}

Result<Comparison> read_comparison(const std::filesystem::path& file) {
  HIPPOCRYPT_TRY(const Document document, Document::load(file, {}));
  Comparison comparison;
  comparison.title = file.stem().string();
  comparison.config = file;
  comparison.measures = measures_named({"loss", "epsilon", "seconds"}).value();
  if (document.find("compare") != nullptr || document.find("arm") != nullptr) {
    if (document.find("model") == nullptr)
      HIPPOCRYPT_TRY_VOID(check_sections(document, {"compare", "arm"}));
    HIPPOCRYPT_TRY_VOID(read_head(document, comparison));
  }
  HIPPOCRYPT_TRY(comparison.sections, read_sections(document));
  return comparison;
}

}  // namespace hippocrypt::app::compare
