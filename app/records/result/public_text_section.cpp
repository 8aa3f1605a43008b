#include "app/records/result/public_text_section.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <span>

#include "federation/adapter/adapter_record.hpp"
#include "task/config/name_list.hpp"
#include "task/config/public_text.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_listed_texts = 1000;  // A list of terms may have megabytes.

bool repeats_label(const std::string& label, const std::string& name) {
  return name == label || label.ends_with('=' + name);
}

std::string list_item(const char* key, std::span<const std::string> texts) {
  const auto listed = texts.first(std::min(texts.size(), most_listed_texts));
  std::string item = fmt::format("task.{}: {}", key, fmt::join(listed, "; "));
  std::ranges::replace(item, '\n', ' ');
  if (listed.size() == texts.size()) return item;
  return fmt::format("{}; and {} more, which {} lists", item, texts.size() - listed.size(),
                     federation::adapter_record_file);
}

}  // namespace

NamedLabels named_labels(const task::TaskConfig& task) {
  std::map<std::string, std::vector<std::string>> names_of;
  const auto add = [&names_of](const std::string& label, const std::string& name) {
    std::vector<std::string>& names = names_of[label];
    if (!repeats_label(label, name) && !std::ranges::contains(names, name)) names.push_back(name);
  };
  for (std::size_t i = 0; i < task.labels.size(); ++i) add(task.labels[i], label_name(task, i));
  NamedLabels named;
  std::size_t added = 0;
  for (const auto& [entry, parsed] : std::views::zip(*task.names, parsed_names(task))) {
    if (!parsed || parsed->is_of_field) {
      named.other_names.push_back(entry);
      continue;
    }
    const std::string& label = task.labels[parsed->label];
    const std::string name = fmt::format("{0}{1}{0}", parsed->is_pattern ? "/" : "", parsed->text);
    if (repeats_label(label, name)) continue;
    if (added++ < most_listed_texts) {
      add(label, name);
    } else {
      named.other_names.push_back(entry);
    }
  }
  for (const std::string& label : task.labels) {
    const std::vector<std::string>& names = names_of[label];
    named.labels.push_back(names.empty() ? label
                                         : fmt::format("{}: {}", label, fmt::join(names, ", ")));
  }
  return named;
}

Passage public_text_section(const task::TaskConfig& task, const NamedLabels& named,
                            bool has_label_table) {
  Passage section{
      "Text in this model",
      {fmt::format("The model holds {} as it was written, without any noise.",
                   has_label_table ? "this text, and each label above," : "this text")}};
  for (const task::PublicList& list : public_lists(task)) {
    const std::string_view key = list.key;
    if (key == "label_names" || (key == "labels" && has_label_table)) continue;
    std::span<const std::string> texts = list.texts;
    if (key == "labels") texts = named.labels;
    if (key == "names") texts = named.other_names;
    if (!texts.empty()) section.items.push_back(list_item(list.key, texts));
  }
  return section;
}

}  // namespace hippocrypt::app
