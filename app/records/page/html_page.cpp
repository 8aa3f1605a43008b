#include "app/records/page/html_page.hpp"

#include <fmt/format.h>

#include "app/records/page/svg_text.hpp"

namespace hippocrypt::app {

std::string html_table(const std::vector<HtmlColumn>& columns,
                       const std::vector<std::vector<std::string>>& rows,
                       const std::string& caption) {
  std::string out = "<div class=\"scroll\"><table>";
  if (!caption.empty()) out += "<caption>" + markup_text(caption) + "</caption>";
  out += "<thead><tr>";
  for (const auto& column : columns) {
    out += fmt::format("<th scope=\"col\" class=\"{}\">{}</th>", column.css,
                       markup_text(column.header));
  }
  out += "</tr></thead><tbody>\n";
  for (const auto& row : rows) {
    out += "<tr>";
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += fmt::format("<td class=\"{}\">{}</td>", columns[i].css, markup_text(row[i]));
    }
    out += "</tr>\n";
  }
  return out + "</tbody></table></div>\n";
}

std::string html_long_table(const std::string& what, const std::vector<HtmlColumn>& columns,
                            const std::vector<std::vector<std::string>>& rows) {
  constexpr std::size_t most_open = 15, few = 8;
  if (rows.size() <= most_open) return html_table(columns, rows);
  return html_table(columns, {rows.begin(), rows.begin() + few},
                    fmt::format("the first {} of {}", few, rows.size())) +
         html_details(fmt::format("All {} {}", rows.size(), what), html_table(columns, rows));
}

std::string html_section(const std::string& heading, const std::string& body) {
  return "<section>\n<h2>" + markup_text(heading) + "</h2>\n" + body + "</section>\n";
}

std::string html_paragraph(const std::string& text) { return "<p>" + markup_text(text) + "</p>\n"; }

std::string html_details(const std::string& summary, const std::string& body) {
  return "<details><summary>" + markup_text(summary) + "</summary>\n" + body + "</details>\n";
}

std::string html_page(const std::string& title, const std::string& body,
                      const std::string& footer) {
  std::string page =
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
      "<meta name=\"color-scheme\" content=\"light dark\"/>\n<title>" +
      markup_text(title) + "</title>\n<style>\n";
  page += report_asset("report");
  page += "</style>\n</head>\n<body>\n<main>\n";
  return page + body + "<footer>" + markup_text(footer) + "</footer>\n</main>\n</body>\n</html>\n";
}

}  // namespace hippocrypt::app
