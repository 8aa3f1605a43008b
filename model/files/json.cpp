#include "model/files/json.hpp"

#include <cmath>
#include <exception>
#include <unordered_set>

#include "base/characters.hpp"
#include "base/file.hpp"
#include "base/json_nesting.hpp"
#include "model/files/mistaken_file.hpp"

namespace hippocrypt::model {
namespace {

/// Whether a string, or what is between white space and signs outside strings, is too long: the
/// parser copies it twice.
bool scalar_too_long(std::string_view text) {
  std::size_t start = 0;  // of what is looked at
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool is_end =
        in_string ? c == '"' : std::string_view{" \t\r\n,:\"{}[]"}.find(c) != text.npos;
    if (in_string && c == '\\') ++i;
    if (c == '"' && is_end) in_string = !in_string;
    if (is_end) start = i;
    if (i - start > max_json_scalar_bytes) return true;
  }
  return false;
}

/// Remembers the keys of the open objects to find one that comes twice: of two values for a key,
/// different readers would take different ones. A pass of its own: the parser that makes values
/// would look at all brothers of an object when it calls back, which takes the square of the time.
class DuplicateKeys : public JsonEvents {
 public:
  bool start_object(std::size_t) override {
    open_.emplace_back();
    return true;
  }
  bool key(string_t& value) override {
    if (!open_.back().insert(value).second && !found_) found_ = value;
    return true;
  }
  bool end_object() override {
    open_.pop_back();
    return true;
  }
  const std::optional<std::string>& found() const { return found_; }

 private:
  std::vector<std::unordered_set<std::string>> open_;
  std::optional<std::string> found_;
};

/// The parser's sentence, which repeats the text that it has read last, unless the text is known to
/// be something else.
Error not_json(std::string_view text, const std::string& source, std::string_view failure) {
  constexpr std::size_t longest = 200;
  if (auto mistake = mistaken_content(text.substr(0, mistaken_file_bytes), source)) {
    return *std::move(mistake);
  }
  const bool is_cut = failure.find("unexpected end of input") != failure.npos;
  return Error{Errc::malformed,
               source + ": not valid JSON" +
                   (is_cut ? ", for it ends too early, as a broken download does: " : ": ") +
                   shortened(failure, longest)};
}

}  // namespace

std::string shortened(std::string_view text, std::size_t bytes) {
  if (text.size() <= bytes) return std::string{text};
  return std::string{text.substr(0, character_start(text, bytes))} + "...";
}

Result<Json> parse_json(std::string_view text, const std::string& source) {
  DuplicateKeys duplicates;
  HIPPOCRYPT_TRY_VOID(parse_json_events(text, source, duplicates));
  if (duplicates.found()) {
    return Error{Errc::malformed,
                 source + ": the key " + shortened(*duplicates.found()) + " appears twice"};
  }
  try {
    return Json::parse(text.begin(), text.end());
  } catch (const Json::exception& failure) {
    return not_json(text, source, failure.what());
  }
}

Status parse_json_events(std::string_view text, const std::string& source, JsonEvents& events) {
  if (is_nested_deeper(text, max_json_depth)) {
    return Error{Errc::limit_exceeded, source + ": JSON nested deeper than " +
                                           std::to_string(max_json_depth) + " levels"};
  }
  if (scalar_too_long(text)) {
    return Error{Errc::limit_exceeded, source + ": a string or number of more than " +
                                           std::to_string(max_json_scalar_bytes) + " bytes"};
  }
  try {
    Json::sax_parse(text.begin(), text.end(), &events);
  } catch (const Json::exception& failure) {
    return not_json(text, source, failure.what());
  }
  if (events.failure()) return not_json(text, source, *events.failure());
  return {};
}

std::string json_text(const Json& value, JsonLayout layout) {
  const bool is_indented = layout == JsonLayout::indented;
  const int indent = is_indented ? 2 : -1;
  return value.dump(indent, ' ', false, Json::error_handler_t::replace) + (is_indented ? "\n" : "");
}

Json number_json(double value) {
  const bool is_whole = value == std::floor(value) && std::abs(value) < 0x1p53;
  return is_whole ? Json(static_cast<std::int64_t>(value)) : Json(value);
}

Result<JsonObject> JsonObject::of(const Json& value, std::string source) {
  if (!value.is_object()) return Error{Errc::malformed, source + ": must be a JSON object"};
  return JsonObject{value, std::move(source)};
}

Result<JsonObject> JsonObject::parse(std::string_view text, const std::string& source) {
  HIPPOCRYPT_TRY(Json json, parse_json(text, source));
  auto parsed = std::make_shared<const Json>(std::move(json));
  HIPPOCRYPT_TRY(JsonObject object, of(*parsed, source));
  object.parsed_ = std::move(parsed);
  return object;
}

Result<JsonObject> JsonObject::read(const std::filesystem::path& path, std::size_t limit_bytes) {
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, limit_bytes));
  return parse(text, path.string());
}

Error JsonObject::wrong(const std::string& key, const std::string& wanted) const {
  return Error{Errc::malformed, source_ + ": " + shortened(key) + " must be " + wanted};
}

const Json* JsonObject::find(const std::string& key) const {
  const auto found = value_->find(key);
  return found == value_->end() || found->is_null() ? nullptr : &*found;
}

Result<const Json*> JsonObject::require(const std::string& key) const {
  const Json* value = find(key);
  if (value == nullptr) return Error{Errc::malformed, source_ + ": " + key + " is missing"};
  return value;
}

Result<std::uint64_t> JsonObject::unsigned_value(const std::string& key) const {
  HIPPOCRYPT_TRY(const Json* value, require(key));
  if (!value->is_number_unsigned()) return wrong(key, "a whole number, not negative");
  return value->get<std::uint64_t>();
}

Result<double> JsonObject::number(const std::string& key) const {
  HIPPOCRYPT_TRY(const Json* value, require(key));
  if (!value->is_number()) return wrong(key, "a number");
  return value->get<double>();
}

Result<std::string> JsonObject::text(const std::string& key) const {
  HIPPOCRYPT_TRY(const Json* value, require(key));
  if (!value->is_string()) return wrong(key, "text");
  return value->get<std::string>();
}

Result<JsonObject> JsonObject::object(const std::string& key) const {
  HIPPOCRYPT_TRY(const Json* value, require(key));
  return of(*value, source_ + ": " + key);
}

Result<std::uint64_t> JsonObject::unsigned_or(const std::string& key,
                                              std::uint64_t otherwise) const {
  if (find(key) == nullptr) return otherwise;
  return unsigned_value(key);
}

Result<double> JsonObject::number_or(const std::string& key, double otherwise) const {
  if (find(key) == nullptr) return otherwise;
  return number(key);
}

Result<std::string> JsonObject::text_or(const std::string& key, std::string otherwise) const {
  if (find(key) == nullptr) return otherwise;
  return text(key);
}

Result<bool> JsonObject::flag_or(const std::string& key, bool otherwise) const {
  const Json* value = find(key);
  if (value == nullptr) return otherwise;
  if (!value->is_boolean()) return wrong(key, "true or false");
  return value->get<bool>();
}

}  // namespace hippocrypt::model
