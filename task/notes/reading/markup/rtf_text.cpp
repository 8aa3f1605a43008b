// Reads the text of RTF in one pass, with a stack of the open groups.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/markup/plain_text.hpp"
#include "task/notes/reading/markup/rtf_tokens.hpp"
#include "task/notes/reading/markup/rtf_words.hpp"
#include "task/notes/reading/markup/symbol_fonts.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t max_rtf_depth = 10'000;
constexpr std::int32_t symbol_code_page = 42, utf8_code_page = 65001;
constexpr std::size_t max_rtf_name_bytes = 64;  // that are kept of a font's name or an instruction

struct RtfFont {
  std::int32_t code_page = 0;  // 0: that of the document
  SymbolFont symbols = SymbolFont::none;
};

/// A group inherits these properties, and they end with it.
struct RtfGroup {
  RtfAction destination = RtfAction::body;
  std::optional<std::int32_t> font = {};
  std::int32_t fallback_size = 1;  // characters that follow a \u for readers without Unicode
  bool is_hidden = false, is_deleted = false, is_raised = false;
  bool is_struck = false;  // Without its line, such text would state what was withdrawn.
};

/// Reads one document, or a fragment of one.
class RtfReader {
 public:
  RtfReader(PlainText& out, bool is_utf8) : out_{out}, is_utf8_{is_utf8} {}

  /// Takes the document off `rest`. A fragment has no last brace, so it takes all.
  Status read(std::string_view& rest, bool is_fragment);

 private:
  RtfGroup& group() { return groups_.back(); }
  RtfFont font();
  bool is_visible();
  void write(std::string_view text);
  Status write_bytes();
  Status take(const RtfToken& token);
  void close_group();
  void add_byte(char byte);
  void add_unicode(std::int32_t number);
  void obey(const RtfToken& word);
  void set_property(RtfAction property, std::int32_t number);
  void describe_font(RtfAction property, std::int32_t number);
  void begin_destination(RtfAction destination);
  void end_font_name();
  void end_instruction();

  PlainText& out_;
  bool is_utf8_;
  std::vector<RtfGroup> groups_{1};
  std::map<std::int32_t, RtfFont> fonts_;
  std::int32_t code_page_ = 1252, default_font_ = 0;
  std::int32_t listed_font_ = 0;  // that the font table describes
  std::string name_;              // of that font, or a field's instruction
  std::string bytes_;             // wait together, because a character may take two
  std::int32_t fallback_left_ = 0;
  char32_t high_surrogate_ = 0;
  bool is_optional_ = false;      // the last token was \*
  bool is_symbol_field_ = false;  // whose character has been written
};

RtfFont RtfReader::font() {
  const auto found = fonts_.find(group().font.value_or(default_font_));
  return found == fonts_.end() ? RtfFont{} : found->second;
}

bool RtfReader::is_visible() {
  const RtfGroup& now = group();
  return (now.destination == RtfAction::body || now.destination == RtfAction::aside) &&
         !now.is_hidden && !now.is_deleted && !now.is_struck;
}

void RtfReader::write(std::string_view text) {
  if (!is_visible()) return;
  out_.set_raised(group().is_raised);
  if (std::exchange(high_surrogate_, 0) != 0) out_.add("\uFFFD");
  out_.add(text);
}

Status RtfReader::write_bytes() {
  if (bytes_.empty()) return {};
  const std::int32_t page =
      font().code_page == 0 || code_page_ == utf8_code_page ? code_page_ : font().code_page;
  // The space keeps the first bytes from being taken for a byte order mark.
  HIPPOCRYPT_TRY(const std::string text, to_utf8(" " + bytes_, name_of_code_page(page)));
  bytes_.clear();
  write(std::string_view{text}.substr(text.starts_with(' ') ? 1 : 0));
  return {};
}

void RtfReader::add_byte(char byte) {
  if (group().destination == RtfAction::font_table && byte == ';') return end_font_name();
  if (group().destination == RtfAction::font_table ||
      group().destination == RtfAction::instruction) {
    if (name_.size() < max_rtf_name_bytes) name_.push_back(byte);
    return;
  }
  if (!is_visible()) return;
  if (const SymbolFont symbols = font().symbols; symbols != SymbolFont::none) {
    write(utf8_of(symbol_character(symbols, static_cast<std::uint8_t>(byte))));
  } else if ((byte & 0x80) != 0 || !bytes_.empty()) {
    bytes_.push_back(byte);
  } else {
    write({&byte, 1});
  }
}

