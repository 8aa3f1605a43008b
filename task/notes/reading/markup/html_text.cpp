// Reads the text of HTML with a stack of the open elements, and builds no tree.

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/markup/html_entities.hpp"
#include "task/notes/reading/markup/html_tags.hpp"
#include "task/notes/reading/markup/plain_text.hpp"
#include "task/notes/reading/markup/symbol_fonts.hpp"

namespace hippocrypt::notes {
namespace {

/// Deeper elements keep their text and their lines, and lose their style.
constexpr std::size_t max_html_depth = 128;

/// An element inherits these properties.
struct HtmlStyle {
  bool is_hidden = false, is_raised = false, keeps_spaces = false;
  SymbolFont symbols = SymbolFont::none;
};

struct OpenHtmlElement {
  std::string name = {};
  HtmlKind kind = HtmlKind::block;
  HtmlStyle style = {};
  std::int64_t count = 0;  // the number of a list's last item, or the cells of a row
};

/// Returns the first word or name of a property in a style attribute that is in small letters.
std::string_view css_value(std::string_view style, std::string_view property) {
  while (!style.empty()) {
    std::string_view declaration = after_spaces(cut_at(style, ';'));
    std::string_view name = cut_at(declaration, ':');
    if (cut_at(name, ' ') != property) continue;
    declaration.remove_prefix(
        std::min(declaration.find_first_not_of(" \t\r\n\"'"), declaration.size()));
    return declaration.substr(0, declaration.find_first_of(",\"'!"));
  }
  return {};
}

/// Struck-through text counts as hidden: without its line, it would state what was withdrawn.
HtmlStyle style_of(const HtmlTag& tag, const OpenHtmlElement& parent) {
  HtmlStyle style = parent.style;
  style.is_hidden |= tag.name == "del" || tag.name == "strike" || tag.name == "s";
  style.is_hidden |= parent.name == "select" && tag.name == "option" && !tag.attribute("selected");
  style.is_raised |= tag.name == "sup";
  style.keeps_spaces |= tag.kind == HtmlKind::preformatted;
  if (tag.attributes.empty()) return style;
  const std::string css =
      lower(decode_entities(tag.attribute("style").value_or(""), EntityContext::html));
  style.is_hidden |= tag.attribute("hidden") || css_value(css, "display").starts_with("none");
  style.is_hidden |= css_value(css, "text-decoration").starts_with("line-through");
  style.is_raised |= css_value(css, "vertical-align").starts_with("super");
  style.keeps_spaces |= css_value(css, "white-space").starts_with("pre");
  const std::string_view font = tag.attribute("face").value_or(css_value(css, "font-family"));
  if (!font.empty()) style.symbols = symbol_font_named(font);
  return style;
}

std::int64_t html_number(std::optional<std::string_view> digits, std::int64_t otherwise) {
  std::int32_t number = 0;
  const bool is_number =
      digits &&
      std::from_chars(digits->data(), digits->data() + digits->size(), number).ec == std::errc{};
  return is_number ? number : otherwise;
}

/// Takes everything up to and including `end` off `rest`, and returns what came before `end`.
std::string_view take_html_until(std::string_view& rest, std::string_view end) {
  const std::string_view before = rest.substr(0, rest.find(end));
  rest.remove_prefix(std::min(before.size() + end.size(), rest.size()));
  return before;
}

class HtmlReader {
 public:
  explicit HtmlReader(std::string_view html);
  std::string read() &&;

 private:
  bool is_tag(const HtmlTag& tag) const {
    return (tag.is_certain && tag.name != "s") || ended_.contains(tag.name);
  }
  bool take_declaration();
  bool take_tag();
  void skip_content(const HtmlTag& tag);
  void write(std::string_view text);
  /// Returns the innermost open element of this kind within the current list or table, or 0.
  std::size_t find_open(HtmlKind kind, HtmlKind boundary) const;
  void close_unended(const HtmlTag& tag);
  void lay_out(const HtmlTag& tag);
  void write_input(const HtmlTag& tag);
  void begin(const HtmlTag& tag);
  void end(const HtmlTag& tag);

