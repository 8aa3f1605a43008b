#include "app/inference/serve/openapi.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "app/inference/serve/chat_request.hpp"
#include "app/inference/serve/note_request.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "clinical/writers/labeling_interface.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {
namespace {

using ApiJson = nlohmann::ordered_json;

constexpr const char* api_fixed_schemas = R"({
  "Id": {"oneOf": [{"type": "string"}, {"type": "integer", "format": "int64",
    "minimum": -9223372036854775808, "maximum": 9223372036854775807}]},
  "Note": {"type": "object", "required": ["text"], "additionalProperties": false, "properties": {
    "text": {"type": "string", "example": "She developed a rash after 500 mg of amoxicillin."},
    "patient_id": {"$ref": "#/components/schemas/Id"},
    "note_id": {"$ref": "#/components/schemas/Id"}}},
  "Notes": {"type": "object", "required": ["notes"], "additionalProperties": false, "properties": {
    "notes": {"type": "array", "items": {"$ref": "#/components/schemas/Note"}}}},
  "NoteOrNotes": {"oneOf": [
    {"$ref": "#/components/schemas/Note"}, {"$ref": "#/components/schemas/Notes"}]},
  "Table": {"type": "object", "required": ["rows", "incomplete", "converted", "model_version"],
    "properties": {
    "converted": {"type": "array", "items": {"type": "object", "required": ["note", "text"],
      "properties": {"note": {"$ref": "#/components/schemas/Id"}, "text": {"type": "string"}}},
      "description": "The plain text of notes in RTF or HTML, in which their offsets count."},
    "rows": {"type": "array", "items": {"$ref": "#/components/schemas/Row"},
      "description": "In the order of the notes. A note without an ID has its position, from 1."},
    "incomplete": {"type": "array", "items": {"$ref": "#/components/schemas/Id"},
      "description": "Notes at which a decoder reached its token limit, so facts may be missing."},
    "model_version": {"type": "string"}}},
  "Project": {"type": "object", "properties": {
    "schema": {"type": "string", "nullable": true, "description": "The labeling interface."}}},
  "Version": {"type": "object", "required": ["model_version"], "properties": {
    "model_version": {"type": "string"}}},
  "Tasks": {"type": "object", "required": ["tasks"], "properties": {
    "label_config": {"type": "string", "nullable": true, "description": "The labeling interface."},
    "tasks": {"type": "array", "items": {"type": "object", "required": ["data"], "properties": {
      "data": {"type": "object", "example": {"text": "She takes aspirin."}}}}}}},
  "Predictions": {"type": "object", "required": ["results", "model_version"], "properties": {
    "model_version": {"type": "string"},
    "results": {"type": "array", "items": {
      "type": "object", "required": ["model_version", "score", "result"], "properties": {
        "model_version": {"type": "string"}, "score": {"type": "number"},
        "result": {"type": "array", "items": {"type": "object"}}}}}}},
  "Status": {"type": "object", "required": ["status"], "properties": {
    "status": {"type": "string", "enum": ["UP"]}}},
  "Text": {"type": "string"},
  "Error": {"type": "object", "required": ["error"], "properties": {"error": {"type": "string"}}}
})";

constexpr const char* api_chat_schemas = R"({
  "Message": {"type": "object", "required": ["role", "content"], "properties": {
    "role": {"type": "string", "enum": ["system", "developer", "user", "assistant"]},
    "content": {"oneOf": [{"type": "string"}, {"type": "array", "items": {"type": "object"}}]}}},
  "Chat": {"type": "object", "required": ["messages"], "properties": {
    "model": {"type": "string"},
    "messages": {"type": "array", "minItems": 1, "items": {"$ref": "#/components/schemas/Message"}},
    "max_tokens": {"type": "integer", "minimum": 1},
    "max_completion_tokens": {"type": "integer", "minimum": 1},
    "response_format": {"type": "object", "required": ["type"], "properties": {
      "type": {"type": "string", "enum": ["text", "json_object", "json_schema"]},
      "json_schema": {"type": "object", "properties": {"schema": {"type": "object"}}}}},
    "logprobs": {"type": "boolean"},
    "top_logprobs": {"type": "integer", "minimum": 0, "maximum": 20},
    "seed": {"type": "integer"},
    "stop": {"oneOf": [
      {"type": "string"}, {"type": "array", "maxItems": 16, "items": {"type": "string"}}]},
    "stream": {"type": "boolean"},
    "stream_options": {"type": "object", "properties": {"include_usage": {"type": "boolean"}}}}},
  "Prompts": {"type": "object", "required": ["prompt"], "properties": {
    "prompt": {"description": "A text, its tokens, or a list of these, without any template.",
      "oneOf": [{"type": "string"}, {"type": "array", "minItems": 1, "items": {}}]},
    "max_tokens": {"type": "integer", "minimum": 0, "default": 16},
    "echo": {"type": "boolean"},
    "logprobs": {"type": "integer", "minimum": 0, "maximum": 20}}},
  "Completion": {"type": "object", "required": ["choices", "usage"], "properties": {
    "usage": {"type": "object"},
    "choices": {"type": "array", "items": {"type": "object", "properties": {
      "message": {"$ref": "#/components/schemas/Message"},
      "text": {"type": "string"}, "logprobs": {"type": "object", "nullable": true},
      "input_cut": {"type": "boolean"}, "loop_cut": {"type": "boolean"},
      "finish_reason": {"type": "string", "enum": ["stop", "length"]}}}}}},
  "Models": {"type": "object", "required": ["data"], "properties": {"data": {"type": "array",
    "items": {"type": "object", "properties": {"id": {"type": "string"}}}}}},
  "ChatError": {"type": "object", "required": ["error"], "properties": {
    "error": {"type": "object", "properties": {"message": {"type": "string"}}}}}
})";

