#include "clinical/writers/labeling_interface.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/characters.hpp"
#include "base/link_name.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "clinical/extraction/assertion.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/xml_reader.hpp"

namespace hippocrypt::app {
namespace {

class InterfaceControls final : public notes::XmlHandler {
 public:
  explicit InterfaceControls(const task::TaskConfig& task)
      : entry_{task.labels.empty() ? "Label" : "Choice"},
        values_{task.labels.empty() ? task_for_annotators(task).kinds : task.labels} {
    for (const std::string& value : values_) by_key_.emplace(task::label_key(value), value);
    for (const std::string& value : suggested_values(task))
      by_key_.emplace(task::label_key(value), value);
  }

  Status begin(std::string_view name, const notes::XmlAttributes& attributes) override {
    const auto get = [&attributes](const char* key) { return std::string{attributes.get(key)}; };
    if (name == "Text" && get("value").starts_with('$') && get("valueType") != "url")
      fields_[get("name")] = get("value").substr(1);
    if (name == "Relation") links_.emplace(link_name(get("value")), get("value"));
    if (name == "Choices")
      is_in_assertions_ = get("name") == label_studio_assertion && get("perRegion") == "true";
    if (name == "Choice" && is_in_assertions_)
      assertions_.push_back(get(get("alias").empty() ? "value" : "alias"));
    if (name == entry_ + 's') {
      is_in_control_ = task::is_task_value(get("name")) && task::is_task_value(get("toName"));
      if (is_in_control_) controls_.push_back({get("name"), get("toName")});
    }
    if (name != entry_ || !is_in_control_) return {};
    const std::string stored = get(get("alias").empty() ? "value" : "alias");
    offer(get("value"), stored);
    offer(stored, stored);
    for (std::string_view rest = attributes.get("predicted_values"); !rest.empty();)
      offer(cut_at(rest, ','), stored);
    return {};
  }
  Status end(std::string_view name) override {
    if (name == entry_ + 's') is_in_control_ = false;
    return {};
  }
  Status text(std::string_view /*piece*/) override { return {}; }

  Result<LabelingInterface> best() const {
    LabelingInterface found;
    for (const LabelingInterface& control : controls_) {
      auto field = fields_.end();
      for (std::string_view names = control.to_name; field == fields_.end() && !names.empty();)
        field = fields_.find(std::string{after_spaces(cut_at(names, ','))});
      if (field == fields_.end() || control.values.size() <= found.values.size()) continue;
      found = {control.from_name,
               field->first,
               field->second,
               control.values,
               task::assertion_set(assertions_),
               links_};
    }
    if (!found.values.empty()) return found;
    return Error{Errc::mismatch,
                 fmt::format("the labeling interface has no <{}s> for an inline <Text> with one of "
                             "the model's values ({}); use the one from GET /labeling-interface",
                             entry_, fmt::join(values_, ", "))};
  }

 private:
  void offer(std::string_view spelling, const std::string& stored) {
    const auto own = by_key_.find(task::label_key(spelling));
    if (own != by_key_.end() && task::is_task_value(stored))
      controls_.back().values.emplace(own->second, stored);
  }

