#include "clinical/review/review_tasks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/records/page/svg_text.hpp"
#include "base/file.hpp"
#include "base/json_nesting.hpp"
#include "base/utf8.hpp"
#include "task/notes/fact_place.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char *case_key_field = "hippocrypt_case", *field_names_field = "hippocrypt_fields";
constexpr std::string_view annotation_source = "Label Studio";

std::string suggestion_line(const ReviewCase& one, const AskedField& field) {
  std::string line = field.name;
  for (const LikelyValue& likely : field.likeliest) {
    line += fmt::format("\n  {} ({:.0f} %)", likely.value, 100 * likely.probability);
    if (likely.begin == likely.end || likely.note >= one.notes.size()) continue;
    line.append(": ").append(
        CharacterIndex{one.notes[likely.note].text}.part(likely.begin, likely.end));
  }
  return line + '\n';
}

std::string joined_notes(std::span<const QueuedNote> notes, const char* title) {
  std::string text;
  for (const QueuedNote& note : notes)
    text += fmt::format("{}{} {}\n{}", text.empty() ? "" : "\n\n", title, note.note, note.text);
  return text;
}

nlohmann::json review_task(const ReviewCase& one, std::span<const QueuedNote> earlier,
                           const std::vector<std::string>& names, const std::string& marks) {
  std::string text = joined_notes(one.notes, "Note"), asked;
  if (!earlier.empty()) text += "\n\n" + joined_notes(earlier, "When it was decided: note");
  auto results = nlohmann::json::array();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto field = std::ranges::find(one.fields, names[i], &AskedField::name);
    std::vector<std::string> suggested;
    if (one.has_changed(names[i])) {
      suggested = one.decisions.at(names[i]);
      asked += fmt::format("{}\n  decided as {} before the text changed\n", names[i],
                           fmt::join(suggested, "; "));
    } else if (field != one.fields.end() && !one.decisions.contains(names[i])) {
      suggested = field->chosen;
      asked += suggestion_line(one, *field);
    }
    if (suggested.empty()) continue;
    results.push_back({{"from_name", fmt::format("field{}", i)},
                       {"to_name", "text"},
                       {"type", "choices"},
                       {"value", {{"choices", suggested}}}});
  }
  nlohmann::json task{{"data",
                       {{"patient_id", one.patient},
                        {"text", text},
                        {"asked", asked},
                        {case_key_field, one.key},
                        {field_names_field, names},
                        {notes::origin_field, marks}}}};
  if (!results.empty())
    task["predictions"].push_back({{"model_version", "Hippocrypt review"}, {"result", results}});
  return task;
}

std::vector<std::string> field_names_of(const ReviewQueue& queue) {
  std::vector<std::string> names;
  for (const ReviewField& field : queue.fields()) names.push_back(field.name);
  return names;
}

/// Returns who made an annotation, when, and what names it in every later export.
Decision origin_of_annotation(const nlohmann::json& annotation) {
  Decision origin{.field = {}, .values = {}, .source = std::string{annotation_source}};
  nlohmann::json user = annotation.value("completed_by", nlohmann::json{});
  if (user.is_object()) user = user.value("email", user.value("id", nlohmann::json{}));
  if (user.is_string()) origin.reviewer = user;
  if (user.is_number()) origin.reviewer = "user " + user.dump();
  if (const auto id = annotation.value("id", nlohmann::json{}); id.is_number())
    origin.source += ", annotation " + id.dump();
  if (const auto time = annotation.value("updated_at", nlohmann::json{}); time.is_string())
    origin.time = shown(time.get<std::string>());
  return origin;
}

/// Stores one export's annotations. Its functions throw nlohmann's exceptions at other shapes.
struct AnnotationImport {
  ReviewQueue& queue;
  bool replaces;
  std::vector<std::string> names = field_names_of(queue);
  ImportedDecisions all = {};

  /// Every export repeats all annotations, and an old export may be imported after a newer one.
  static bool is_known(const ReviewCase& one, const Decision& given) {
    const Decision* newest = nullptr;
    for (const Decision& known : one.history) {
      if (known.key == one.key && known.field == given.field && known.source == given.source)
        newest = &known;
    }
    if (newest == nullptr) return false;
    return std::ranges::is_permutation(newest->values, given.values) ||
           (!given.time.empty() && given.time < newest->time);
  }

  static bool may_replace(const ReviewCase& one, const Decision& given, bool is_ground_truth) {
    const auto last =
        std::ranges::find(one.history.rbegin(), one.history.rend(), given.field, &Decision::field);
    if (last == one.history.rend() || (one.has_changed(given.field) && one.is_current)) return true;
    if (is_ground_truth) return last->key == one.key && last->source.starts_with(annotation_source);
    return last->source == given.source && given.source != annotation_source;
  }