ApiJson api_reference(const std::string& name) {
  return {{"$ref", "#/components/schemas/" + name}};
}

ApiJson chat_schemas(const Decoding& defaults) {
  ApiJson schemas = ApiJson::parse(api_chat_schemas);
  ApiJson& of_chat = schemas["Chat"]["properties"];
  for (const DecodingSetting& setting : decoding_settings()) {
    ApiJson one{{"type", "boolean"},
                {"description", setting.help},
                {"default", ApiJson::parse(setting.text_in(defaults))}};
    if (!setting.is_flag())
      one.update({{"type", setting.is_real() ? "number" : "integer"},
                  {"minimum", setting.low},
                  {"maximum", setting.high}});
    of_chat[setting.key] = std::move(one);
  }
  of_chat["temperature"]["maximum"] = 2;
  for (const auto& parameter : of_chat.items()) {
    if (parameter.key() != "messages")
      schemas["Prompts"]["properties"].emplace(parameter.key(), ApiJson(parameter.value()));
  }
  return schemas;
}

ApiJson api_row_schema(const task::TaskConfig& task, const ResultRows& table) {
  const ApiJson fraction{{"type", "number"}, {"minimum", 0}, {"maximum", 1}};
  ApiJson cells{{"patient", api_reference("Id")}, {"note", api_reference("Id")}};
  if (!table.of_answers().empty()) {
    for (const LabelColumn& column : table.of_answers())
      cells[column.name] = ApiJson::parse(column.schema);
  } else if (task.labels.empty()) {
    for (const MentionColumn& column : table.of_mentions())
      cells[column.name] = ApiJson::parse(column.schema);
    cells["kind"] = {{"type", "string"}, {"enum", suggested_values(task)}};
  } else {
    const auto add = [&](const std::string& column, const ApiJson& schema) {
      cells[column] = schema;
      cells[column]["nullable"] = true;
      cells[column].emplace("description",
                            table.triage() == nullptr
                                ? "Null for a blank note."
                                : "Null for a blank note; a field also if `review` lists it.");
    };
    for (const task::LabelField& field : label_fields(task)) {
      ApiJson value{{"type", "string"}, {"enum", task::values_of_field(task.labels, field.name)}};
      if (!field.multi_label) value["enum"].push_back(nullptr);
      add(field.column(), field.multi_label ? ApiJson{{"type", "array"}, {"items", value}} : value);
    }
    for (const LabelColumn& column : table.of_labels())
      add(column.name, ApiJson::parse(column.schema));
    for (const std::size_t label : table.shown_labels()) add("p_" + task.labels[label], fraction);
  }
  if (!table.mark().empty()) cells[notes::origin_field] = {{"type", "string"}};
  ApiJson row{{"type", "object"}, {"properties", cells}};
  for (const auto& cell : cells.items()) row["required"].push_back(cell.key());
  return row;
}

ApiJson api_schemas(const task::TaskConfig& task, const ResultRows& table) {
  ApiJson schemas = ApiJson::parse(api_fixed_schemas);
  schemas["Id"]["oneOf"][0]["maxLength"] = most_served_id_characters;
  schemas["Note"]["properties"]["text"]["description"] =
      fmt::format("At most {} characters, after RTF and HTML have been converted.",
                  most_served_note_characters);
  for (const std::string& field : request_fields(task)) {
    schemas["Note"]["properties"][field] = {
        {"description", "A part of the input, as in the training notes."}};
    schemas["Note"].erase("required");
  }
  schemas["Notes"]["properties"]["notes"]["maxItems"] = most_served_notes;
  schemas["Tasks"]["properties"]["tasks"]["maxItems"] = most_served_notes;
  schemas["Row"] = api_row_schema(task, table);
  if (!table.of_answers().empty()) schemas.update(chat_schemas(task.decoding));
  if (task.labels.empty()) return schemas;
  schemas["Note"]["properties"]["case_id"] = api_reference("Id");
  schemas["Row"]["properties"]["case"] = api_reference("Id");
  schemas["Row"]["properties"]["notes"] = {
      {"type", "array"},
      {"items", api_reference("Id")},
      {"description", "The notes of a case that has several, which are answered together."}};
  return schemas;
}

