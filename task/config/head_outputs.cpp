#include "task/config/head_outputs.hpp"

#include <algorithm>
#include <cmath>
#include <span>

#include "hippocrypt/check.hpp"
#include "task/config/assertion_outputs.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/mention_outputs.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::task {
namespace {

std::size_t outputs_of_value(const HeadLayout& layout) {
  if (!layout.has_tags()) return 1;
  return layout.scores_mentions() ? outputs_of_kind : 2;
}

HeadLayout layout_of_tags(const TaskConfig& task) {
  HeadLayout layout{HeadKind::tags, task.kinds.size(), task.assertions.size(), task.tagging};
  layout.structure = task.structure;
  layout.negation = static_cast<std::size_t>(std::ranges::find(task.assertions, "absent") -
                                             task.assertions.begin());
  for (const LinkType& type : link_types(task.links)) {
    if (!layout.scores_mentions() || layout.values > most_linked_kinds) break;
    LinkedKinds& kinds = layout.link_kinds.at(layout.links++);
    for (std::size_t k = 0; k < layout.values; ++k) {
      kinds.from |= std::uint64_t{type.leads_from(task.kinds[k])} << k;
      kinds.to |= std::uint64_t{type.leads_to(task.kinds[k])} << k;
    }
  }
  return layout;
}

}  // namespace

std::size_t HeadLayout::first_assertion_output() const {
  return (has_tags() ? 1 : 0) + values * outputs_of_value(*this);
}

std::size_t HeadLayout::outputs() const { return first_link_output() + links * link_zones.size(); }

std::size_t HeadLayout::first_link_output() const {
  return first_assertion_output() + assertions * assertion_zones.size();
}

std::size_t HeadLayout::targets() const {
  return values + (assertions > 0 ? assertion_targets : 0) + links + (scores_mentions() ? 1 : 0);
}

bool takes_head(const TaskConfig& task) {
  return task.type == extraction_type().name || task.type == classification_type().name ||
         task.type == assertion_type().name;
}

HeadLayout head_layout(const TaskConfig& task) {
  HIPPOCRYPT_CHECK(takes_head(task));
  if (task.type != classification_type().name) return layout_of_tags(task);
  return {HeadKind::labels, task.labels.size()};
}

std::vector<std::string> head_output_names(const TaskConfig& task) {
  if (!head_layout(task).has_tags()) return task.labels;
  std::vector<std::string> names{"O"};
  for (const std::string& kind : task.kinds) {
    if (task.tagging == Tagging::words) names.push_back("B-" + kind);
    names.push_back("I-" + kind);
    if (task.tagging == Tagging::words) continue;
    for (const char* edge : mention_edges) names.push_back(kind + ':' + edge);
  }
  for (const std::string& assertion : task.assertions) {
    for (const char* zone : assertion_zones) names.push_back(assertion + ':' + zone);
  }
  for (const LinkType& link : link_types(task.links)) {
    for (const char* zone : link_zones) names.push_back(link.name + ':' + zone);
  }
  return names;
}

std::vector<bool> taught_outputs(const TaskConfig& task, AnnotatedValues annotated) {
  const HeadLayout layout = head_layout(task);
  const std::vector<std::string> values = task_values(task);
  std::vector<bool> taught(layout.has_tags() ? 1 : 0, false);
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::size_t zones =
        i < layout.values + layout.assertions ? assertion_zones.size() : link_zones.size();
    taught.insert(taught.end(), i < layout.values ? outputs_of_value(layout) : zones,
                  is_annotated(annotated, task, values[i]));
  }
  return taught;
}

std::vector<float> initial_head_biases(const TaskConfig& task) {
  // Most words are outside mentions, and a document has about one label. No privacy budget need be
  // spent on learning that.
  constexpr float outside_bias = 3;
  const HeadLayout layout = head_layout(task);
  std::vector<float> biases(layout.outputs());
  for (const LabelField& field : label_fields(task)) {
    if (field.multi_label)
      std::ranges::fill(field.of(biases), -std::log(static_cast<float>(field.size)));
  }
  if (layout.has_tags()) biases.front() = outside_bias;
  for (std::size_t kind = 0; layout.scores_mentions() && kind < layout.values; ++kind)
    std::ranges::fill(std::span{biases}.subspan(2 + kind * outputs_of_kind, mention_edges.size()),
                      edge_offset);
  std::ranges::fill(std::span{biases}.subspan(layout.first_assertion_output()), assertion_offset);
  return biases;
}

}  // namespace hippocrypt::task
