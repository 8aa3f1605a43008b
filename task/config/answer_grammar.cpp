#include "task/config/answer_grammar.hpp"

#include <fmt/format.h>

#include "base/text.hpp"

namespace hippocrypt::task {
namespace {

std::string grammar_literal(std::string_view text) {
  std::string literal = "\"";
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < 0x20) {
      literal += fmt::format("\\u{:04X}", static_cast<unsigned>(c));
    } else {
      if (c == '"' || c == '\\') literal += '\\';
      literal += c;
    }
  }
  return literal + '"';
}

std::string grammar_of_field(const AnswerForm& form, std::size_t place) {
  const AnswerField& field = form.fields()[place];
  if (field.values.empty()) return fmt::format("[^\\u{:04X}]*", barred_character(form, place));
  std::string rule = "(";
  for (const AnswerValue& value : field.values)
    rule += (rule.size() > 1 ? " | " : "") + grammar_literal(value.name);
  return rule + ")?";
}

}  // namespace

std::uint8_t barred_character(const AnswerForm& form, std::size_t field) {
  if (field + 1 == form.fields().size()) return 0;
  for (const char c : form.fields()[field].separator()) {
    const auto byte = static_cast<std::uint8_t>(c);
    if (c != ' ' && !is_alnum(c) && byte < 0x80) return byte;
  }
  return 0;
}

std::string answer_grammar(const AnswerForm& form) {
  std::string grammar =
      fmt::format("root ::= \" \"? ({} from-0)?\n", grammar_literal(form.opening()));
  for (std::size_t i = 0; i < form.fields().size(); ++i) {
    const AnswerField& field = form.fields()[i];
    std::string rest = grammar_literal(form.ending_after(i));
    if (i + 1 < form.fields().size())
      rest = fmt::format("({} | {} from-{})", rest, grammar_literal(field.after), i + 1);
    grammar += fmt::format("from-{0} ::= field-{0} {1}\nfield-{0} ::= {2}\n", i, rest,
                           grammar_of_field(form, i));
  }
  return grammar;
}

}  // namespace hippocrypt::task
