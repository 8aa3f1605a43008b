#include "clinical/annotations/label_studio.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/utf8.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::notes {
namespace {

using TaskJson = nlohmann::json;

/// Returns null where there is no such member.
const TaskJson& task_member(const TaskJson& object, const char* key) {
  static const TaskJson none;
  const auto found = object.find(key);
  return found == object.end() ? none : *found;
}

std::string task_word(const TaskJson& value) {
  if (value.is_string()) return value.get<std::string>();
  return value.is_number() ? value.dump() : "";
}

/// Returns what was chosen in a result; a path through a taxonomy is joined by '/'.
Result<std::vector<std::string>> chosen_in(const TaskJson& value) {
  std::vector<std::string> words;
  for (const char* key : {"labels", "choices", "taxonomy", "rating", "number"}) {
    for (const TaskJson& entry : task_member(value, key)) {
      std::string word;
      for (const TaskJson& step : entry)
        word.append(word.empty() ? "" : "/").append(task_word(step));
      if (word.size() > max_name_bytes || words.size() == max_mention_parts) {
        return Error{Errc::malformed,
                     fmt::format("a result may have {} labels or choices, of at most {} bytes each",
                                 max_mention_parts, max_name_bytes)};
      }
      if (!word.empty()) words.push_back(std::move(word));
    }
  }
  return words;
}

struct TaskRegion {
  Mark mention;
  std::vector<std::string> kinds;
  std::vector<std::string> paths;  // of a <Taxonomy>, which are the kinds if there are no others
};

/// The results of one region share its id, and its offsets.
using TaskRegions = std::map<std::tuple<std::size_t, std::size_t, std::string>, TaskRegion>;

Status add_to_region(const TaskJson& result, std::vector<std::string> words, bool is_chosen,
                     const AttributeMeanings& meanings, TaskRegions& regions) {
  const TaskJson& value = task_member(result, "value");
  const TaskJson &start = task_member(value, "start"), &end = task_member(value, "end");
  if (!start.is_number_unsigned() || !end.is_number_unsigned()) {
    return Error{Errc::unsupported,
                 "a region is not marked by offsets into plain text; annotate with Label Studio's "
                 "<Text> and <Labels>, or read the texts without annotations with " +
                     how_to_set("label", "none")};
  }
  const Stretch place{start.get<std::size_t>(), end.get<std::size_t>()};
  TaskRegion& region = regions[{place.begin, place.end, task_word(task_member(result, "id"))}];
  region.mention.pieces = {place};
  region.mention.id = task_word(task_member(result, "id"));
  const bool has_paths = is_chosen && value.contains("taxonomy") && !meanings.has_first_rules() &&
                         region.kinds.empty();
  if (has_paths) region.paths = words;
  if (value.contains("labels") || has_paths)
    region.mention.quote = task_word(task_member(value, "text"));
  const std::string name = shown(task_word(task_member(result, "from_name")), max_name_bytes);
  if (!meanings.has_first_rules()) {
    if (value.contains("labels") && words.empty()) words.emplace_back();
    add_span_field(region.mention, {"result", JsonType::object, result.dump()}, meanings, true);
    // A <TextArea> and a region's note hold what an annotator has typed.
    for (const TaskJson* owner : {&value, &task_member(result, "meta")}) {
      const TaskJson& typed = task_member(*owner, "text");
      if (typed.is_array())
        add_span_field(region.mention,
                       {owner == &value ? name : "meta", JsonType::array, typed.dump()}, meanings);
    }
  }
  for (std::string& word : words) {
    if (value.contains("labels")) {
      region.kinds.push_back(std::move(word));
    } else {
      region.mention.attributes.push_back({name, std::move(word)});
    }
  }
  if (std::max(region.kinds.size(), region.mention.attributes.size()) <= max_mention_parts) {
    return {};
  }
  return Error{Errc::malformed,
               fmt::format("a region has more than {} labels or choices", max_mention_parts)};
}

void add_task_relation(const TaskJson& result, Marks& marks) {
  MarkLink link{
      {}, task_word(task_member(result, "from_id")), task_word(task_member(result, "to_id"))};
  if (task_member(result, "direction") == "left") std::swap(link.from, link.to);
  marks.relations.emplace();
  const TaskJson& names = task_member(result, "labels");
  if (link.from.size() + link.to.size() > max_name_bytes) link = {};
  if (names.empty()) marks.links.push_back(link);
  for (const TaskJson& name : names) {
    link.name = *marks.relations.insert(task_word(name)).first;
    marks.links.push_back(link);
  }
}

Status read_task_results(const TaskJson& results, const NoteSource& source, bool& is_control_found,
                         Marks& marks, NoteFileReport& report) {
  const std::string& control = source.options().label;
  TaskRegions regions;
  const AttributeMeanings& meanings = source.clinical->annotations().meanings();
  std::map<std::pair<TaskJson, TaskJson>, std::set<std::string>> qualifiers;  // of other controls
  for (const TaskJson& result : results) {
    if (task_member(result, "type") == "relation") {
      report.count(marked_relations);
      add_task_relation(result, marks);
    }
    const TaskJson& value = task_member(result, "value");
    const bool is_region = value.contains("start");
    const bool is_attribute =
        is_region && (value.contains("choices") || value.contains("taxonomy"));
    const bool is_named = task_word(task_member(result, "from_name")) == control;
    is_control_found |= is_named;
    const bool is_chosen = control.empty() || is_named;
    if (!is_chosen && !is_attribute) {
      for (const TaskJson& label : task_member(value, "labels")) {
        if (!meanings.qualifies(task_word(label))) continue;
        qualifiers[{task_member(value, "start"), task_member(value, "end")}].insert(
            task_word(label));
      }
      continue;
    }
    HIPPOCRYPT_TRY(std::vector<std::string> words, chosen_in(value));
    if (is_region) {
      HIPPOCRYPT_TRY_VOID(add_to_region(result, std::move(words), is_chosen, meanings, regions));
    } else if (!words.empty()) {
      marks.questions.insert(task_word(task_member(result, "from_name")));
      marks.labels.insert(marks.labels.end(), words.begin(), words.end());
    }
  }
  for (auto& [place, region] : regions) {
    auto& attributes = region.mention.attributes;
    if (region.kinds.empty()) {
      region.kinds = region.paths;
      for (const auto& path : region.paths)
        std::erase_if(attributes, [&path](const auto& a) { return a.value == path; });
    }
    for (const auto& word : qualifiers[{std::get<0>(place), std::get<1>(place)}])
      attributes.push_back({word});
    // A region that has only a choice, as with <Choices> that stand in for labels, is no fact.
    for (std::string& kind : region.kinds) {
      region.mention.kind = std::move(kind);
      HIPPOCRYPT_TRY_VOID(marks.add(region.mention));
    }
  }
  return {};
}

/// An annotation that somebody has submitted or updated has a lead time or a last editor.
bool is_accepted_in_bulk(const TaskJson& annotation) {
  return !task_member(annotation, "parent_prediction").is_null() &&
         annotation.contains("lead_time") && task_member(annotation, "lead_time").is_null() &&
         task_member(annotation, "updated_by").is_null();
}

/// Returns what an annotation says, whatever its order and its IDs.
std::set<std::string> statements_of(const Marks& marks) {
  std::set<std::string> all{marks.labels.begin(), marks.labels.end()};
  for (const Mark& mention : marks.mentions) {
    const auto span =
        fmt::format("{} {} {} ", mention.pieces[0].begin, mention.pieces[0].end, mention.kind);
    all.insert(span);
    for (const MentionAttribute& a : mention.attributes) all.insert(span + a.name + ' ' + a.value);
  }
  return all;
}

}  // namespace

