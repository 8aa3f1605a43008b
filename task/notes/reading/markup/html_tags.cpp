#include "task/notes/reading/markup/html_tags.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

struct HtmlElement {
  HtmlKind kind = HtmlKind::other;
  bool is_certain = false;  // no plain note has this word in brackets
};

constexpr std::pair<std::string_view, HtmlElement> html_element_rows[] = {
    {"b i u em strong span font sup sub tt ins del strike nobr abbr tbody thead tfoot colgroup",
     {HtmlKind::inline_text, true}},
    {"a big small", {HtmlKind::inline_text, false}},
    {"img meta col wbr basefont", {HtmlKind::empty, true}},
    {"link base input area source embed param", {HtmlKind::empty, false}},
    {"script style title xml template svg", {HtmlKind::unshown, false}},
    {"br", {HtmlKind::line_break, true}},
    {"html body div h1 h2 h3 h4 h5 h6 hr blockquote dl fieldset figcaption",
     {HtmlKind::block, true}},
    {"address article aside caption center dd details dt figure footer form header legend main nav "
     "section summary paragraph",
     {HtmlKind::block, false}},
    {"p", {HtmlKind::paragraph, true}},
    {"pre textarea", {HtmlKind::preformatted, true}},
    {"ul ol", {HtmlKind::list, true}},
    {"li", {HtmlKind::item, true}},
    {"table", {HtmlKind::table, true}},
    {"tr", {HtmlKind::row, true}},
    {"td th", {HtmlKind::cell, true}},
};

std::string_view take_html_name(std::string_view& rest) {
  const auto is_ascii_letter = [](char c) { return is_lower(c) || is_upper(c); };
  if (rest.empty() || !is_ascii_letter(rest.front())) return {};
  const auto* const end = std::find_if_not(rest.begin(), rest.end(), [&](char c) {
    return is_ascii_letter(c) || is_digit(c) || c == ':' || c == '-' || c == '_';
  });
  const std::string_view name{rest.begin(), end};
  rest.remove_prefix(name.size());
  return name;
}

struct HtmlAttribute {
  std::string_view name;  // empty: there is none
  std::optional<std::string_view> value = {};
};

/// A quoted value ends at a "<" unless `may_hold_bracket`, and then the tag is none.
HtmlAttribute take_html_attribute(std::string_view& rest, bool may_hold_bracket = true) {
  rest = after_spaces(rest);
  HtmlAttribute attribute{take_html_name(rest)};
  if (attribute.name.empty() || !after_spaces(rest).starts_with('=')) return attribute;
  rest = after_spaces(after_spaces(rest).substr(1));
  if (!rest.starts_with('"') && !rest.starts_with('\'')) {
    attribute.value = rest.substr(0, rest.find_first_of(" \t\r\n<>"));
    rest.remove_prefix(attribute.value->size());
    return attribute;
  }
  const char ends[] = {rest.front(), '<', '\0'};
  rest.remove_prefix(1);
  constexpr std::size_t longest_with_bracket = 256;
  std::size_t end = may_hold_bracket ? rest.substr(0, longest_with_bracket).find(ends[0])
                                     : std::string_view::npos;
  if (end == std::string_view::npos) end = rest.find_first_of(ends);
  attribute.value = rest.substr(0, end);
  rest.remove_prefix(attribute.value->size());
  if (rest.starts_with(ends[0])) rest.remove_prefix(1);
  return attribute;
}

/// Takes the attributes off `rest`. Returns false if they are words of a sentence.
bool take_html_attributes(std::string_view& rest) {
  // A failed tag is read again from its next "<", so this limit keeps the time linear.
  constexpr std::size_t brackets_within = 256;
  const std::size_t size = rest.size();
  const HtmlAttribute first = take_html_attribute(rest);
  if (first.name.empty()) return true;
  if (!first.value &&
      !has_word("nowrap noshade hidden checked selected disabled readonly "
                "compact border open async defer contenteditable",
                lower(first.name)) &&
      !first.name.starts_with("data-")) {
    return false;
  }
  // Editors leave stray characters between attributes, as in style="font-family:"Arial"".
  while (!rest.empty() && rest.front() != '>' && rest.front() != '<' && !rest.starts_with("/>")) {
    const std::size_t before = rest.size();
    take_html_attribute(rest, size - before < brackets_within);
    if (rest.size() == before) rest.remove_prefix(1);
  }
  return true;
}

