#include "inference/writers/label_studio.hpp"

#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

namespace hippocrypt::app {
namespace {

/// The choices belong to the region whose ID and place they repeat.
nlohmann::ordered_json choices_of_region(nlohmann::ordered_json region,
                                         const std::vector<std::string>& choices) {
  region["from_name"] = label_studio_assertion;
  region["type"] = "choices";
  region["value"].erase("labels");
  region["value"]["choices"] = choices;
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

}  // namespace

nlohmann::ordered_json label_studio_prediction(const NoteResult& note,
                                               const std::string& model_version,
                                               const LabelStudioNames& names) {
  auto results = nlohmann::ordered_json::array();
  const auto add = [&](const char* type, nlohmann::ordered_json value, double score) {
    results.push_back({{"id", fmt::format("s{}", results.size() + 1)},
                       {"from_name", names.from_name},
                       {"to_name", names.to_name},
                       {"type", type},
                       {"value", std::move(value)},
                       {"score", score}});
  };
  for (const NoteMention& mention : note.mentions) {
    if (mention.begin == mention.end) continue;
    add("labels",
        {{"start", mention.begin},
         {"end", mention.end},
         {"text", mention.value},
         {"labels", nlohmann::ordered_json::array({mention.kind})}},
        mention.confidence);
    if (!mention.attributes.empty())
      results.push_back(choices_of_region(results.back(), mention.attributes));
  }
  auto choices = nlohmann::ordered_json::array();
  for (const NoteLabel& label : note.labels) choices.push_back(label.name);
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
      tag, task.multi_label ? " choice=\"multiple\"" : "", entries,
      assertion_control(offered.assertions));
}

}  // namespace hippocrypt::app