void RtfReader::add_unicode(std::int32_t number) {
  fallback_left_ = group().fallback_size;
  if (!is_visible()) return;
  auto code = static_cast<char32_t>(number < 0 ? number + 0x10000 : number);
  if (code >= 0xD800 && code < 0xDC00) {
    write({});
    high_surrogate_ = code;
    return;
  }
  if (code >= 0xDC00 && code < 0xE000 && high_surrogate_ != 0) {
    code = 0x10000 + ((std::exchange(high_surrogate_, 0) - 0xD800) << 10) + (code - 0xDC00);
  }
  write(utf8_of(code < 0x100 ? code : symbol_character(font().symbols, code)));
}

void RtfReader::end_font_name() {
  if (!is_blank(name_)) fonts_[listed_font_].symbols = symbol_font_named(name_);
  name_.clear();
}

/// Word writes a sign as the field `SYMBOL 179 \f "Symbol"`, whose result may be empty.
void RtfReader::end_instruction() {
  const std::string instruction = lower(after_spaces(std::exchange(name_, {})));
  if (!instruction.starts_with("symbol ")) return;
  std::string_view rest = after_spaces(std::string_view{instruction}.substr(6));
  std::uint16_t code = 0;
  std::from_chars(rest.data(), rest.data() + rest.size(), code);
  cut_at(rest, '"');
  const SymbolFont symbols = symbol_font_named(cut_at(rest, '"'));
  is_symbol_field_ = code != 0;
  if (is_symbol_field_) write(utf8_of(symbol_character(symbols, code)));
}

void RtfReader::begin_destination(RtfAction destination) {
  if (destination == RtfAction::result) {
    if (std::exchange(is_symbol_field_, false)) group().destination = RtfAction::skip;
    return;
  }
  // What lies within a font table or an instruction is a part of it.
  const bool is_part =
      group().destination == RtfAction::font_table || group().destination == RtfAction::instruction;
  if (is_part && destination != RtfAction::skip) return;
  if (destination == RtfAction::instruction) is_symbol_field_ = false;
  if (destination == RtfAction::aside) out_.end_word();
  group().destination = destination;
}

void RtfReader::close_group() {
  const RtfAction ended = group().destination;
  if (ended == RtfAction::font_table) end_font_name();
  if (groups_.size() == 1) {
    group() = {};  // The group began before this fragment.
    return;
  }
  groups_.pop_back();
  if (ended == group().destination) return;
  if (ended == RtfAction::instruction) end_instruction();
  if (ended == RtfAction::aside) out_.end_word();
}

void RtfReader::describe_font(RtfAction property, std::int32_t number) {
  if (property == RtfAction::font) {
    end_font_name();
    listed_font_ = number;
  } else if (property == RtfAction::font_code_page && number != symbol_code_page) {
    fonts_[listed_font_].code_page = number;
  } else if (property == RtfAction::font_charset) {
    fonts_[listed_font_].code_page = code_page_of_rtf_charset(number);
  }
}

void RtfReader::set_property(RtfAction property, std::int32_t number) {
  RtfGroup& now = group();
  if (now.destination == RtfAction::font_table) return describe_font(property, number);
  if (property == RtfAction::code_page) code_page_ = number;
  if (property == RtfAction::default_font) default_font_ = number;
  if (property == RtfAction::font) now.font = number;
  if (property == RtfAction::fallback_size) now.fallback_size = number;
  if (property == RtfAction::hidden) now.is_hidden = number != 0;
  if (property == RtfAction::deleted) now.is_deleted = number != 0;
  if (property == RtfAction::struck) now.is_struck = number != 0;
  if (property == RtfAction::raised) now.is_raised = number > 0;
  if (property == RtfAction::level) now.is_raised = false;
  if (property == RtfAction::plain) now = {now.destination, {}, now.fallback_size};
}

