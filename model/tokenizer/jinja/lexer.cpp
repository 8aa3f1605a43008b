#include "model/tokenizer/jinja/lexer.hpp"

#include "base/text.hpp"

namespace hippocrypt::model::jinja {
namespace {

class Lexer {
 public:
  explicit Lexer(std::string_view source) : source_{source}, rest_{source} {}

  std::vector<Token> run() && {
    for (read_text(); !rest_.empty(); read_text()) read_tag();
    tokens_.push_back({Token::Type::end, "the end"});
    return std::move(tokens_);
  }

 private:
  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  bool skip(std::string_view text) { return rest_.starts_with(text) && !take(text.size()).empty(); }
  void add(Token::Type type, std::string_view text) {
    tokens_.push_back({type, std::string{text}});
  }

  void read_text() {
    const std::size_t begin = source_.size() - rest_.size();
    while (!rest_.empty() && !rest_.starts_with("{{") && !rest_.starts_with("{%") &&
           !rest_.starts_with("{#")) {
      take(1);
    }
    std::string_view before = source_.substr(0, source_.size() - rest_.size());
    if (rest_.size() > 2 && rest_[2] == '-') {
      while (!before.empty() && is_space(before.back())) before.remove_suffix(1);
    } else if (rest_.size() > 2 && rest_[1] != '{' && rest_[2] != '+') {
      const std::string_view unindented = before.substr(0, before.find_last_not_of(" \t") + 1);
      if (unindented.empty() || unindented.back() == '\n') before = unindented;
    }
    if (before.size() > begin) add(Token::Type::text, before.substr(begin));
  }

  bool skip_close(const std::string& close) {
    if (rest_.empty()) throw Failure{"a tag is not closed"};
    if (skip("-" + close)) {
      rest_ = after_spaces(rest_);
      return true;
    }
    if (!skip(close)) return skip("+" + close);
    if (close != "}}") skip("\n");
    return true;
  }

  void read_tag() {
    const std::string_view open = take(2);
    if (!skip("-")) skip("+");
    if (open == "{#") {
      while (!skip_close("#}")) take(1);
      return;
    }
    const std::string close = open == "{{" ? "}}" : "%}";
    add(Token::Type::symbol, open);
    for (int braces = 0;;) {
      rest_ = after_spaces(rest_);
      if ((braces == 0 || rest_.empty()) && skip_close(close)) break;
      braces += static_cast<int>(rest_[0] == '{') - static_cast<int>(rest_[0] == '}');
      read_token();
    }
    add(Token::Type::symbol, close);
  }

  void read_token() {
    const char first = rest_[0];
    if (first == '\'' || first == '"') return read_string();
    std::size_t size = 0;
    while (size < rest_.size() && (is_alnum(rest_[size]) || rest_[size] == '_')) ++size;
    if (size > 0) return add(is_digit(first) ? Token::Type::number : Token::Type::name, take(size));
    for (const char* pair : {"==", "!=", "<=", ">=", "//"}) {
      if (skip(pair)) return add(Token::Type::symbol, pair);
    }
    add(Token::Type::symbol, take(1));
  }

  void read_string() {
    constexpr std::string_view escapes = "nrt\\'\"", meanings = "\n\r\t\\'\"";
    const std::string_view quote = take(1);
    std::string text;
    while (!skip(quote)) {
      if (rest_.size() < 2) throw Failure{"a string is not closed"};
      if (skip("\\\n")) continue;
      if (rest_.starts_with("\\u") || rest_.starts_with("\\U") || rest_.starts_with("\\x")) {
        throw Failure{"numeric escapes are not supported"};
      }
      const std::size_t escape = rest_[0] == '\\' ? escapes.find(rest_[1]) : escapes.npos;
      text += escape == escapes.npos ? rest_[0] : meanings[escape];
      take(escape == escapes.npos ? 1 : 2);
    }
    add(Token::Type::string, text);
  }

  std::string_view source_, rest_;
  std::vector<Token> tokens_;
};

}  // namespace

std::vector<Token> tokenize(std::string_view source) {
  std::string text;
  for (std::size_t i = 0; i < source.size(); ++i) {
    if (source.substr(i, 2) != "\r\n") text += source[i] == '\r' ? '\n' : source[i];
  }
  if (text.ends_with('\n')) text.pop_back();
  return Lexer{text}.run();
}

}  // namespace hippocrypt::model::jinja
