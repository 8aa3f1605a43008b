#include "model/tokenizer/component_steps.hpp"

#include "model/tokenizer/tokenizer_components.hpp"

namespace hippocrypt::model {

Result<std::vector<JsonObject>> steps_of(const JsonObject& root, const std::string& key,
                                         const std::string& members) {
  std::vector<JsonObject> out;
  if (root.find(key) == nullptr) return out;
  HIPPOCRYPT_TRY(const JsonObject whole, root.object(key));
  HIPPOCRYPT_TRY(const std::string type, whole.text("type"));
  if (type != "Sequence") {
    out.push_back(whole);
    return out;
  }
  HIPPOCRYPT_TRY(const Json* list, whole.require(members));
  if (!list->is_array()) return whole.wrong(members, "a list");
  for (const Json& item : *list) {
    HIPPOCRYPT_TRY(JsonObject member, JsonObject::of(item, whole.source() + ": " + members));
    HIPPOCRYPT_TRY_VOID(member.text("type"));
    out.push_back(std::move(member));
  }
  return out;
}

std::string type_of(const JsonObject& step) { return step.text_or("type", "").value(); }

Error unsupported_step(const JsonObject& root, const std::string& key, const JsonObject& step) {
  return unsupported_tokenizer(root.source(), "the " + key + " " + type_of(step));
}

bool has_plain_pattern(const JsonObject& component, std::string_view text) {
  const Json* pattern = component.find("pattern");
  return pattern != nullptr && pattern->contains("String") && pattern->at("String") == Json(text);
}

Result<std::string> regex_of(const JsonObject& split) {
  HIPPOCRYPT_TRY(const JsonObject pattern, split.object("pattern"));
  const Json* regex = pattern.find("Regex");
  if (regex == nullptr || !regex->is_object()) return pattern.text("Regex");
  HIPPOCRYPT_TRY(const JsonObject described, pattern.object("Regex"));
  return described.text("pattern");
}

}  // namespace hippocrypt::model