void RtfReader::obey(const RtfToken& word) {
  const RtfMeaning meaning = meaning_of_rtf_word(word.text);
  const std::int32_t number = word.number.value_or(meaning.number);
  RtfGroup& now = group();
  const bool is_destination =
      meaning.action >= RtfAction::skip && meaning.action <= RtfAction::result;
  if (std::exchange(is_optional_, false) && !is_destination) now.destination = RtfAction::skip;
  if (meaning.action == RtfAction::document) {
    now = {};  // It may follow a document that was cut off.
    out_.end_block();
  }
  if (now.destination == RtfAction::skip) return;
  if (is_destination) return begin_destination(meaning.action);
  if (meaning.action == RtfAction::optional) is_optional_ = true;
  if (meaning.action == RtfAction::character) write(meaning.text);
  if (meaning.action == RtfAction::unicode) add_unicode(number);
  if (meaning.action == RtfAction::cell && is_visible()) out_.next_cell();
  if (meaning.action == RtfAction::row && is_visible()) out_.end_row();
  set_property(meaning.action, number);
}

Status RtfReader::take(const RtfToken& token) {
  using Kind = RtfToken::Kind;
  if (token.kind == Kind::open || token.kind == Kind::close) fallback_left_ = 0;
  if (fallback_left_ > 0) {
    --fallback_left_;
    // Some writers leave the fallback out before another \u or the end of a paragraph.
    if (token.kind != Kind::word || (token.text != "u" && token.text != "par")) return {};
    fallback_left_ = 0;
  }
  if (token.kind == Kind::byte) {
    add_byte(static_cast<char>(token.number.value_or(0)));
    return {};
  }
  HIPPOCRYPT_TRY_VOID(write_bytes());
  if (token.kind == Kind::word) obey(token);
  if (token.kind == Kind::close) close_group();
  if (token.kind == Kind::utf8) write(in_symbol_font(font().symbols, token.text));
  if (token.kind != Kind::open) return {};
  if (groups_.size() > max_rtf_depth) {
    return Error{Errc::limit_exceeded,
                 fmt::format("RTF is nested more than {} deep; leave the note out", max_rtf_depth)};
  }
  groups_.push_back(RtfGroup{group()});
  return {};
}

Status RtfReader::read(std::string_view& rest, bool is_fragment) {
  bool is_after_text = false;
  while (!rest.empty()) {
    const RtfToken token = take_rtf_token(rest, is_utf8_);
    if (token.kind != RtfToken::Kind::line_end) {
      HIPPOCRYPT_TRY_VOID(take(token));
      is_after_text = token.kind == RtfToken::Kind::byte || token.kind == RtfToken::Kind::utf8;
    } else if (is_fragment && std::exchange(is_after_text, false)) {
      add_byte('\n');  // A fragment may be plain text with remains of RTF.
    }
    if (!is_fragment && groups_.size() == 1) break;
  }
  return write_bytes();
}

/// Adds what stands before, between or after documents.
Status add_beside_rtf(std::string_view text, PlainText& out, bool is_utf8) {
  constexpr std::string_view remains{"} \t\r\n\0", 6};
  if (text.find_first_not_of(remains) == std::string_view::npos) return {};
  out.end_block();
  if (has_rtf_words(text)) return RtfReader{out, is_utf8}.read(text, true);
  while (is_space(text.back())) text.remove_suffix(1);
  HIPPOCRYPT_TRY(const std::string plain,
                 to_utf8(after_spaces(text), is_utf8 ? "UTF-8" : name_of_code_page(0)));
  out.set_raised(false);
  out.add(plain);
  return {};
}

}  // namespace

Result<std::string> rtf_to_text(std::string_view rtf) {
  const bool is_utf8 = valid_utf8_prefix(rtf) == rtf.size();
  PlainText out;
  while (!rtf.empty()) {
    const std::string_view before = rtf.substr(0, find_rtf_document(rtf));
    rtf.remove_prefix(before.size());
    HIPPOCRYPT_TRY_VOID(add_beside_rtf(before, out, is_utf8));
    HIPPOCRYPT_TRY_VOID(RtfReader(out, is_utf8).read(rtf, false));
  }
  return std::move(out).finish();
}

}  // namespace hippocrypt::notes
