#include "app/records/result/passage_formats.hpp"

#include <fmt/format.h>

#include "app/records/page/html_page.hpp"
#include "app/records/page/svg_text.hpp"
#include "base/text.hpp"
#include "base/text_table.hpp"

namespace hippocrypt::app {
namespace {

std::string passage_html(const Passage& passage) {
  std::string body;
  for (const std::string& paragraph : passage.paragraphs) body += html_paragraph(paragraph);
  if (!passage.table.empty()) {
    std::vector<HtmlColumn> columns;
    for (const std::string& header : passage.table.front())
      columns.push_back({header, columns.empty() ? "name" : "number"});
    body += html_table(columns, {passage.table.begin() + 1, passage.table.end()});
  }
  std::string items;
  for (const std::string& item : passage.items) items += "<li>" + markup_text(item) + "</li>\n";
  if (!items.empty()) body += "<ul>\n" + items + "</ul>\n";
  // A browser drops a line break that directly follows <pre>.
  if (!passage.code.empty()) {
    body += "<pre>";
    for (std::string_view rest = passage.code; !rest.empty();)
      body += '\n' + markup_text(cut_at(rest, '\n'));
    body += "</pre>\n";
  }
  return body;
}

std::string passage_markdown(const Passage& passage) {
  std::string text = "\n## " + passage.heading + '\n';
  for (const std::string& paragraph : passage.paragraphs)
    text += '\n' + markdown_text(paragraph) + '\n';
  if (!passage.table.empty()) text += '\n';
  for (const auto& row : passage.table) {
    for (const std::string& cell : row) text += "| " + markdown_text(cell) + ' ';
    text += "|\n";
    if (&row != &passage.table.front()) continue;
    for (std::size_t i = 0; i < row.size(); ++i) text += "|---";
    text += "|\n";
  }
  if (!passage.items.empty()) text += '\n';
  for (const std::string& item : passage.items) text += "- " + markdown_text(item) + '\n';
  if (passage.code.empty()) return text;
  std::string fence = "```";
  while (passage.code.find(fence) != std::string::npos) fence += '`';
  return text + fmt::format("\n{0}text\n{1}\n{0}\n", fence, passage.code);
}

}  // namespace

std::string passages_html(const std::vector<Passage>& passages, int level) {
  std::string html;
  for (const Passage& passage : passages) {
    html += fmt::format("<section>\n<h{0}>{1}</h{0}>\n{2}</section>\n", level,
                        markup_text(passage.heading), passage_html(passage));
  }
  return html;
}

std::string passages_markdown(const std::vector<Passage>& passages) {
  std::string text;
  for (const Passage& passage : passages) text += passage_markdown(passage);
  return text;
}

std::string markdown_text(const std::string& text) {
  std::string escaped;
  for (const char c : without_controls(text)) {
    if (std::string_view{"\\`*_[]<>|&~$#"}.find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

}  // namespace hippocrypt::app
