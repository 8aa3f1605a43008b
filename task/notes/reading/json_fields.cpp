#include "task/notes/reading/json_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/json_depth.hpp"
#include "task/notes/reading/json_string.hpp"

namespace hippocrypt::notes {
namespace {

/// Receives what the parser finds, event by event; the names are the library's. The depth is 1
/// between the members.
class FieldSax final : public nlohmann::json_sax<nlohmann::json> {
 public:
  explicit FieldSax(const WantsJsonField& wants) : wants_{wants} {}

  std::vector<JsonField> fields;
  Error failure{Errc::malformed, "not a JSON object"};

  bool null() override { return scalar(JsonType::null, "null"); }
  bool boolean(bool value) override { return scalar(JsonType::boolean, value ? "true" : "false"); }
  bool number_integer(number_integer_t value) override {
    // Only numbers with a minus sign come here.
    return scalar(JsonType::number, value == 0 ? "-0" : std::to_string(value));
  }
  bool number_unsigned(number_unsigned_t value) override {
    return scalar(JsonType::number, std::to_string(value));
  }
  bool number_float(number_float_t, const string_t& text) override {
    return scalar(JsonType::number, text);
  }
  bool string(string_t& value) override {
    if (!is_wanted_) return true;
    return scalar(JsonType::string, depth_ > 1 ? json_string(value) : std::move(value));
  }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(JsonType::object, "{"); }
  bool start_array(std::size_t) override { return open(JsonType::array, "["); }
  bool end_object() override { return close('}'); }
  bool end_array() override { return close(']'); }
  bool key(string_t& name) override {
    if (depth_ == 1) {
      is_wanted_ = !wants_ || wants_(name);
      name_ = std::move(name);
    } else if (is_wanted_) {
      append(json_string(name) + ':');
    }
    return true;
  }
  bool parse_error(std::size_t position, const std::string&,
                   const nlohmann::json::exception&) override {
    return fail(Errc::malformed, fmt::format("not a JSON object (near character {})", position));
  }

 private:
  static constexpr std::size_t deepest = 64, most_members = std::size_t{1} << 18;

  bool fail(Errc code, std::string what) {
    failure = {code, std::move(what)};
    return false;
  }
  void append(std::string_view text) {
    std::string& json = fields.back().value;
    if (json.back() != '{' && json.back() != '[' && json.back() != ':') json.push_back(',');
    json.append(text);
  }
  bool scalar(JsonType type, std::string text) {
    if (depth_ == 0)
      return fail(Errc::malformed, fmt::format("{}, not a JSON object", to_string(type)));
    if (!is_wanted_) return true;
    if (depth_ > 1) {
      append(text);
    } else if (fields.size() == most_members) {
      return fail(Errc::limit_exceeded,
                  fmt::format("an object or a list has more than {} entries", most_members));
    } else {
      fields.push_back({std::exchange(name_, {}), type, std::move(text)});
    }
    return true;
  }
  bool open(JsonType type, const char* bracket) {
    if (depth_ == deepest) {
      return fail(Errc::malformed, fmt::format("nested more than {} deep", deepest));
    }
    const bool goes_on = depth_ == 0 || scalar(type, bracket);
    ++depth_;
    return goes_on;
  }
  bool close(char bracket) {
    if (--depth_ > 0 && is_wanted_) fields.back().value.push_back(bracket);
    return true;
  }

  const WantsJsonField& wants_;
  std::size_t depth_ = 0;
  std::string name_;  // of the member under way
  bool is_wanted_ = true;
};

}  // namespace

std::string_view to_string(JsonType type) {
  constexpr std::string_view words[] = {"null",     "a boolean", "a number",
                                        "a string", "an array",  "an object"};
  return words[static_cast<std::size_t>(type)];
}

std::string as_strict_json(std::string_view json) {
  constexpr std::pair<std::string_view, std::string_view> spellings[] = {
      {"NaN", "null"}, {"Infinity", "\"Infinity\""}, {"-Infinity", "\"-Infinity\""}};
  std::string strict;
  for (JsonDepth depth; !json.empty();) {
    const auto* const found = std::ranges::find_if(
        spellings, [json](const auto& spelling) { return json.starts_with(spelling.first); });
    const bool is_replaced = found != std::end(spellings) && !depth.is_in_string();
    depth.add(json.front());
    strict.append(is_replaced ? found->second : json.substr(0, 1));
    json.remove_prefix(is_replaced ? found->first.size() : 1);
  }
  return strict;
}

Result<std::vector<JsonField>> split_json(std::string_view json, const WantsJsonField& wants) {
  FieldSax sax{wants};
  if (nlohmann::json::sax_parse(json.begin(), json.end(), &sax)) return std::move(sax.fields);
  if (!json.contains("NaN") && !json.contains("Infinity")) return std::move(sax.failure);
  FieldSax again{wants};
  if (!nlohmann::json::sax_parse(as_strict_json(json), &again)) return std::move(again.failure);
  return std::move(again.fields);
}

}  // namespace hippocrypt::notes