Result<bool> read_task_annotations(std::string_view list, bool& is_control_found, Marks& marks,
                                   NoteSource& source) {
  NoteFileReport& report = source.report;
  const TaskJson annotations = TaskJson::parse(list, nullptr, false);
  if (annotations.empty()) return true;
  const bool is_first = source.options().has_first_rules();
  std::vector<const TaskJson*> finished;
  bool has_unreviewed = false;
  for (const TaskJson& annotation : annotations) {
    if (task_member(annotation, "was_cancelled") == true) continue;
    if (task_member(annotation, "skipped") == true) continue;
    if (task_member(annotation, "last_action") == "rejected" && !is_first) continue;
    if (is_accepted_in_bulk(annotation) && !is_first && !source.options().is_verbatim) {
      has_unreviewed = true;
      continue;
    }
    if (!task_member(annotation, "result").is_array()) {
      return Error{
          Errc::malformed,
          "an annotation has no list 'result'; export the tasks from Label Studio as JSON, "
          "or read the texts without annotations with " +
              how_to_set("label", "none")};
    }
    finished.push_back(&annotation);
  }
  if (finished.empty()) {
    report.count(has_unreviewed ? unreviewed_suggestions : skipped_tasks);
    return false;
  }
  const auto truth = std::ranges::find_if(finished, [&](const TaskJson* annotation) {
    return task_member(*annotation, "ground_truth") == true ||
           (task_member(*annotation, "honeypot") == true && !is_first);
  });
  const TaskJson& used = truth == finished.end() ? *finished.front() : **truth;
  report.count(further_annotators, finished.size() - 1);
  if (!task_member(used, "parent_prediction").is_null()) report.origins.emplace(predictions_mark);
  marks.is_done = true;
  HIPPOCRYPT_TRY_VOID(
      read_task_results(task_member(used, "result"), source, is_control_found, marks, report));
  const auto differs = [&, said = statements_of(marks)](const TaskJson* annotation) {
    Marks other;
    NoteFileReport unused;
    return !read_task_results(task_member(*annotation, "result"), source, is_control_found, other,
                              unused) ||
           statements_of(other) != said;
  };
  if (finished.size() > 1 && std::ranges::any_of(finished, differs)) report.count(disagreements);
  return true;
}

Status refuse_choices_without_region(const JsonField& field, const AttributeMeanings& meanings) {
  std::vector<JsonField> choices{field};
  if (field.type == JsonType::array) {
    HIPPOCRYPT_TRY(choices, split_json(field.value));
  }
  const bool is_known = meanings.is_attribute(field.name);
  const auto may_qualify = [&](const JsonField& choice) {
    if (choice.type == JsonType::null || choice.value.empty()) return false;
    const auto meaning = meanings.of({field.name, choice.value});
    return meaning ? meaning->prefixes != 0 || meaning->drops : is_known;
  };
  if (field.name.size() > max_name_bytes || std::ranges::none_of(choices, may_qualify)) return {};
  return Error{
      Errc::unsupported,
      fmt::format("the field '{}' may say that a fact does not hold, but Label Studio's "
                  "JSON-MIN does not say which; export the tasks as JSON, or, if the field "
                  "is about the whole text, pass over it with {}",
                  shown(field.name), how_to_set("attributes", shown(field.name) + "=ignore"))};
}

Status refuse_linked_text(const std::string& text) {
  static const RE2 link{
      R"((/data/(upload|local-files)/|(s3|gs|azure-blob)://).*|https?://\S+\.txt)"};
  if (!RE2::FullMatch(text, link)) return {};
  return Error{Errc::unsupported, "the text is only a link; replace it with the file's content"};
}

}  // namespace hippocrypt::notes
