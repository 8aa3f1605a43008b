#include "model/tokenizer/jinja/parser.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "model/files/json.hpp"
#include "model/tokenizer/jinja/lexer.hpp"

namespace hippocrypt::model::jinja {
namespace {

constexpr std::size_t max_source_bytes = std::size_t{128} << 10;

/// The binary operators, from the loosest to the tightest.
constexpr std::array<std::string_view, 6> operator_levels{
    " or ", " and ", " == != < <= > >= in not ", " + - ", " ~ ", " * / // % "};
constexpr std::size_t comparison_level = 2;

void adopt(Node& parent, Node child) {
  parent.depth = std::max(parent.depth, child.depth + 1);
  if (parent.depth > max_depth) throw Failure{"it is nested too deeply"};
  parent.children.push_back(std::move(child));
}

template <class... Nodes>
Node node_of(Kind kind, std::string text, Nodes... children) {
  Node node{kind, std::move(text)};
  (adopt(node, std::move(children)), ...);
  return node;
}

class Parser {
 public:
  explicit Parser(std::vector<Token> tokens) : tokens_{std::move(tokens)} {}

  /// Reads up to a tag whose name is one of `ends`, or without any up to the template's end.
  Node block(std::string_view ends) {
    Node node;
    while (!ends.empty() || next().type != Token::Type::end) {
      if (next().type == Token::Type::text) {
        adopt(node, {Kind::string, take(Token::Type::text)});
      } else if (accept("{{")) {
        adopt(node, expression());
        expect("}}");
      } else {
        expect("{%");
        if (is_at(ends)) break;
        adopt(node, nested(&Parser::statement));
        expect("%}");
      }
    }
    return node;
  }

 private:
  const Token& next() const { return tokens_[at_]; }
  /// Returns whether the next token is one of `words`, each of which stands between spaces.
  bool is_at(std::string_view words) const {
    return (next().type == Token::Type::name || next().type == Token::Type::symbol) &&
           words.find(" " + next().text + " ") != words.npos;
  }
  bool accept(const std::string& word) {
    if (next().text != word || !is_at(" " + word + " ")) return false;
    ++at_;
    return true;
  }
  [[noreturn]] void reject() const {
    throw Failure{"unknown syntax at " +
                  json_text(shortened(next().text, 20), JsonLayout::compact)};
  }
  void expect(const std::string& word) {
    if (!accept(word)) reject();
  }
  std::string take(Token::Type type) {
    if (next().type != type) reject();
    return tokens_[at_++].text;
  }
  /// Every recursion passes through here.
  Node nested(Node (Parser::*rule)()) {
    if (++depth_ > max_depth / 2) throw Failure{"it is nested too deeply"};
    Node node = (this->*rule)();
    --depth_;
    return node;
  }

  Node body(const std::string& end) {
    expect("%}");
    Node node = block(" " + end + " ");
    expect(end);
    return node;
  }

  Node statement() {
    if (accept("if")) return branches();
    if (accept("generation")) return body("endgeneration");
    if (is_at(" break continue ")) return {Kind::jump, take(Token::Type::name)};
    if (accept("set")) {
      Node node = node_of(Kind::set, "", target());
      adopt(node, accept("=") ? expression() : body("endset"));
      return node;
    }
    if (accept("macro")) {
      Node node = node_of(Kind::macro, "", primary());
      adopt(node, body("endmacro"));
      return node;
    }
    expect("for");
    Node node = node_of(Kind::loop, "", target());
    expect("in");
    adopt(node, binary(0));
    adopt(node, accept("if") ? expression() : Node{Kind::name, "true"});
    adopt(node, body("endfor"));
    return node;
  }

  Node branches() {
    Node node = node_of(Kind::choice, "", expression());
    expect("%}");
    adopt(node, block(" elif else endif "));
    const std::string word = take(Token::Type::name);
    adopt(node, word == "elif"   ? nested(&Parser::branches)
                : word == "else" ? body("endif")
                                 : Node{});
    return node;
  }

  Node target() {
    Node first = postfix();
    if (!is_at(" , ")) return first;
    Node names = node_of(Kind::list, "", std::move(first));
    while (accept(",")) adopt(names, primary());
    return names;
  }

