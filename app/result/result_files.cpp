#include "app/result/result_files.hpp"

#include <fmt/format.h>

#include "app/common/json_output.hpp"
#include "app/report/html_page.hpp"
#include "app/report/svg_text.hpp"
#include "base/file.hpp"
#include "federation/common/run_record.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "model/files/hub_cache.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* result_page_file = "result.html";
constexpr const char* sharing_sentence =
    "This result may be shared: it holds only public settings and figures with noise.";

std::string result_section_html(const ResultSection& section) {
  std::string body;
  for (const std::string& paragraph : section.paragraphs) body += html_paragraph(paragraph);
  if (!section.table.empty()) {
    std::vector<HtmlColumn> columns;
    for (const std::string& header : section.table.front())
      columns.push_back({header, columns.empty() ? "name" : "number"});
    body += html_table(columns, {section.table.begin() + 1, section.table.end()});
  }
  std::string items;
  for (const std::string& item : section.items) items += "<li>" + markup_text(item) + "</li>\n";
  if (!items.empty()) body += "<ul>\n" + items + "</ul>\n";
  return html_section(section.heading, body);
}

std::string markdown_text(const std::string& text) {
  std::string escaped;
  for (const char c : without_controls(text)) {
    if (std::string_view{"\\`*_[]<>|&~$#"}.find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string result_section_markdown(const ResultSection& section) {
  std::string text = "\n## " + section.heading + '\n';
  for (const std::string& paragraph : section.paragraphs)
    text += '\n' + markdown_text(paragraph) + '\n';
  if (!section.table.empty()) text += '\n';
  for (const auto& row : section.table) {
    for (const std::string& cell : row) text += "| " + markdown_text(cell) + ' ';
    text += "|\n";
    if (&row != &section.table.front()) continue;
    for (std::size_t i = 0; i < row.size(); ++i) text += "|---";
    text += "|\n";
  }
  if (!section.items.empty()) text += '\n';
  for (const std::string& item : section.items) text += "- " + markdown_text(item) + '\n';
  return text;
}

}  // namespace

Result<std::optional<SharedResult>> load_shared_result(const std::filesystem::path& run_folder) {
  const auto adapter = run_folder / "adapter";
  HIPPOCRYPT_TRY(auto evaluation, federation::load_evaluation(adapter));
  if (!evaluation) return std::optional<SharedResult>{};
  HIPPOCRYPT_TRY(const auto run, federation::load_run_record(run_folder));
  HIPPOCRYPT_TRY(const auto record, federation::read_adapter_record(adapter));
  HIPPOCRYPT_TRY(auto statement, federation::read_statement(adapter));
  return std::optional{SharedResult{run.run, record.value_or(federation::AdapterRecord{}),
                                    std::move(statement), std::move(*evaluation)}};
}

std::string result_page(const SharedResult& result) {
  const std::string title = "Result of " + result.run;
  std::string body =
      fmt::format("<header>\n<h1>{}</h1>\n<p class=\"notice\"><strong>{}</strong></p>\n</header>\n",
                  markup_text(title), markup_text(result.evaluation.verdict()));
  for (const ResultSection& section : result_sections(result)) body += result_section_html(section);
  return html_page(title, body, sharing_sentence);
}

std::string model_card(const SharedResult& result) {
  std::string text = "---\nlibrary_name: peft\n";
  if (model::is_hub_name(result.record.base_name))
    text += "base_model: " + nlohmann::json(result.record.base_name).dump() + '\n';
  text += fmt::format("tags: [lora, federated-learning, hippocrypt]\n---\n\n# {}\n\n{}\n\n{}\n",
                      markdown_text(result.run), markdown_text(result.evaluation.verdict()),
                      sharing_sentence);
  for (const ResultSection& section : result_sections(result))
    text += result_section_markdown(section);
  return text;
}

Status write_result_files(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto result, load_shared_result(run_folder));
  if (!result) return {};
  const auto adapter = run_folder / "adapter";
  HIPPOCRYPT_TRY_VOID(write_file_atomically(adapter / "README.md", as_bytes(model_card(*result))));
  return write_file_atomically(adapter / result_page_file, as_bytes(result_page(*result)));
}

std::string result_lines(const federation::EvaluationResult& evaluation,
                         const std::filesystem::path& run_folder) {
  return fmt::format(
      "\nPrivate evaluation at epsilon {:g}, with 95 % intervals for its noise:\n{}\n"
      "This may be shared: {}\n",
      evaluation.settings.epsilon, evaluation.verdict(),
      (run_folder / "adapter" / result_page_file).string());
}

}  // namespace hippocrypt::app