  Status store(const std::string& key, const Decision& given, bool is_ground_truth) {
    HIPPOCRYPT_TRY(ReviewCase one, queue.find(key));
    if (!replaces && is_known(one, given)) return {};
    const bool is_free = replaces || may_replace(one, given, is_ground_truth);
    const std::vector<std::string>& stored = one.decisions[given.field];
    if (!is_free && !stored.empty() && !std::ranges::is_permutation(stored, given.values)) {
      return Error{Errc::mismatch,
                   fmt::format("{} was decided elsewhere as '{}'; give --replace to store '{}' "
                               "instead",
                               shown(given.field), shown(fmt::to_string(fmt::join(stored, "; "))),
                               shown(fmt::to_string(fmt::join(given.values, "; "))))};
    }
    // A task that confirms a typed value has it among its choices.
    return queue.decide(key, given, stored, stored == given.values);
  }

  Status take_annotation(const nlohmann::json& task, const nlohmann::json& annotation) {
    const auto of_task = task.at("data").value(field_names_field, names);
    for (const nlohmann::json& result : annotation.at("result")) {
      for (std::size_t i = 0; i < of_task.size(); ++i) {
        if (result.value("from_name", "") != fmt::format("field{}", i)) continue;
        Decision given = origin_of_annotation(annotation);
        given.field = of_task[i];
        result.at("value").at("choices").get_to(given.values);
        const Status stored = store(task.at("data").at(case_key_field), given,
                                    annotation.value("ground_truth", false));
        if (!stored && stored.error().code == Errc::io) return stored;
        if (stored) ++all.stored;
        if (!stored) {
          all.refusals.push_back(
              fmt::format("task {}: {}", task.value("id", 0), stored.error().detail));
        }
      }
    }
    return {};
  }

  Status take_task(const nlohmann::json& task) {
    const auto is_truth = [](const nlohmann::json& one) {
      return one.value("ground_truth", false);
    };
    const bool has_truth = std::ranges::any_of(task.at("annotations"), is_truth);
    for (const nlohmann::json& annotation : task.at("annotations")) {
      if (annotation.value("was_cancelled", false) || has_truth != is_truth(annotation)) continue;
      HIPPOCRYPT_TRY_VOID(take_annotation(task, annotation));
    }
    return {};
  }
};

}  // namespace

Result<std::string> review_tasks(ReviewQueue& queue) {
  const std::vector<std::string> names = field_names_of(queue);
  const auto& marks = queue.about().marks;
  std::string tasks;
  Status read;
  HIPPOCRYPT_TRY_VOID(queue.for_each(ReviewQueue::Part::waiting, [&](const ReviewCase& one) {
    const auto earlier = queue.earlier_notes(one);
    if (!earlier) read = earlier.error();
    if (!earlier) return;
    const nlohmann::json task = review_task(one.for_reviewer(), *earlier, names,
                                            marks.contains(one.model) ? marks.at(one.model) : "");
    tasks += (tasks.empty() ? "" : ",") + task.dump() + '\n';
  }));
  HIPPOCRYPT_TRY_VOID(read);
  return "[\n" + tasks + "]\n";
}

std::string review_interface(const ReviewQueue& queue) {
  std::string xml =
      "<View>\n  <Header value=\"Fields to decide\"/>\n  <Text name=\"asked\" value=\"$asked\"/>\n";
  for (std::size_t i = 0; const ReviewField& field : queue.fields()) {
    xml += fmt::format(
        "  <Header value=\"{}\"/>\n"
        "  <Choices name=\"field{}\" toName=\"text\" choice=\"{}\" layout=\"select\">\n",
        markup_text(field.name), i++, field.multi_label ? "multiple" : "single");
    std::vector<std::string> values = field.values;
    values.insert(values.end(), {value_not_stated, value_not_listed});
    for (const std::string& value : values)
      xml += fmt::format("    <Choice value=\"{}\"/>\n", markup_text(value));
    xml += "  </Choices>\n";
  }
  return xml + "  <Text name=\"text\" value=\"$text\"/>\n</View>\n";
}

Result<ImportedDecisions> import_review_tasks(const std::string& file, ReviewQueue& queue,
                                              bool replaces) {
  HIPPOCRYPT_TRY(const std::string text, read_text_file(file, std::size_t{1} << 29));
  const Error other{Errc::malformed,
                    file +
                        " is no export of a review queue's tasks; export the project from Label "
                        "Studio as JSON, not as JSON-MIN"};
  if (is_nested_deeper(text, 32)) return other;
  AnnotationImport annotations{queue, replaces};
  try {
    for (const nlohmann::json& task : nlohmann::json::parse(text))
      HIPPOCRYPT_TRY_VOID(annotations.take_task(task));
  } catch (const nlohmann::json::exception&) {
    return other;
  }
  return annotations.all;
}

}  // namespace hippocrypt::app
