#include "cli/console/json_fields.hpp"

#include "task/notes/option_table.hpp"

namespace hippocrypt::cli {

Json field_in(const Json& body, const char* key) {
  const auto value = body.find(key);
  return value == body.end() ? Json{} : *value;
}

std::string text_in(const Json& body, const char* key) {
  const auto value = body.find(key);
  return value != body.end() && value->is_string() ? value->get<std::string>() : std::string{};
}

std::vector<std::string> texts_in(const Json& body, const char* key) {
  std::vector<std::string> texts;
  const auto list = body.find(key);
  if (list == body.end() || !list->is_array()) return texts;
  for (const Json& value : *list) {
    if (value.is_string()) texts.push_back(value.get<std::string>());
  }
  return texts;
}

bool is_set(const Json& body, const char* key) { return field_in(body, key) == true; }

notes::ReadOptions reading_in(const Json& body) {
  notes::ReadOptions options;
  for (const notes::OptionRow& row : notes::option_rows()) {
    if (row.word != nullptr) options.*row.word = text_in(body, row.key);
    if (row.list != nullptr) options.*row.list = texts_in(body, row.key);
  }
  return options;
}

std::string json_line(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Json> done(const Status& status) {
  if (!status) return status.error();
  return Json::object();
}

}  // namespace hippocrypt::cli