  std::string_view rest_;
  std::set<std::string> ended_;  // names that have an end tag
  std::vector<OpenHtmlElement> open_{1};
  PlainText out_;
  bool has_layout_ = false;      // Without tags for lines, the text's own lines count.
  bool is_within_tags_ = false;  // So they do before the first tag and after the last.
  const char* last_tag_ = nullptr;
};

HtmlReader::HtmlReader(std::string_view html) : rest_{html} {
  for (std::size_t at = html.find('<'); at != std::string_view::npos; at = html.find('<', at + 1)) {
    const std::optional<HtmlTag> tag = read_html_tag(html.substr(at));
    if (!tag) continue;
    if (tag->is_end) ended_.insert(tag->name);
    if (!tag->is_certain || tag->name == "s") continue;
    has_layout_ |= tag->kind >= HtmlKind::line_break;
    last_tag_ = html.data() + at;
  }
  if (ended_.contains("select")) ended_.insert("option");
  if (html.starts_with("<s>")) ended_.erase("s");  // It begins a chat template.
}

void HtmlReader::write(std::string_view text) {
  const HtmlStyle& style = open_.back().style;
  if (style.is_hidden) return;
  out_.set_raised(style.is_raised);
  const std::string shown = in_symbol_font(style.symbols, text);
  if (style.keeps_spaces || !has_layout_ || !is_within_tags_) return out_.add(shown);
  for (std::string_view rest = shown; !rest.empty();) {
    const std::string_view word{rest.begin(), std::find_if(rest.begin(), rest.end(), is_space)};
    out_.add(word);
    if (word.size() < rest.size()) out_.end_word();
    rest = after_spaces(rest.substr(word.size()));
  }
}

bool HtmlReader::take_declaration() {
  const std::string start = lower(rest_.substr(0, 9));
  if (start.starts_with("<!--")) {
    rest_.remove_prefix(2);  // "<!-->" is a whole comment.
    take_html_until(rest_, "-->");
  } else if (start == "<![cdata[") {
    rest_.remove_prefix(start.size());
    write(take_html_until(rest_, "]]>"));
  } else if (start == "<!doctype" || start.starts_with("<![if") || start.starts_with("<![endif") ||
             start.starts_with("<?xml")) {
    take_html_until(rest_, ">");
  } else {
    return false;
  }
  return true;
}

void HtmlReader::skip_content(const HtmlTag& tag) {
  while (!rest_.empty()) {
    take_html_until(rest_, "</");
    if (lower(rest_.substr(0, tag.name.size())) != tag.name) continue;
    take_html_until(rest_, ">");
    return;
  }
}

std::size_t HtmlReader::find_open(HtmlKind kind, HtmlKind boundary) const {
  for (std::size_t i = open_.size() - 1; i > 0; --i) {
    if (open_[i].kind == kind) return i;
    if (open_[i].kind == boundary) break;
  }
  return 0;
}

/// Ends the elements whose end tag may be left out before `tag`.
void HtmlReader::close_unended(const HtmlTag& tag) {
  const auto close = [this](HtmlKind kind, HtmlKind boundary) {
    if (const std::size_t at = find_open(kind, boundary); at > 0) open_.resize(at);
  };
  if (tag.name == "option" && open_.back().name == "option") open_.pop_back();
  if (tag.kind >= HtmlKind::block) close(HtmlKind::paragraph, HtmlKind::table);
  if (tag.kind == HtmlKind::item) close(HtmlKind::item, HtmlKind::list);
  if (tag.kind >= HtmlKind::row) close(HtmlKind::cell, HtmlKind::table);
  if (tag.kind == HtmlKind::row) close(HtmlKind::row, HtmlKind::table);
}

void HtmlReader::lay_out(const HtmlTag& tag) {
  if (tag.kind == HtmlKind::line_break) {
    out_.break_line();
  } else if (tag.kind == HtmlKind::row || tag.kind == HtmlKind::table) {
    out_.end_row();
  } else if (tag.kind == HtmlKind::cell) {
    if (tag.is_end) return out_.end_word();
    const std::size_t row = find_open(HtmlKind::row, HtmlKind::table);
    if (row == 0 || open_[row].count++ > 0) out_.next_cell();
  } else if (tag.kind >= HtmlKind::block) {
    out_.end_block();
  }
  if (tag.kind != HtmlKind::item) return;
  if (tag.is_end) return out_.mark_item({});
  OpenHtmlElement& list = open_[find_open(HtmlKind::list, HtmlKind::table)];
  list.count = html_number(tag.attribute("value"), list.count + 1);
  out_.mark_item(list.name == "ol" ? std::to_string(list.count) + ". " : "- ");
}

/// A form's fields hold their values in attributes.
void HtmlReader::write_input(const HtmlTag& tag) {
  const std::string type = lower(tag.attribute("type").value_or("text"));
  if (type == "checkbox" || type == "radio") {
    out_.add(tag.attribute("checked") ? "☑" : "☐");
  } else if (type == "text" || type == "number" || type == "date") {
    out_.add(decode_entities(tag.attribute("value").value_or(""), EntityContext::html));
  }
}

void HtmlReader::begin(const HtmlTag& tag) {
  if (tag.kind == HtmlKind::unshown && !tag.is_self_closed) return skip_content(tag);
  close_unended(tag);
  const HtmlStyle style = style_of(tag, open_.back());
  if (!style.is_hidden) lay_out(tag);
  if (!style.is_hidden && tag.name == "input") write_input(tag);
  if (tag.is_self_closed || tag.kind == HtmlKind::empty || tag.kind == HtmlKind::line_break ||
      tag.name == "hr" || open_.size() > max_html_depth) {
    return;
  }
  const bool is_list = tag.kind == HtmlKind::list;
  open_.push_back(
      {tag.name, tag.kind, style, is_list ? html_number(tag.attribute("start"), 1) - 1 : 0});
  if (tag.kind != HtmlKind::preformatted) return;
  if (rest_.starts_with('\r')) rest_.remove_prefix(1);
  if (rest_.starts_with('\n')) rest_.remove_prefix(1);
}

void HtmlReader::end(const HtmlTag& tag) {
  std::size_t at = open_.size() - 1;
  while (at > 0 && open_[at].name != tag.name) --at;
  if (!open_[at > 0 ? at : open_.size() - 1].style.is_hidden) lay_out(tag);
  if (at == 0) return;
  // A misplaced </b> leaves the rows and lists open that began within it.
  const auto first = open_.begin() + static_cast<std::ptrdiff_t>(at);
  const auto is_block = [](const OpenHtmlElement& open) { return open.kind >= HtmlKind::block; };
  const auto last =
      tag.kind >= HtmlKind::block ? open_.end() : std::find_if(first, open_.end(), is_block);
  for (auto inner = last; inner != open_.end(); ++inner) inner->style = open_[at - 1].style;
  open_.erase(first, last);
}

bool HtmlReader::take_tag() {
  const std::optional<HtmlTag> tag = read_html_tag(rest_);
  if (!tag || !is_tag(*tag)) return false;
  is_within_tags_ = last_tag_ != nullptr && rest_.data() < last_tag_;
  rest_.remove_prefix(tag->size);
  if (tag->is_end) {
    end(*tag);
  } else {
    begin(*tag);
  }
  if (!is_within_tags_ && tag->kind >= HtmlKind::line_break) rest_ = after_spaces(rest_);
  return true;
}

std::string HtmlReader::read() && {
  while (!rest_.empty()) {
    if (rest_.front() == '<' && (take_tag() || take_declaration())) continue;
    const std::string_view text = rest_.substr(0, rest_.find('<', 1));
    rest_.remove_prefix(text.size());
    write(decode_entities(text, EntityContext::html));
  }
  return std::move(out_).finish();
}

}  // namespace

Result<std::string> html_to_text(std::string_view html) { return HtmlReader{html}.read(); }

}  // namespace hippocrypt::notes
