#include "task/notes/reading/markup.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "base/text.hpp"
#include "task/notes/reading/markup/html_entities.hpp"
#include "task/notes/reading/markup/html_tags.hpp"
#include "task/notes/reading/markup/plain_text.hpp"
#include "task/notes/reading/markup/rtf_tokens.hpp"

namespace hippocrypt::notes {
namespace {

enum class MarkupForm : std::uint8_t { none, rtf, escaped_rtf, tags, entities };

bool may_hold_markup(std::string_view text) {
  return text.contains('<') || text.contains('&') || text.contains('\\');
}

bool is_json_text(std::string_view text) {
  text = after_spaces(text);
  // The parser would stop at a zero byte.
  return (text.starts_with('{') || text.starts_with('[')) &&
         text.find('\0') == std::string_view::npos && nlohmann::json::accept(text);
}

MarkupForm form_of_markup(std::string_view text) {
  if (find_rtf_document(text) != std::string_view::npos) return MarkupForm::rtf;
  if (after_spaces(text).starts_with(R"({\\rtf1\\)")) return MarkupForm::escaped_rtf;
  if (has_html_tags(text)) return MarkupForm::tags;
  if (has_rtf_words(text)) return MarkupForm::rtf;
  const bool has_entities = text.find('&') != std::string_view::npos &&
                            decode_entities(text, EntityContext::plain_text) != text;
  return has_entities ? MarkupForm::entities : MarkupForm::none;
}

/// Undoes the escapes with which MySQL and PostgreSQL export a text.
std::string without_database_escapes(std::string_view text) {
  constexpr std::string_view letters = "nrt0", meanings{"\n\r\t\0", 4};
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '\\' && i + 1 < text.size();
    const char c = text[is_escape ? ++i : i];
    const std::size_t letter = is_escape ? letters.find(c) : letters.npos;
    plain.push_back(letter == letters.npos ? c : meanings[letter]);
  }
  return plain;
}

Result<std::string> without_markup(std::string_view text, MarkupForm form) {
  if (form == MarkupForm::rtf) return rtf_to_text(text);
  if (form == MarkupForm::escaped_rtf) return rtf_to_text(without_database_escapes(text));
  if (form == MarkupForm::tags) return html_to_text(text);
  PlainText out;
  out.add(decode_entities(text, EntityContext::plain_text));
  return std::move(out).finish();
}

Markup markup_of(MarkupForm form) {
  if (form == MarkupForm::none) return Markup::none;
  return form == MarkupForm::tags || form == MarkupForm::entities ? Markup::html : Markup::rtf;
}

/// Returns the outermost markup. Markup may hold more of it, as escaped HTML does.
Result<Markup> remove_markup(std::string& text) {
  constexpr int most_layers = 4;
  const bool ends_with_blank_line = text.ends_with("\n\n");  // as a prompt before its completion
  Markup outermost = Markup::none;
  for (int layer = 0; layer < most_layers && may_hold_markup(text); ++layer) {
    const MarkupForm form = form_of_markup(text);
    if (form == MarkupForm::none) break;
    HIPPOCRYPT_TRY(text, without_markup(text, form));
    if (layer == 0) outermost = markup_of(form);
  }
  if (outermost != Markup::none && ends_with_blank_line && !text.empty()) text += "\n\n";
  return outermost;
}

/// Converts the strings of valid JSON, and leaves all other bytes as they are.
Result<Markup> remove_markup_in_json(std::string& json) {
  Markup found = Markup::none;
  std::string converted;
  std::size_t copied = 0;
  for (std::size_t begin = json.find('"'); begin != std::string::npos;) {
    std::size_t end = begin + 1;
    while (json[end] != '"') end += json[end] == '\\' ? 2U : 1U;
    nlohmann::json value = nlohmann::json::parse(json.substr(begin, ++end - begin));
    HIPPOCRYPT_TRY(const Markup markup, remove_markup(value.get_ref<std::string&>()));
    if (markup != Markup::none) {
      converted.append(json, copied, begin - copied).append(value.dump());
      copied = end;
      found = markup;
    }
    begin = json.find('"', end);
  }
  if (found != Markup::none) json = converted.append(json, copied);
  return found;
}

}  // namespace

Markup find_markup(std::string_view text) {
  if (!may_hold_markup(text) || is_json_text(text)) return Markup::none;
  return markup_of(form_of_markup(text));
}

Status convert_markup(std::string& text, NoteFileReport& report) {
  if (!may_hold_markup(text)) return {};
  HIPPOCRYPT_TRY(const Markup markup,
                 is_json_text(text) ? remove_markup_in_json(text) : remove_markup(text));
  if (markup == Markup::none) return {};
  text.shrink_to_fit();
  report.count(markup == Markup::rtf ? rtf_finding : html_finding);
  return {};
}

}  // namespace hippocrypt::notes
