#include "clinical/formats/fhir_resource.hpp"

#include "clinical/formats/attachment.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// Calls `read` for the values at a path such as "coding.code", through any lists.
void read_fhir_child(JsonCursor& json, std::string_view path, const std::function<void()>& read) {
  const std::string_view name = cut_at(path, '.');
  json.elements([&] {
    json.members([&](std::string_view key) {
      if (key == name) path.empty() ? read() : read_fhir_child(json, path, read);
    });
  });
}

PatientIdentifier read_fhir_identifier(JsonCursor& json) {
  std::string system, type, code, value;
  json.members([&](std::string_view key) {
    if (key == "system" || key == "value") json.read(key == "value" ? value : system);
    if (key != "type") return;
    read_fhir_child(json, "coding.code", [&] {
      if (json.read(code) && kind_of_identifier(code, "") != IdentifierKind::other) type = code;
    });
  });
  system = authority_of_system(system);
  return {kind_of_identifier(type, system), std::move(system), std::move(value)};
}

void read_fhir_attachment_member(JsonCursor& json, std::string_view key,
                                 FhirAttachment& attachment) {
  if (key == "contentType") json.read(attachment.media_type);
  if (key == "url") json.read(attachment.url);
  if (key != "data") return;
  const bool is_needed = may_hold_text(attachment.media_type);
  const bool is_whole = json.read(attachment.data, is_needed ? max_attachment_bytes : 0);
  attachment.has_data = !is_whole || !attachment.data.empty();
  attachment.is_too_large = is_needed && !is_whole;
}

FhirAttachment read_fhir_attachment(JsonCursor& json) {
  FhirAttachment attachment;
  json.members([&](std::string_view key) { read_fhir_attachment_member(json, key, attachment); });
  return attachment;
}

/// Returns a string, a number, a concept, a quantity, a range or a ratio in words.
std::string read_fhir_value(JsonCursor& json) {
  const char first = json.peek();
  std::string text, display, code, comparator, number, low, high;
  if (first != '{' && first != '[') {
    if (!json.read(text, max_attachment_bytes))
      json.fail({Errc::limit_exceeded, "a value of the report is longer than 128 MiB"});
    return first == 't' ? "yes" : first == 'f' ? "no" : text;
  }
  if (first == '[') {
    json.elements([&] { append_line(text, read_fhir_value(json)); });
    return text;
  }
  json.members([&](std::string_view key) {
    if (key == "text" || key == "concept") text = read_fhir_value(json);
    if (key == "display" || key == "unit") json.read(display);
    if (key == "code") json.read(code);
    if (key == "comparator") json.read(comparator);
    if (key == "value") json.read(number);
    if (key == "low" || key == "start" || key == "numerator") low = read_fhir_value(json);
    if (key == "high" || key == "end") high = "to " + read_fhir_value(json);
    if (key == "denominator") high = ": " + read_fhir_value(json);
    if (key == "coding")
      json.elements([&] { json.read_members({{"display", &display}, {"code", &code}}); });
  });
  if (!text.empty()) return text;
  text = comparator + number + (high.empty() && !low.empty() ? "from " : "") + low;
  append_line(text, high + (display.empty() ? code : display), " ");
  return text;
}

FhirReference read_fhir_reference(JsonCursor& json) {
  FhirReference reference;
  if (json.peek() == '"') return {read_fhir_value(json).substr(0, JsonCursor::max_name_size)};
  json.members([&](std::string_view key) {
    if (key == "reference") json.read(reference.url);
    if (key == "type") json.read(reference.type);
    if (key == "identifier") reference.identifier = read_fhir_identifier(json);
  });
  return reference;
}

FhirRelation read_fhir_relation(JsonCursor& json) {
  FhirRelation relation;
  json.members([&](std::string_view key) {
    if (key == "code" && json.peek() == '{') {  // from R5 on
      read_fhir_child(json, "coding.code", [&] { relation.code += ' ' + read_fhir_value(json); });
    } else if (key == "code" || key == "relation" || key == "assurance") {
      json.read(relation.code);
    } else if (key == "target" || key == "other" || key == "resource" || key == "url") {
      relation.target = read_fhir_reference(json);
    }
  });
  return relation;
}