  std::string entry_;
  std::vector<std::string> values_;
  std::map<std::string, std::string> by_key_, fields_;
  std::map<std::string, std::string, std::less<>> links_;
  std::vector<LabelingInterface> controls_;
  std::vector<std::string> assertions_;
  bool is_in_control_ = false, is_in_assertions_ = false;
};

/// Returns the text of a task, whose field may be nested as in "note.text".
Result<std::string> text_of_task(const nlohmann::json& data, const std::string& field) {
  const nlohmann::json* text = &request_field(data, field);
  if (!data.contains(field)) {
    text = &data;
    for (std::string_view path = field; !path.empty();)
      text = &request_field(*text, std::string{cut_at(path, '.')});
  }
  // Label Studio stores the lines of an imported text file under "$undefined$".
  if (text->is_null()) text = &request_field(data, "$undefined$");
  if (text->is_number()) return text->dump();
  if (!text->is_string())
    return Error{Errc::mismatch,
                 "has no text in the field that the labeling interface's <Text> names; correct the "
                 "interface or the task"};
  if (count_characters(text->get_ref<const std::string&>()) <= most_served_note_characters)
    return text->get<std::string>();
  return Error{Errc::limit_exceeded, fmt::format("has more than {} characters; import it in parts",
                                                 most_served_note_characters)};
}

}  // namespace

std::string project_version(const LabelingInterface& project, const task::TaskConfig& task,
                            const std::string& version) {
  const auto offer = [&task](const LabelingInterface& one) {
    std::string text = fmt::format("{} {} {}", one.from_name, one.to_name, one.links);
    for (const std::string& value : suggested_values(task)) text += one.offers(value) ? '+' : '-';
    return text + fmt::format("{}", one.values);
  };
  const std::string own = offer(project);
  if (own == offer(LabelingInterface::of_task(task))) return version;
  return version + '-' + to_hex(sha256(as_bytes(own))).substr(0, 8);
}

std::vector<std::string> suggested_values(const task::TaskConfig& task) {
  return task.labels.empty() ? task::predicted_kinds({task}) : task.labels;
}

Result<LabelingInterface> read_labeling_interface(const nlohmann::json& xml,
                                                  const task::TaskConfig& task) {
  if (!xml.is_string() && !xml.is_null())
    return Error{Errc::malformed, "the labeling interface is no string; send its XML as one"};
  const std::string text = xml.is_null() ? label_studio_interface(task) : xml.get<std::string>();
  InterfaceControls controls{task};
  notes::XmlReader reader{controls, true};
  if (reader.add(text) && reader.finish()) return controls.best();
  return Error{Errc::mismatch,
               "the labeling interface is not plain XML; use the one from GET /labeling-interface"};
}

Result<NoteRequest> read_prediction_request(const nlohmann::json& body,
                                            const task::TaskConfig& task,
                                            const std::string& version, const std::string& origin) {
  const nlohmann::json& tasks = request_field(body, "tasks");
  const auto has_data = [](const auto& one) { return request_field(one, "data").is_object(); };
  if (!tasks.is_array() || !std::all_of(tasks.begin(), tasks.end(), has_data))
    return Error{Errc::malformed, R"(tasks are missing; send {"tasks": [{"data": {...}}]})"};
  HIPPOCRYPT_TRY(const LabelingInterface project,
                 read_labeling_interface(request_field(body, "label_config"), task));
  NoteRequest request{.version = project_version(project, task, version)};
  std::vector<std::string> faults;  // of each task
  for (const nlohmann::json& one : tasks) {
    const Result<std::string> text = text_of_task(one["data"], project.field);
    const std::string& fault = faults.emplace_back(
        text ? ""
             : fmt::format("task {} of the request {}", faults.size() + 1, text.error().detail));
    if (!text && tasks.size() == 1) return text.error().with_detail(fault);
    if (request.warning.empty()) request.warning = fault;
    if (text) request.input.emplace_back().text = *text;
  }
  if (request.input.empty() && !tasks.empty()) return Error{Errc::mismatch, request.warning};
  request.reply = [project, own = request.version, origin,
                   faults](const std::vector<NoteResult>& answers) {
    auto results = nlohmann::ordered_json::array();
    auto answer = answers.begin();
    for (const std::string& fault : faults) {
      // Label Studio stores no prediction that lacks a result, and so asks for this task again.
      if (!fault.empty()) {
        results.push_back({{"error", fault}});
        continue;
      }
      auto& regions =
          results.emplace_back(label_studio_prediction(*answer++, own, project))["result"];
      // Label Studio stores no other field of a prediction than its regions and its version.
      if (!regions.empty() && !origin.empty())
        regions.front()["meta"][notes::origin_field] = origin;
    }
    return nlohmann::ordered_json{{"results", std::move(results)}};
  };
  return request;
}

}  // namespace hippocrypt::app
