#include "clinical/writers/label_studio.hpp"

#include <fmt/format.h>

#include <array>
#include <map>
#include <string_view>
#include <utility>

#include "clinical/writers/link_columns.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "task/config/links.hpp"

namespace hippocrypt::app {
namespace {

/// The choices belong to the region whose ID and place they repeat.
nlohmann::ordered_json choices_of_region(nlohmann::ordered_json region, std::string_view kind) {
  region["from_name"] = label_studio_assertion;
  region["type"] = "choices";
  region["value"].erase("labels");
  region["value"]["choices"] = task::names_of_assertions(task::assertions_of_kind(kind));
  return region;
}

std::string assertion_control(const std::vector<std::string>& assertions) {
  if (assertions.empty()) return {};
  std::string xml =
      fmt::format(R"(  <Choices name="{}" toName="text" perRegion="true" choice="multiple">)",
                  label_studio_assertion);
  for (const std::string& name : assertions)
    xml += fmt::format("\n    <Choice value=\"{}\"/>", name);
  return xml + "\n  </Choices>\n";
}

std::string relation_control(const task::TaskConfig& task) {
  std::string xml;
  for (const task::LinkType& link : task::link_types(task.links))
    xml += fmt::format("    <Relation value=\"{}\"/>\n", link.name);
  return xml.empty() ? xml : "  <Relations>\n" + xml + "  </Relations>\n";
}

}  // namespace

LabelingInterface LabelingInterface::of_task(const task::TaskConfig& task) {
  const task::TaskConfig offered = task_for_annotators(task);
  LabelingInterface project{.attributes = ~0U};
  for (const std::string& value : task.labels.empty() ? offered.kinds : task.labels)
    project.values.emplace(value, value);
  for (const task::LinkType& link : task::link_types(task.links))
    project.links.emplace(link.name, link.name);
  return project;
}

bool LabelingInterface::offers(const std::string& value) const {
  return values.contains(value) || (values.contains(std::string{task::bare_kind(value)}) &&
                                    (task::assertions_of_kind(value) & ~attributes) == 0);
}

nlohmann::ordered_json label_studio_prediction(const NoteResult& note,
                                               const std::string& model_version,
                                               const LabelingInterface& project) {
  auto results = nlohmann::ordered_json::array();
  const auto add = [&](const char* type, nlohmann::ordered_json value, double score) {
    results.push_back({{"id", fmt::format("s{}", results.size() + 1)},
                       {"from_name", project.from_name},
                       {"to_name", project.to_name},
                       {"type", type},
                       {"value", std::move(value)},
                       {"score", score}});
  };
  std::vector<nlohmann::ordered_json> ids;  // of each mention's region; null: it has none
  for (const notes::Mention& mention : note.mentions) {
    ids.emplace_back();
    const auto [begin, end] = mention.characters;
    if (begin == end || !project.offers(mention.kind)) continue;
    const bool has_attributes = !project.values.contains(mention.kind);
    const std::string kind{has_attributes ? task::bare_kind(mention.kind) : mention.kind};
    add("labels",
        {{"start", begin},
         {"end", end},
         {"text", mention.value},
         {"labels", nlohmann::ordered_json::array({project.values.at(kind)})}},
        as_in_table(mention.confidence));
    ids.back() = results.back()["id"];
    if (has_attributes) results.push_back(choices_of_region(results.back(), mention.kind));
  }
  // Label Studio's editor drops a second relation between the same regions.
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> relations;
  for (const auto& [name, from, to] : numbered_links(note.mentions)) {
    const auto offered = project.links.find(name);
    if (offered == project.links.end() || ids[from].is_null() || ids[to].is_null()) continue;
    const auto [relation, is_new] = relations.try_emplace({from, to}, results.size());
    if (is_new) {
      results.push_back({{"type", "relation"},
                         {"from_id", ids[from]},
                         {"to_id", ids[to]},
                         {"direction", "right"}});
    }
    results[relation->second]["labels"].push_back(offered->second);
  }
  auto choices = nlohmann::ordered_json::array();
  for (const LabelProbability& label : note.labels) {
    if (project.values.contains(label.label)) choices.push_back(project.values.at(label.label));
  }
  if (!choices.empty()) add("choices", {{"choices", std::move(choices)}}, note.confidence);
  return {
      {"model_version", model_version}, {"score", note.confidence}, {"result", std::move(results)}};
}

std::string label_studio_interface(const task::TaskConfig& task) {
  const task::TaskConfig offered = task_for_annotators(task);
  const bool has_spans = task.labels.empty();
  const char* const tag = has_spans ? "Label" : "Choice";
  // Label Studio's own colours for short names are hard to tell apart.
  constexpr std::array colours{"#0072b2", "#e69f00", "#009e73", "#cc79a7",
                               "#d55e00", "#56b4e9", "#7b3294", "#666666"};
  std::size_t number = 0;
  std::string entries;
  for (const std::string& name : has_spans ? offered.kinds : task.labels) {
    entries += fmt::format("    <{} value=\"", tag);
    for (const char c : name) {
      const bool is_markup = std::string_view{"&<>\""}.find(c) != std::string_view::npos;
      entries += is_markup ? fmt::format("&#{};", int{c}) : std::string{c};
    }
    if (has_spans) entries.append("\" background=\"").append(colours[number++ % colours.size()]);
    entries += "\"/>\n";
  }
  return fmt::format(
      "<View>\n  <{0}s name=\"label\" toName=\"text\"{1}>\n{2}  </{0}s>\n"
      "  <Text name=\"text\" value=\"$text\"/>\n{3}</View>\n",
      tag, task.multi_label || !task.fields.empty() ? " choice=\"multiple\"" : "", entries,
      assertion_control(offered.assertions) + relation_control(task));
}

}  // namespace hippocrypt::app