/// Reads `meta`, or an issue of an OperationOutcome.
void read_fhir_meta(JsonCursor& json, FhirResource& resource) {
  json.members([&](std::string_view key) {
    if (key == "versionId") json.read(resource.version);
    if (key == "lastUpdated") json.read(resource.last_updated);
    if (key == "tag") json.elements([&] { read_fhir_meta(json, resource); });
    if (key != "code" && key != "severity") return;
    resource.is_incomplete |=
        has_word("SUBSETTED error fatal incomplete too-costly suppressed", read_fhir_value(json));
  });
}

void read_fhir_extension(JsonCursor& json, FhirResource& resource) {
  std::string url, target;
  json.members([&](std::string_view key) {
    if (key == "url") json.read(url);
    if (key == "valueReference") target = read_fhir_reference(json).url;
  });
  if (url.ends_with("/associated-patient-golden-resource/")) resource.golden_patient = target;
}

FhirResource read_fhir_inner(JsonCursor& json) {
  FhirResource inner;
  json.members([&](std::string_view key) { read_fhir_member(json, key, inner); });
  return inner;
}

}  // namespace

std::string FhirResource::result_text() const {
  if (is_document()) return details;
  const bool has_more = !details.empty() || !results.empty() || !attachments.empty();
  std::string text = value.empty() && flag.empty() && !has_more ? "" : label;
  append_line(text, value, ": ");
  if (!flag.empty()) text += " (" + flag + ')';
  append_line(text, details);
  return text;
}

std::string authority_of_system(std::string_view system) {
  constexpr std::string_view oid = "urn:oid:";
  return std::string{system.substr(system.starts_with(oid) ? oid.size() : 0)};
}

void read_fhir_member(JsonCursor& json, std::string_view key, FhirResource& resource) {
  const auto read_list = [&json](auto& list, auto read) {
    json.elements([&] {
      if (list.size() < 10'000) return list.push_back(read(json));
      json.fail({Errc::limit_exceeded, "a list in the resource has more than 10000 elements"});
    });
  };
  const auto read_attachments = [&] { read_list(resource.attachments, read_fhir_attachment); };
  const auto is = [key](const auto&... names) {
    return ((key == std::string_view{names, sizeof names - 1}) || ...);
  };
  if (is("id", "resourceType")) return void(json.read(is("id") ? resource.id : resource.type));
  if (!resource.type.empty() && !resource.is_document() && !resource.is_person() &&
      !has_word("Observation Binary Bundle OperationOutcome", resource.type))
    return;
  if (is("content") && json.peek() != '"')
    return read_fhir_child(json, "attachment", read_attachments);
  if (is("content")) key = "data";  // of a Binary before R4
  if (is("contentType", "content", "data")) read_fhir_attachment_member(json, key, resource.binary);
  if (is("presentedForm", "valueAttachment")) return read_attachments();
  if (is("status")) json.read(resource.status);
  if (is("docStatus")) json.read(resource.document_status);
  if (is("subject")) resource.subject = read_fhir_reference(json);
  if (is("meta", "issue")) json.elements([&] { read_fhir_meta(json, resource); });
  if (is("relatesTo", "link", "item")) read_list(resource.related, read_fhir_relation);
  if (is("contained")) read_list(resource.contained, read_fhir_inner);
  if (is("identifier", "masterIdentifier")) read_list(resource.identifiers, read_fhir_identifier);
  if (is("result", "hasMember")) read_list(resource.results, read_fhir_reference);
  if (is("extension")) json.elements([&] { read_fhir_extension(json, resource); });
  if (is("total")) json.read(resource.total);
  if (is("code")) resource.label = read_fhir_value(json);
  if (is("dataAbsentReason") || key.starts_with("value")) resource.value = read_fhir_value(json);
  if (is("interpretation")) resource.flag = read_fhir_value(json);
  if (is("conclusion")) resource.conclusion = read_fhir_value(json);
  if (is("note", "comment", "conclusionCode")) append_line(resource.details, read_fhir_value(json));
  if (is("component"))
    json.elements([&] { append_line(resource.details, read_fhir_inner(json).result_text()); });
}

}  // namespace hippocrypt::notes
