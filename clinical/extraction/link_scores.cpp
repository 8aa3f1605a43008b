#include "clinical/extraction/link_scores.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/fact_scores.hpp"
#include "clinical/extraction/marked_mentions.hpp"
#include "clinical/extraction/mention_links.hpp"
#include "task/config/annotated.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::array link_scores{"marked_mentions", "nearest_mention", "end_to_end"};

/// Holds the counts for each of link_scores.
using LinkCounts = std::array<notes::FactCounts, link_scores.size()>;

void count_links(const LinkType& type, const Document& document, const Prediction& prediction,
                 const TaskConfig& task, LinkCounts& counts) {
  std::vector<notes::Mention> marked = marked_mentions(*document.note, task);
  const LinkedPlaces right = marked_links(type, marked);
  link_to_nearest(type, document.text, notes::find_structure(document.text), marked);
  const std::array found{predicted_links(type, prediction.linked_marks),
                         predicted_links(type, marked), predicted_links(type, prediction.mentions)};
  for (std::size_t i = 0; i < found.size(); ++i) {
    counts.at(i).there += right.size();
    counts.at(i).found += found.at(i).size();
    for (const auto& link : found.at(i)) counts.at(i).strict += right.count(link);
  }
}

}  // namespace

void link_by_rules(std::span<const std::string> rules, ScoredModel& model) {
  const double threshold = model.request.threshold.value_or(0);
  for (std::size_t i = 0; i < model.documents.size(); ++i) {
    const Document& document = model.documents[i];
    std::vector<notes::Mention>& found = model.predictions[i].mentions;
    std::vector<notes::Mention>& marked = model.predictions[i].linked_marks;
    if (marked.empty()) marked = marked_mentions(*document.note, model.request.task);
    // A model that is asked with a note's own prompt may quote what follows the document.
    const auto is_linkable = [&](const notes::Mention& one) {
      return one.confidence >= threshold && one.span().end <= document.text.size();
    };
    std::vector<notes::Mention> linkable;
    std::ranges::copy_if(found, std::back_inserter(linkable), is_linkable);
    auto sentences = model.predictions[i].sentences;
    if (sentences.empty()) sentences = notes::find_structure(document.text);
    for (const LinkType& rule : link_types(rules)) {
      link_to_nearest(rule, document.text, sentences, marked);
      link_to_nearest(rule, document.text, sentences, linkable);
    }
    auto linked = linkable.begin();
    for (notes::Mention& one : found) {
      if (is_linkable(one)) one.links = std::move(linked++->links);
    }
  }
}

std::vector<Mistake> link_mistakes(const Request& request, const Document& document,
                                   const Prediction& prediction) {
  std::vector<Mistake> mistakes;
  if (request.task.links.empty()) return mistakes;
  const std::vector<notes::Mention> marked = marked_mentions(*document.note, request.task);
  for (const LinkType& type : link_types(request.task.links)) {
    if (!is_annotated(document.note->annotated(), request.task, type.name)) continue;
    const auto add = [&](const char* error, const LinkedPlaces& these, const LinkedPlaces& others) {
      for (const auto& link : these) {
        if (others.contains(link)) continue;
        const notes::TextPlace from{link[0], link[1]}, to{link[2], link[3]};
        mistakes.push_back({.error = error,
                            .kind = type.name,
                            .value = fmt::format("{} → {}", text_at(document.text, from),
                                                 text_at(document.text, to)),
                            .place = from});
      }
    };
    const LinkedPlaces right = marked_links(type, marked),
                       found = predicted_links(type, prediction.mentions);
    add("missed link", right, found);
    add("spurious link", found, right);
  }
  return mistakes;
}

Report link_report(const ScoredModel& model) {
  const TaskConfig& task = model.request.task;
  Report out;
  TextTable table{{{"link"},
                   {"marked", Align::right},
                   {"F1 with marked mentions", Align::right},
                   {"of the nearest mention", Align::right},
                   {"end to end", Align::right}}};
  const auto add_row = [&](const std::string& name, const LinkCounts& counts) {
    std::vector<std::string> row{name, std::to_string(counts.front().there)};
    nlohmann::ordered_json json{{"marked", counts.front().there}};
    for (std::size_t i = 0; i < counts.size(); ++i) {
      const auto [precision, recall, f1] = notes::score_of(counts.at(i), notes::Match::strict);
      json[link_scores.at(i)] = {{"precision", precision}, {"recall", recall}, {"f1", f1}};
      row.push_back(fmt::format("{:.1f}", 100 * f1));
    }
    table.add_row(std::move(row));
    return json;
  };
  LinkCounts all;
  for (const LinkType& type : link_types(task.links)) {
    LinkCounts own;
    for (std::size_t i = 0; i < model.documents.size(); ++i) {
      if (is_annotated(model.documents[i].note->annotated(), task, type.name))
        count_links(type, model.documents[i], model.predictions[i], task, own);
    }
    for (std::size_t i = 0; i < all.size(); ++i) all.at(i) += own.at(i);
    out.json["links"][type.name] = add_row(type.name, own);
  }
  out.json["all_links"] = add_row("all", all);
  out.text = fmt::format("Links ({}):\n{}\n", without_controls(model.name), table.str());
  return out;
}

}  // namespace hippocrypt::task