ApiJson api_body(const std::string& words, const char* schema = "Error",
                 const char* type = "application/json") {
  return {{"description", words}, {"content", {{type, {{"schema", api_reference(schema)}}}}}};
}

/// Returns a path with one operation: a POST of the schema `sent`, or without one a GET.
ApiJson api_path(const char* id, const ApiJson& success, bool needs_token,
                 const char* sent = nullptr) {
  ApiJson operation{{"operationId", id}, {"summary", success["description"]}};
  ApiJson responses{{"200", success}, {"403", api_body("The request may come from a web page.")}};
  if (needs_token) {
    operation["security"] = ApiJson::parse(R"([{"bearer": []}, {"basic": []}])");
    responses["401"] = api_body("The token is missing or wrong.");
  }
  if (sent != nullptr) {
    operation["requestBody"] =
        api_body(fmt::format("At most {} MiB of UTF-8.", most_served_body_bytes >> 20), sent);
    operation["requestBody"]["required"] = true;
    responses["400"] = api_body("The body does not fit its schema.");
    responses["413"] = api_body("The body or a note is over its limit.");
    responses["429"] = api_body("The service is overloaded; see the header Retry-After.");
    responses["500"] = api_body("The model has failed.");
    responses["503"] = api_body("The service is stopping.");
  }
  operation["responses"] = responses;
  return {{sent != nullptr ? "post" : "get", operation}};
}

void add_label_studio_paths(ApiJson& paths, bool has_token) {
  paths["/labeling-interface"] = api_path(
      "labelingInterface",
      api_body("A Label Studio interface for this model.", "Text", "text/plain"), has_token);
  paths["/setup"] =
      api_path("setup", api_body("The Label Studio project fits the model.", "Version"), has_token,
               "Project");
  paths["/predict"] = api_path("predict", api_body("Suggestions for Label Studio.", "Predictions"),
                               has_token, "Tasks");
  for (const char* path : {"/setup", "/predict"}) {
    paths[path]["post"]["responses"]["409"] =
        api_body("The labeling interface does not fit the model or the tasks.");
  }
}

void add_chat_paths(ApiJson& paths, bool has_token) {
  ApiJson completion = api_body("A completion, as in OpenAI's API.", "Completion");
  completion["content"]["text/event-stream"]["schema"] = api_reference("Text");
  paths[chat_route] = api_path("chatCompletions", completion, has_token, "Chat");
  paths[completions_route] = api_path("completions", completion, has_token, "Prompts");
  for (const char* path : {chat_route, completions_route})
    paths[path]["post"]["responses"]["404"] = api_body("The request names another model.");
  paths[models_route] =
      api_path("models", api_body("The one model of this service.", "Models"), has_token);
  for (const char* path : {chat_route, completions_route, models_route}) {
    for (ApiJson& response : paths[path].front()["responses"]) {
      ApiJson& schema = response["content"]["application/json"]["schema"];
      if (schema == api_reference("Error")) schema = api_reference("ChatError");
    }
  }
}

}  // namespace

std::string table_route(const task::TaskConfig& task) {
  return std::string{"/v1/"} + type_of(task).command;
}

std::string openapi_description(const task::TaskConfig& task, const ResultRows& table,
                                bool has_token) {
  ApiJson paths;
  paths[table_route(task)] =
      api_path(type_of(task).command, api_body("The rows of one note or many.", "Table"), has_token,
               "NoteOrNotes");
  paths["/health"] = api_path("health", api_body("The process answers.", "Status"), false);
  paths["/ready"] = api_path("ready", api_body("The service accepts notes.", "Status"), false);
  paths["/ready"]["get"]["responses"]["503"] = api_body("The service is stopping.");
  paths["/metrics"] =
      api_path("metrics", api_body("Prometheus metrics.", "Text", "text/plain"), has_token);
  if (!table.of_answers().empty()) {
    add_chat_paths(paths, has_token);
  } else {
    add_label_studio_paths(paths, has_token);
  }
  ApiJson all{{"openapi", "3.0.3"},
              {"info", {{"title", "Hippocrypt: " + type_of(task).name}, {"version", "1"}}},
              {"paths", paths},
              {"components", {{"schemas", api_schemas(task, table)}}}};
  if (has_token) {
    for (const char* scheme : {"bearer", "basic"})
      all["components"]["securitySchemes"][scheme] = {{"type", "http"}, {"scheme", scheme}};
  }
  return all.dump(1, ' ', false, ApiJson::error_handler_t::replace) + '\n';
}

}  // namespace hippocrypt::app
