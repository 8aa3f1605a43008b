// Notes from FHIR's DocumentReference and DiagnosticReport in JSON: one resource after another,
// lists of them, and Bundles.

#include <algorithm>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "notes/reading/charset.hpp"
#include "notes/reading/health/fhir_patients.hpp"
#include "notes/reading/health/health_export.hpp"
#include "notes/reading/readers.hpp"
#include "notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding other_fhir_resources{
    "other_resources", "FHIR resources other than DocumentReference and DiagnosticReport"};

bool is_fhir_xml(std::string_view start) {
  const std::string_view root = xml_root_name(start);
  if (root.empty() || !is_upper(root.front()) || root == "ClinicalDocument") return false;
  return start.find("=\"http://hl7.org/fhir\"") != start.npos ||
         start.find("='http://hl7.org/fhir'") != start.npos;
}

std::int64_t version_of_resource(const FhirResource& resource) {
  const std::int64_t number = parse_number<std::int64_t>(resource.version).value_or(0);
  return number > 0 ? number : version_of_time(resource.last_updated);
}

DocumentStage stage_of_resource(const FhirResource& resource) {
  const auto is = [&resource](std::string_view status) {
    return resource.status == status || resource.document_status == status;
  };
  if (is("entered-in-error") || is("cancelled")) return DocumentStage::withdrawn;
  if (is("preliminary") || is("partial")) return DocumentStage::preliminary;
  if (is("amended") || is("corrected") || is("appended")) return DocumentStage::corrected;
  return DocumentStage::complete;
}

class FhirReader {
 public:
  FhirReader(TextFile& file, NoteSource& source)
      : json_{[&file](std::string& piece) { return file.read_piece(piece); }},
        source_{source},
        held_{HealthExport::begin_file(source)} {}

  Status read() {
    while (!json_.is_at_end()) json_.elements([this] { read_outermost(); });
    if (const auto& error = json_.error()) return source_.at(json_.line(), *error);
    source_.report.lines += last_line_;
    return {};
  }

 private:
  void read_outermost() {
    if (json_.peek() != '{' && !json_.is_at_end()) {
      return json_.fail({Errc::malformed, "not a FHIR resource, which is a JSON object"});
    }
    FhirResource resource = read_resource(0);
    last_line_ = json_.line();
    if (resource.type.empty()) {
      return json_.fail({Errc::malformed,
                         "the object has no resourceType, unlike the FHIR "
                         "resources before it; keep them in separate files"});
    }
    take(resource, {});
  }

  /// Reads a resource. The entries of a Bundle are taken one by one as they end.
  FhirResource read_resource(std::uint32_t scope) {
    FhirResource resource;
    json_.peek();
    resource.line = json_.line();
    json_.members([&](std::string_view key) {
      if (key != "entry") return read_fhir_member(json_, key, resource);
      const std::uint32_t bundle = held_.binaries.add_scope(scope);
      json_.elements([&] { read_entry(bundle); });
    });
    return resource;
  }

  void read_entry(std::uint32_t scope) {
    FhirResource resource;
    std::string full_url;
    json_.members([&](std::string_view key) {
      if (key == "resource") resource = read_resource(scope);
      if (key == "fullUrl") json_.read(full_url);
    });
    take(resource, {full_url, scope});
  }

  void take(FhirResource& resource, const FhirPlace& place) {
    if (json_.error() || resource.type.empty() || resource.type == "Bundle") return;
    if (resource.is_document()) {
      const Status status = take_document(resource, place);
      if (!status) json_.fail(status.error());
    } else if (resource.type == "Binary") {
      held_.binaries.add(place.scope, place.full_url, resource.id, decode(resource.binary));
    } else {
      source_.report.count(other_fhir_resources);
      add_fhir_subject(resource, place, held_.patients);
    }
  }

  Attachment decode(const FhirAttachment& attachment) {
    if (attachment.is_too_large) return {Attachment::Kind::unreadable, "larger than 128 MiB"};
    if (!attachment.has_data && !attachment.url.empty()) {
      return {Attachment::Kind::linked, attachment.url};
    }
    return read_base64_attachment(attachment.media_type, attachment.data, source_);
  }

