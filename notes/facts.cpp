#include "notes/facts.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

namespace hippocrypt::notes {
namespace {

using Json = nlohmann::ordered_json;

Error not_facts(const std::string& reason) {
  return Error{Errc::malformed,
               reason + R"(; facts look like {"diagnosis":["stable angina"],"drug":["aspirin"]})"};
}

}  // namespace

std::string print_facts(const std::vector<Fact>& facts) {
  std::map<std::string_view, std::vector<std::string_view>> by_kind;
  for (const Fact& fact : facts) {
    auto& values = by_kind[fact.kind];
    if (std::find(values.begin(), values.end(), fact.value) == values.end()) {
      values.push_back(fact.value);
    }
  }
  Json object = Json::object();
  for (const auto& [kind, values] : by_kind) object[std::string{kind}] = values;
  return object.dump();
}

Result<std::vector<Fact>> parse_facts(std::string_view json) {
  const Json object = Json::parse(json, nullptr, false);
  if (!object.is_object()) return not_facts("this is not a JSON object");
  std::vector<Fact> facts;
  for (const auto& [kind, values] : object.items()) {
    for (const Json& value : values.is_array() ? values : Json::array({values})) {
      if (!value.is_string()) return not_facts("a fact has a value that is not a string");
      facts.push_back({kind, value.get<std::string>()});
    }
  }
  return facts;
}

}  // namespace hippocrypt::notes
