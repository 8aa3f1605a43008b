#pragma once
// The elements of pages. Every party links them.

#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::app {

/// The text of an embedded file, by its name without folder and extension.
std::string_view report_asset(std::string_view name);

/// A whole page with the style sheet. Title and footer are escaped here.
std::string html_page(const std::string& title, const std::string& body, const std::string& footer);

struct HtmlColumn {
  std::string header;
  const char* css = "";  ///< of its cells: "number", "name", "text" or nothing
};
/// Cells are escaped here.
std::string html_table(const std::vector<HtmlColumn>& columns,
                       const std::vector<std::vector<std::string>>& rows,
                       const std::string& caption = "");
/// The same, but above 15 rows only the first few, and all of them when asked for.
std::string html_long_table(const std::string& what, const std::vector<HtmlColumn>& columns,
                            const std::vector<std::vector<std::string>>& rows);
std::string html_section(const std::string& heading, const std::string& body);
std::string html_paragraph(const std::string& text);
/// Shown when asked for.
std::string html_details(const std::string& summary, const std::string& body);

}  // namespace hippocrypt::app
