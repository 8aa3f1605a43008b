// Shows held-out notes with the mentions that the model has found and its most frequent errors, or
// with its answers.

#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "app/records/page/svg_text.hpp"
#include "app/records/report/html_parts.hpp"

namespace hippocrypt::app {
namespace {

/// Cuts the text wherever a mention begins or ends, so that mentions may overlap.
std::string marked_html(const MarkedNote& note, std::map<std::string, std::size_t>& colours) {
  std::set<std::size_t> cuts{note.text.size()};
  for (const MarkedMention& one : note.mentions) cuts.insert({one.begin, one.end});
  std::string html;
  std::size_t from = 0;
  for (const std::size_t to : cuts) {
    const std::string piece = markup_text(note.text.substr(from, to - from));
    const MarkedMention* covering = nullptr;
    std::string tags;
    for (const MarkedMention& one : note.mentions) {
      if (one.begin >= to || one.end < to) continue;
      covering = &one;
      if (one.end > to) continue;
      tags +=
          (tags.empty() ? "" : "; ") + one.kind + (one.details.empty() ? "" : ": ") + one.details;
    }
    from = to;
    if (covering == nullptr) {
      html += piece;
      continue;
    }
    const std::size_t colour = colours.try_emplace(covering->kind, colours.size()).first->second;
    html += fmt::format(R"(<mark class="k{}">{}{}</mark>)", colour % 8, piece,
                        tags.empty() ? "" : "<small>" + markup_text(tags) + "</small>");
  }
  return fmt::format("<h3>{}</h3>\n<p class=\"marked\">{}</p>\n", markup_text(note.name), html);
}

std::string error_html(const ModelError& one) {
  std::string what = one.value.empty() ? one.expected : fmt::format("{} ({})", one.value, one.kind);
  if (one.value.empty() && !one.kind.empty()) what.insert(0, one.kind + " = ");
  if (!one.predicted.empty()) what += ", predicted as " + one.predicted;
  if (one.value.empty() && one.end > one.begin) {
    what += fmt::format(" · {}{}, characters {} to {}",
                        one.patient.empty() ? "" : one.patient + ", note ", one.note, one.begin,
                        one.end);
  }
  return fmt::format(
      "<li><strong>{} ×</strong> {}<p class=\"passage\">{}<mark "
      "class=\"k1\">{}</mark>{}</p></li>\n",
      one.count, markup_text(what), markup_text(one.before), markup_text(one.marked),
      markup_text(one.after));
}

std::string answers_html(std::span<const ComparedAnswer> answers) {
  std::vector<std::vector<std::string>> rows;
  for (const ComparedAnswer& one : answers)
    rows.push_back({one.input, one.reference, one.before, one.after});
  return html_long_table("examples",
                         {{"Input", "compared"},
                          {"Reference", "compared"},
                          {"Before training", "compared"},
                          {"After training", "compared"}},
                         rows);
}

}  // namespace

std::string example_section(const ReportData& data) {
  if (!data.examples) return {};
  std::map<std::string, std::size_t> colours;
  std::string body = html_paragraph("This section quotes held-out notes."), others;
  if (!data.examples->answers.empty()) {
    body += html_paragraph("Read the answers: no score measures whether they are true.");
    return html_section("The model at work", body + answers_html(data.examples->answers));
  }
  for (const MarkedNote& note : data.examples->marked) {
    std::string& part = colours.empty() ? body : others;
    part += marked_html(note, colours);
  }
  if (!others.empty()) body += html_details("More notes", others);
  const auto groups = error_groups(*data.examples, most_shown_errors);
  body += fmt::format("<h3>{} in {} held-out notes</h3>\n", groups.empty() ? "No errors" : "Errors",
                      data.examples->notes);
  for (const ErrorGroup& group : groups) {
    std::string items;
    for (const ModelError* one : group.distinct) items += error_html(*one);
    body += html_details(fmt::format("{}: {}", group.error, group.count),
                         "<ul class=\"errors\">\n" + items + "</ul>\n");
  }
  return html_section("The model at work", body);
}

}  // namespace hippocrypt::app