bool has_usual_attribute(const HtmlTag& tag) {
  std::string_view rest = tag.attributes;
  const HtmlAttribute first = take_html_attribute(rest);
  return first.value &&
         has_word(
             "style class id href src alt face size color align valign lang dir border width "
             "height colspan rowspan cellpadding cellspacing xmlns charset http-equiv",
             lower(first.name));
}

/// `written` is the tag as the text has it.
bool shows_html(const HtmlTag& tag, std::string_view written, bool is_first) {
  if (tag.kind == HtmlKind::other || !written.ends_with('>')) return false;
  if (has_usual_attribute(tag) || tag.kind == HtmlKind::line_break || tag.name == "html")
    return true;
  // Prompts put their parts between tags such as <summary> and <table>.
  const bool is_certain =
      look_up_word<html_element_rows>(tag.name).is_certain && tag.kind != HtmlKind::table;
  if (tag.is_end) return is_certain || has_word("a style script", tag.name);
  if (tag.is_self_closed) return is_certain;
  // Some notes head their plan with <P>.
  return has_word("<p> <div> <li> <td>", written) || (is_first && written == "<P>");
}

}  // namespace

std::optional<std::string_view> HtmlTag::attribute(std::string_view wanted) const {
  for (std::string_view rest = attributes; !rest.empty();) {
    const HtmlAttribute next = take_html_attribute(rest);
    if (next.name.size() == wanted.size() && lower(next.name) == wanted)
      return next.value.value_or("");
    if (next.name.empty() && !rest.empty()) rest.remove_prefix(1);
  }
  return {};
}

std::optional<HtmlTag> read_html_tag(std::string_view text) {
  if (!text.starts_with('<')) return {};
  const bool is_end = text.starts_with("</");
  std::string_view rest = text.substr(is_end ? 2 : 1);
  HtmlTag tag{lower(take_html_name(rest))};
  if (tag.name.empty()) return {};
  const std::string_view inside = rest;
  if (!take_html_attributes(rest)) return {};
  tag.attributes = after_spaces(inside.substr(0, inside.size() - rest.size()));
  const HtmlElement element = look_up_word<html_element_rows>(tag.name);
  tag.kind = element.kind;
  tag.is_end = is_end;
  tag.is_self_closed = rest.starts_with("/>");
  const bool is_closed = tag.is_self_closed || rest.starts_with('>');
  if (!is_closed && !(rest.empty() && (is_end || has_usual_attribute(tag)))) return {};
  tag.size = text.size() - rest.size() + (tag.is_self_closed ? 2 : is_closed ? 1 : 0);
  const bool is_of_office = tag.name == "o:p";
  // In "<LLN n=3>", the words are text.
  const bool has_real_attributes =
      tag.kind != HtmlKind::other
          ? !tag.attributes.empty()
          : has_usual_attribute(tag) || tag.attributes.find("=\"") != std::string_view::npos;
  tag.is_certain =
      element.is_certain || is_end || tag.is_self_closed || is_of_office || has_real_attributes;
  return tag;
}

bool has_html_tags(std::string_view text) {
  text = after_spaces(text);
  for (std::size_t at = text.find('<'); at != std::string_view::npos; at = text.find('<', at + 1)) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with("<!") && lower(rest.substr(0, 14)) == "<!doctype html") return true;
    const std::optional<HtmlTag> tag = read_html_tag(rest);
    if (tag && shows_html(*tag, rest.substr(0, tag->size), at == 0)) return true;
  }
  return false;
}

}  // namespace hippocrypt::notes