  Result<FhirRenderings> renderings_of(FhirResource& resource, const FhirPlace& place) {
    FhirRenderings renderings{.name = resource.type + '/' + resource.id,
                              .conclusion = std::move(resource.conclusion),
                              .scope = place.scope};
    if (valid_utf8_prefix(renderings.conclusion) < renderings.conclusion.size()) {
      HIPPOCRYPT_TRY(renderings.conclusion, to_utf8(renderings.conclusion, ""));
    }
    for (const FhirAttachment& attachment : resource.attachments) {
      renderings.attachments.push_back(decode(attachment));
    }
    for (const FhirResource& inner : resource.contained) {
      const std::string link = '#' + inner.id;
      const auto is_link = [&link](const Attachment& a) { return !a.has_text() && a.text == link; };
      const auto first = std::ranges::find_if(renderings.attachments, is_link);
      if (first != renderings.attachments.end()) *first = decode(inner.binary);
    }
    return renderings;
  }

  Status take_document(FhirResource& resource, const FhirPlace& place) {
    const bool is_report = resource.type == "DiagnosticReport";
    std::string id =
        resource.id.empty() ? std::string{split_fhir_url(place.full_url).id} : resource.id;
    if (is_report && !id.empty()) id.insert(0, "DiagnosticReport/");
    HealthDocument document{.id = std::move(id),
                            .version = version_of_resource(resource),
                            .line = resource.line,
                            .patient = find_fhir_subject(resource, place, held_.patients),
                            .stage = stage_of_resource(resource),
                            .may_be_copy = is_report};
    if (document.stage == DocumentStage::withdrawn) {
      source_.report.count(withdrawn_documents);
      return held_.add(std::move(document));
    }
    HIPPOCRYPT_TRY_VOID(note_replaced(resource, document));
    HIPPOCRYPT_TRY(FhirRenderings renderings, renderings_of(resource, place));
    if (std::ranges::count(renderings.attachments, Attachment::Kind::linked, &Attachment::kind)) {
      return held_.add(std::move(document), std::move(renderings));
    }
    document.text = choose_rendering(std::move(renderings), source_);
    return document.text.empty() ? Status{} : held_.add(std::move(document));
  }

  Status note_replaced(const FhirResource& resource, const HealthDocument& document) {
    for (const FhirReference& target : resource.related) {
      std::string_view id = split_fhir_url(target.url).id;
      if (id.starts_with("urn:uuid:") && !resource.id.empty()) id = id.substr(id.rfind(':') + 1);
      if (id.empty() || id == document.id) continue;
      HIPPOCRYPT_TRY_VOID(held_.add(
          {.id = std::string{id}, .patient = document.patient, .stage = DocumentStage::replaced}));
    }
    return {};
  }

  JsonCursor json_;
  NoteSource& source_;
  HealthExport& held_;
  std::size_t last_line_ = 0;
};

}  // namespace

bool begins_fhir(std::string_view start) {
  if (!start.starts_with('{') && !start.starts_with('[')) return is_fhir_xml(start);
  JsonCursor json{[start](std::string& piece) -> Result<bool> {
    piece.append(start);
    return false;
  }};
  // A flattened export may keep resourceType, but FHIR's text is an object and its keys have no _.
  bool has_type = false, is_flat = false, has_content = false;
  json.elements([&] {
    json.members([&](std::string_view key) {
      const char first = json.peek();
      has_type = has_type || (key == "resourceType" && first == '"');
      is_flat = is_flat || (first == '"' && (key == "text" || key.find('_', 1) != key.npos));
      has_content = has_content || (first == '[' &&
                                    (key == "content" || key == "entry" || key == "presentedForm"));
    });
    // The type may follow a value that is longer than the start of the file.
    if (json.error() && !is_flat) {
      const auto has = [start](std::string_view word) { return start.find(word) != start.npos; };
      has_type = has_type || has("\"resourceType\"") || has("\"contentType\"") ||
                 (has_content &&
                  (has("\"attachment\"") || has("\"presentedForm\"") || has("\"resource\"")));
    }
    json.fail({Errc::cancelled, "the first object decides"});
  });
  return has_type && (has_content || !is_flat);
}

Status read_fhir_notes(TextFile& file, NoteSource& source) {
  if (is_fhir_xml(file.start())) {
    return source.at(0, {Errc::unsupported,
                         "this is FHIR in XML; ask the server for JSON (_format=json) or for a "
                         "bulk export"});
  }
  source.name_fields({.text = "attachments", .patient = "subject", .note = "id"});
  return FhirReader{file, source}.read();
}

}  // namespace hippocrypt::notes
