#include "task/notes/facts.hpp"

#include <map>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/json_string.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

Error not_facts(const std::string& reason) {
  return Error{Errc::malformed,
               reason + R"(; facts look like {"diagnosis":["stable angina"],"drug":["aspirin"]})"};
}

std::map<std::string_view, std::vector<std::string_view>> values_by_kind(
    const std::vector<Mention>& facts) {
  std::map<std::string_view, std::vector<std::string_view>> by_kind;
  std::set<std::pair<std::string_view, std::string_view>> printed;
  for (const Mention& fact : facts) {
    if (printed.emplace(fact.kind, fact.value).second) by_kind[fact.kind].push_back(fact.value);
  }
  return by_kind;
}

}  // namespace

std::vector<Mention> distinct_facts(const std::vector<Mention>& mentions) {
  std::vector<Mention> facts;
  for (const auto& [kind, values] : values_by_kind(mentions)) {
    for (const std::string_view value : values)
      facts.push_back({std::string{kind}, std::string{value}});
  }
  return facts;
}

std::string print_facts(const std::vector<Mention>& facts) {
  std::string text = "{";
  for (const auto& [kind, values] : values_by_kind(facts)) {
    text.append(text.size() > 1 ? "," : "").append(json_string(kind)) += ":[";
    for (const std::string_view value : values) text.append(json_string(value)) += ',';
    text.back() = ']';
  }
  return text + '}';
}

std::string print_fact_lines(const std::vector<Mention>& facts) {
  std::vector<Mention> single_lines;
  for (const Mention& fact : facts) {
    std::string value = single_spaced(fact.value);
    if (!value.empty()) single_lines.push_back({fact.kind, std::move(value)});
  }
  std::string text = "\n";
  for (const Mention& fact : distinct_facts(single_lines))
    text += fact.kind + ": " + fact.value + '\n';
  return text;
}

Result<std::vector<Mention>> parse_facts(std::string_view json) {
  const auto kinds = split_json(json);
  if (!kinds || !after_spaces(json).starts_with('{')) return not_facts("this is not a JSON object");
  std::vector<Mention> facts;
  for (const JsonField& kind : *kinds) {
    std::vector<JsonField> values{kind};
    if (kind.type == JsonType::array) {
      HIPPOCRYPT_TRY(values, split_json(kind.value));
    }
    for (JsonField& value : values) {
      if (value.type != JsonType::string) {
        return not_facts("a fact has a value that is not a string");
      }
      facts.push_back({kind.name, std::move(value.value)});
    }
  }
  return facts;
}

}  // namespace hippocrypt::notes