  Node expression() { return nested(&Parser::conditional); }

  Node conditional() {
    Node value = binary(0);
    if (!accept("if")) return value;
    Node node = node_of(Kind::choice, "", binary(0), std::move(value));
    adopt(node, accept("else") ? expression() : Node{Kind::name});
    return node;
  }

  Node negation() { return node_of(Kind::operation, "not", binary(comparison_level)); }

  Node binary(std::size_t level) {
    if (level == operator_levels.size()) return filtered();
    if (level == comparison_level && accept("not")) return nested(&Parser::negation);
    Node left = binary(level + 1);
    while (is_at(operator_levels[level])) {
      std::string name = take(next().type);
      if (name == "not") name += " " + take(Token::Type::name);
      const Kind kind = level < comparison_level ? Kind::logic : Kind::operation;
      left = node_of(kind, name, std::move(left), binary(level + 1));
    }
    return left;
  }

  Node filtered() {
    Node node =
        accept("-") ? node_of(Kind::operation, "-", Node{Kind::number, "0"}, postfix()) : postfix();
    while (is_at(" | is ")) {
      const bool is_test = take(next().type) == "is";
      const bool is_negated = is_test && accept("not");
      node = node_of(Kind::operation, (is_test ? "is " : "") + take(Token::Type::name),
                     std::move(node));
      if (accept("(")) {
        items(node, ")");
      } else if (is_test && next().type != Token::Type::symbol && !is_at(" and or if else is ")) {
        adopt(node, postfix());
      }
      if (is_negated) node = node_of(Kind::operation, "not", std::move(node));
    }
    return node;
  }

  Node postfix() {
    Node node = primary();
    while (is_at(" . [ ")) {
      node = node_of(Kind::operation, "[]", std::move(node));
      if (take(Token::Type::symbol) == "[") {
        subscript(node);
      } else if (next().type == Token::Type::number) {
        adopt(node, primary());
      } else if (const std::string name = take(Token::Type::name); accept("(")) {
        node.text = name;
        items(node, ")");
      } else {
        adopt(node, {Kind::string, name});
      }
    }
    return node;
  }

  void subscript(Node& node) {
    do {
      adopt(node, is_at(" : ] ") ? Node{Kind::name, "none"} : expression());
    } while (accept(":"));
    expect("]");
    if (node.children.size() > 2) node.text = "[:]";
  }

  void items(Node& node, const std::string& close) {
    while (!accept(close)) {
      Node item = expression();
      if (accept("=")) item = node_of(Kind::keyword, item.text, expression());
      adopt(node, std::move(item));
      if (node.kind == Kind::dict) {
        expect(":");
        adopt(node, expression());
      }
      if (!accept(",")) return expect(close);
    }
  }

  Node primary() {
    if (next().type == Token::Type::number) return {Kind::number, take(Token::Type::number)};
    Node node{Kind::list};
    if (next().type == Token::Type::string) {
      node.kind = Kind::string;
      while (next().type == Token::Type::string) node.text += take(Token::Type::string);
    } else if (accept("(")) {
      items(node, ")");
      if (node.children.size() == 1 && !is_comma(tokens_[at_ - 2]))
        return std::move(node.children.front());
    } else if (accept("[")) {
      items(node, "]");
    } else if (accept("{")) {
      node.kind = Kind::dict;
      items(node, "}");
    } else {
      node.text = take(Token::Type::name);
      node.kind = accept("(") ? Kind::call : Kind::name;
      if (node.kind == Kind::call) items(node, ")");
    }
    return node;
  }
  static bool is_comma(const Token& token) {
    return token.type == Token::Type::symbol && token.text == ",";
  }

  std::vector<Token> tokens_;
  std::size_t at_ = 0, depth_ = 0;
};

}  // namespace

Result<Node> parse(std::string_view source) {
  if (source.size() > max_source_bytes) return Error{Errc::unsupported, "it is too long"};
  try {
    return Parser{tokenize(source)}.block("");
  } catch (const Failure& failure) {
    return Error{Errc::unsupported, failure.what()};
  }
}

}  // namespace hippocrypt::model::jinja
